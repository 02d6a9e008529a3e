package conformance

import (
	"context"
	"errors"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/client"
)

const (
	blockedTimeout = time.Second            // operation timeout where the timeout is tested
	blockedFor     = 100 * time.Millisecond // time from the start of an operation to its cancellation
	// distantTimeout is the operation timeout where cancellation is tested. It must not be able to
	// end the operation in time.
	distantTimeout = 3 * client.CancelWithin
)

// cancellation checks that the end of its context and its timeout each end an operation, and
// leave the session usable.
func cancellation(t *trial) (string, string) {
	s := t.session()
	t.must("create", s.Create(t.ctx, t.key("a"), []byte("1")))
	for range 5 {
		ctx, cancel := context.WithCancel(t.ctx)
		cancel()
		if _, err := s.Get(ctx, t.key("a")); errors.Is(err, client.ErrDeaf) {
			t.failf("%v", err)
		}
		time.Sleep(minPause)
	}
	for deadline := time.Now().Add(eventWithin); ; time.Sleep(minPause) {
		_, err := s.Get(t.ctx, t.key("a"))
		if err == nil {
			break
		}
		if time.Now().After(deadline) {
			t.failf("the session is unusable after operations were cancelled: %v", err)
		}
	}
	if !cancelsBlocked(t) || !timesOutBlocked(t) {
		return passed, "a session survives cancelled operations; not tested with a blocked server, because no proxy can intercept the requests"
	}
	return passed, "cancellation and the timeout each end an operation on a blocked server"
}

// cancelsBlocked cancels a write that no node answers. It reports whether it could block the nodes.
func cancelsBlocked(t *trial) bool {
	p := newProxied(t)
	defer p.close()
	s := p.connect(distantTimeout)
	if s == nil {
		return false
	}
	err := p.blockedWrite(s, blockedFor)
	if errors.Is(err, client.ErrDeaf) {
		t.failf("Set ignores its context while the server does not answer: %v", err)
	}
	if err == nil { // the driver discovered the nodes' real addresses
		return false
	}
	p.write(s, anyTimeouts, "a blocked operation was cancelled")
	return true
}

// timesOutBlocked lets a write that no node answers time out. It reports whether it could block
// the nodes.
func timesOutBlocked(t *trial) bool {
	p := newProxied(t)
	defer p.close()
	s := p.connect(blockedTimeout)
	if s == nil {
		return false
	}
	const allowed = blockedTimeout + client.CancelWithin // generous, for a busy machine
	began := time.Now()
	err := p.blockedWrite(s, allowed)
	switch class := driver.Classify(err); {
	case err == nil:
		return false
	case time.Since(began) >= allowed:
		t.failf("Set ignores Setup.Timeout: with a timeout of %v, it still waited for a blocked server after %v", blockedTimeout, allowed)
	case class != driver.Timeout && class != driver.Unavailable:
		t.failf("Set on a blocked server failed with %v (%v), but should return driver.ErrTimeout", class, err)
	}
	p.write(s, anyTimeouts, "an operation timed out")
	return true
}

// blockedWrite sends a write while no node answers, and cancels it after a time.
func (p *proxied) blockedWrite(s *client.Session, cancelAfter time.Duration) error {
	p.setAll(silent)
	defer p.setAll(forwarding)
	ctx, cancel := context.WithTimeout(p.ctx, cancelAfter)
	defer cancel()
	return s.Set(ctx, p.key("a"), p.value)
}

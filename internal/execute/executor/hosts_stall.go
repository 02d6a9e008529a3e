package executor

import (
	"context"
	"sync"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/hostcheck"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

const pingInterval = 200 * time.Millisecond

// stall is a period in which a host did not answer.
type stall struct {
	host        string
	from, until time.Time
	late        time.Duration // beyond the ping interval and the host's shortest round trip
}

func (s stall) err() error {
	return usererr.Errorf(host.ErrLost, "host %s did not answer for %s", s.host, format.Duration(s.late))
}

// contact pings the remote hosts of a round, and cancels the round if one is lost or stalls. It
// asks the hosts' agents, so neither a planned fault nor a crashed node breaks the contact. A nil
// contact has no hosts.
type contact struct {
	parent  context.Context // of the experiment
	ctx     context.Context // of the round
	cancel  context.CancelFunc
	hosts   []*pingedHost
	pinging sync.WaitGroup

	mu      sync.Mutex
	limit   time.Duration // 0 before the load, when an upload may delay the pings
	stalls  []stall       // those that were within the limit of their time
	broken  error
	since   time.Time // the host's last answer before the contact broke; constant once it has
	settled bool
}

// pingedHost is guarded by contact.mu.
type pingedHost struct {
	host.Host
	answered  time.Time
	roundTrip time.Duration // the shortest so far
}

// watchContact starts to ping the hosts. The round must use the context of the result, and close it.
func watchContact(ctx context.Context, hosts []host.Host) *contact {
	c := &contact{parent: ctx}
	c.ctx, c.cancel = context.WithCancel(ctx)
	for _, h := range hosts {
		pinged := &pingedHost{Host: h, answered: time.Now(), roundTrip: hostcheck.StallLimit}
		c.hosts = append(c.hosts, pinged)
		c.pinging.Go(func() {
			for c.ctx.Err() == nil {
				c.ping(pinged)
				sleepUntil(c.ctx, time.Now().Add(pingInterval))
			}
		})
	}
	return c
}

func (c *contact) close() {
	c.cancel()
	c.pinging.Wait()
}

// ping returns when the host has answered or is lost. It measures from the previous answer, so that
// it also notices when this process was suspended.
func (c *contact) ping(h *pingedHost) {
	sent := time.Now()
	err := h.CheckPorts(c.ctx)
	c.mu.Lock()
	defer c.mu.Unlock()
	if err != nil {
		c.breakOff(usererr.Errorf(host.ErrLost, "%w", err), h.answered)
		return
	}
	now := time.Now()
	h.roundTrip = min(h.roundTrip, now.Sub(sent))
	silence := max(now.Sub(h.answered), now.Round(0).Sub(h.answered)) // the monotonic clock stops while a laptop sleeps
	s := stall{host: h.About().Name, from: h.answered, until: now, late: silence - pingInterval - h.roundTrip}
	h.answered = now
	switch {
	case c.limit > 0 && s.late > c.limit:
		c.breakOff(s.err(), s.from)
	case s.late > hostcheck.FaultStallLimit:
		c.stalls = append(c.stalls, s)
	}
}

// breakOff cancels the round, unless it is already over. The caller holds c.mu.
func (c *contact) breakOff(cause error, since time.Time) {
	if c.settled || c.ctx.Err() != nil {
		return
	}
	c.broken = cause
	c.since = since
	c.cancel()
}

// phaseStarted sets the limit for a phase that began at the given time. A stall may have delayed
// this very call, so the limit also applies to the stalls since then.
func (c *contact) phaseStarted(at time.Time, hasFaults bool) {
	at = at.Add(-hostcheck.FaultStallLimit) // the time of a first phase is that of its message's arrival
	if hasFaults {
		c.enforce(hostcheck.FaultStallLimit, at)
	} else {
		c.enforce(hostcheck.StallLimit, at)
	}
}

// timeOutage applies the limit for faults from the given time until the returned function is called.
func (c *contact) timeOutage(from time.Time) (done func()) {
	c.enforce(hostcheck.FaultStallLimit, from)
	return func() {
		_ = c.confirm() // a break cancels the round
		c.enforce(hostcheck.StallLimit, time.Now())
	}
}

// enforce applies a limit to all stalls that end after the given time.
func (c *contact) enforce(limit time.Duration, from time.Time) {
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.limit = limit
	for _, s := range c.stalls {
		if s.late > limit && s.until.After(from) {
			c.breakOff(s.err(), s.from)
		}
	}
}

// confirm returns nil if the contact has held until now. The symptoms of a break may precede the
// next ping, so it waits for an answer from every host.
func (c *contact) confirm() error {
	if c == nil {
		return nil
	}
	var asking sync.WaitGroup
	for _, h := range c.hosts {
		asking.Go(func() { c.ping(h) })
	}
	asking.Wait()
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.broken
}

// settle is like confirm, but its answer is final, so that all runs of a round get the same. Only the
// round's own goroutine may call it.
func (c *contact) settle() error {
	if !c.settled {
		_ = c.confirm() // the result is read under the lock
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.settled = true
	return c.broken
}

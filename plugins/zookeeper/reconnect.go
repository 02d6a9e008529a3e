package zookeeper

import (
	"context"
	"errors"
	"net"
	"os"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/rawsocket"
)

// This file applies the policy of driver.ReconnectPause to the client library. The library
// fails its queued requests only when the host provider reports that a whole round of
// endpoints has failed, and the library then sleeps for a second. To avoid that sleep, the
// provider does not report failed rounds. Operations wait for a connection in
// awaitConnection instead of in the library's queue.

// minAttempt is the minimum time that a server gets to respond to a new connection. It
// does not shrink with the operation timeout, because a session with a very short timeout
// might then never reconnect.
const minAttempt = time.Second

// hostProvider gives the client library a session's endpoints in round-robin order.
type hostProvider struct {
	session *session
	mu      sync.Mutex
	next    int
	tried   int // endpoints tried since the last success or pause
}

// Init ignores the library's shuffled list of endpoints.
func (h *hostProvider) Init([]string) error { return nil }

// Len returns the number of endpoints.
func (h *hostProvider) Len() int { return len(h.session.store.setup.Endpoints) }

// Next returns the endpoint to try. If the result `flush` is true, the library fails its
// queued requests. This is also the only way to make the library notice that the session
// is closed.
func (h *hostProvider) Next() (endpoint string, flush bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	s := h.session
	for skipped := 0; ; skipped++ {
		if h.tried == h.Len() {
			h.tried = 0
			s.mu.Lock()
			s.wakeWaiters()
			flush = s.closed
			s.mu.Unlock()
			if !flush {
				time.Sleep(driver.ReconnectPause)
			}
		}
		endpoint = s.store.setup.Endpoints[h.next]
		h.next = (h.next + 1) % h.Len()
		h.tried++
		// Skip unresponsive endpoints for at most two rounds. Two rounds include a pause,
		// which gives the probes of live servers time to return.
		if _, silent := s.store.silent.Load(endpoint); !silent || skipped == 2*h.Len() {
			return endpoint, flush || s.stuck.Load() > 0
		}
	}
}

// Connected starts a new round.
func (h *hostProvider) Connected() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.tried = 0
}

// suspect makes all sessions skip an endpoint until it answers a probe, or this session
// ends. During an election the live servers close every connection, so all sessions would
// otherwise end up waiting at the one server that is paused.
func (s *session) suspect(endpoint string) {
	if len(s.store.setup.Endpoints) == 1 {
		return
	}
	if _, known := s.store.silent.LoadOrStore(endpoint, struct{}{}); known {
		return
	}
	go func() {
		defer s.store.silent.Delete(endpoint)
		for silent := true; silent && s.life.Err() == nil; {
			ctx, cancel := context.WithTimeout(s.life, minAttempt)
			_, err := s.store.ask(ctx, endpoint, "srvr")
			silent = timedOut(err) || ctx.Err() != nil
			cancel()
		}
	}()
}

func timedOut(err error) bool {
	return errors.Is(err, os.ErrDeadlineExceeded) || errors.Is(err, context.DeadlineExceeded)
}

// dial connects on behalf of the client library. One deadline covers TCP, TLS and the
// session handshake. Without it, the library would wait more than six session timeouts for
// the handshake. As in the Java client, the deadline is short enough to try all endpoints
// within one session timeout.
func (s *session) dial(_, address string, _ time.Duration) (net.Conn, error) {
	setup := s.store.setup
	limit := setup.Duration(driver.OptionSessionTimeout) / time.Duration(len(setup.Endpoints))
	s.mu.Lock()
	if s.reached {
		limit = min(limit, setup.Timeout)
	}
	if s.socket != nil {
		s.socket.Close() // the library leaves the old socket open when the session has expired
	}
	deadline := time.Now().Add(max(limit, minAttempt))
	ctx, cancel := context.WithDeadline(s.life, deadline)
	defer cancel()
	s.cancelDial = cancel
	s.mu.Unlock()

	conn, err := rawsocket.Dial(ctx, address, 0, s.store.tls)
	if timedOut(err) {
		s.suspect(address)
	}
	s.store.checkRefusal(s.life, address, err) // with TLS, the handshake fails
	s.mu.Lock()
	defer s.mu.Unlock()
	s.dialed = explainTLS(err)
	switch {
	case err != nil:
		return nil, err
	case s.abandoned || s.life.Err() != nil:
		conn.Close()
		return nil, net.ErrClosed
	}
	s.socket, s.server = newConnection(conn, deadline, &s.granted), address
	s.socket.ended = func(err error) {
		if s.online.Swap(false) {
			s.noteDropped(address, err)
		} else {
			s.store.checkRefusal(s.life, address, err)
		}
		s.readEnded(err)
		if timedOut(err) {
			s.suspect(address)
		}
	}
	return s.socket, nil
}

// awaitConnection waits until the session is connected, or a round of endpoints has failed.
func (s *session) awaitConnection(ctx context.Context) (connected bool) {
	s.mu.Lock()
	changed := s.changed
	s.mu.Unlock()
	if s.online.Load() {
		return true
	}
	select {
	case <-changed:
	case <-s.done:
	case <-ctx.Done():
		return false
	}
	return s.online.Load()
}

// wakeWaiters ends the calls of awaitConnection. The caller holds s.mu.
func (s *session) wakeWaiters() {
	close(s.changed)
	s.changed = make(chan struct{})
}

// abort aborts the operation in flight by closing its connection. The session then resumes
// at the next endpoint. If the guard calls abort a second time, the operation was queued
// just as the connection broke, and only flushing the library's queue releases the
// operation.
func (s *session) abort(again bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if again {
		if !s.queued.Swap(true) {
			s.stuck.Add(1)
		}
		s.cancelDial()
	}
	if s.online.Swap(false) || again {
		s.suspect(s.server)
		s.socket.Close()
	}
}

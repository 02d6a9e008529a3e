package raftstore

import (
	"context"
	"time"
)

// open registers the session with the cluster and starts its keep-alives. Only a session
// that owns ephemeral keys needs this.
func (s *Session) open(ctx context.Context) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.id != 0 {
		return nil
	}
	r := s.do(ctx, &command{kind: kindOpenSession, version: int64(s.timeout)})
	if err := r.failure(); err != nil {
		return err
	}
	s.id = uint64(r.version)
	s.alive.Go(s.keepAlive)
	return nil
}

func (s *Session) keepAlive() {
	to := s.dial()
	defer to.close()
	tick := time.NewTicker(s.timeout / 5)
	defer tick.Stop()
	for {
		select {
		case <-s.lifetime.Done():
			return
		case <-tick.C:
			to.do(s.lifetime, &command{kind: kindKeepAlive, session: s.id}) // on failure, the next tick tries again
		}
	}
}

// Done returns a channel that is closed when the session ends.
func (s *Session) Done() <-chan struct{} { return s.lifetime.Done() }

// Close ends the session and deletes its ephemeral keys.
func (s *Session) Close() error {
	return s.end(func() error {
		return s.write(context.Background(), &command{kind: kindCloseSession, session: s.id})
	})
}

// Abandon stops the keep-alives, and leaves it to the leader to expire the session.
func (s *Session) Abandon() error { return s.end(func() error { return nil }) }

// end closes the session locally, and calls unregister if the cluster knows the session.
// Later calls do nothing.
func (s *Session) end(unregister func() error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return nil
	}
	s.closed = true
	s.leave()
	s.alive.Wait()
	defer s.close()
	if s.id == 0 {
		return nil
	}
	return unregister()
}

package engine

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// maxSpares is the number of spare sessions of a read-back. An existing cluster gets only one,
// because its connections are limited.
const maxSpares = 8

// spare is a new session for readers whose own sessions no longer work. A store that has lost writes may
// refuse exactly the sessions that have seen them, as ZooKeeper does. It is opened on first use.
type spare struct {
	verifier *verifier

	mu      sync.Mutex
	number  int // of the session, which chooses its node
	session driver.Session
	failure error // set once the spare has given up
}

func (v *verifier) newSpares() []*spare {
	n := maxSpares
	if v.Setup.External {
		n = 1
	}
	spares := make([]*spare, n)
	for i := range spares {
		spares[i] = &spare{verifier: v, number: i}
	}
	return spares
}

// do repeats a request for as long as no node responds.
func (s *spare) do(ctx context.Context, ask func(driver.Session) error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.failure != nil {
		return s.failure
	}
	err := s.verifier.repeat(ctx, time.Now().Add(readBackGiveUp), func() error {
		if err := s.open(ctx); err != nil {
			return fmt.Errorf("%w: open a new session: %s", driver.ErrUnavailable, err.Error())
		}
		return ask(s.session)
	})
	if unanswered(err) {
		s.failure = err
	}
	return err
}

// open opens the session unless it is open, and lets it catch up with the acknowledged writes.
func (s *spare) open(ctx context.Context) error {
	if s.session != nil {
		return nil
	}
	v := s.verifier
	ctx, cancel := context.WithTimeout(ctx, readBackGiveUp)
	defer cancel()
	session, err := v.openSession(ctx, v.workers[0].store, s.number)
	s.number++ // the next attempt goes to another node
	if err != nil {
		return err
	}
	if v.readsLate() {
		err = syncSession(ctx, session)
	}
	if err != nil {
		_ = session.Close() // it holds no keys
		return err
	}
	s.session = session
	return nil
}

func (b *readBack) closeSpares() {
	for _, s := range b.spares {
		if s.session != nil {
			_ = s.session.Close() // it holds no keys
		}
	}
}

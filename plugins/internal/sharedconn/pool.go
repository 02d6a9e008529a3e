package sharedconn

import (
	"context"
	"io"
	"sync"

	"github.com/benchctl/benchctl/core/driver"
)

// Pool assigns connections to the sessions of one store. A connection stays open while at least one
// session uses it. The zero value is ready for use.
type Pool[C io.Closer] struct {
	mu    sync.Mutex
	slots map[int]*slot[C]
}

type slot[C io.Closer] struct {
	lock     chan struct{} // a channel, so that a session can stop waiting for another one's dial
	conn     C
	sessions int
}

// Join returns the connection of the session with the given number. If the connection is not open, Join
// calls dial with its index, which chooses the endpoint. Without sharing, every call dials.
// The session calls leave when it ends, and may call it twice.
func (p *Pool[C]) Join(ctx context.Context, setup driver.Setup, number int, dial func(index int) (C, error)) (conn C, leave func(), err error) {
	s, index := p.slotOf(setup, number)
	select {
	case s.lock <- struct{}{}:
	case <-ctx.Done():
		return conn, nil, ctx.Err()
	}
	defer func() { <-s.lock }()
	if s.sessions == 0 {
		s.conn, err = dial(index)
		if err != nil {
			return conn, nil, err
		}
	}
	s.sessions++
	return s.conn, sync.OnceFunc(s.leave), nil
}

func (p *Pool[C]) slotOf(setup driver.Setup, number int) (s *slot[C], index int) {
	fresh := &slot[C]{lock: make(chan struct{}, 1)}
	shared := setup.Int(driver.OptionConnections)
	if shared <= 0 {
		return fresh, number
	}
	index = number % shared
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.slots == nil {
		p.slots = map[int]*slot[C]{}
	}
	if p.slots[index] == nil {
		p.slots[index] = fresh
	}
	return p.slots[index], index
}

func (s *slot[C]) leave() {
	s.lock <- struct{}{}
	defer func() { <-s.lock }()
	s.sessions--
	if s.sessions == 0 {
		_ = s.conn.Close() // no session is left that could act on the error
	}
}

package zookeeper

import (
	"cmp"
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// AwaitWrite waits until the server at endpoint has committed a transaction that changes nothing.
// It connects only once the server says that it is serving, to avoid the client library's pause
// between two attempts.
func (zookeeper) AwaitWrite(ctx context.Context, setup driver.Setup, endpoint string) error {
	setup.Endpoints = []string{endpoint}
	s, err := newStore(setup)
	if err != nil {
		return err
	}
	return driver.PollRecovery(ctx, func(ctx context.Context) error {
		if err := s.awaitServing(ctx, endpoint); err != nil {
			return err
		}
		opened, err := s.session(ctx, 0)
		if err != nil {
			return err
		}
		defer opened.Close()
		return opened.Sync(ctx)
	})
}

// awaitServing waits until a server says that it serves requests. A starting server can accept a
// connection and never answer it, so an attempt that is overdue does not hold up the next.
func (s *store) awaitServing(ctx context.Context, endpoint string) error {
	const overdue = 100 * time.Millisecond
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var serving atomic.Bool
	return driver.PollRecovery(ctx, func(ctx context.Context) (err error) {
		answered := make(chan error, 1)
		go func() {
			state, err := s.ask(ctx, endpoint, "srvr")
			if strings.Contains(state, "Mode: ") {
				serving.Store(true)
			}
			answered <- err
		}()
		select {
		case err = <-answered:
		case <-time.After(overdue):
		}
		if serving.Load() {
			return nil
		}
		return cmp.Or(err, errors.New("the server is not serving requests"))
	})
}

// AwaitCatchUp is AwaitWrite, because a server applies transactions in order, and acknowledges
// one only after it has applied it.
func (z zookeeper) AwaitCatchUp(ctx context.Context, setup driver.Setup, endpoint string) error {
	return z.AwaitWrite(ctx, setup, endpoint)
}

package zookeeper

import (
	"context"
	"errors"
	"strings"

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
		state, err := s.ask(ctx, endpoint, "srvr")
		if err != nil {
			return err
		}
		if !strings.Contains(state, "Mode: ") {
			return errors.New("the server is not serving requests")
		}
		opened, err := s.session(ctx, 0)
		if err != nil {
			return err
		}
		defer opened.Close()
		return opened.Sync(ctx)
	})
}

// AwaitCatchUp is AwaitWrite, because a server applies transactions in order, and acknowledges
// one only after it has applied it.
func (d zookeeper) AwaitCatchUp(ctx context.Context, setup driver.Setup, endpoint string) error {
	return d.AwaitWrite(ctx, setup, endpoint)
}

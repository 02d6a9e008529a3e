package client

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
)

// cleanStall is how long a cleanup may make no progress, unless the operation timeout is longer.
const cleanStall = time.Minute

// Clean removes every key that begins with a prefix, which ends in a slash. It waits for as
// long as the plugin reports progress.
func (s *Store) Clean(ctx context.Context, prefix string) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stalled := fmt.Errorf("the cleanup made no progress for %v", s.stall)
	watchdog := time.AfterFunc(s.stall, func() { cancel(stalled) })
	defer watchdog.Stop()
	ctx = driver.WithProgress(ctx, func() { watchdog.Reset(s.stall) })
	_, err := s.ask(ctx, &driverpb.Instruction{Verb: driverpb.Instruction_VERB_CLEAN, Key: []byte(prefix), TimeoutNs: int64(s.stall)})
	switch {
	case err == nil:
		return nil
	case errors.Is(context.Cause(ctx), stalled):
		return driver.Classed(driver.Timeout, stalled)
	}
	return err
}

// Clean opens the store and removes every key that begins with prefix.
func (c *Client) Clean(ctx context.Context, setup driver.Setup, prefix string) error {
	store, err := c.Open(ctx, setup)
	if err != nil {
		return err
	}
	defer store.HangUp()
	return store.Clean(ctx, prefix)
}

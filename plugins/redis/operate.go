package redis

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/redis/rueidis"

	"github.com/benchctl/benchctl/core/driver"
)

// childPoll is how often a server is asked whether its child process has ended.
const childPoll = 20 * time.Millisecond

// Snapshot has a server write its data to a file, in the place of the one that it wrote before.
func (redis) Snapshot(ctx context.Context, setup driver.Setup, endpoint string) error {
	return inBackground(ctx, setup, endpoint, "BGSAVE", "rdb_last_bgsave_status")
}

// Defragment has a server write its log anew, without what was changed since or deleted.
func (redis) Defragment(ctx context.Context, setup driver.Setup, endpoint string) error {
	return inBackground(ctx, setup, endpoint, "BGREWRITEAOF", "aof_last_bgrewrite_status")
}

// inBackground has a server begin something that a child of it does, and returns when that has
// ended. A server has one child at a time.
func inBackground(ctx context.Context, setup driver.Setup, endpoint, command, status string) error {
	s, err := newStore(setup)
	if err != nil {
		return err
	}
	return s.visit(ctx, endpoint, func(client rueidis.Client) error { return runChild(ctx, client, command, status) })
}

// runChild waits for the server's current child process, starts another, and waits for that one.
func runChild(ctx context.Context, client rueidis.Client, command, status string) error {
	for begun := false; ; {
		busy, succeeded, err := child(ctx, client, status)
		switch {
		case err != nil:
			return err
		case busy:
		case begun && !succeeded:
			return fmt.Errorf("the server has failed to %s, as its log says", command)
		case begun:
			return nil
		default:
			if err := client.Do(ctx, client.B().Arbitrary(command).Build()).Error(); err != nil {
				return err
			}
			begun = true
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(childPoll):
		}
	}
}

// child says whether a server has one, or is to have, and whether the last of a kind succeeded.
func child(ctx context.Context, client rueidis.Client, status string) (busy, succeeded bool, err error) {
	info, err := client.Do(ctx, client.B().Info().Section("persistence").Build()).ToString()
	if err == nil && !strings.Contains(info, status) {
		err = errors.New("the server does not say how it keeps its data")
	}
	for _, doing := range []string{"rdb_bgsave_in_progress:1", "aof_rewrite_in_progress:1", "aof_rewrite_scheduled:1"} {
		busy = busy || strings.Contains(info, doing)
	}
	return busy, strings.Contains(info, status+":ok"), err
}

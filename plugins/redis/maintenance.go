package redis

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/redis/rueidis"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/contexts"
)

// childPoll is the interval for checking whether a server's child process has exited.
const childPoll = 20 * time.Millisecond

// Snapshot makes a server write an RDB snapshot, which replaces the previous one.
func (redis) Snapshot(ctx context.Context, setup driver.Setup, endpoint string) error {
	return inBackground(ctx, setup, endpoint, "BGSAVE", "rdb_last_bgsave_status")
}

// Defragment makes a server rewrite its append-only file, dropping overwritten and deleted
// data.
func (redis) Defragment(ctx context.Context, setup driver.Setup, endpoint string) error {
	return inBackground(ctx, setup, endpoint, "BGREWRITEAOF", "aof_last_bgrewrite_status")
}

// inBackground sends a command that the server executes in a child process, and waits for
// the child to exit. A server has at most one such child.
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
		busy, succeeded, err := childStatus(ctx, client, status)
		switch {
		case err != nil:
			return err
		case busy:
		case begun && !succeeded:
			return fmt.Errorf("%s failed: see the server's log", command)
		case begun:
			return nil
		default:
			if err := client.Do(ctx, client.B().Arbitrary(command).Build()).Error(); err != nil {
				return err
			}
			begun = true
		}
		if !contexts.Sleep(ctx, childPoll) {
			return ctx.Err()
		}
	}
}

// childStatus reports whether a child process is running or scheduled, and whether the
// given INFO field reports success.
func childStatus(ctx context.Context, client rueidis.Client, status string) (busy, succeeded bool, err error) {
	info, err := client.Do(ctx, client.B().Info().Section("persistence").Build()).ToString()
	if err == nil && !strings.Contains(info, status) {
		err = errors.New("the server's INFO output has no persistence status")
	}
	for _, doing := range []string{"rdb_bgsave_in_progress:1", "aof_rewrite_in_progress:1", "aof_rewrite_scheduled:1"} {
		busy = busy || strings.Contains(info, doing)
	}
	return busy, strings.Contains(info, status+":ok"), err
}

package driver

import (
	"context"
	"time"
)

// The interfaces below time a store's recovery from a fault. Their methods are called while
// the node may still be starting. They poll every [RecoveryPoll] on their own connections,
// return as soon as their condition holds, and are limited only by their context.

// RecoveryPoll is the pause between two attempts of a [WriteAwaiter] or a [CatchUpAwaiter].
const RecoveryPoll = 10 * time.Millisecond

// A WriteAwaiter is a driver that can tell when a cluster accepts writes.
type WriteAwaiter interface {
	// AwaitWrite returns once a write sent to the node at endpoint has been acknowledged. If
	// clients write only to a primary, that may be any node. It leaves no data behind.
	AwaitWrite(ctx context.Context, setup Setup, endpoint string) error
}

// A CatchUpAwaiter is a [MemberReplacer] that can tell when a new member has caught up.
type CatchUpAwaiter interface {
	// AwaitCatchUp returns once the node at endpoint has applied, and serves, everything that
	// the cluster had committed at the time of the call.
	AwaitCatchUp(ctx context.Context, setup Setup, endpoint string) error
}

// PollRecovery calls attempt every [RecoveryPoll] until it succeeds or returns an error marked
// by [Refused]. If ctx ends first, it returns the last error.
func PollRecovery(ctx context.Context, attempt func(context.Context) error) error {
	for {
		err := attempt(ctx)
		if err == nil || IsRefused(err) {
			return err
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(RecoveryPoll):
		}
	}
}

// Package contexts helps the drivers' waits end with their caller's context, or with their session.
package contexts

import (
	"context"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// Within returns a child of ctx that is also cancelled when `lifetime` ends.
func Within(ctx, lifetime context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	forget := context.AfterFunc(lifetime, cancel)
	return ctx, func() { forget(); cancel() }
}

// Sleep pauses, and reports whether ctx is still alive.
func Sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err() == nil
}

// Retry repeats an attempt while it times out or finds the store unavailable. It returns
// driver.ErrUnavailable once the session's lifetime has ended.
func Retry(ctx, lifetime context.Context, attempt func(context.Context) error) error {
	ctx, cancel := Within(ctx, lifetime)
	defer cancel()
	for {
		err := attempt(ctx)
		switch class := driver.Classify(err); {
		case err == nil:
			return nil
		case ctx.Err() == nil && (class == driver.Unavailable || class == driver.Timeout):
			Sleep(ctx, driver.ReconnectPause)
		case lifetime.Err() != nil:
			return driver.ErrUnavailable
		default:
			return err
		}
	}
}

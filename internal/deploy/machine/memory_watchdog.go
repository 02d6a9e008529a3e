package machine

import (
	"context"
	"errors"
	"os"
	"time"
)

// ErrMemory is the cause of a context cancelled for exceeding its memory limit.
var ErrMemory = errors.New("too much memory")

// Used returns the resident memory of this process and its descendants, in bytes.
func Used() int64 {
	self := os.Getpid()
	return NewProcesses().Usage(self)[self].RSSBytes
}

// WithMemory returns a context that is cancelled when this process's resident memory,
// including SQLite's, exceeds `maxBytes`. 0 means no limit.
func WithMemory(ctx context.Context, maxBytes int64) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	stop := func() { cancel(nil) }
	if maxBytes == 0 {
		return ctx, stop
	}
	go func() {
		processes, self := NewProcesses(), os.Getpid()
		look := time.NewTicker(100 * time.Millisecond)
		defer look.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-look.C:
				if processes.Usage(self)[self].RSSBytes > maxBytes {
					cancel(ErrMemory)
				}
			}
		}
	}()
	return ctx, stop
}

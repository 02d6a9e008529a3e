package plugin

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
)

const (
	cleaners = 16          // sessions that delete keys concurrently
	settled  = time.Second // time for a stale listing to catch up, if the driver has no Sync
)

// progressReports is how many progress reports a caller gets within its timeout, at most.
const progressReports = 50

// progress returns a function that sends the progress reports of a cleanup. A caller that
// states no timeout gets none, because it would take the first for the result.
func (c *conversation) progress(i *driverpb.Instruction) func() {
	var (
		mu   sync.Mutex
		sent time.Time
	)
	return func() {
		mu.Lock()
		defer mu.Unlock()
		if i.TimeoutNs > 0 && time.Since(sent) >= time.Duration(i.TimeoutNs)/progressReports {
			sent = time.Now()
			c.answer(&driverpb.Outcome{Id: i.Id}, nil)
		}
	}
}

// cleanPersistently calls clean, and again after a timeout or an outage if that attempt made
// progress. A slow cluster is therefore cleaned, and a dead one is not waited for.
func cleanPersistently(ctx context.Context, store driver.Store, prefix []byte, report func()) error {
	var progressed atomic.Bool
	ctx = driver.WithProgress(ctx, func() {
		progressed.Store(true)
		report()
	})
	for {
		err := clean(ctx, store, prefix)
		class := driver.Classify(err)
		unanswered := class == driver.Timeout || class == driver.Unavailable
		if !unanswered || !progressed.Swap(false) || ctx.Err() != nil {
			return err
		}
	}
}

// clean removes all keys that begin with prefix. It uses the store's Cleaner if there is
// one, and otherwise lists and deletes keys until none is left.
func clean(ctx context.Context, store driver.Store, prefix []byte) error {
	if c, ok := store.(driver.Cleaner); ok {
		return c.Clean(ctx, prefix)
	}
	lister, err := store.Session(ctx, 0)
	if err != nil {
		return err
	}
	defer lister.Close()
	syncer, syncs := lister.(driver.Syncer)
	for last := syncs; ; {
		if syncs {
			if err := syncer.Sync(ctx); err != nil {
				return err
			}
		}
		keys, err := lister.List(ctx, prefix)
		switch {
		case err != nil || len(keys) == 0 && last:
			return err
		case len(keys) == 0:
			last = true
			select {
			case <-ctx.Done():
				return ctx.Err()
			case <-time.After(settled):
			}
			continue
		}
		last = syncs
		if err := deleteAll(ctx, store, keys); err != nil {
			return err
		}
	}
}

func deleteAll(ctx context.Context, store driver.Store, keys []string) error {
	group, ctx := errgroup.WithContext(ctx)
	for cleaner := range min(cleaners, len(keys)) {
		group.Go(func() error {
			session, err := store.Session(ctx, cleaner)
			if err != nil {
				return err
			}
			defer session.Close()
			for i := cleaner; i < len(keys); i += cleaners {
				if err := session.Delete(ctx, []byte(keys[i])); err == nil {
					driver.ReportProgress(ctx)
				} else if driver.Classify(err) != driver.NotFound {
					return err
				}
			}
			return nil
		})
	}
	return group.Wait()
}

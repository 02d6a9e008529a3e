package engine

import (
	"context"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/core/driver"
)

// markThreadLeases makes the threads' sessions the live clients of a stage. Each gets one more
// ephemeral key, which the workload never touches. If that fails, the stage runs without a
// measurement of lost leases.
func (e *engine) markThreadLeases(ctx context.Context, index int) {
	c, began := e.newLiveClients(index, e.own.First, len(e.workers)), time.Now()
	c.threads, e.live = e.workers, c
	group, failing := errgroup.WithContext(ctx)
	group.SetLimit(liveOpenAtOnce)
	for i, w := range e.workers {
		if w.borrows || failing.Err() != nil {
			continue
		}
		group.Go(func() error {
			c.sessions[i] = w.session
			return e.createLiveKey(ctx, w.session, []byte(c.key(c.first+i)))
		})
	}
	if err := group.Wait(); err != nil {
		c.unmarked, c.sessions = fmt.Errorf("create them: %w", err), []driver.Session{}
	}
	c.opening = time.Since(began)
}

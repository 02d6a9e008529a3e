package scrape

import (
	"context"
	"sync"
	"time"

	"github.com/benchctl/benchctl/internal/text/limits"
)

const (
	primingScrapes  = 20 // per node
	primingInterval = 500 * time.Millisecond
)

// Prime scrapes the nodes for a while, or until `stop` is called, and ignores their responses.
//
// A JIT compiler omits the branches that a server has never taken. If the first scrape came at the start
// of a measured phase, the server would discard its compiled request path, and compile it again in that phase.
// Periodic scrapes prevent that too, so Prime does nothing unless they are off.
func (c *Collector) Prime() (stop func()) {
	if !c.BetweenPhases {
		return func() {}
	}
	ctx, cancel := context.WithCancel(c.ctx)
	var priming sync.WaitGroup
	for _, t := range c.targets {
		priming.Go(func() { t.prime(ctx) })
	}
	return func() {
		cancel()
		priming.Wait()
	}
}

func (t *target) prime(ctx context.Context) {
	for range primingScrapes {
		t.fetchAndDiscard()
		select {
		case <-ctx.Done():
			return
		case <-time.After(primingInterval):
		}
	}
}

func (t *target) fetchAndDiscard() {
	t.mu.Lock()
	defer t.mu.Unlock()
	ctx, cancel := context.WithTimeout(t.ctx, timeout)
	defer cancel()
	_, _ = t.Fetcher.Fetch(ctx, limits.MetricsSize.Max) // the scrape at the start of the phase reports a failure
}

// Package scrape collects the metrics that a store's servers publish. It keeps a driver's
// curated metrics every second, and all series for each measured phase.
package scrape

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/record"
)

// Writer archives a run's server metrics. The collector ignores write errors, because the
// archive reports them again when the run ends.
type Writer interface {
	ServerMetrics(metrics []record.ServerMetric) error
	ServerSeconds(seconds []record.ServerSecond) error
	ServerPhases(phases []record.ServerPhase) error
	ServerScrape(scrape record.ServerScrape) error
}

// Fetcher returns a node's metrics as the node publishes them.
type Fetcher interface {
	Fetch(ctx context.Context, limit int64) ([]byte, error)
	Close()
}

// Source is one node.
type Source struct {
	Node    string
	Format  driver.MetricsFormat
	Fetcher Fetcher
}

// Collector collects the server metrics of one run. It is safe for concurrent use.
type Collector struct {
	// BetweenPhases turns the periodic scrapes off. Set it before the first call.
	BetweenPhases bool

	catalog *catalog
	writer  Writer
	clock   func() time.Duration
	targets []*target
	ctx     context.Context // ends with the run
	cancel  context.CancelFunc

	mu      sync.Mutex
	pause   chan struct{} // closed to end the periodic scrapes; nil while they are paused
	ticking sync.WaitGroup
}

// New returns a paused collector. The clock gives the time since the run start.
func New(ctx context.Context, curated []driver.ServerMetric, sources []Source, clock func() time.Duration, w Writer) (*Collector, error) {
	catalog, err := newCatalog(curated)
	if err != nil {
		return nil, err
	}
	c := &Collector{catalog: catalog, writer: w, clock: clock}
	seen := map[string]bool{}
	for i, s := range sources {
		if seen[s.Node] {
			return nil, fmt.Errorf("node %.60q has two sources", s.Node)
		}
		seen[s.Node] = true
		offset := interval * time.Duration(2*i+1) / time.Duration(2*len(sources))
		c.targets = append(c.targets, &target{Collector: c, Source: s, offset: offset})
	}
	c.ctx, c.cancel = context.WithCancel(ctx)
	_ = w.ServerMetrics(catalog.records()) // see Writer
	return c, nil
}

// Resume starts the periodic scrapes. Each node is scraped on its own, so that a node that
// hangs does not delay the others.
func (c *Collector) Resume() {
	if c.BetweenPhases {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.pause != nil {
		return
	}
	pause := make(chan struct{})
	c.pause = pause
	for _, t := range c.targets {
		c.ticking.Go(func() {
			for {
				// A new phase can make the next scrape due as soon as the offset.
				wait := min(t.tick(c.ctx), t.offset)
				select {
				case <-pause:
					return
				case <-c.ctx.Done():
					return
				case <-time.After(wait):
				}
			}
		})
	}
}

// Pause stops the periodic scrapes, and waits for those in progress.
func (c *Collector) Pause() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.pause != nil {
		close(c.pause)
		c.pause = nil
	}
	c.ticking.Wait()
}

// each calls f for all nodes concurrently, and waits. c may be nil: see [Collector.TakeOver].
func (c *Collector) each(f func(*target)) {
	if c == nil {
		return
	}
	var all sync.WaitGroup
	for _, t := range c.targets {
		all.Go(func() {
			t.mu.Lock()
			defer t.mu.Unlock()
			f(t)
		})
	}
	all.Wait()
}

// BeginPhase reads the state at the start of a measured phase.
func (c *Collector) BeginPhase() { c.each(func(t *target) { t.beginPhase(c.ctx) }) }

// EndPhase archives the changes since BeginPhase. Set `idle` if the load is paused until
// EndPhase returns. The nodes then get some time to finish their background work, and the cost
// of scrapes is measured.
func (c *Collector) EndPhase(name string, idle bool) {
	c.each(func(t *target) { t.endPhase(c.ctx, name, idle) })
}

// Restarted records that a node's counters have restarted from zero. Without this call, a
// restart would go unnoticed for counters that have already exceeded their earlier values.
func (c *Collector) Restarted(node string) {
	for _, t := range c.targets {
		if t.Node == node {
			t.restarted.Store(true)
		}
	}
}

// UnderLoad returns the number and the total duration of the periodic scrapes in measured phases.
func (c *Collector) UnderLoad() (scrapes int, took time.Duration) {
	for _, t := range c.targets {
		t.mu.Lock()
		scrapes += t.loadedScrapes
		took += t.loadedTime
		t.mu.Unlock()
	}
	return scrapes, took
}

// Readings holds one node's curated metrics for one phase, by name.
type Readings map[string]record.Reading

// Complete returns the readings of a phase by node. It omits each node whose counters may
// lack some of its work, because it restarted or a scrape at a phase boundary failed.
func (c *Collector) Complete(phase string) map[string]Readings {
	nodes := map[string]Readings{}
	for _, t := range c.targets {
		t.mu.Lock()
		if readings, found := t.complete[phase]; found {
			nodes[t.Node] = readings
		}
		t.mu.Unlock()
	}
	return nodes
}

// Close ends the collection. It calls `missing` with each reason why some or all of a
// node's metrics are missing.
func (c *Collector) Close(missing func(node string, err error)) {
	c.cancel()
	c.Pause()
	c.each(func(t *target) {
		t.archiveSecond(interval / 4)
		t.Fetcher.Close()
		for _, reason := range t.missing() {
			missing(t.Node, reason)
		}
	})
}

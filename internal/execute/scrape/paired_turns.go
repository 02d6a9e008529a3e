package scrape

import (
	"context"
	"fmt"
	"maps"
)

// TakeOver passes a cluster from the previous collector's run to this collector's run, so that
// each counts only the changes during its own turns. No load may be running, and both collectors
// must be paused. Either may be nil. Each node is scraped once, and only in a measured phase.
func (c *Collector) TakeOver(previous *Collector) {
	previous.each(func(t *target) { t.endTurn(t.ctx) })
	c.each(func(t *target) { t.beginTurn(t.ctx, previous.handedOver(t.Node)) })
}

// handedOver returns a node's state at the end of the latest turn, or nil if it was not read.
func (c *Collector) handedOver(node string) page {
	if c == nil {
		return nil
	}
	for _, t := range c.targets {
		if t.Node == node {
			t.mu.Lock()
			defer t.mu.Unlock()
			return t.handed
		}
	}
	return nil
}

func (t *target) endTurn(ctx context.Context) {
	t.handed = nil
	if t.scrapeBetweenTurns(ctx) {
		t.handed = maps.Clone(t.totals)
		t.sampleGauges()
		t.archiveSecond(interval * 3 / 4)
	}
	t.stale = true
}

func (t *target) beginTurn(ctx context.Context, handed page) {
	t.stale = true
	if handed != nil && t.phase != nil {
		t.countFrom(handed)
	} else {
		t.scrapeBetweenTurns(ctx)
	}
}

// scrapeBetweenTurns scrapes the node if a phase is being measured. If that fails, the phase gets
// no metrics, because its changes can no longer be told from those of other runs.
func (t *target) scrapeBetweenTurns(ctx context.Context) bool {
	if t.phase != nil && !t.scrape(ctx, true) {
		t.phase, t.noPhase = nil, fmt.Errorf("a scrape between the runs on a shared cluster failed: %w", t.failure)
	}
	return t.phase != nil
}

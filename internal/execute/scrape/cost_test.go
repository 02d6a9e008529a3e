package scrape

import (
	"context"
	"fmt"
	"maps"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/record"
)

// allocator is a node that allocates 1,000 times for each scrape.
type allocator struct {
	discard
	allocations, fetches int
	outlierAt, downAt    int // fetches
	archived             map[string]float64
}

func (a *allocator) Fetch(context.Context, int64) ([]byte, error) {
	a.allocations, a.fetches = a.allocations+1000, a.fetches+1
	switch a.fetches {
	case a.downAt:
		return nil, errRefused
	case a.outlierAt: // the counter was read late
		return fmt.Appendf(nil, "mallocs %d\n", a.allocations+900), nil
	}
	return fmt.Appendf(nil, "mallocs %d\n", a.allocations), nil
}

func (*allocator) Close() {}

func (a *allocator) ServerPhases(rows []record.ServerPhase) error {
	for _, row := range rows {
		a.archived[row.Metric] = row.Value
	}
	return nil
}

func TestCostOfScrapes(t *testing.T) {
	curated := []driver.ServerMetric{{Name: "allocations", Kind: "counter", Topic: "memory", Label: "allocations", From: []string{"mallocs"}}}
	corrected, raw := map[string]float64{"allocations": 3300, "allocations.scrapes": 3000}, map[string]float64{"allocations": 3300}
	for name, test := range map[string]struct {
		node           allocator
		shared, loaded bool
		want           map[string]float64
	}{
		"own cluster":      {want: corrected},
		"shared cluster":   {shared: true, want: corrected},
		"outlier":          {node: allocator{outlierAt: 6}, want: corrected},
		"failed scrape":    {node: allocator{downAt: 6}, want: raw},
		"the load goes on": {loaded: true, want: raw},
	} {
		t.Run(name, func(t *testing.T) {
			node := &test.node
			node.archived = map[string]float64{}
			c, err := New(t.Context(), curated, []Source{{"n", driver.MetricsPrometheus, node}}, func() time.Duration { return 0 }, node)
			if err != nil {
				t.Fatal(err)
			}
			c.BeginPhase()
			for range 2 {
				if node.allocations += 100; test.shared {
					(*Collector)(nil).TakeOver(c)
					node.allocations += 77777
					c.TakeOver(nil)
				} else {
					c.targets[0].scrape(t.Context(), false)
				}
			}
			node.allocations += 100
			if c.EndPhase("load", !test.loaded); !maps.Equal(node.archived, test.want) {
				t.Errorf("archived %v, want %v", node.archived, test.want)
			}
		})
	}
}

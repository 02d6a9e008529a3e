package scrape

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

var errRefused = errors.New("connection refused")

// responses is a Fetcher that returns one response after another. An empty one is a failure.
type responses []string

func (r *responses) Fetch(context.Context, int64) ([]byte, error) {
	next := (*r)[0]
	*r = (*r)[1:]
	if next == "" {
		return nil, errRefused
	}
	return []byte(next), nil
}

func (*responses) Close() {}

func TestCountersAcrossRestarts(t *testing.T) {
	at := func(calls, started int) string { return fmt.Sprintf("calls %d\n%s %d\n", calls, startTime, started) }
	for name, test := range map[string]struct {
		pages     responses
		restarted bool // reported before the last scrape
		calls     float64
		resets    int
	}{
		"no restart":         {responses{at(10, 100), at(15, 100), at(30, 100)}, false, 20, 0},
		"failed scrape":      {responses{at(10, 100), "", at(30, 100)}, false, 20, 0},
		"start time jitters": {responses{at(10, 100), at(15, 101), at(30, 100)}, false, 20, 0},
		"counter falls":      {responses{at(10, 100), at(15, 100), at(2, 100)}, false, 7, 1},
		"start time moves":   {responses{at(10, 100), at(15, 100), at(30, 200)}, false, 35, 1},
		"restart reported":   {responses{at(10, 100), at(15, 100), at(30, 100)}, true, 35, 1},
	} {
		node := &target{
			Collector: &Collector{catalog: testCatalog(t), clock: func() time.Duration { return 0 }},
			Format:    driver.MetricsPrometheus, Fetcher: &test.pages,
		}
		node.beginPhase(t.Context())
		node.scrape(t.Context(), false)
		node.restarted.Store(test.restarted)
		node.scrape(t.Context(), true)
		if calls := node.phase.changes["calls"].value; calls != test.calls || node.phase.resets != test.resets {
			t.Errorf("%s: %v calls and %d resets, want %v and %d", name, calls, node.phase.resets, test.calls, test.resets)
		}
	}
}

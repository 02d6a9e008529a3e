package archive

import (
	"testing"

	"github.com/benchctl/benchctl/internal/model/record"
)

func TestRunTotals(t *testing.T) {
	of := func(phase string, ops int64, seconds float64, p99 int64) record.Summary {
		return record.Summary{Phase: phase, Ops: ops, Seconds: seconds, Throughput: float64(ops) / seconds, P99NS: p99}
	}
	for name, c := range map[string]struct {
		summaries  []record.Summary
		throughput float64
		p99        int64
	}{
		"nothing":                  {},
		"operations add up":        {[]record.Summary{of("a", 200, 2, 5), of("a", 400, 2, 7)}, 300, 7},
		"phases are weighted":      {[]record.Summary{of("a", 1000, 1, 9), of("b", 600, 3, 7)}, 400, 9},
		"too few for a p99":        {[]record.Summary{of("a", 200, 1, 5), of("a", 99, 1, 7)}, 299, 0},
		"a phase failed":           {[]record.Summary{of("a", 200, 1, 5), {Phase: "b", Errors: 9, Seconds: 1}}, 100, 0},
		"imported":                 {[]record.Summary{{Throughput: 50, P99NS: 3}}, 50, 3},
		"imported, no durations":   {[]record.Summary{{Phase: "a", Throughput: 50}, {Phase: "b", Throughput: 70}}, 0, 0},
		"imported, one is unknown": {[]record.Summary{{Throughput: 50, P99NS: 3}, {P99NS: 4}}, 0, 4},
	} {
		var totals runTotals
		for _, s := range c.summaries {
			totals.add(&s)
		}
		if totals.throughput() != c.throughput || totals.worstP99() != c.p99 {
			t.Errorf("%s: got %v ops/s and p99 %d, want %v and %d", name, totals.throughput(), totals.worstP99(), c.throughput, c.p99)
		}
	}
}

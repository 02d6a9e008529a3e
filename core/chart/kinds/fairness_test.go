package kinds

import (
	"testing"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/comparison/comparisontest"
)

func TestAThreadHasAP99OnlyIfEveryRunHasOne(t *testing.T) {
	l := comparisontest.Workload(t, faulted()[:2])
	l.Details.Threads = map[*comparison.Row][]comparison.ThreadTotal{
		l.Rows[0]: {{Ops: 500, P99NS: 1000}, {Ops: 500, P99NS: 1000}},
		l.Rows[1]: {{Ops: 500, P99NS: 3000}, {Ops: 5}},
	}
	got := threadsOf(l, l.Series[0], l.Parts[0], 0)
	if len(got.share) != 2 || len(got.p99) != 1 || got.p99[0].Y != 2000 {
		t.Errorf("want two shares and one p99 of 2000, got %+v", got)
	}
}

package plot

import (
	"fmt"
	"slices"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/chart"
)

func TestAThreadHasAP99OnlyIfEveryRunHasOne(t *testing.T) {
	w := comparisontest.Workload(t, faulted()[:2])
	w.Details.Threads = map[*comparison.Row][]comparison.ThreadTotal{
		w.Rows[0]: {{Ops: 500, P99NS: 1000}, {Ops: 500, P99NS: 1000}},
		w.Rows[1]: {{Ops: 500, P99NS: 3000}, {Ops: 5}},
	}
	got := threadsOf(w, w.Series[0], w.Parts[0], 0)
	if len(got.share) != 2 || len(got.p99) != 1 || got.p99[0].Y != 2000 {
		t.Errorf("want two shares and one p99 of 2000, got %+v", got)
	}
}

func TestNoSeriesHidesTheThreadsOfAnother(t *testing.T) {
	for _, threads := range []int{2, 10, 640} {
		all := only(faulted(), func(r testRecord) bool { return r.Repeat == 0 })
		for i := range all {
			all[i].Threads = threads
		}
		w := comparisontest.Workload(t, all)
		w.Details.Threads = map[*comparison.Row][]comparison.ThreadTotal{}
		for _, r := range w.Rows {
			w.Details.Threads[r] = slices.Repeat([]comparison.ThreadTotal{{Ops: 500, P99NS: 1000}}, threads)
		}
		f, err := fairness(w, Options{})
		if err != nil || len(f.Panels) != 2 {
			t.Fatalf("%d panels: %v", len(f.Panels), err)
		}
		for _, p := range f.Panels {
			series := marksOfType[chart.Points](p)[0].Series
			if !slices.Equal(p.X.Names, slices.Repeat([]string{fmt.Sprint("0–", threads-1)}, len(series))) {
				t.Errorf("%d threads: the axis reads %q", threads, p.X.Names)
			}
			width := p.X.High
			for i, points := range series[1:] {
				gap := points[0].X - series[i][threads-1].X
				if len(points) != threads || gap < width/20 {
					t.Errorf("%d threads, %s: %d points, at a distance of %g in %g", threads, p.YLabel, len(points), gap, width)
				}
			}
		}
	}
}

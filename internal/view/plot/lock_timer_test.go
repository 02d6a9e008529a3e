package plot

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

func TestChartsStateATimerInsteadOfARatio(t *testing.T) {
	for rate, limited := range map[float64]bool{100: true, 50: false} {
		var runs comparisontest.ScoredRuns
		for i, store := range []string{"etcd", "zookeeper"} {
			runs.Add("w", store, []float64{rate, 400}[i], func(r *testRecord) {
				r.Op = "lock"
				r.Notes = []string{warning.NativeNote("lock")}
			})
		}
		w := comparisontest.Workload(t, runs)
		sentence := w.Summarize().Findings.StateTimer()
		for _, kind := range []string{"answers", "throughput", "threads", "verdict"} {
			f := drawKind(t, kind, w, Options{})
			stated := sentence != "" && strings.Contains(f.Subtitle, sentence)
			if stated != limited || limited && strings.Contains(f.Title, "×") {
				t.Errorf("%s at %v/s: %q, %q", kind, rate, f.Title, f.Subtitle)
			}
		}
	}
}

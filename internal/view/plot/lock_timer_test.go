package plot

import (
	"strings"
	"testing"
	"time"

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

func TestOnlyARegressionOfTheFasterSideQualifiesATimer(t *testing.T) {
	for slowToUnlock, qualified := range map[string]bool{"etcd": false, "zookeeper": true} {
		var runs comparisontest.ScoredRuns
		for i, store := range []string{"etcd", "zookeeper"} {
			runs.Add("w", store, []float64{100, 400}[i], func(r *testRecord) {
				r.Op = "lock"
				r.Notes = []string{warning.NativeNote("lock")}
			})
		}
		for _, unlock := range runs {
			unlock.Op = "unlock"
			unlock.P99 += time.Duration(unlock.Repeat) * time.Microsecond
			if unlock.Store == slowToUnlock {
				unlock.P99 *= 2
			}
			runs = append(runs, unlock)
		}
		w := comparisontest.Workload(t, runs)
		found := w.Summarize().Findings
		if !found.AtTimer() || (len(found.Concerns.Regressions) > 0) != qualified {
			t.Fatalf("%s unlocks slowly: at the timer %t, regressions %+v", slowToUnlock, found.AtTimer(), found.Concerns.Regressions)
		}
		if !qualified {
			continue
		}
		subtitle := drawKind(t, "throughput", w, Options{}).Subtitle
		inOrder := strings.Contains(subtitle, found.StateTimer()+" "+found.StateConcerns())
		if !inOrder || strings.Count(subtitle, found.Concerns.Regressions[0].Result) != 1 {
			t.Errorf("want the timer, and then the regression once: %q", subtitle)
		}
	}
}

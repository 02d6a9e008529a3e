package comparison_test

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/comparison/comparisontest"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/values/warning"
)

func verdictByStore(t *testing.T, c *conclusion.Comparison) *comparison.FinalVerdict {
	t.Helper()
	threshold, err := comparison.ParseThreshold("throughput<-10%")
	if err != nil {
		t.Fatal(err)
	}
	k := comparison.Criteria{Thresholds: []comparison.Threshold{threshold}}
	all, err := k.Split(c.Comparison, []string{"store"}, "")
	if err != nil {
		t.Fatal(err)
	}
	return comparison.Judgement{Comparison: c.Comparison, Differences: all, Gate: k.Gate(all)}.Verdict()
}

func TestAGateExcusesOnlyWhatAStoreCannotRun(t *testing.T) {
	for name, c := range map[string]struct {
		workload, omitted, skippedOn string
		want                         comparison.Status
	}{
		"a missing phase":          {want: comparison.StatusNotJudged},
		"an omitted phase":         {omitted: "extra", want: comparison.StatusInconclusive},
		"another omitted phase":    {omitted: "other", want: comparison.StatusNotJudged},
		"a skipped workload":       {workload: "x", skippedOn: "zookeeper", want: comparison.StatusInconclusive},
		"skipped on another store": {workload: "x", skippedOn: "redis", want: comparison.StatusNotJudged},
	} {
		t.Run(name, func(t *testing.T) {
			both := blocks(8, 1, func(r *made) {
				if r.Store != "etcd" && c.omitted != "" {
					r.Warnings = []string{"omitted"}
					r.WarningDetails = []record.Warning{{Code: warning.PhaseOmitted.Code, Phase: c.omitted, Text: "omitted"}}
				}
			})
			extra := slices.DeleteFunc(slices.Clone(both), func(r made) bool { return r.Store != "etcd" })
			for i := range extra {
				extra[i].Phase = "extra"
				if c.workload != "" {
					extra[i].Workload = c.workload
					extra[i].Run += 1000
				}
			}
			m := comparisontest.Measured(t, slices.Concat(both, extra))
			m.Skip(c.workload, c.skippedOn)
			compared, err := conclusion.OfRead(comparison.Of(m))
			if err != nil {
				t.Fatal(err)
			}
			if v := verdictByStore(t, compared); v.Status != c.want {
				t.Errorf("%s %q, want %s", v, v.Obstacles, c.want)
			}
		})
	}
}

func TestLawAGateOnThreeRounds(t *testing.T) {
	const trials = 40
	random := rand.New(rand.NewPCG(1, 2))
	count := func(ratio, noise float64, rows int) map[comparison.Status]int {
		statuses := map[comparison.Status]int{}
		for range trials {
			logs := make([][suiteRows]float64, 3)
			for round := range logs {
				for row := range suiteRows {
					logs[round][row] = noise * random.NormFloat64()
					if row < rows {
						logs[round][row] += math.Log(ratio)
					}
				}
			}
			c := conclusion.Empty().With([]*conclusion.Workload{suiteWorkload(t, suiteRecords(logs), 9)})
			statuses[verdictByStore(t, c).Status]++
		}
		return statuses
	}
	if got := count(1, 0.03, 0); got[comparison.StatusPass]+got[comparison.StatusInconclusive] != trials {
		t.Errorf("identical stores: %v", got)
	}
	if got := count(0.97, 0.03, suiteRows); got[comparison.StatusRegression] > trials/20 {
		t.Errorf("all rows well within the threshold: %v", got)
	}
	if got := count(0.5, 0.1, 1); got[comparison.StatusRegression]+got[comparison.StatusNotJudged] != trials {
		t.Errorf("one row halved: %v", got)
	}
}

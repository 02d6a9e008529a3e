package gate_test

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/reader"
	"github.com/benchctl/benchctl/internal/analysis/verdict"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

func TestAGateExcusesOnlyWhatAStoreCannotRun(t *testing.T) {
	for name, c := range map[string]struct {
		workload, omitted, skippedOn string
		want                         verdict.Status
	}{
		"a missing phase":          {want: verdict.NotJudged},
		"an omitted phase":         {omitted: "extra", want: verdict.Inconclusive},
		"another omitted phase":    {omitted: "other", want: verdict.NotJudged},
		"a skipped workload":       {workload: "x", skippedOn: "zookeeper", want: verdict.Inconclusive},
		"skipped on another store": {workload: "x", skippedOn: "redis", want: verdict.NotJudged},
	} {
		t.Run(name, func(t *testing.T) {
			both := comparisontest.Blocks(8, 1, func(r *comparisontest.Record) {
				if r.Store != "etcd" && c.omitted != "" {
					r.Warnings = []string{"omitted"}
					r.WarningDetails = []record.Warning{{Code: warning.PhaseOmitted.Code, Phase: c.omitted, Text: "omitted"}}
				}
			})
			extra := slices.DeleteFunc(slices.Clone(both), func(r comparisontest.Record) bool { return r.Store != "etcd" })
			for i := range extra {
				extra[i].Phase = "extra"
				if c.workload != "" {
					extra[i].Workload = c.workload
					extra[i].Run += 1000
				}
			}
			m := comparisontest.Measured(t, slices.Concat(both, extra))
			markSkipped(&m, c.workload, c.skippedOn)
			compared, err := conclusion.OfRead(reader.Of(m))
			if err != nil {
				t.Fatal(err)
			}
			if v := comparisontest.VerdictByStore(t, compared); v.Status != c.want {
				t.Errorf("%s %q, want %s", v, v.Obstacles, c.want)
			}
		})
	}
}

func TestLawAGateOnThreeRounds(t *testing.T) {
	const trials = 40
	random := rand.New(rand.NewPCG(1, 2))
	count := func(ratio, noise float64, rows int) map[verdict.Status]int {
		statuses := map[verdict.Status]int{}
		for range trials {
			logs := make([][comparisontest.SuiteRows]float64, 3)
			for round := range logs {
				for row := range comparisontest.SuiteRows {
					logs[round][row] = noise * random.NormFloat64()
					if row < rows {
						logs[round][row] += math.Log(ratio)
					}
				}
			}
			c := conclusion.Empty().With([]*conclusion.Workload{comparisontest.SuiteWorkload(t, comparisontest.SuiteRecords(logs), 9)})
			statuses[comparisontest.VerdictByStore(t, c).Status]++
		}
		return statuses
	}
	if got := count(1, 0.03, 0); got[verdict.Pass]+got[verdict.Inconclusive] != trials {
		t.Errorf("identical stores: %v", got)
	}
	if got := count(0.97, 0.03, comparisontest.SuiteRows); got[verdict.Regression] > trials/20 {
		t.Errorf("all rows well within the threshold: %v", got)
	}
	if got := count(0.5, 0.1, 1); got[verdict.Regression]+got[verdict.NotJudged] != trials {
		t.Errorf("one row halved: %v", got)
	}
}

// markSkipped marks the runs of a workload as those of a plan that skips it on a store.
func markSkipped(m *comparison.Measured, workload, store string) {
	m.Designs = map[int64]comparison.RunDesign{}
	for _, r := range m.Runs {
		if r.Workload == workload {
			m.Designs[r.ID] = comparison.RunDesign{SkippedOn: []string{store}}
		}
	}
}

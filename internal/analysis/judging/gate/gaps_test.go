package gate_test

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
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
			extra := moreslices.Filter(both, func(r comparisontest.Record) bool { return r.Store == "etcd" })
			for i := range extra {
				extra[i].Phase = "extra"
				if c.workload != "" {
					extra[i].Workload = c.workload
					extra[i].Run += 1000
				}
			}
			m := comparisontest.Measured(t, slices.Concat(both, extra))
			markSkipped(&m, c.workload, c.skippedOn)
			compared, err := concluded.OfRead(reader.Of(m))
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
			c := concluded.Empty().With([]*concluded.Workload{comparisontest.SuiteWorkload(t, comparisontest.SuiteRecords(logs), 9)})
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

// Both experiments have paired runs, but no run of one took turns with a run of the other.
func TestOnlySidesThatShareBlocksShareTheirBackgroundLoad(t *testing.T) {
	load := record.Warning{Code: warning.BackgroundLoad.Code, Severity: record.SeverityInvalid, Text: "busy", Message: "busy"}
	for name, c := range map[string]struct {
		apart, loaded, omitsPhase bool
		want                      verdict.Status
	}{
		"together, quiet":              {want: verdict.Pass},
		"together, busy":               {loaded: true, want: verdict.Pass},
		"apart, quiet":                 {apart: true, want: verdict.Pass},
		"apart, busy":                  {apart: true, loaded: true, want: verdict.NotJudged},
		"together, busy only in a gap": {loaded: true, omitsPhase: true, want: verdict.Inconclusive},
		"apart, quiet in a gap":        {apart: true, omitsPhase: true, want: verdict.Inconclusive},
		"apart, busy only in a gap":    {apart: true, loaded: true, omitsPhase: true, want: verdict.NotJudged},
	} {
		t.Run(name, func(t *testing.T) {
			var extra []comparisontest.Record
			all := comparisontest.Blocks(12, 3, func(r *comparisontest.Record) {
				r.Paired = true
				if r.Store != "etcd" && c.apart {
					r.Experiment = 2
				}
				w := load
				if c.omitsPhase {
					w.Phase = "extra"
				}
				switch {
				case r.Store == "etcd" && c.loaded:
					r.Warnings, r.WarningDetails = []string{w.Text}, []record.Warning{w}
				case r.Store != "etcd" && c.omitsPhase:
					r.Warnings, r.WarningDetails = []string{"omitted"}, []record.Warning{{Code: warning.PhaseOmitted.Code, Phase: "extra", Text: "omitted"}}
				}
				if r.Store == "etcd" && c.omitsPhase {
					extra = append(extra, *r)
					extra[len(extra)-1].Phase = "extra"
				}
			})
			compared, err := concluded.OfRead(reader.Of(comparisontest.Measured(t, slices.Concat(all, extra))))
			if err != nil {
				t.Fatal(err)
			}
			criteria := difference.Criteria{Thresholds: comparisontest.Thresholds(t, "throughput<-10%")}
			sides, err := criteria.Split(compared.Comparison, []string{"store"}, "etcd")
			if err != nil {
				t.Fatal(err)
			}
			v := verdict.Judgement{Comparison: compared.Comparison, Differences: sides, Gate: gate.Of(criteria, sides)}.Verdict()
			if v.Status != c.want {
				t.Errorf("%s %q, want %s", v, v.Obstacles, c.want)
			}
		})
	}
}

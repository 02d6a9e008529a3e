package summary_test

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

func TestContradictingExperimentsAreNotPooled(t *testing.T) {
	ab, once := comparisontest.SimplePlan("ab", 5), comparisontest.SimplePlan("ab", 1)
	for name, c := range map[string]struct {
		plans       []comparisontest.Plan
		basis, own  []int64
		series      int
		changedWith int64
	}{
		"the last of four":      {[]comparisontest.Plan{ab, ab, ab, ab.WithFasterA()}, []int64{4}, nil, 2, 4},
		"confirmed since":       {[]comparisontest.Plan{ab, ab.WithFasterA(), ab.WithFasterA()}, []int64{3}, nil, 2, 0},
		"undone":                {[]comparisontest.Plan{ab, ab.WithFasterA(), ab}, []int64{3}, nil, 2, 3},
		"single runs":           {[]comparisontest.Plan{once, once, once, once.WithFasterA()}, []int64{4}, nil, 2, 4},
		"a command for each":    {[]comparisontest.Plan{comparisontest.SimplePlan("a", 5), comparisontest.SimplePlan("b", 5), comparisontest.SimplePlan("a", 5).WithFasterA()}, []int64{2, 3}, nil, 2, 3},
		"a store joins":         {[]comparisontest.Plan{ab, comparisontest.SimplePlan("abc", 5).WithFasterA()}, []int64{2}, nil, 3, 0},
		"one store alone":       {[]comparisontest.Plan{ab, comparisontest.SimplePlan("a", 5).WithFasterA()}, []int64{1, 2}, []int64{1}, 2, 0},
		"a store leaves":        {[]comparisontest.Plan{comparisontest.MatrixPlan("abc"), comparisontest.MatrixPlan("ab").WithFasterA()}, []int64{2}, []int64{1}, 12, 0},
		"too few newer repeats": {[]comparisontest.Plan{ab, once.WithFasterA()}, []int64{1}, []int64{2}, 2, 2},
	} {
		t.Run(name, func(t *testing.T) {
			records := comparisontest.InOrder(c.plans...)
			compared := concluded.Of(difference.Reconciled(comparisontest.Compare(t, records).Comparison))
			compared.Summarize(nil, nil)
			w := compared.Workloads[0]
			var own []int64
			for _, e := range w.Summary.Experiments {
				own = append(own, e.Experiment)
			}
			if got := comparisontest.ExperimentsIn(w.Basis()); !slices.Equal(got, c.basis) || !slices.Equal(own, c.own) || len(w.Series) != c.series {
				t.Errorf("basis %v, own findings %v and %d series; want %v, %v and %d", got, own, len(w.Series), c.basis, c.own, c.series)
			}
			changes := w.Summary.Changes
			if len(changes) != min(1, int(c.changedWith)) || len(changes) == 1 && (changes[0].After != c.changedWith || changes[0].Series != "a") {
				t.Errorf("the changes are %+v", changes)
			}
			for _, s := range w.Series {
				if slices.ContainsFunc(s.Rows, func(r *comparison.Row) bool { return math.Abs(r.Throughput/s.Rows[0].Throughput-1) > 0.1 }) {
					t.Errorf("%s pools runs from before and after the change", s.Name)
				}
			}
			if n := len(w.Selected().Runs); n != len(records) {
				t.Errorf("a history would have %d of %d runs", n, len(records))
			}
		})
	}
}

func TestPoolOfADriftHasOnlyTheNewestResults(t *testing.T) {
	var plans []comparisontest.Plan
	random := rand.New(rand.NewPCG(1, 2))
	for week := range 30 {
		plans = append(plans, comparisontest.SimplePlan("ab", 1).WithSpeedOfA(math.Exp(0.02*random.NormFloat64()-0.01*float64(week))))
	}
	got := comparisontest.ExperimentsIn(comparisontest.Workload(t, comparisontest.InOrder(plans...)).Basis())
	if !slices.Equal(got, []int64{25, 26, 27, 28, 29, 30}) {
		t.Errorf("the conclusion rests on the experiments %v", got)
	}
}

func TestLawOnlyRealChangesEndPooling(t *testing.T) {
	const archives, experiments, repeats = 100, 4, 3 // too few repeats to stand alone
	for name, c := range map[string]struct {
		factor, runNoise, roundNoise float64
		min, max                     int
	}{
		"no change":                {1, 0.05, 0, 0, 5},
		"no change and much noise": {1, 0.25, 0.2, 0, 5},
		"a change":                 {1.5, 0.03, 0, 95, archives},
	} {
		random, found := rand.New(rand.NewPCG(1, 2)), 0
		for range archives {
			round := 0.0
			p := comparisontest.SimplePlan("ab", repeats).With(func(r *comparisontest.Record) {
				if r.Store == "a" {
					round = c.roundNoise * random.NormFloat64()
				} else if r.Experiment == experiments {
					r.Throughput *= c.factor
				}
				r.Throughput *= math.Exp(round + c.runNoise*random.NormFloat64())
			})
			w := comparisontest.Workload(t, comparisontest.InOrder(slices.Repeat([]comparisontest.Plan{p}, experiments)...))
			if w.Basis() != w {
				found++
			}
		}
		t.Logf("%s: %d of %d archives are not pooled", name, found, archives)
		if found < c.min || found > c.max {
			t.Errorf("%s: want %d to %d", name, c.min, c.max)
		}
	}
}

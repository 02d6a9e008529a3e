package results_test

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/workload"
)

// extended plans an experiment with the first number of repeats, and extends it to each of the
// others when it is complete.
func extended(t *testing.T, repeats ...int) *simulation {
	t.Helper()
	s := simulate(t, func(spec *experiment.Spec) { spec.Repeat = repeats[0] })
	definition := s.plan.Runs[0].Definition
	for _, n := range repeats[1:] {
		var earlier experiment.Earlier
		for _, run := range s.plan.Runs {
			earlier.Complete = append(earlier.Complete, experiment.Completed{Position: run.Position})
		}
		var err error
		if s.document, err = s.plan.Extend(s.document, n, earlier); err != nil {
			t.Fatal(err)
		}
		if s.plan, err = experiment.ParsePlan(s.document, func(string) (*workload.Definition, error) { return definition, nil }); err != nil {
			t.Fatal(err)
		}
	}
	return s
}

// look judges the first repeats, as a table and as a gate on any loss of throughput.
func (s *simulation) look(repeats int) (*difference.Differences, []difference.Compared, *gate.Gate) {
	s.t.Helper()
	d, cells := s.split(s.compare(func(r record.Run) bool { return r.Repeat < repeats }), "store", "a")
	threshold, err := difference.ParseThreshold("throughput<-0.001%")
	if err != nil {
		s.t.Fatal(err)
	}
	return d, cells, gate.Of(difference.Criteria{Thresholds: []comparison.Threshold{threshold}}, []*difference.Differences{d})
}

func TestFalseVerdictsOfExtendedExperiments(t *testing.T) {
	for name, repeats := range map[string][]int{"from too few": {2, 6, 9}, "often": {4, 5, 6, 8, 11}, "doubled": {6, 12, 24}} {
		t.Run(name, func(t *testing.T) {
			s := extended(t, repeats...)
			noise, n, different, regressed := rand.New(rand.NewPCG(4, 3)), trials(10, 1000), 0, 0
			for range n {
				s.execute(func(experiment.PlannedRun) float64 { return 1000 * math.Exp(0.05*noise.NormFloat64()) })
				wrong, alarm := false, false
				for _, seen := range repeats {
					_, cells, g := s.look(seen)
					wrong, alarm = wrong || slices.ContainsFunc(cells, differs), alarm || len(g.With(gate.Regressed)) > 0
				}
				if wrong {
					different++
				}
				if alarm {
					regressed++
				}
			}
			checkRate(t, different, n)
			checkRate(t, regressed, n)
		})
	}
}

func TestOnlyALookAtAVerdictIsSpent(t *testing.T) {
	s, noise := extended(t, 3, 6, 9, 11), rand.New(rand.NewPCG(4, 4))
	s.execute(func(r experiment.PlannedRun) float64 {
		return map[string]float64{"a": 200, "b": 100}[r.Store] + noise.Float64()
	})
	var table, gated []float64
	for _, seen := range []int{6, 9, 11} {
		d, cells, g := s.look(seen)
		if !differs(cells[0]) || len(g.With(gate.Regressed)) != 3 || g.Confidence != g.Results[0].Confidence || warns(d.Caveats, warning.Extended) != (seen > 6) {
			t.Errorf("%d repeats: %s, the gate %+v and the warnings %v", seen, cells[0].Outcome, g, d.Caveats)
		}
		table, gated = append(table, 1-cells[0].Confidence), append(gated, 1-g.Confidence)
	}
	for first, levels := range map[float64][]float64{0.05: table, 0.1 / 3: gated} {
		if math.Abs(levels[0]-first) > 1e-9 || levels[1] > first/6 || math.Abs(levels[1]/levels[2]-3) > 1e-6 {
			t.Errorf("the levels are %v, want %v at first", levels, first)
		}
	}
}

func TestAShortExtensionDoesNotPassAFailedGate(t *testing.T) {
	s := extended(t, 6, 7)
	s.execute(func(r experiment.PlannedRun) float64 {
		if r.Store == "a" {
			return 100
		}
		return []float64{90, 98, 93, 95, 91, 97, 100}[r.Repeat]
	})
	_, _, before := s.look(6)
	_, _, after := s.look(7)
	if len(before.With(gate.Regressed)) != 3 || len(after.With(gate.Regressed)) > 0 || after.Err() == nil {
		t.Errorf("before: %+v, after: %+v", before, after)
	}
}

// The user sees the result after every repeat, and ends the extension at the first false verdict.
func TestFalseVerdictsOfExtensionsThatEndEarly(t *testing.T) {
	for name, repeats := range map[string][]int{"from too few": {2, trials(8, 24)}, "after a verdict": {6, trials(10, 16)}} {
		t.Run(name, func(t *testing.T) {
			s := extended(t, repeats...)
			noise, n, different, refused := rand.New(rand.NewPCG(4, 5)), trials(5, 1000), 0, 0
			for range n {
				s.execute(func(experiment.PlannedRun) float64 { return 1000 * math.Exp(0.05*noise.NormFloat64()) })
				all, wrong, alarm := s.measured.Runs, false, false
				for seen := repeats[0]; seen <= repeats[1]; seen++ {
					s.measured.Runs = all[:2*seen]
					_, cells, g := s.look(seen)
					wrong, alarm = wrong || slices.ContainsFunc(cells, differs), alarm || len(g.With(gate.Regressed)) > 0
				}
				if wrong {
					different++
				}
				if alarm {
					refused++
				}
			}
			checkRate(t, different, n)
			checkRate(t, refused, n)
		})
	}
}

func TestEarlyEndsShareTheLevelThatThePlannedEndLeaves(t *testing.T) {
	s, noise := extended(t, 6, 11), rand.New(rand.NewPCG(4, 4))
	s.execute(func(r experiment.PlannedRun) float64 {
		return map[string]float64{"a": 200, "b": 100}[r.Store] + noise.Float64()
	})
	all := s.measured.Runs
	_, _, whole := s.look(11)
	for seen, divisor := range map[int]float64{7: 3, 8: 6, 10: 15, 11: 1} {
		s.measured.Runs = all[:2*seen]
		d, _, g := s.look(seen)
		if got := (1 - whole.Confidence) / (1 - g.Confidence); math.Abs(got-divisor) > 1e-6 {
			t.Errorf("%d repeats have 1/%v of the level of the planned end, want 1/%v", seen, got, divisor)
		}
		if len(g.With(gate.Regressed)) != 3 || warns(d.Caveats, warning.ExtensionCutShort) != (seen < 11) {
			t.Errorf("%d repeats: the gate %+v and the warnings %v", seen, g, d.Caveats)
		}
	}
}

func TestEndingAnExtensionDoesNotPassAFailedGate(t *testing.T) {
	s := extended(t, 6, 8)
	s.execute(func(r experiment.PlannedRun) float64 {
		return map[string]float64{"a": 100, "b": []float64{90, 98, 93, 95, 91, 97, 100, 100}[r.Repeat]}[r.Store]
	})
	s.measured.Runs = s.measured.Runs[:14]
	if _, _, gate := s.look(7); gate.Err() == nil {
		t.Errorf("the gate passed: %+v", gate)
	}
}

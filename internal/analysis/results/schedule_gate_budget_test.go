package results_test

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/workload"
)

// gateSimulation is an adaptive gate on four workloads with three results each. Every run takes
// one second.
type gateSimulation struct {
	*simulation
	workloads []record.Workload
}

const (
	gateRepeats   = 24
	gateThreshold = 0.95 // as a ratio of throughputs
)

func simulateGate(t *testing.T, budget time.Duration) *gateSimulation {
	t.Helper()
	g := &gateSimulation{}
	g.simulation = simulate(t, func(spec *experiment.Spec) {
		setup := spec.Setups[0]
		spec.Stores, spec.Setups, spec.Workloads, spec.Repeat = []string{"a"}, []experiment.Setup{setup, setup}, nil, gateRepeats
		spec.Setups[0].Name, spec.Setups[1].Name = "baseline", "candidate"
		spec.Gate = &design.Gate{Baseline: "baseline", Candidate: "candidate", FailOn: map[string][]string{}, Budget: budget}
		for _, name := range []string{"w", "x", "y", "z"} {
			source := strings.Replace(threeOps, "name: w", "name: "+name, 1)
			definition, err := workload.Parse(name, []byte(source))
			if err != nil {
				t.Fatal(err)
			}
			spec.Workloads, spec.Gate.FailOn[name+"@1"] = append(spec.Workloads, experiment.Workload{Definition: definition}), []string{"throughput<-5%"}
			g.workloads = append(g.workloads, record.Workload{Name: name, Version: 1, SHA256: name, Source: source})
		}
	})
	return g
}

func (g *gateSimulation) Workloads(context.Context) ([]record.Workload, error) {
	return g.workloads, nil
}

func (g *gateSimulation) RunsOf(context.Context, int64) ([]record.Run, error) {
	return slices.Clone(g.measured.Runs), nil
}

func (*gateSimulation) Costs(context.Context, ...int64) ([]record.Cost, error) { return nil, nil }

func (*gateSimulation) Failures(context.Context, ...int64) ([]record.Failure, error) { return nil, nil }

// logRatio returns the logarithm of the candidate's throughput relative to the baseline's.
type logRatio func(run experiment.PlannedRun, op string) float64

func (g *gateSimulation) archive(runs []experiment.PlannedRun, shift logRatio) {
	var records []comparisontest.Record
	for i, run := range runs {
		for _, op := range []string{"create", "set", "delete"} {
			r := comparisontest.Record{
				Run: int64(len(g.measured.Runs) + i + 1), Experiment: 1, Position: run.Position, Repeat: run.Repeat, Store: run.Store, Nodes: 1, Threads: run.Threads,
				Workload: run.Definition.Name, Labels: map[string]string{"setup": run.Setup}, Phase: op, Op: op, Ops: 1000, Throughput: 1000,
			}
			if run.Setup == "candidate" {
				r.Throughput *= math.Exp(shift(run, op))
			}
			records = append(records, r)
		}
	}
	m := comparisontest.Measured(g.t, records)
	for i := range m.Runs {
		m.Runs[i].StartedAt, m.Runs[i].EndedAt = time.Unix(m.Runs[i].ID, 0), time.Unix(m.Runs[i].ID+1, 0)
	}
	g.measured.Runs, g.measured.Summaries = append(g.measured.Runs, m.Runs...), append(g.measured.Summaries, m.Summaries...)
}

func (g *gateSimulation) analyze() *gate.Gate {
	g.t.Helper()
	gate, err := results.InterimGate(g.t.Context(), g, 1, g.plan)
	if err != nil {
		g.t.Fatal(err)
	}
	return gate
}

// executeGate replaces the runs by those of a new execution, which stops as the runner does.
func (g *gateSimulation) executeGate(shift logRatio) (gated *gate.Gate) {
	g.measured, gated = comparison.Measured{}, &gate.Gate{}
	for pending := g.plan.Runs; ; {
		needed := experiment.WithinBudget(g.plan, pending, g.measured.Runs, gated.Undecided)
		if len(needed) == 0 {
			return g.analyze()
		}
		repeat := needed[0].Repeat
		g.archive(slices.DeleteFunc(needed, func(r experiment.PlannedRun) bool { return r.Repeat != repeat }), shift)
		if pending = moreslices.Filter(pending, func(r experiment.PlannedRun) bool { return r.Repeat > repeat }); repeat >= 5 {
			gated = g.analyze()
		}
	}
}

func (g *gateSimulation) repeatsOf(name string) (n int) {
	for _, r := range g.measured.Runs {
		if r.Workload == name {
			n++
		}
	}
	return n / 2
}

// noises have a standard deviation of about 1.
var noises = map[string]func(*rand.Rand) float64{
	"normal": (*rand.Rand).NormFloat64,
	"heavy-tailed": func(r *rand.Rand) float64 { // Student's t with 2 degrees of freedom, at half its scale
		return r.NormFloat64() / math.Sqrt(r.ExpFloat64()) / 2
	},
	"two modes": func(r *rand.Rand) float64 { return 0.85*float64(2*r.IntN(2)-1) + 0.5*r.NormFloat64() },
}

// countAlarm returns 1 if a gate has a regression. If the true ratio is the threshold itself, half the estimates are
// beyond it, so only an interval that is entirely beyond it is a false alarm.
func countAlarm(g *gate.Gate, ratio float64) int {
	alarms := g.With(gate.Regressed)
	if ratio == gateThreshold {
		alarms = slices.DeleteFunc(alarms, func(r gate.Check) bool { return r.Difference.High >= gateThreshold-1 })
	}
	return min(1, len(alarms))
}

// An interval beyond the threshold is final at any look, so a gate that executes all its repeats raises every such alarm
// that a gate with any budget could raise on the same noise.
func TestFalseVerdictsOfAdaptiveGatesAtAnyLook(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	for name, noise := range noises {
		for _, ratio := range []float64{1, gateThreshold} {
			t.Run(fmt.Sprint(name, " ", ratio), func(t *testing.T) {
				g, random, n, alarms, passed := simulateGate(t, time.Hour), rand.New(rand.NewPCG(4, 6)), trials(40, 1000), 0, 0
				for range n {
					g.measured = comparison.Measured{}
					g.archive(g.plan.Runs, func(experiment.PlannedRun, string) float64 { return math.Log(ratio) + 0.04*noise(random) })
					gated := g.analyze()
					if len(gated.Results) != 12 {
						t.Fatalf("%d results; not judged: %q", len(gated.Results), gated.Unjudged)
					}
					alarms, passed = alarms+countAlarm(gated, ratio), passed+len(gated.With(gate.Passed))
				}
				if checkRate(t, alarms, n); ratio == gateThreshold {
					checkRate(t, passed, 12*n) // a result at its threshold rarely passes
				}
			})
		}
	}
}

func TestFalseVerdictsAndPowerOfAdaptiveGates(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	const fixedRepeats = 12 // which the budget would pay for
	for _, c := range []struct {
		name, noise string
		all, one    float64 // the true ratio of all results, and of one instead
	}{
		{"no change", "normal", 1, 1},
		{"no change", "heavy-tailed", 1, 1},
		{"at the threshold", "normal", gateThreshold, gateThreshold},
		{"at the threshold", "heavy-tailed", gateThreshold, gateThreshold},
		{"one drops by 9 %", "normal", 1, 0.91},
		{"one drops by 9 %", "heavy-tailed", 1, 0.91},
	} {
		t.Run(c.name+", "+c.noise, func(t *testing.T) {
			g, fixed := simulateGate(t, (8*fixedRepeats+1)*time.Second), simulateGate(t, 0)
			random, n := rand.New(rand.NewPCG(4, 7)), trials(10, 200)
			shift := func(run experiment.PlannedRun, op string) float64 {
				ratio, spread := c.all, map[string]float64{"w@1": 0.04, "x@1": 0.03, "y@1": 0.02, "z@1": 0.01}[run.Workload]
				if run.Workload == "w@1" && op == "set" {
					ratio = c.one
				}
				return math.Log(ratio) + spread*noises[c.noise](random)
			}
			var alarms, open [2]int
			runs := 0
			for range n {
				fixed.measured = comparison.Measured{}
				fixed.archive(fixed.plan.Runs[:8*fixedRepeats], shift)
				for i, gated := range []*gate.Gate{g.executeGate(shift), fixed.analyze()} {
					alarms[i], open[i] = alarms[i]+countAlarm(gated, c.all), open[i]+len(gated.With(gate.Inconclusive))
				}
				if runs += len(g.measured.Runs); len(g.measured.Runs) > 8*fixedRepeats {
					t.Errorf("%d runs exceed the budget", len(g.measured.Runs))
				}
			}
			mean := func(sum int) float64 { return float64(sum) / float64(n) }
			t.Logf("adaptive: %.1f %% fail, %.2f inconclusive, %.0f runs; fixed: %.1f %% fail, %.2f inconclusive, %d runs",
				100*mean(alarms[0]), mean(open[0]), mean(runs), 100*mean(alarms[1]), mean(open[1]), 8*fixedRepeats)
			if c.one == c.all {
				checkRate(t, alarms[0], n)
			} else if 2*alarms[0] < n {
				t.Errorf("%d of %d gates found the regression", alarms[0], n)
			}
			if c.all == 1 && c.one == 1 && (runs >= n*8*fixedRepeats || open[0] > open[1]) {
				t.Error("the adaptive gate saves no runs, or decides less")
			}
		})
	}
}

func TestAdaptiveGateGivesItsBudgetToTheOpenWorkload(t *testing.T) {
	shift := func(run experiment.PlannedRun, _ string) float64 {
		wobble := float64(2*(run.Repeat%2)-1) * (1 + float64(run.Repeat)/100)
		return map[string]float64{"w@1": math.Log(gateThreshold) + 0.1*wobble, "x@1": -1 + 0.01*wobble, "y@1": 0.001 * wobble}[run.Workload]
	}
	for _, c := range []struct {
		budget        time.Duration
		open, decided int // repeats
	}{{time.Hour, gateRepeats, 6}, {71 * time.Second, 17, 6}, {41 * time.Second, 5, 5}} {
		g := simulateGate(t, c.budget)
		gated := g.executeGate(shift)
		if got, want := []int{g.repeatsOf("w"), g.repeatsOf("x"), g.repeatsOf("y"), g.repeatsOf("z")}, []int{c.open, c.decided, c.decided, c.decided}; !slices.Equal(got, want) {
			t.Errorf("%v: repeats %v, want %v", c.budget, got, want)
		}
		if c.decided < 6 {
			if len(gated.Results) > 0 || gated.Err() == nil {
				t.Errorf("%v: judged before the first look: %v", c.budget, gated.Results)
			}
			continue
		}
		for _, r := range gated.Results {
			want := map[string]gate.Status{"w": gate.Inconclusive, "x": gate.Regressed, "y": gate.Passed, "z": gate.Passed}
			if name := r.Of.Workload.Name; r.Status != want[name] || r.Difference.A != g.repeatsOf(name) || !r.Difference.Known() {
				t.Errorf("%v: %s is %s after %d repeats", c.budget, r, r.Status, r.Difference.A)
			}
		}
	}
}

func TestAdaptiveGateOnErrorRates(t *testing.T) {
	for _, c := range []struct {
		repeats, errors int // of the candidate
		want            verdict.Status
		undecided       bool
	}{{6, 0, verdict.Pass, false}, {6, 100, verdict.NotJudged, true}, {10, 100, verdict.Regression, false}} {
		g := simulateGate(t, time.Hour)
		for ref := range g.plan.Gate.FailOn {
			g.plan.Gate.FailOn[ref] = []string{"error-rate>+0.1pp"}
		}
		g.archive(g.plan.Runs[:8*c.repeats], func(experiment.PlannedRun, string) float64 { return 0 })
		for i, s := range g.measured.Summaries {
			if g.plan.Runs[s.RunID-1].Setup == "candidate" {
				g.measured.Summaries[i].Errors = int64(c.errors)
			}
		}
		gate := g.analyze()
		if v := (verdict.Judgement{Gate: gate}).Verdict(); v.Status != c.want || gate.Undecided("w@1") != c.undecided {
			t.Errorf("%+v: got %+v", c, v)
		}
	}
}

func TestLaterRepeatsOfADecidedResult(t *testing.T) {
	for name, c := range map[string]struct {
		early, late float64 // the shifts of the first eight repeats, and of the others
		want        gate.Status
	}{
		"a regression is final":               {-1, 0, gate.Regressed},
		"a pass stands":                       {0, 0, gate.Passed},
		"a pass yields to a worse estimate":   {0, -0.2, gate.Inconclusive},
		"a pass yields to a later regression": {0, -2, gate.Regressed},
	} {
		g := simulateGate(t, time.Hour)
		g.archive(g.plan.Runs, func(run experiment.PlannedRun, _ string) float64 {
			wobble := math.Sin(float64(run.Repeat))
			if run.Repeat < 8 {
				return c.early + 0.001*wobble
			}
			return c.late + 0.5*wobble
		})
		if r := g.analyze().Results[0]; r.Status != c.want {
			t.Errorf("%s: %s is %s, want %s", name, r, r.Status, c.want)
		}
	}
}

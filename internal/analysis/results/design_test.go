package results_test

import (
	"context"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/schedule"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// threeOps has three operations, like the default workload.
const threeOps = `{name: w, version: 1, summary: s, source: s, keys: {space: shared, count: 10}, values: {size: 10}, phases: [
  {name: create, mix: {create: 1}, for: 1s}, {name: set, mix: {set: 1}, for: 1s}, {name: delete, mix: {delete: 1}, for: 1s}]}`

// simulation is an archive of one experiment, with a real plan and synthetic runs.
type simulation struct {
	comparison.Source // the methods that comparisons of these runs do not call

	t        *testing.T
	plan     *experiment.Plan
	document []byte
	deciding *difference.Deciding
	measured comparison.Measured
}

// simulate plans an experiment on one node of each of the stores a and b.
func simulate(t *testing.T, change func(*experiment.Spec)) *simulation {
	t.Helper()
	definition, err := workload.Parse("w", []byte(threeOps))
	if err != nil {
		t.Fatal(err)
	}
	spec := experiment.Defaults()
	spec.Stores, spec.Setups[0].Nodes, spec.Workloads = []string{"a", "b"}, []int{1}, []experiment.Workload{{Definition: definition}}
	change(&spec)
	s := &simulation{t: t}
	if s.plan, err = experiment.NewPlan(spec); err != nil {
		t.Fatal(err)
	}
	if s.document, err = s.plan.Document(); err != nil {
		t.Fatal(err)
	}
	if s.deciding, err = schedule.Deciding(s.plan); err != nil {
		t.Fatal(err)
	}
	return s
}

// execute replaces the runs by those of a new execution, which stops as the runner does. It
// returns the last decisions.
func (s *simulation) execute(throughput func(experiment.PlannedRun) float64) (decided []difference.Decided) {
	s.measured = comparison.Measured{}
	pairs := experiment.Pairs(s.plan)
	for left := s.plan.Runs; len(left) > 0; {
		run := left[0]
		left = left[1:]
		var records []comparisontest.Record
		for _, op := range []string{"create", "set", "delete"} {
			records = append(records, comparisontest.Record{
				Run: int64(len(s.measured.Runs) + 1), Experiment: 1, Position: run.Position, Repeat: run.Repeat, Store: run.Store, Nodes: 1, Threads: run.Threads,
				Endpoints: run.Endpoints, Phase: op, Op: op, Ops: 1000, Throughput: throughput(run), P50: time.Millisecond,
			})
		}
		m := comparisontest.Measured(s.t, records)
		s.measured.Runs, s.measured.Summaries = append(s.measured.Runs, m.Runs...), append(s.measured.Summaries, m.Summaries...)
		blockEnds := len(left) == 0 || left[0].Repeat != run.Repeat
		if s.deciding == nil || !blockEnds || !slices.Contains(s.deciding.Looks.At, run.Repeat+1) {
			continue
		}
		decided = s.deciding.Of(s.compare().Comparison)
		var open []experiment.Pair
		for i, pair := range decided {
			if !pair.Decided {
				open = append(open, pairs[i])
			}
		}
		left = experiment.NeededByPairs(s.plan, left, open)
	}
	return decided
}

// compare compares the runs that satisfy all conditions.
func (s *simulation) compare(conditions ...func(record.Run) bool) *concluded.Comparison {
	s.t.Helper()
	var ids []int64
	for _, r := range s.measured.Runs {
		if !slices.ContainsFunc(conditions, func(keep func(record.Run) bool) bool { return !keep(r) }) {
			ids = append(ids, r.ID)
		}
	}
	all, err := selection.Parse("")
	if err != nil {
		s.t.Fatal(err)
	}
	c, err := concluded.OfRead(reader.Runs(s.t.Context(), s, ids, all, difference.Needs{Latency: true}))
	if err != nil {
		s.t.Fatal(err)
	}
	return c
}

// split judges the sides of a key as `compare` does, and returns the primary results.
func (s *simulation) split(c *concluded.Comparison, key, baseline string) (*difference.Differences, []difference.Compared) {
	s.t.Helper()
	all, err := difference.Criteria{}.Split(c.Comparison, []string{key}, baseline)
	if err != nil {
		s.t.Fatal(err)
	}
	return all[0], moreslices.Filter(all[0].Compared(), func(c difference.Compared) bool { return c.Primary })
}

func (s *simulation) Compared(_ context.Context, ids ...int64) ([]record.Run, error) {
	return moreslices.Filter(s.measured.Runs, func(r record.Run) bool { return slices.Contains(ids, r.ID) }), nil
}

func (s *simulation) Figures(_ context.Context, _ bool, ids ...int64) ([]record.Summary, error) {
	return moreslices.Filter(s.measured.Summaries, func(r record.Summary) bool { return slices.Contains(ids, r.RunID) }), nil
}

func (s *simulation) Designs(context.Context, ...int64) ([]record.Design, error) {
	d := record.Design{Experiment: 1, Plan: s.document}
	for _, r := range s.measured.Runs {
		d.Runs = append(d.Runs, r.ID)
	}
	return []record.Design{d}, nil
}

func (*simulation) Workloads(context.Context) ([]record.Workload, error) {
	return []record.Workload{{Name: "w", Version: 1, SHA256: "w", Source: threeOps}}, nil
}

func (*simulation) Verified(context.Context, ...int64) (map[int64]record.Result, error) {
	return map[int64]record.Result{}, nil
}

func (*simulation) Offered(context.Context, ...int64) (map[int64]map[string]record.Offered, error) {
	return map[int64]map[string]record.Offered{}, nil
}

func (*simulation) Environments(context.Context, ...int64) ([]record.Environment, error) {
	return nil, nil
}

func (*simulation) Faults(context.Context, ...int64) ([]record.Fault, error) { return nil, nil }

func warns(caveats []comparison.Caveat, kind *warning.Kind) bool {
	return slices.ContainsFunc(caveats, func(c comparison.Caveat) bool { return c.Code == kind.Code })
}

func differs(c difference.Compared) bool { return c.Outcome == finding.Differs }

// trials returns the number of experiments to simulate. STATS_TEST_LONG selects the long form.
func trials(short, long int) int {
	if os.Getenv("STATS_TEST_LONG") != "" {
		return long
	}
	return short
}

// checkRate fails if over 5 % of the experiments had a false verdict. The few trials of the short
// form are allowed two standard errors more.
func checkRate(t *testing.T, wrong, trials int) {
	t.Helper()
	rate, limit := float64(wrong)/float64(trials), 0.05
	if trials < 1000 {
		limit += 2 * math.Sqrt(0.05*0.95/float64(trials))
	}
	if t.Logf("false verdicts in %.1f %% of %d experiments", 100*rate, trials); rate > limit {
		t.Errorf("want at most %.1f %%", 100*limit)
	}
}

// checkAgreement compares each pair's decisions with a later comparison, which selects only that
// pair and has either store as its baseline.
func (s *simulation) checkAgreement(decided []difference.Decided, reversed bool) {
	s.t.Helper()
	outcomes := map[difference.Decision]finding.Outcome{
		difference.DecidedDifferent: finding.Differs, difference.DecidedEqual: finding.Equivalent, difference.Undecided: finding.Inconclusive,
	}
	for i, pair := range experiment.Pairs(s.plan) {
		baseline := pair.A.Store
		if reversed {
			baseline = pair.B.Store
		}
		d, cells := s.split(s.compare(func(r record.Run) bool { return r.Store == pair.A.Store || r.Store == pair.B.Store }), "store", baseline)
		if len(cells) != len(decided[i].Parts) || d.Margin != s.deciding.Margin || !warns(d.Caveats, warning.StoppedEarly) || warns(d.Caveats, warning.UncorrectedStopping) {
			s.t.Fatalf("%d results within %v, with the warnings %v", len(cells), d.Margin, d.Caveats)
		}
		for k, look := range decided[i].Parts {
			got, want := cells[k], look.Difference
			low, high := got.Difference.Low, got.Difference.High
			if reversed {
				low, high = 1/(1+high)-1, 1/(1+low)-1
			}
			if got.Outcome != outcomes[look.Decision] || math.Abs(low-want.Low)+math.Abs(high-want.High) > 1e-9 || got.Confidence != 1-s.deciding.Looks.Level {
				s.t.Fatalf("%s was decided as %s %+v, but is compared as %s %+v", look.Name, look.Decision, want, got.Outcome, got.Difference)
			}
		}
	}
}

func TestFalseVerdictsUntilDecided(t *testing.T) {
	testenv.Slow(t)
	for name, c := range map[string]struct {
		stores      []string
		noise, lead float64 // lead is the true advantage of store b
		margin      float64
		wrong       difference.Decision
		long        int // trials; a rate that is close to the limit needs more
	}{
		"identical, 10 % noise":     {[]string{"a", "b"}, 0.10, 0, 0.05, difference.DecidedDifferent, 4000},
		"identical, 2 % noise":      {[]string{"a", "b"}, 0.02, 0, 0.05, difference.DecidedDifferent, 1000},
		"three identical stores":    {[]string{"a", "b", "c"}, 0.10, 0, 0.08, difference.DecidedDifferent, 1000},
		"apart by the margin":       {[]string{"a", "b"}, 0.02, 0.05, 0.05, difference.DecidedEqual, 1000},
		"20 % apart, 10 % noise":    {[]string{"a", "b"}, 0.10, 0.20, 0.05, difference.DecidedEqual, 1000},
		"twice as fast, 10 % noise": {[]string{"a", "b"}, 0.10, 1, 0.05, difference.DecidedEqual, 1000},
	} {
		t.Run(name, func(t *testing.T) {
			s := simulate(t, func(spec *experiment.Spec) {
				spec.Stores = c.stores
				spec.DecideWithin(c.margin)
			})
			noise, n, wrong, runs := rand.New(rand.NewPCG(7, 1)), trials(8, c.long), 0, 0
			for trial := range n {
				decided := s.execute(func(r experiment.PlannedRun) float64 {
					return 1000 * (1 + map[string]float64{"b": c.lead}[r.Store]) * math.Exp(c.noise*noise.NormFloat64())
				})
				s.checkAgreement(decided, trial%2 == 1)
				if runs += len(s.measured.Runs); slices.ContainsFunc(decided, func(pair difference.Decided) bool {
					return slices.ContainsFunc(pair.Parts, func(look difference.Look) bool { return look.Decision == c.wrong })
				}) {
					wrong++
				}
			}
			t.Logf("%.1f blocks on average, at the level %.4f", float64(runs)/float64(n*len(c.stores)), s.deciding.Looks.Level)
			checkRate(t, wrong, n)
		})
	}
}

func TestLevelIsSharedByAllPairsAndOperations(t *testing.T) {
	level := func(stores ...string) float64 {
		return simulate(t, func(spec *experiment.Spec) {
			spec.Stores = stores
			spec.DecideWithin(0.05)
		}).deciding.Looks.Level
	}
	if two, three := level("a", "b"), level("a", "b", "c"); two > 0.05/3/2 || three > 0.05/9/2 || three < 0.05/9/8 {
		t.Errorf("the level is %v for 3 tests and %v for 9", two, three)
	}
}

func TestPartOfASequentialExperimentIsMarked(t *testing.T) {
	s := simulate(t, func(spec *experiment.Spec) { spec.DecideWithin(0.05) })
	noise := rand.New(rand.NewPCG(3, 1))
	s.execute(func(r experiment.PlannedRun) float64 {
		return map[string]float64{"a": 100, "b": 200}[r.Store] + noise.Float64()
	})
	d, cells := s.split(s.compare(func(r record.Run) bool { return r.Repeat > 1 }), "store", "a")
	if !warns(d.Caveats, warning.UncorrectedStopping) || cells[0].Confidence == 1-s.deciding.Looks.Level {
		t.Errorf("confidence %v, with the warnings %v", cells[0].Confidence, d.Caveats)
	}

	// An experiment that was interrupted before its first analysis has no verdict.
	s.measured.Runs = s.measured.Runs[:2*(s.deciding.Looks.At[0]-1)]
	if _, cells = s.split(s.compare(), "store", "a"); cells[0].Verdict != difference.TooFew || cells[0].Difference.Known() {
		t.Errorf("%s: %+v", cells[0].Verdict, cells[0].Difference)
	}
}

// onClusters returns the throughput of identical stores, with 2 % noise for each run and an offset
// for each cluster.
func onClusters(noise *rand.Rand, spread float64, cluster func(experiment.PlannedRun) string) func(experiment.PlannedRun) float64 {
	offsets := map[string]float64{}
	return func(r experiment.PlannedRun) float64 {
		if _, known := offsets[cluster(r)]; !known {
			offsets[cluster(r)] = spread * noise.NormFloat64()
		}
		return 1000 * math.Exp(offsets[cluster(r)]+0.02*noise.NormFloat64())
	}
}

// replaceClusters marks the runs of every nth repeat as having replaced their cluster.
func (s *simulation) replaceClusters(n int) {
	for i := range s.measured.Runs {
		if r := &s.measured.Runs[i]; r.Repeat > 0 && r.Repeat%n == 0 {
			w := warning.ClusterReplaced.New(warning.Detail("node 1"))
			r.Warnings, r.WarningDetails = []string{w.Text}, []record.Warning{w}
		}
	}
}

func TestFalseVerdictsOnReusedClusters(t *testing.T) {
	testenv.Slow(t)
	for name, c := range map[string]struct {
		repeats, perCluster int
		key, baseline       string
		judged              bool
	}{
		"one cluster each, 6 repeats":  {6, 6, "store", "a", false},
		"one cluster each, 12 repeats": {12, 12, "store", "a", false},
		"six clusters each":            {12, 2, "store", "a", true},
		"the same cluster":             {6, 6, "threads", "1", true},
	} {
		t.Run(name, func(t *testing.T) {
			s := simulate(t, func(spec *experiment.Spec) {
				if spec.ReuseClusters, spec.Repeat = true, c.repeats; c.key == "threads" {
					spec.Stores, spec.Threads = []string{"a"}, []int{1, 2}
				}
			})
			noise, n := rand.New(rand.NewPCG(6, 1)), trials(10, 1000)
			for _, spread := range []float64{0, 0.01, 0.02, 0.05} {
				wrong := 0
				for range n {
					s.execute(onClusters(noise, spread, func(r experiment.PlannedRun) string { return r.Deployment() + strconv.Itoa(r.Repeat/c.perCluster) }))
					s.replaceClusters(c.perCluster)
					d, cells := s.split(s.compare(), c.key, c.baseline)
					if slices.ContainsFunc(cells, differs) {
						wrong++
					}
					median, series := cells[0].Estimate, d.Workload.Series[0].Operations[0].Throughput
					if clusters := c.repeats / c.perCluster; median.N != clusters || series.N != clusters || median.Known() != (clusters >= 6) {
						t.Fatalf("medians %+v and %+v from %d clusters", median, series, clusters)
					}
					if cells[0].Difference.Known() != c.judged || warns(d.Caveats, warning.FewClusters) == c.judged || !warns(d.Caveats, warning.ReusedClusters) {
						t.Fatalf("%+v with the warnings %v", cells[0].Difference, d.Caveats)
					}
				}
				t.Logf("spread %v:", spread)
				checkRate(t, wrong, n)
			}
		})
	}
}

func TestWhichRunsShareACluster(t *testing.T) {
	existing := func(stores ...string) func(*experiment.Spec) {
		return func(spec *experiment.Spec) {
			spec.Setups[0].Endpoints = map[string][]string{}
			for _, store := range stores {
				spec.Setups[0].Endpoints[store] = []string{store + ".invalid:1"}
			}
		}
	}
	for name, c := range map[string]struct {
		change  func(*experiment.Spec)
		failed  []int // repeats
		repeats int   // of store b
		judged  bool
	}{
		"reused":                          {existing(), nil, 1, false},
		"replaced after unselected runs":  {existing(), []int{2, 5, 8}, 4, true},
		"existing clusters":               {existing("a", "b"), nil, 40, true},
		"one cluster and an existing one": {existing("a"), nil, 1, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := simulate(t, func(spec *experiment.Spec) {
				spec.ReuseClusters, spec.Repeat = true, 40
				c.change(spec)
			})
			noise := rand.New(rand.NewPCG(6, 2))
			s.execute(func(r experiment.PlannedRun) float64 {
				return map[string]float64{"a": 100, "b": 200}[r.Store] + noise.Float64()
			})
			for i := range s.measured.Runs {
				if r := &s.measured.Runs[i]; slices.Contains(c.failed, r.Repeat) {
					r.State = record.Failed
				}
			}
			d, cells := s.split(s.compare(func(r record.Run) bool { return r.State == record.Complete }), "store", "a")
			if got := cells[0]; got.Estimate.N != c.repeats || differs(got) != c.judged || summary.OfDifferences(d).RepeatsNeeded != 0 {
				t.Errorf("%s from %d repeats: %+v", got.Outcome, got.Estimate.N, got.Difference)
			}
		})
	}
}

// Earlier releases accepted such a plan.
func TestReusedClustersAreNeverDecided(t *testing.T) {
	s := simulate(t, func(spec *experiment.Spec) {
		spec.ReuseClusters, spec.Repeat = true, 13
		spec.DecideWithin(0.05)
	})
	decided := s.execute(onClusters(rand.New(rand.NewPCG(6, 3)), 1, experiment.PlannedRun.Deployment))
	if _, cells := s.split(s.compare(), "store", "a"); decided[0].Decided || decided[0].Parts[0].NoData == "" || slices.ContainsFunc(cells, differs) {
		t.Errorf("decided %+v, compared as %s", decided, cells[0].Outcome)
	}
}

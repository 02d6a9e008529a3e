package summary_test

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/workload"
)

// matrixOf generates six rounds of the stores s0, s1 and so on, on 1 and 3 nodes with 1, 4 and 16
// threads. Noise of the given size affects each round, deployment, run and operation.
func matrixOf(random *rand.Rand, stores int, noise float64, speed func(store, nodes, threads int) float64) (records []comparisontest.Record) {
	var run int64
	draw := func() float64 { return math.Exp(noise * random.NormFloat64()) }
	for repeat := range 6 {
		machine := draw()
		for store := range stores {
			for _, nodes := range []int{1, 3} {
				deployment := draw()
				for _, threads := range []int{1, 4, 16} {
					run++
					rate := 1000 * speed(store, nodes, threads) * machine * deployment * draw()
					for _, op := range []string{"create", "set", "delete"} {
						r := comparisontest.Record{Run: run, Experiment: 1, Repeat: repeat, Paired: true, Store: fmt.Sprint("s", store), Nodes: nodes, Threads: threads,
							Phase: op, Op: op, Ops: 10_000, Throughput: rate * draw()}
						latency := float64(threads) * float64(time.Second) / r.Throughput
						r.P50, r.P99 = time.Duration(latency*draw()), time.Duration(3*latency*draw())
						records = append(records, r)
					}
				}
			}
		}
	}
	return records
}

// typical makes each store twice as fast as the last, 3 nodes a third as fast as 1, and 16 threads
// four times as fast as 1.
func typical(store, nodes, threads int) float64 {
	return math.Exp2(float64(store)) / float64(nodes) * math.Sqrt(float64(threads))
}

func summarizeMatrix(t *testing.T, records []comparisontest.Record) *summary.Summary {
	t.Helper()
	s := comparisontest.Workload(t, records).Summarize()
	if _, err := json.Marshal(jsondoc.NewSummary(s)); err != nil {
		t.Fatal(err)
	}
	t.Log(s.Headline, "\n", strings.Join(slices.Concat(s.Sentences, s.Notes), "\n"), "\n", s.Guarantees, s.Advice())
	return s
}

func TestMatrixHasACellForEachSeries(t *testing.T) {
	records := matrixOf(rand.New(rand.NewPCG(1, 2)), 3, 0.01, typical)
	s := summarizeMatrix(t, records)
	m := s.Matrix
	if len(m.Cells) != 18 || len(s.Setups) != 6 || s.RepeatsNeeded != 0 {
		t.Fatalf("%+v", m)
	}
	if !strings.Contains(s.Headline, s.Setups[5].Entries[1].Ratio.Factor()) {
		t.Errorf("%q lacks the lead in the main setup", s.Headline)
	}
	w := comparisontest.Workload(t, records)
	for i, c := range m.Cells {
		want := 1000 * typical(int(c.Store[1]-'0'), c.Nodes, c.Threads)
		each := summary.OverOperations(w.Workload, w.Series[i], workload.FigurePerThread)
		if math.Abs(c.Estimate.Value/want-1) > 0.05 || !c.Estimate.Known() || math.Abs(each.Value*float64(c.Threads)/c.Estimate.Value-1) > 1e-9 {
			t.Errorf("%+v and %+v per thread, want %v", c, each, want)
		}
	}
}

func TestMatrixReportsReversedOrder(t *testing.T) {
	for name, leads := range map[string]map[int]float64{ // of s1, by threads
		"no overall winner": {1: 1.3, 4: 1, 16: 1 / 1.3},
		"an overall winner": {1: 3, 4: 2, 16: 1 / 1.3},
	} {
		t.Run(name, func(t *testing.T) {
			records := matrixOf(rand.New(rand.NewPCG(1, 2)), 2, 0.02, func(store, nodes, threads int) float64 {
				return typical(0, nodes, threads) * math.Pow(leads[threads], float64(store))
			})
			s := summarizeMatrix(t, records)
			if !strings.Contains(s.Headline, "with 16 threads, s0 is 1.3") || !strings.Contains(s.Headline, "s1 leads with 1 thread") {
				t.Errorf("%q omits one of the leaders", s.Headline)
			}
			if !strings.Contains(s.Sentences[0], "depends") {
				t.Errorf("%q claims a general lead", s.Sentences[0])
			}
		})
	}
}

func TestMatrixHeadlineIgnoresAReversalBehindTheLeader(t *testing.T) {
	records := matrixOf(rand.New(rand.NewPCG(1, 2)), 3, 0.01, func(store, nodes, threads int) float64 {
		if store == 0 && threads == 16 {
			return 3 * typical(store, nodes, threads)
		}
		return typical(store, nodes, threads)
	})
	s := summarizeMatrix(t, records)
	if strings.Contains(s.Headline, "1 thread") || s.Findings.StateDependence() != "" || len(s.Headline) > 80 {
		t.Errorf("%q, with %q", s.Headline, s.Text())
	}
	if !strings.HasPrefix(s.Sentences[0], "s2 is ") {
		t.Errorf("%q does not name the leader", s.Sentences[0])
	}
}

func TestMatrixNamesSharedCores(t *testing.T) {
	local := matrixOf(rand.New(rand.NewPCG(1, 2)), 2, 0.01, typical)
	external := comparisontest.Changed(local, func(r *comparisontest.Record) { r.Endpoints = []string{"a:1", "b:1", "c:1"}[:r.Nodes] })
	for shared, records := range map[bool][]comparisontest.Record{true: local, false: external} {
		if got := summarizeMatrix(t, records).Text(); !strings.Contains(got, "0.33×") || strings.Contains(got, "2 shared cores") != shared {
			t.Errorf("shared: %t, but the finding is %q", shared, got)
		}
	}
}

// runsIn counts the runs behind one ranking of setups.
func runsIn(s *summary.Summary, setup int) (n int) {
	for _, e := range s.Setups[setup].Entries {
		n += e.Estimate.N
	}
	return n
}

func TestTheMainSetupComesFromThePlan(t *testing.T) {
	for name, c := range map[string]struct {
		nodes  []int
		failed int // the node count at which s1 has no complete run
		want   []string
	}{
		"three nodes":           {[]int{1, 3, 5}, 0, []string{"Measured on 3 nodes"}},
		"the nearest size":      {[]int{1, 5, 7}, 0, []string{"Measured on 5 nodes"}},
		"the larger of two":     {[]int{2, 4}, 0, []string{"Measured on 4 nodes"}},
		"a failure is reported": {[]int{1, 3}, 3, []string{"Measured on 1 node", "too few results on 3 nodes"}},
	} {
		records := sweep{2, 4, c.nodes, []string{"set"}, 0.01, func(store, nodes int) float64 { return float64(1 + store*nodes) }, 0}.records(rand.New(rand.NewPCG(1, 2)))
		s := summarizeMatrix(t, comparisontest.Changed(records, func(r *comparisontest.Record) {
			r.Experiment = 1
			if r.Store == "s1" && r.Nodes == c.failed {
				r.State = record.Failed
			}
		}))
		for _, want := range c.want {
			if !strings.Contains(s.Text(), want) {
				t.Errorf("%s: %q lacks %q", name, s.Text(), want)
			}
		}
	}
}

func TestAStoreThatFailedInTheMainSetupMayBeTheFastest(t *testing.T) {
	s := summarizeMatrix(t, comparisontest.Changed(matrixOf(rand.New(rand.NewPCG(1, 2)), 4, 0.01, typical), func(r *comparisontest.Record) {
		if r.Store == "s3" && r.Nodes == 3 {
			r.State = record.Failed
		}
	}))
	if !strings.HasPrefix(s.Headline, "On 3 nodes with 16 threads") || strings.Contains(s.Headline, "fastest") || !strings.Contains(s.Headline, "no result for s3") {
		t.Error(s.Headline)
	}
}

func TestAPeakIsNamed(t *testing.T) {
	s := summarizeMatrix(t, matrixOf(rand.New(rand.NewPCG(1, 2)), 2, 0.01, func(store, nodes, threads int) float64 {
		if store == 0 && threads == 16 {
			threads = 2
		}
		return typical(store, nodes, threads)
	}))
	if !strings.Contains(s.Text(), "s0 peaks at 4 threads") || strings.Contains(s.Text(), "s1 peaks") {
		t.Error(s.Text())
	}
}

func TestMatrixSafeguards(t *testing.T) {
	base := matrixOf(rand.New(rand.NewPCG(1, 2)), 3, 0.01, typical)
	without := func(drop func(comparisontest.Record) bool) []comparisontest.Record {
		return moreslices.Filter(base, func(r comparisontest.Record) bool { return !drop(r) })
	}
	for name, c := range map[string]struct {
		records []comparisontest.Record
		holds   func(*summary.Summary) bool
	}{
		"a missing cell is left out for all stores": {without(func(r comparisontest.Record) bool { return r.Store == "s1" && r.Nodes == 3 }), func(s *summary.Summary) bool {
			return strings.Contains(s.Headline, "1 node")
		}},
		"an incomplete round is left out": {without(func(r comparisontest.Record) bool { return r.Run == 1 }), func(s *summary.Summary) bool {
			return runsIn(s, 0) == 17 && runsIn(s, 5) == 18
		}},
		"one round decides nothing": {without(func(r comparisontest.Record) bool { return r.Repeat > 0 }), func(s *summary.Summary) bool {
			return s.RepeatsNeeded == 6 && s.Setups[5].Entries[2].Rank == 1
		}},
		"one store": {without(func(r comparisontest.Record) bool { return r.Store != "s0" }), func(s *summary.Summary) bool {
			return len(s.Sentences) == 2 && strings.Contains(s.Headline, "16 threads")
		}},
		"unequal guarantees": {comparisontest.Changed(base, func(r *comparisontest.Record) {
			if r.Store == "s2" && r.Nodes == 3 {
				r.Durability = driver.DurableMemory
			}
		}), func(s *summary.Summary) bool {
			return !s.LikeForLike() && !strings.Contains(s.Sentences[0], "s2") && s.Setups[5].Entries[2].Rank == 0
		}},
		"failed operations": {comparisontest.Changed(base, func(r *comparisontest.Record) {
			if r.Store == "s2" && r.Op == "set" {
				r.Errors = 100
			}
		}), func(s *summary.Summary) bool {
			return strings.Contains(s.Headline, "failed") && strings.Contains(s.Text(), "failed")
		}},
		"one operation is reversed": {comparisontest.Changed(base, func(r *comparisontest.Record) {
			if r.Store == "s2" && r.Op == "delete" {
				r.Throughput /= 3
			}
		}), func(s *summary.Summary) bool {
			return strings.Contains(s.Headline, "delete") && strings.Contains(s.Text(), "For delete, s1")
		}},
		"equal throughput hides no latency": {comparisontest.Changed(matrixOf(rand.New(rand.NewPCG(1, 2)), 2, 0.03, func(_, _, _ int) float64 { return 1 }), func(r *comparisontest.Record) {
			if r.Store == "s1" {
				r.P99 *= 2
			}
		}), func(s *summary.Summary) bool { return strings.Contains(s.Headline, "p99") }},
		"a lead in one cell": {matrixOf(rand.New(rand.NewPCG(1, 2)), 2, 0.01, func(store, nodes, threads int) float64 {
			if store == 1 && nodes == 3 && threads == 16 {
				return 0.6
			}
			return 1
		}), func(s *summary.Summary) bool {
			return strings.Contains(s.Headline, "On 3 nodes with 16 threads, s0 is 1.6")
		}},
		"a failed run takes its round out": {comparisontest.Changed(base, func(r *comparisontest.Record) {
			if r.Run == 20 {
				r.State, r.Throughput = record.Failed, 1e9
			}
		}), func(s *summary.Summary) bool {
			return runsIn(s, 1) == 17 && math.Abs(s.Setups[1].Entries[1].Ratio.Value-2) < 0.1
		}},
		"an interrupted round is left out": {comparisontest.Changed(base, func(r *comparisontest.Record) {
			if r.Repeat == 5 && r.Threads > 1 {
				r.State = record.Interrupted
			}
		}), func(s *summary.Summary) bool { return runsIn(s, 5) == 15 }},
		"one invalid run invalidates the findings": {comparisontest.Changed(base, func(r *comparisontest.Record) {
			if r.Paired = false; r.Run == 20 {
				w := warning.BackgroundLoad.New(warning.Phase("set"), warning.Float("used", 1.74), warning.Cores(2), warning.Fraction(0.87))
				r.Warnings, r.WarningDetails = []string{w.Text}, []record.Warning{w}
			}
		}), func(s *summary.Summary) bool { return len(s.Invalid) > 0 }},
		"whole experiments add their rounds": {comparisontest.Changed(base, func(r *comparisontest.Record) { r.Experiment, r.Repeat = int64(1+r.Repeat/3), r.Repeat%3 }),
			func(s *summary.Summary) bool { return runsIn(s, 5) == 18 }},
		"more repeats of one store add no round": {slices.Concat(base, comparisontest.Changed(without(func(r comparisontest.Record) bool { return r.Store != "s0" }), func(r *comparisontest.Record) {
			r.Run, r.Repeat, r.Throughput = r.Run+1000, r.Repeat+100, 9*r.Throughput
		})), func(s *summary.Summary) bool {
			return s.Setups[5].Entries[0].Side == "s2" && math.Abs(s.Setups[5].Entries[1].Ratio.Value-2) < 0.1
		}},
		"six imports are no rounds": {comparisontest.Changed(base, func(r *comparisontest.Record) {
			r.Imported, r.Paired, r.Experiment, r.Repeat = true, false, int64(1+r.Repeat), 0
		}),
			func(s *summary.Summary) bool {
				return !slices.ContainsFunc(s.Differences.Compared(), func(c difference.Compared) bool { return c.Difference.Paired })
			}},
	} {
		t.Run(name, func(t *testing.T) {
			if s := summarizeMatrix(t, c.records); !c.holds(s) {
				t.Errorf("%q: %+v", s.Headline, s.Setups)
			}
		})
	}
}

// The stores are identical. Any claim that they differ is false.
func TestMatrixFalseFindings(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	const experiments = 500
	for name, c := range map[string]struct {
		noise   float64
		effects bool
	}{"quiet, no effects": {0.02, false}, "noisy, no effects": {0.15, false}, "nodes and threads interact": {0.02, true}} {
		random, wrong := rand.New(rand.NewPCG(7, 8)), 0
		for range experiments {
			s := comparisontest.Workload(t, matrixOf(random, 3, c.noise, func(_, nodes, threads int) float64 {
				if c.effects {
					return math.Pow(float64(threads), 0.3+0.1*float64(nodes)) / float64(nodes)
				}
				return 1
			})).Summarize()
			claims := strings.Contains(s.Headline, "worse")
			for _, ranking := range s.Setups {
				claims = claims || slices.ContainsFunc(ranking.Entries, func(e summary.Entry) bool { return e.Rank > 1 })
			}
			if claims {
				wrong++
			}
		}
		t.Logf("%s: false findings in %d of %d experiments", name, wrong, experiments)
		if wrong > experiments/20 {
			t.Errorf("%s: the rate exceeds 5 %%", name)
		}
	}
}

func TestTooWideIntervals(t *testing.T) {
	for _, c := range []struct {
		low, high float64
		wide      bool
	}{{1.3e-9, 790_900, true}, {0.2, 3, true}, {0.61, 4.9, false}, {2, 90, false}, {0.05, 1.02, false}} {
		r := finding.Ratio{Value: math.Sqrt(c.low * c.high), Low: c.low, High: c.high}
		if (r.Interval() == "not enough data") != c.wide || r.Inverse().TooWide() != c.wide {
			t.Errorf("%+v: %s", c, r.Interval())
		}
	}
}

func TestSummaryNotes(t *testing.T) {
	base := matrixOf(rand.New(rand.NewPCG(1, 2)), 2, 0.01, typical)
	for name, c := range map[string]struct {
		change func(*comparisontest.Record)
		word   string
		noted  bool
	}{
		"paired":               {func(*comparisontest.Record) {}, "slices", true},
		"unpaired":             {func(r *comparisontest.Record) { r.Paired = false }, "slices", false},
		"separate experiments": {func(r *comparisontest.Record) { r.Experiment = int64(r.Store[1]) }, "slices", false},
	} {
		if notes := comparisontest.Workload(t, comparisontest.Changed(base, c.change)).Summarize().Notes; strings.Contains(strings.Join(notes, " "), c.word) != c.noted {
			t.Errorf("%s: %q", name, notes)
		}
	}
}

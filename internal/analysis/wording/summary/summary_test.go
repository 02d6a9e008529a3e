package summary_test

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

// sweep describes generated runs of the stores s0, s1 and so on. Each node count is an experiment of
// its own, so the summary goes case by case.
type sweep struct {
	stores, repeats int
	nodes           []int
	ops             []string
	noise           float64
	speed           func(store, nodes int) float64
	inMemory        int // the number of stores, counted from the last, that have weaker durability
}

func (s sweep) records(random *rand.Rand) []comparisontest.Record {
	var records []comparisontest.Record
	var run int64
	for repeat := range s.repeats {
		for store := range s.stores {
			for _, nodes := range s.nodes {
				run++
				for _, op := range s.ops {
					r := comparisontest.Record{Run: run, Experiment: int64(nodes), Repeat: repeat, Store: fmt.Sprint("s", store), Nodes: nodes, Threads: 1, Phase: op, Op: op,
						Ops: 1000, Throughput: 1000 * s.speed(store, nodes) * math.Exp(s.noise*random.NormFloat64())}
					if store >= s.stores-s.inMemory {
						r.Durability = driver.DurableMemory
					}
					records = append(records, r)
				}
			}
		}
	}
	return records
}

func TestSummarySentences(t *testing.T) {
	one, set := []int{1}, []string{"set"}
	growing := func(store, _ int) float64 { return float64(1 + store) }
	const same = " have the same guarantees: writes acknowledged after fsync on a majority."
	for name, c := range map[string]struct {
		sweep
		want string
	}{
		"two stores": {sweep{2, 6, one, set, 1e-4, growing, 0}, "s1 is 2.00× as fast as s0. Measured on 1 node with 1 thread. Both" + same},
		"eight stores": {sweep{8, 6, []int{1, 3}, []string{"set", "delete"}, 1e-4, growing, 0},
			"s7 is 1.14× as fast as the runner-up (s6). Measured on 3 nodes with 1 thread. s7 leads in every setup. " +
				"With 1 thread, 3 nodes give 1.00× the throughput of 1 node, on 2 shared cores. All" + same},
		"tied at one setting": {sweep{2, 6, []int{1, 3}, set, 1e-4, func(store, nodes int) float64 { return 1 + float64(store*(nodes-1))/5 }, 0},
			"s1 is 1.40× as fast as s0. Measured on 3 nodes with 1 thread. " +
				"With 1 thread, 3 nodes give 1.00× (s0) to 1.40× (s1) the throughput of 1 node, on 2 shared cores. Both" + same},
		"one repeat": {sweep{2, 1, one, set, 0, growing, 0},
			"The lead in throughput is not judged, because there are too few runs. As measured, s1 is 2.0× as fast as s0. Measured on 1 node with 1 thread. Both" + same},
		"weaker guarantees": {sweep{3, 6, one, set, 1e-4, growing, 1}, "s1 is 2.00× as fast as s0. Measured on 1 node with 1 thread. The ranking sets s2 apart, because " +
			"the guarantees differ (s0 and s1: writes acknowledged after fsync on a majority; s2: writes acknowledged in memory of a majority)."},
		"only nodes vary": {sweep{1, 6, []int{1, 3}, set, 1e-4, func(_, nodes int) float64 { return 3 / float64(nodes) }, 0},
			"s0 with 1 node is 3.00× as fast as s0 with 3 nodes. Measured with 1 thread. Both" + same},
		"one series": {sweep{1, 6, one, set, 0, growing, 0},
			"The total throughput is 1,000/s. Measured in 6 runs for s0, 1 node, 1 thread. Guarantees: writes acknowledged after fsync on a majority."},
	} {
		got := comparisontest.Workload(t, c.records(rand.New(rand.NewPCG(1, 2)))).Summarize().Text()
		if got != c.want {
			t.Errorf("%s:\ngot  %s\nwant %s", name, got, c.want)
		}
	}
}

func TestSummaryAgreesWithTables(t *testing.T) {
	random := rand.New(rand.NewPCG(3, 4))
	claim := regexp.MustCompile(`(As measured, )?(s\d) is ([0-9.]+×)`)
	for range 80 {
		speeds := map[[2]int]float64{}
		s := sweep{stores: 2 + random.IntN(7), repeats: 2 + random.IntN(8), nodes: []int{1, 3, 5}[:1+random.IntN(3)], ops: []string{"create", "set"}[:1+random.IntN(2)],
			noise: []float64{0.003, 0.05, 0.3}[random.IntN(3)], inMemory: random.IntN(3),
			speed: func(store, nodes int) float64 {
				if speeds[[2]int{store, nodes}] == 0 {
					speeds[[2]int{store, nodes}] = []float64{1, 1, 1.1, 2, 12}[random.IntN(5)]
				}
				return speeds[[2]int{store, nodes}]
			}}
		c := comparisontest.Compare(t, s.records(random))
		all, err := difference.Criteria{}.Split(c.Comparison, nil, "")
		if err != nil {
			t.Fatal(err)
		}
		summary := summary.OfDifferences(all[0])
		text := strings.Join(summary.Sentences, " ")
		if quick := c.Workloads[0].Summarize(); quick.Text() != summary.Text() {
			t.Fatalf("the terminal and the report disagree:\n%s\n%s", quick.Text(), summary.Text())
		}
		if _, err := json.Marshal(jsondoc.NewSummary(summary)); err != nil || len(text) > 600 ||
			slices.ContainsFunc(append(summary.Sentences, summary.Headline), func(s string) bool { return strings.Count(s, "×") > 2 }) {
			t.Fatalf("%v: %s", err, text)
		}
		if same := s.inMemory == 0 || s.inMemory >= s.stores; strings.Contains(summary.Guarantees, "the same") != same || summary.LikeForLike() != same {
			t.Fatalf("%d of %d stores are in memory, but: %s", s.inMemory, s.stores, summary.Guarantees)
		}
		checkRankings(t, summary.Differences, summary)
		leaders, factors, undecided := readMainSetup(summary)
		open := strings.Contains(text, "is not judged, because") || strings.Contains(text, "is inconclusive, because")
		if open != undecided || undecided != (summary.RepeatsNeeded > 0) {
			t.Fatalf("undecided: %t, but %d repeats are needed and the text is %s", undecided, summary.RepeatsNeeded, text)
		}
		for _, m := range claim.FindAllStringSubmatch(text, -1) {
			if !slices.Contains(factors, m[3]) || m[1] == "" && !slices.Contains(leaders, m[2]) {
				t.Fatalf("the ranking does not support %q in: %s", m[0], text)
			}
		}
	}
}

// checkRankings checks the rankings of the single operations against the table of differences.
func checkRankings(t *testing.T, d *difference.Differences, s *summary.Summary) {
	t.Helper()
	sideOf := func(name string) int {
		return slices.IndexFunc(d.Sides, func(s *difference.Side) bool { return s.Name == name })
	}
	for i, r := range s.Ranking {
		row := d.Tables[0].Rows[i]
		for _, e := range r.Entries[1:] {
			side, versus := sideOf(e.Side), sideOf(e.Versus)
			if e.Estimate.Value != row.Cells[side].Estimate.Value || e.Rank == 1 && e.Group == 0 && e.Ratio.Behind() {
				t.Fatalf("%s: %+v contradicts %+v or its ratio", r.Case, e, row.Cells[side])
			}
			if side != 0 && versus != 0 {
				continue
			}
			cell := row.Cells[max(side, versus)]
			want := 1 + cell.Difference.Effect
			if versus == 0 {
				want = 1 / want
			}
			if cell.Outcome != e.Ratio.Outcome || math.Abs(e.Ratio.Value/want-1) > 1e-9 || cell.Unequal != (e.Group > 0 && e.Rank <= 1 && e.Versus == r.Entries[0].Side) {
				t.Fatalf("%s: %+v with %+v contradicts %+v", r.Case, e, e.Ratio, cell)
			}
		}
	}
}

// readMainSetup returns the clear leaders and the factors of the main setup, and whether one of its
// rankings is undecided.
func readMainSetup(s *summary.Summary) (leaders, factors []string, undecided bool) {
	for _, r := range s.Setups {
		if !r.Main {
			continue
		}
		wins := true
		for _, e := range r.Entries[1:] {
			factors = append(factors, e.Ratio.Factor())
			if e.Group == 0 || r.Entries[0].Rank == 0 {
				wins = wins && e.Ratio.Behind()
				undecided = undecided || e.Ratio.Outcome == finding.Inconclusive
			}
		}
		if wins {
			leaders = append(leaders, r.Entries[0].Side)
		}
	}
	return leaders, factors, undecided
}

func TestGuaranteesCoverUnrankedSides(t *testing.T) {
	definition, err := os.ReadFile(testenv.Path("workloads/leader-kill.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	for inMemory := range 2 {
		records := sweep{3, 6, []int{3}, []string{"set"}, 0, func(int, int) float64 { return 1 }, inMemory}.records(rand.New(rand.NewPCG(1, 2)))
		for i := range records {
			r, outage := &records[i], time.Second
			recovery := &record.Recovery{Outage: outage, FirstAck: &outage}
			if r.Store == "s2" {
				recovery.FirstAck = nil
			}
			r.Definition, r.Phase = string(definition), "load"
			r.Faults = []record.Fault{{Phase: r.Phase, Action: "kill", Target: "leader", Recovery: recovery}}
		}
		s := comparisontest.Workload(t, records).Summarize()
		if text := s.Text(); !strings.Contains(text, "s2 did not recover") || strings.Contains(text, "same guarantees") != (inMemory == 0) || s.LikeForLike() != (inMemory == 0) {
			t.Errorf("%d in memory: %s", inMemory, text)
		}
		if want := "; s2 did not recover within the run"; !strings.HasSuffix(s.Headline, want) || !strings.HasSuffix(s.Brief, want+".") {
			t.Errorf("%q or %q omits s2", s.Headline, s.Brief)
		}
	}
}

func TestMixedPhaseHasOneRatio(t *testing.T) {
	records := sweep{2, 6, []int{3}, []string{"set", "get"}, 1e-4, func(store, _ int) float64 { return float64(1 + store) }, 0}.records(rand.New(rand.NewPCG(1, 2)))
	for i := range records {
		records[i].Phase = "mix"
	}
	const want = "s1 is 2.00× as fast as s0. "
	if got := comparisontest.Workload(t, records).Summarize().Text(); !strings.HasPrefix(got, want) {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestAdvisesOnlyPracticalNumbersOfRepeats(t *testing.T) {
	for repeats, want := range map[int]string{
		100: "A new experiment with about 100 repeats",
		897: "More repeats are unlikely to settle it: use paired runs",
	} {
		if got := (&summary.Summary{RepeatsNeeded: repeats, Findings: &finding.Findings{}}).Advice(); !strings.HasPrefix(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAdviceFitsTheExperiment(t *testing.T) {
	same := func(int, int) float64 { return 1 }
	for _, paired := range []bool{false, true} {
		records := sweep{2, 6, []int{1}, []string{"set"}, 0.5, same, 0}.records(rand.New(rand.NewPCG(1, 2)))
		s := comparisontest.Workload(t, comparisontest.Changed(records, func(r *comparisontest.Record) { r.Paired = paired })).Summarize()
		s.RepeatsNeeded = 1368
		if got := s.Advice(); got == "" || strings.Contains(got, "paired") == paired || strings.Contains(got, "368") {
			t.Errorf("paired: %t: %q", paired, got)
		}
	}
	// One of three stores leads, except in one noisy case.
	records := sweep{3, 6, []int{1}, []string{"create", "set", "delete"}, 0.2, same, 0}.records(rand.New(rand.NewPCG(1, 2)))
	s := comparisontest.Workload(t, comparisontest.Changed(records, func(r *comparisontest.Record) {
		if r.Store == "s0" && r.Op != "delete" {
			r.Throughput *= 5
		}
	})).Summarize()
	if s.RepeatsNeeded == 0 || s.Advice() != "" {
		t.Errorf("%d repeats are needed, and the advice is %q", s.RepeatsNeeded, s.Advice())
	}
}

func TestHeadlineTellsBothSidesOfAReversal(t *testing.T) {
	records := sweep{2, 6, []int{1}, []string{"create", "set"}, 1e-4, func(int, int) float64 { return 1 }, 0}.records(rand.New(rand.NewPCG(1, 2)))
	got := comparisontest.Workload(t, comparisontest.Changed(records, func(r *comparisontest.Record) {
		if (r.Store == "s0") == (r.Op == "create") {
			r.Throughput *= 3
		}
	})).Summarize().Headline
	if !strings.Contains(got, "create, s0 is 3.00×") || !strings.Contains(got, "set, s1 is 3.00×") {
		t.Error(got)
	}
}

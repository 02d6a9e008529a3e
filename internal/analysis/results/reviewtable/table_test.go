package reviewtable

import (
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/scorecard"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/workloads"
)

type testRun = comparisontest.Record

// tableOf returns the table of one experiment.
func tableOf(t *testing.T, records []testRun) *concluded.Review {
	t.Helper()
	return tableOfMeasured(t, comparisontest.Measured(t, records))
}

func tableOfMeasured(t *testing.T, m comparison.Measured) *concluded.Review {
	t.Helper()
	e := &reviewedExperiment{runs: slices.Clone(m.Runs), selected: slices.Clone(m.Runs)}
	e.Experiment = 1
	e.violated = moreslices.Filter(m.Runs, func(run record.Run) bool { return m.Verified[run.ID] == record.Violated })
	c, err := concluded.OfRead(reader.Of(m))
	if err != nil {
		t.Fatal(err)
	}
	c.Summarize(nil, nil)
	e.own = &results.Result{Comparison: c}
	b := reviewBuilder{Review: &concluded.Review{}}
	var typed storename.Sides
	b.addExperiments([]*reviewedExperiment{e}, typed)
	err = b.shareRows(nil) // one experiment shares no row
	if err != nil {
		t.Fatal(err)
	}
	b.finish()
	return b.Review
}

// describeRow describes the cells of the last row with a name.
func describeRow(t *testing.T, r *concluded.Review, name string) (cells string, row scorecard.Row) {
	t.Helper()
	for _, row := range slices.Backward(r.Rows) {
		if row.Name != name {
			continue
		}
		var words []string
		for _, c := range row.Cells {
			words = append(words, describeCell(c))
		}
		return strings.Join(words, " | "), row
	}
	t.Fatalf("no row %q in %+v", name, r.Rows)
	return "", row
}

func describeCell(c scorecard.Cell) string {
	switch {
	case c.Invalid:
		return "invalid"
	case c.Best:
		return "best"
	case c.Marks.Has(comparison.TooFewRuns):
		return "too few runs"
	case c.Undecided != "":
		return c.Undecided
	case c.Lead != "":
		return "ahead"
	case c.Incomparable != "":
		return c.Incomparable
	case c.Estimate.N > 0:
		return "number"
	}
	return c.Text
}

func expectRow(t *testing.T, r *concluded.Review, name, want string) {
	t.Helper()
	got, _ := describeRow(t, r, name)
	if got != want {
		t.Errorf("%s: got %q, want %q; the doubts are %q", name, got, want, r.Doubts)
	}
}

func violate(r *testRun) {
	r.State = record.Failed
	r.Verified = record.Violated
}

func TestAStarNeedsAWinOverEveryRival(t *testing.T) {
	var runs comparisontest.ScoredRuns
	runs.Add("w", "a", 1000)
	runs.Add("w", "b", 900)
	runs.Add("w", "c", 0, func(r *testRun) { r.Throughput = []float64{400, 1500, 500, 1400, 600, 1100}[r.Repeat] })
	runs.Add("w", "d", 100)
	expectRow(t, tableOf(t, runs), "set/s", "inconclusive | number | number | number")
}

// Stores a and c are equal, so every star is false.
func TestFalseStarsAreRare(t *testing.T) {
	experiments := 400
	if os.Getenv("STATS_TEST_LONG") != "" {
		experiments = 10_000
	}
	random := rand.New(rand.NewPCG(5, 5))
	stars := 0
	for range experiments {
		var runs comparisontest.ScoredRuns
		for _, s := range []struct {
			store       string
			mean, noise float64
		}{{"a", 1000, 0.02}, {"b", 920, 0.02}, {"c", 1000, 0.3}} {
			runs.Add("w", s.store, 0, func(r *testRun) { r.Throughput = s.mean * math.Exp(s.noise*random.NormFloat64()) })
		}
		cells, _ := describeRow(t, tableOf(t, runs), "set/s")
		if strings.Contains(cells, "best") {
			stars++
		}
	}
	if float64(stars) > comparison.Significance*float64(experiments) {
		t.Errorf("%d false stars in %d experiments", stars, experiments)
	}
}

func TestAStoreThatLostWritesGetsNoStar(t *testing.T) {
	var runs comparisontest.ScoredRuns
	runs.Add("w", "a", 100)
	runs.Add("w", "b", 900)
	violate(&runs[len(runs)-1])
	r := tableOf(t, runs)
	expectRow(t, r, "set/s", "number | invalid")
	expectRow(t, r, "violated a guarantee", "– | in 1 run")
	if r.Finding != "b violated a guarantee." {
		t.Errorf("the finding is %q", r.Finding)
	}
}

func TestScorecardAgreesWithTheRanking(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	stars := 0
	const experiments = 30
	for range experiments {
		var runs comparisontest.ScoredRuns
		for _, store := range []string{"a", "b", "c", "d"} {
			for _, threads := range []int{1, 10} { // the second case makes the ranking's tests stricter
				runs.Add("w", store, 100+60*random.Float64(), func(r *testRun) {
					r.Threads = threads
					r.Throughput += 15 * random.Float64()
				})
			}
		}
		r := tableOf(t, runs)
		_, row := describeRow(t, r, "set/s")
		for _, e := range r.Sources[0].Workload.Summary.Setups[1].Entries {
			column := slices.IndexFunc(r.Columns, func(c scorecard.Column) bool { return c.Name == e.Side })
			cell := row.Cells[column]
			if cell.Best != (e.Rank == 1 && !e.Tied) || cell.Estimate != e.Estimate {
				t.Fatalf("the cell is %+v, but the ranking has %+v", cell, e)
			}
			if cell.Best {
				stars++
			}
		}
	}
	if stars == 0 || stars == experiments {
		t.Errorf("%d experiments have a star, so only one side of the rule was tested", stars)
	}
}

func TestTheTotalOfAMixedLoadIsRankedAsInTheSummary(t *testing.T) {
	var runs comparisontest.ScoredRuns
	for store, total := range map[string]float64{"a": 1100, "b": 1000} {
		first := len(runs)
		runs.Add("w", store, total, func(r *testRun) {
			if store == "a" { // the total is steady, but its parts are not
				r.Throughput *= []float64{0.2, 0.8}[r.Repeat%2]
			} else {
				r.Throughput /= 2
			}
		})
		for _, r := range slices.Clone(runs[first:]) {
			r.Op = "get"
			r.Throughput = total - r.Throughput
			runs = append(runs, r)
		}
	}
	r := tableOf(t, runs)
	cells, row := describeRow(t, r, r.Rows[0].Name)
	headline := r.Sources[0].Workload.Summary.Headline
	if cells != "best | number" || row.Cells[0].Lead != "1.10×" || !strings.Contains(headline, "a is 1.10×") {
		t.Errorf("got %+v below %q", r.Rows, headline)
	}
}

func TestScorecardCells(t *testing.T) {
	power := func(r *testRun) {
		ack := time.Second
		r.Faults = []record.Fault{{Phase: "load", Action: "power", Target: "all", Recovery: &record.Recovery{Outage: ack, FirstAck: &ack}}}
	}
	unchanged := func(*testRun) {}
	for name, c := range map[string]struct {
		throughput [3]float64     // of the stores a, b and c; 0 means no runs
		all, last  func(*testRun) // changes to all stores, and to c
		row, want  string
	}{
		"a winner":          {[3]float64{100, 300, 200}, unchanged, unchanged, "set/s", "number | best | number"},
		"a tie":             {[3]float64{100, 300, 300}, unchanged, unchanged, "set/s", "number | equivalent | number"},
		"too few repeats":   {[3]float64{100, 300, 200}, func(r *testRun) { r.Warmup = r.Repeat > 0 }, unchanged, "set/s", "too few runs | too few runs | too few runs"},
		"no runs":           {[3]float64{100, 300, 0}, unchanged, unchanged, "set/s", "number | best | –"},
		"weaker durability": {[3]float64{100, 300, 900}, unchanged, func(r *testRun) { r.Durability = driver.DurableMemory }, "set/s", "number | ahead | " + comparison.Unlike.String()},
		"unused guarantee":  {[3]float64{100, 300, 900}, unchanged, func(r *testRun) { r.Promised = driver.Stale }, "set/s", "number | number | best"},
		"mostly errors":     {[3]float64{100, 300, 900}, unchanged, func(r *testRun) { r.Errors = 9000 }, "set/s", "number | number | invalid"},
		"failed runs":       {[3]float64{100, 300, 900}, unchanged, violate, "set/s", "number | number | all runs failed"},
		"data loss":         {[3]float64{100, 0, 900}, power, violate, "violated a guarantee", "– | – | in 6 runs"},
		"lock rate":         {[3]float64{100, 300, 0}, func(r *testRun) { r.Op = "lock" }, unchanged, "locks/s", "number | best | –"},
	} {
		t.Run(name, func(t *testing.T) {
			runs := comparisontest.WithFirstWorkload("a", "b", "c")
			for i, store := range []string{"a", "b", "c"} {
				switch {
				case c.throughput[i] == 0:
				case store == "c":
					runs.Add("w", store, c.throughput[i], c.all, c.last)
				default:
					runs.Add("w", store, c.throughput[i], c.all)
				}
			}
			r := tableOf(t, runs)
			expectRow(t, r, c.row, c.want)
			isExplained := len(r.Sources[1].Distrust) > 0
			if strings.Contains(c.want, "invalid") && !isExplained {
				t.Errorf("no doubt explains the invalid cell: %q", r.Doubts)
			}
		})
	}
}

func TestScorecardCautionsOnlyTheAffectedCell(t *testing.T) {
	runs := comparisontest.WithFirstWorkload("a", "b")
	runs.Add("w", "a", 100)
	runs.Add("w", "b", 200, func(r *testRun) { r.Errors = 50 })
	for _, row := range tableOf(t, runs).Rows {
		for column, cell := range row.Cells {
			want := ""
			if row.Ref == "w@1" && column == 1 {
				want = warning.OperationsFailed.Code
			}
			if cell.Caution != want {
				t.Errorf("%s of %s, column %d: caution %q, want %q", row.Name, row.Ref, column, cell.Caution, want)
			}
		}
	}
}

func TestAnInvalidResultMarksOnlyItsOwnCell(t *testing.T) {
	for name, c := range map[string]struct {
		threads int
		want    []bool // for b, in the rows of writes and reads
	}{
		"in the main setup": {16, []bool{true, false}},
		"in another setup":  {1, []bool{false, false}},
	} {
		t.Run(name, func(t *testing.T) {
			var setups []testRun
			for _, threads := range []int{1, 16} {
				setups = append(setups, testRun{Store: "a", Nodes: 3, Threads: threads}, testRun{Store: "b", Nodes: 3, Threads: threads})
			}
			records := comparisontest.PairedRounds(1, setups)
			for i, r := range records {
				if r.Store == "b" && r.Threads == c.threads && r.Op == "put" {
					records[i].Errors = 10 * r.Ops
				}
			}
			r := tableOf(t, records)
			for i, want := range c.want {
				cells := r.Rows[i].Cells
				if cells[0].Invalid || cells[1].Invalid != want {
					t.Errorf("%s has the cells %+v", r.Rows[i].Name, cells)
				}
			}
			isDistrusted := len(r.Sources[0].Distrust) > 0
			if isDistrusted != c.want[0] || len(r.Doubts) == 0 {
				t.Errorf("the finding is %q, and the doubts are %q", r.Finding, r.Doubts)
			}
		})
	}
}

func TestScorecardNotSupported(t *testing.T) {
	runs := comparisontest.WithFirstWorkload("a", "b", "c")
	runs.Add("w", "a", 100, func(r *testRun) { r.Op = "transaction" })
	m := comparisontest.Measured(t, runs)
	for i, r := range m.Runs {
		if r.Store == "b" {
			m.Runs[i].Guarantees = []byte(`{"durability":"fsync","held_by":"majority","reads":"linearizable","connections":1,"lacks":["transaction"]}`)
		}
	}
	r := tableOfMeasured(t, m)
	expectRow(t, r, r.Rows[1].Name, "number | not supported | –")
	expectRow(t, r, "transactions", "– | not in this setup | –")
}

func TestScorecardShowsTheSettingThatAllStoresShare(t *testing.T) {
	var runs comparisontest.ScoredRuns
	for _, store := range []string{"a", "b"} {
		for _, threads := range []int{2, 10, 100, 200, 500} {
			if store == "a" || threads <= 100 {
				runs.Add("w", store, float64(threads), func(r *testRun) { r.Threads = threads })
			}
		}
	}
	r := tableOf(t, runs)
	_, row := describeRow(t, r, "set/s")
	got := fmt.Sprintf("%.0f %.0f", row.Cells[0].Estimate.Value, row.Cells[1].Estimate.Value)
	if got != "100 100" {
		t.Errorf("the cells are %s, want those of 100 threads", got)
	}
}

func TestScorecardHasOneColumnForEachStore(t *testing.T) {
	for name, setups := range map[string][]testRun{
		"several sizes":   {{Store: "a", Nodes: 1}, {Store: "a", Nodes: 3}, {Store: "b", Nodes: 3}},
		"no common size":  {{Store: "a", Nodes: 3}, {Store: "b", Nodes: 1}},
		"a varied option": {{Store: "a", Nodes: 3, Options: map[string]string{"sync": "no"}}, {Store: "a", Nodes: 3}, {Store: "b", Nodes: 3}},
	} {
		var runs comparisontest.ScoredRuns
		for _, setup := range setups {
			runs.Add("w", setup.Store, 100, func(r *testRun) {
				r.Nodes = setup.Nodes
				r.Options = setup.Options
			})
		}
		r := tableOf(t, runs)
		if r.Title != "a or b?" || slices.Contains(r.Rows[0].Cells, absent) {
			t.Errorf("%s: the columns are %+v, and the rows %+v", name, r.Columns, r.Rows)
		}
	}
}

func TestFailedWorkloadIsShown(t *testing.T) {
	runs := comparisontest.WithFirstWorkload("a", "b")
	runs.Add("broken", "a", 100, func(r *testRun) { r.State = record.Failed })
	cells, row := describeRow(t, tableOf(t, runs), "result")
	if cells != "all runs failed | –" || row.Group != "broken" {
		t.Errorf("got %+v", row)
	}
}

func TestScorecardOfAttempts(t *testing.T) {
	undeployed := func(state record.State) func(*testRun) {
		return func(r *testRun) {
			r.State = state
			r.StoreVersion = ""
			r.Verified = ""
		}
	}
	lost := func(r *testRun) { r.LostNodes = 1 }
	for name, c := range map[string]struct {
		attempt func(*testRun) // changes the first attempts at the runs of w on b
		resumed bool
		want    string
	}{
		"interrupted and resumed": {undeployed(record.Interrupted), true, "best"},
		"failed and resumed":      {undeployed(record.Failed), true, "best"},
		"lost a node and resumed": {lost, true, "best"},
		"partner was repeated":    {func(*testRun) {}, true, "best"},
		"violated and resumed":    {violate, true, "invalid"},
		"interrupted":             {undeployed(record.Interrupted), false, "–"},
		"failed to deploy":        {undeployed(record.Failed), false, "all runs failed"},
		"lost a node":             {lost, false, "lost a node"},
	} {
		t.Run(name, func(t *testing.T) {
			var runs comparisontest.ScoredRuns
			planned := func(r *testRun) {
				r.Experiment = 1
				r.Position = len(runs)
				r.StoreVersion = "1.0"
			}
			runs.Add("first", "a", 50, planned)
			runs.Add("first", "b", 50, planned)
			runs.Add("w", "a", 100, planned)
			runs.Add("w", "b", 200, planned, c.attempt)
			if c.resumed {
				runs.Add("w", "b", 200, planned, func(r *testRun) { r.Position -= 6 })
			}
			r := tableOf(t, runs)
			if !slices.Equal(r.Columns, []scorecard.Column{{Name: "a", Store: "a", Version: "1.0"}, {Name: "b", Store: "b", Version: "1.0"}}) {
				t.Fatalf("the columns are %+v", r.Columns)
			}
			expectRow(t, r, "set/s", "number | "+c.want)
		})
	}
}

func TestAnUndeployedAttemptJoinsAColumnOfSeveralVersions(t *testing.T) {
	var runs comparisontest.ScoredRuns
	for _, version := range []string{"1", "2"} {
		runs.Add("first", "a", 100, func(r *testRun) {
			r.StoreVersion = version
			r.Options = map[string]string{"binary": version}
		})
	}
	runs.Add("w", "a", 100, func(r *testRun) { r.State = record.Failed })
	r := tableOf(t, runs)
	expectRow(t, r, "result", "all runs failed")
}

func TestAStoreWhoseFirstAttemptsFailedHasOneColumn(t *testing.T) {
	var runs comparisontest.ScoredRuns
	runs.Add("first", "a", 100)
	runs.Add("first", "b", 100, func(r *testRun) { r.State = record.Failed })
	runs.Add("second", "a", 100)
	runs.Add("second", "b", 100, func(r *testRun) { r.StoreVersion = "1" })
	columns := tableOf(t, runs).Columns
	if len(columns) != 2 || columns[1].Version != "1" {
		t.Errorf("got the columns %+v", columns)
	}
}

func TestTheFindingCountsTheQuestionsThatEachStoreLeads(t *testing.T) {
	var runs comparisontest.ScoredRuns
	for workload, throughput := range map[string]float64{"one": 300, "two": 300, "three": 30, "level": 100} {
		runs.Add(workload, "a", 100)
		runs.Add(workload, "b", throughput)
	}
	got := tableOf(t, runs).Finding
	if got != "b leads in 2 of 4 questions, a in 1." {
		t.Errorf("got %q", got)
	}
}

func TestShortLoadsStillTellRowsApart(t *testing.T) {
	var got []string
	for _, row := range scorecard.WithShortLoads([]scorecard.Row{
		{Group: "one", Ref: "w@1", Facts: []string{"3 nodes", "4 threads"}},
		{Group: "two", Ref: "w@1", Facts: []string{"3 nodes"}},
		{Group: "two", Ref: "w@1", Facts: []string{"3 nodes", "with kill:leader"}},
		{Group: "a sizing", Conditions: "200 writes per second"},
	}) {
		got = append(got, row.Conditions)
	}
	if !slices.Equal(got, []string{"", "", "with kill:leader", "200 writes per second"}) {
		t.Errorf("got %q", got)
	}
}

func TestADoubtOfSeveralSourcesIsSaidOnce(t *testing.T) {
	var runs comparisontest.ScoredRuns
	for _, workload := range []string{"one", "two"} {
		runs.Add(workload, "a", 100)
		runs.Add(workload, "b", 200, func(r *testRun) { r.Durability = driver.DurableMemory })
	}
	doubts := tableOf(t, runs).Doubts
	if len(doubts) != 1 || !strings.Contains(doubts[0], "one (") || !strings.Contains(doubts[0], "two (") {
		t.Errorf("got %q", doubts)
	}
}

func TestLawTheTableLeavesTheResultsAsTheyAre(t *testing.T) {
	definitions, err := workloads.All()
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range definitions {
		records := comparisontest.ShippedRecords(t, d, comparisontest.Shape{Stores: []string{"etcd", "zookeeper"}, Repeats: 1}, 1)
		want := comparisontest.Workload(t, records).Parts
		got := tableOf(t, records).Sources[0].Workload.Parts
		if !slices.Equal(got, want) {
			t.Errorf("%s: the table has turned %v into %v", d.Ref(), want, got)
		}
	}
}

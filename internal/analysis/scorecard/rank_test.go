package scorecard_test

import (
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/scorecard"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

func TestAStarNeedsAWinOverEveryRival(t *testing.T) {
	runs := comparisontest.WithFirstWorkload("a", "b", "c", "d")
	runs.Add("w", "a", 1000)
	runs.Add("w", "b", 900)
	runs.Add("w", "c", 0, func(r *comparisontest.Record) { r.Throughput = []float64{400, 1500, 500, 1400, 600, 1100}[r.Repeat] })
	runs.Add("w", "d", 100)
	cells, row := comparisontest.DescribeRow(t, comparisontest.Compare(t, runs).Scorecard(), "Throughput, set")
	if want := "inconclusive | number | inconclusive | number"; cells != want {
		t.Errorf("got %q, want %q", cells, want)
	}
	ranks := map[string]int{"a": 1, "c": 1, "b": 3, "d": 4}
	for _, e := range row.Summary.Ranking[0].Entries {
		if e.Rank != ranks[e.Side] {
			t.Errorf("%s has rank %d, want %d", e.Side, e.Rank, ranks[e.Side])
		}
	}
}

// Stores a and c are equal, so every star is false.
func TestFalseStarsAreRare(t *testing.T) {
	experiments := 400
	if os.Getenv("STATS_TEST_LONG") != "" {
		experiments = 10_000
	}
	random, stars := rand.New(rand.NewPCG(5, 5)), 0
	for range experiments {
		runs := comparisontest.WithFirstWorkload("a")
		for _, s := range []struct {
			store       string
			mean, noise float64
		}{{"a", 1000, 0.02}, {"b", 920, 0.02}, {"c", 1000, 0.3}} {
			runs.Add("w", s.store, 0, func(r *comparisontest.Record) { r.Throughput = s.mean * math.Exp(s.noise*random.NormFloat64()) })
		}
		c := comparisontest.Compare(t, runs)
		c.Summarize(nil, nil)
		cells, _ := comparisontest.DescribeRow(t, c.Scorecard(), "Throughput, set")
		if strings.Contains(cells, "best") {
			stars++
		}
	}
	t.Logf("%d false stars in %d experiments", stars, experiments)
	if float64(stars) > comparison.Significance*float64(experiments) {
		t.Error("too many false stars")
	}
}

func TestTheTotalOfAMixedLoadIsRankedAsInTheSummary(t *testing.T) {
	runs := comparisontest.WithFirstWorkload("a", "b")
	for store, total := range map[string]float64{"a": 1100, "b": 1000} {
		first := len(runs)
		runs.Add("w", store, total, func(r *comparisontest.Record) {
			if store == "a" { // the total is steady, but its parts are not
				r.Throughput *= []float64{0.2, 0.8}[r.Repeat%2]
			} else {
				r.Throughput /= 2
			}
		})
		for _, r := range slices.Clone(runs[first:]) {
			r.Op, r.Throughput = "get", total-r.Throughput
			runs = append(runs, r)
		}
	}
	cells, row := comparisontest.DescribeRow(t, comparisontest.Compare(t, runs).Scorecard(), "Throughput, mixed")
	if headline := row.Summary.Headline; cells != "best | number" || !strings.Contains(headline, "a is 1.10×") {
		t.Errorf("got %q below %q", cells, headline)
	}
}

func TestAStoreThatLostWritesGetsNoStar(t *testing.T) {
	runs := comparisontest.WithFirstWorkload("a", "b")
	runs.Add("w", "a", 100)
	runs.Add("w", "b", 900)
	last := &runs[len(runs)-1]
	last.State, last.Verified = record.Failed, record.Violated
	card := comparisontest.Compare(t, runs).Scorecard()
	if cells, _ := comparisontest.DescribeRow(t, card, "Throughput, set"); cells != "number | invalid" || len(card.Caveats) != 1 {
		t.Errorf("got %q with the caveats %v", cells, card.Caveats)
	}
}

func TestScorecardOfAttempts(t *testing.T) {
	type rec = comparisontest.Record
	interrupted := func(r *rec) { r.State, r.StoreVersion = record.Interrupted, "" }
	failed := func(r *rec) { r.State, r.StoreVersion, r.Verified = record.Failed, "", "" }
	lost := func(r *rec) { r.LostNodes = 1 }
	for name, c := range map[string]struct {
		attempt         func(*rec) // changes the first attempts at the runs of w on b
		resumed         bool
		result, checked string
	}{
		"interrupted and resumed": {interrupted, true, "best", "passed in 12 of 12 runs"},
		"failed and resumed":      {failed, true, "best", "passed in 12 of 12 runs"},
		"lost a node and resumed": {lost, true, "best", "passed in 12 of 12 runs"},
		"partner was repeated":    {func(*rec) {}, true, "best", "passed in 12 of 12 runs"},
		"violated and resumed":    {func(r *rec) { r.State, r.Verified = record.Failed, record.Violated }, true, "invalid", "failed in 6 of 18 runs"},
		"interrupted":             {interrupted, false, "not measured: interrupted", "passed in 6 of 6 runs"},
		"failed to deploy":        {failed, false, "all runs failed", "passed in 6 of 12 runs"},
		"lost a node":             {lost, false, "not measured: lost a node", "passed in 12 of 12 runs"},
	} {
		t.Run(name, func(t *testing.T) {
			var runs comparisontest.ScoredRuns
			planned := func(r *rec) { r.Experiment, r.Position, r.StoreVersion = 1, len(runs), "1.0" }
			runs.Add("first", "a", 50, planned)
			runs.Add("first", "b", 50, planned)
			runs.Add("w", "a", 100, planned)
			runs.Add("w", "b", 200, planned, c.attempt)
			if c.resumed {
				runs.Add("w", "b", 200, planned, func(r *rec) { r.Position -= 6 })
			}
			card := comparisontest.Compare(t, runs).Scorecard()
			if want := []scorecard.Column{{Name: "a", Store: "a", Version: "1.0"}, {Name: "b", Store: "b", Version: "1.0"}}; !slices.Equal(card.Columns, want) {
				t.Fatalf("columns: %+v", card.Columns)
			}
			result, _ := comparisontest.DescribeRow(t, card, "Throughput, set")
			checked, _ := comparisontest.DescribeRow(t, card, "Verification")
			if result != "number | "+c.result || checked != "passed in 12 of 12 runs | "+c.checked {
				t.Errorf("got %q and %q", result, checked)
			}
		})
	}
}

func TestAnUndeployedAttemptJoinsAColumnOfSeveralVersions(t *testing.T) {
	var runs comparisontest.ScoredRuns
	for _, workload := range []string{"first", "w"} {
		for _, version := range []string{"1", "2"} {
			runs.Add(workload, "a", 100, func(r *comparisontest.Record) {
				r.StoreVersion, r.Options = version, map[string]string{"binary": version}
			})
		}
	}
	last := &runs[len(runs)-1]
	last.State, last.StoreVersion, last.Verified = record.Failed, "", ""
	if cells, _ := comparisontest.DescribeRow(t, comparisontest.Compare(t, runs).Scorecard(), "Verification"); cells != "passed in 12 of 12 runs | passed in 11 of 12 runs" {
		t.Errorf("got %q", cells)
	}
}

func TestAnInvalidValueOfPairedRunsGetsNoStar(t *testing.T) {
	for load, invalid := range map[float64]bool{0.2: false, 0.8: true} {
		w := warning.BackgroundLoad.New(warning.Fraction(load))
		disturb := func(r *comparisontest.Record) {
			r.Paired = true
			r.Warnings = []string{w.Text}
			r.WarningDetails = []record.Warning{w}
		}
		runs := comparisontest.WithFirstWorkload("a", "b")
		runs.Add("w", "a", 100, disturb)
		runs.Add("w", "b", 900, disturb)
		_, row := comparisontest.DescribeRow(t, comparisontest.Compare(t, runs).Scorecard(), "Throughput, set")
		if row.Cells[1].Invalid != invalid || row.Cells[1].Best == invalid {
			t.Errorf("a background load of %v: got %+v", load, row.Cells[1])
		}
	}
}

package scorecard_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/reader"
	"github.com/benchctl/benchctl/internal/analysis/scorecard"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

func TestScorecardCells(t *testing.T) {
	type rec = comparisontest.Record
	power := func(r *rec) {
		ack := time.Second
		r.Faults = []record.Fault{{Phase: "load", Action: "power", Target: "all", Recovery: &record.Recovery{Outage: ack, FirstAck: &ack}}}
		r.Definition = "name: w\nversion: 1\nsummary: s\nsource: s\nvalues: {size: 8}\nkeys: {space: thread}\nphases:\n  - {name: load, mix: {create: 1}, for: 9s, faults: [{do: power, to: all, at: 2s, for: 1s}]}\n"
	}
	lost := func(r *rec) { r.State, r.Verified = record.Failed, record.Violated }
	lock := func(r *rec) { r.Op = "lock" }
	for name, c := range map[string]struct {
		throughput [3]float64 // of the stores a, b and c; 0 means no runs
		all, last  func(*rec) // changes to all stores, and to c
		row, want  string
	}{
		"a winner":           {throughput: [3]float64{100, 300, 200}, row: "Throughput, set", want: "number | best | number"},
		"a tie":              {throughput: [3]float64{100, 300, 300}, row: "Throughput, set", want: "number | tied | tied"},
		"too few repeats":    {[3]float64{100, 300, 200}, func(r *rec) { r.Warmup = r.Repeat > 1 }, nil, "Throughput, set", "inconclusive | inconclusive | inconclusive"},
		"no runs":            {throughput: [3]float64{100, 300, 0}, row: "Throughput, set", want: "number | best | not measured"},
		"weaker durability":  {[3]float64{100, 300, 900}, nil, func(r *rec) { r.Durability = driver.DurableMemory }, "Throughput, set", "number | best | unequal guarantees"},
		"unused guarantee":   {[3]float64{100, 300, 900}, nil, func(r *rec) { r.Promised = driver.Stale }, "Throughput, set", "number | number | best"},
		"mostly errors":      {[3]float64{100, 300, 900}, nil, func(r *rec) { r.Errors = 9000 }, "Throughput, set", "number | number | invalid"},
		"failed runs":        {[3]float64{100, 300, 900}, nil, lost, "Throughput, set", "number | best | all runs failed"},
		"failed check":       {[3]float64{100, 300, 900}, nil, lost, "Verification", "passed in 12 of 12 runs | passed in 12 of 12 runs | failed in 6 of 12 runs"},
		"data loss":          {[3]float64{100, 0, 900}, power, lost, "Data loss", "none in 6 of 6 runs | not measured | lost writes in 6 of 6 runs"},
		"lock rate":          {[3]float64{100, 300, 0}, lock, nil, "Lock rate", "number | best | not measured"},
		"capability was run": {[3]float64{100, 300, 0}, lock, nil, "Locks", "supported | supported | not measured"},
	} {
		t.Run(name, func(t *testing.T) {
			var runs comparisontest.ScoredRuns
			for i, store := range []string{"a", "b", "c"} {
				runs.Add("first", store, 50)
				if c.throughput[i] > 0 {
					runs.Add("w", store, c.throughput[i], func(r *rec) {
						if c.all != nil {
							c.all(r)
						}
						if c.last != nil && store == "c" {
							c.last(r)
						}
					})
				}
			}
			card := comparisontest.Compare(t, runs).Scorecard()
			got, _ := comparisontest.DescribeRow(t, card, c.row)
			if got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
			if explained := len(card.Caveats) > 0; explained != strings.Contains(got, "invalid") {
				t.Errorf("the cells %q have the caveats %v", got, card.Caveats)
			}
		})
	}
}

func TestScorecardCautionsOnlyTheAffectedCell(t *testing.T) {
	var runs comparisontest.ScoredRuns
	for _, store := range []string{"a", "b"} {
		runs.Add("first", store, 50)
	}
	runs.Add("w", "a", 100)
	runs.Add("w", "b", 200, func(r *comparisontest.Record) { r.Errors = 50 })
	for _, row := range comparisontest.Compare(t, runs).Scorecard().Rows {
		for column, cell := range row.Cells {
			want := ""
			if row.Ref == "w@1" && column == 1 {
				want = "operations-failed"
			}
			if cell.Caution != want {
				t.Errorf("%s of %s, column %d: caution %q, want %q", row.Name, row.Ref, column, cell.Caution, want)
			}
		}
	}
}

func TestScorecardAgreesWithTheRanking(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 30 {
		var runs comparisontest.ScoredRuns
		for _, store := range []string{"a", "b", "c", "d"} {
			runs.Add("first", store, 50)
			for _, threads := range []int{1, 10} { // the second case makes the ranking's tests stricter
				runs.Add("w", store, 100+30*random.Float64(), func(r *comparisontest.Record) {
					r.Threads, r.Throughput = threads, r.Throughput+15*random.Float64()
				})
			}
		}
		c := comparisontest.Compare(t, runs)
		card := c.Scorecard()
		_, row := comparisontest.DescribeRow(t, card, "Throughput, set")
		for _, e := range row.Summary.Setups[1].Entries {
			cell := row.Cells[slices.IndexFunc(card.Columns, func(c scorecard.Column) bool { return c.Name == e.Side })]
			if first := e.Rank == 1; cell.Best != first || cell.Tied != (first && e.Tied) || cell.Estimate != e.Estimate {
				t.Fatalf("the cell is %+v, but the ranking has %+v", cell, e)
			}
		}
	}
}

func TestScorecardNotSupported(t *testing.T) {
	var runs comparisontest.ScoredRuns
	runs.Add("first", "a", 100)
	runs.Add("first", "b", 100)
	runs.Add("w", "a", 100, func(r *comparisontest.Record) { r.Op = "transaction" })
	m := comparisontest.Measured(t, runs)
	for i, r := range m.Runs {
		if r.Store == "b" {
			m.Runs[i].Guarantees = []byte(`{"durability":"fsync","held_by":"majority","reads":"linearizable","connections":1,"lacks":["transaction"]}`)
		}
	}
	c, err := conclusion.OfRead(reader.Of(m))
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"Throughput, transaction": "number | not supported", "Transactions": "supported | not in this setup"} {
		if got, _ := comparisontest.DescribeRow(t, c.Scorecard(), name); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

func TestScorecardShowsTheMiddleSharedSetting(t *testing.T) {
	var runs comparisontest.ScoredRuns
	for _, store := range []string{"a", "b"} {
		runs.Add("first", store, 50)
		for _, threads := range []int{2, 10, 100, 200, 500} {
			for _, size := range []string{"8", "64"} {
				if store == "a" || threads <= 100 {
					runs.Add("w", store, float64(threads), func(r *comparisontest.Record) { r.Threads, r.Params = threads, map[string]string{"size": size} })
				}
			}
		}
	}
	card := comparisontest.Compare(t, runs).Scorecard()
	_, row := comparisontest.DescribeRow(t, card, "Throughput, set")
	got := fmt.Sprintf("%v; %s; %s; %.0f %.0f", card.Swept, card.Conditions, row.Conditions, row.Cells[0].Estimate.Value, row.Cells[1].Estimate.Value)
	if want := "true; 3 nodes, 10 threads; size=64; 10 10"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestScorecardColumns(t *testing.T) {
	type setup struct {
		store, sync string
		nodes       int
	}
	for want, setups := range map[string][]setup{
		"a | b":                          {{"a", "", 1}, {"a", "", 3}, {"b", "", 3}},
		"a, 1 node | a, 3 nodes":         {{"a", "", 1}, {"a", "", 3}},
		"a, 3 nodes | b, 1 node":         {{"a", "", 3}, {"b", "", 1}},
		"a, sync no | a, sync yes | b":   {{"a", "no", 3}, {"a", "yes", 3}, {"b", "yes", 3}},
		"no scorecard of a single setup": {{"a", "", 3}},
	} {
		var runs comparisontest.ScoredRuns
		for _, workload := range []string{"first", "w"} {
			for _, s := range setups {
				runs.Add(workload, s.store, 100, func(r *comparisontest.Record) { r.Nodes, r.Options = s.nodes, map[string]string{"sync": s.sync} })
			}
		}
		names := []string{"no scorecard of a single setup"}
		if card := comparisontest.Compare(t, runs).Scorecard(); card != nil {
			names = nil
			for _, c := range card.Columns {
				names = append(names, c.Name)
			}
		}
		if got := strings.Join(names, " | "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestFailedWorkloadIsShown(t *testing.T) {
	var runs comparisontest.ScoredRuns
	for i, store := range []string{"a", "b"} {
		runs.Add("clear", store, float64(100+200*i))
		runs.Add("level", store, 100)
	}
	runs.Add("broken", "a", 100, func(r *comparisontest.Record) { r.State = record.Failed })
	c := comparisontest.Compare(t, runs)
	if cells, _ := comparisontest.DescribeRow(t, c.Scorecard(), "Workload broken@1"); cells != "all runs failed | not measured" {
		t.Errorf("cells: %s", cells)
	}
}

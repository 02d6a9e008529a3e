package comparison_test

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/scorecard"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestASearchAtItsCeilingIsALowerBound(t *testing.T) {
	definition, err := os.ReadFile(testenv.Path("workloads/find-max-rate.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	upTo2000 := map[string]string{"to": "2000"}
	for name, c := range map[string]struct {
		params  map[string]string
		a, b    []float64 // the rates found, repeated to make six runs
		atLeast [2]bool
		outcome finding.Outcome
		status  gate.Status // empty if not judged
	}{
		"below the ceiling":   {upTo2000, []float64{1500}, []float64{1500}, [2]bool{}, finding.Equivalent, gate.Passed},
		"both at the ceiling": {upTo2000, []float64{2000}, []float64{2000}, [2]bool{true, true}, finding.Inconclusive, ""},
		"out of tries":        {map[string]string{"tries": "3"}, []float64{400}, []float64{400}, [2]bool{true, true}, finding.Inconclusive, ""},
		"one run reaches it":  {upTo2000, []float64{1990}, []float64{1990, 1990, 1990, 1990, 1990, 2000}, [2]bool{}, finding.Inconclusive, ""},
		"a certain lead":      {upTo2000, []float64{1000}, []float64{2000}, [2]bool{false, true}, finding.Differs, ""},
		"a certain loss":      {upTo2000, []float64{2000}, []float64{1000}, [2]bool{true, false}, finding.Differs, gate.Regressed},
	} {
		t.Run(name, func(t *testing.T) {
			runs := comparisontest.WithFirstWorkload("a", "b")
			for i, rates := range [][]float64{c.a, c.b} {
				runs.Add("w", "ab"[i:i+1], 0, func(r *comparisontest.Record) {
					r.Definition, r.Params, r.Phase, r.Throughput = string(definition), c.params, "search", rates[r.Repeat%len(rates)]
					r.Position = i
					r.Offered = record.Offered{Rate: r.Throughput, Bound: record.BoundKept}
				})
			}
			compared := comparisontest.Compare(t, runs)
			all, err := difference.Criteria{}.Split(compared.Comparison, []string{"store"}, "a")
			if err != nil {
				t.Fatal(err)
			}
			d := all[1]
			for i, want := range c.atLeast {
				document, _ := json.Marshal(d.Workload.Series[i].Phase("search").Rate)
				cell := scorecard.ResultCell(d.Workload.Series[i], d.Workload.Primary(), d.Workload.Parts[0])
				got := []bool{strings.Contains(string(document), `"at_least":true`), d.Tables[0].Rows[0].Cells[i].Estimate.AtLeast, strings.HasPrefix(cell.Text, "≥")}
				if slices.Contains(got, !want) {
					t.Errorf("side %d is a lower bound: %v, want %v", i, got, want)
				}
			}
			s := summary.OfDifferences(d)
			if t.Log(s.Sentences); strings.Contains(s.Sentences[0], "at least") != (c.atLeast != [2]bool{}) || s.RepeatsNeeded > 0 {
				t.Errorf("got %q, and the advice %q", s.Sentences, s.Advice())
			}
			warned := slices.ContainsFunc(d.Caveats, func(c comparison.Caveat) bool { return c.Code == warning.SearchAtCeiling.Code })
			if warned == (c.status == gate.Passed) {
				t.Errorf("warned: %v", warned)
			}
			deciding := difference.Deciding{Sides: []int{0, 1}, Pairs: []difference.Pair{{A: 0, B: 1}}, Looks: stats.Looks{At: []int{6}, Level: 0.05}, Margin: 0.05}
			if decided := deciding.Of(compared.With(compared.Workloads[1:]).Comparison)[0]; decided.Decided == (c.outcome == finding.Inconclusive) {
				t.Errorf("the sequential test gives %+v", decided)
			}
			for i, metric := range []string{"rate", "throughput"} {
				threshold, err := difference.ParseThreshold(metric + "<-10%")
				if err != nil {
					t.Fatal(err)
				}
				g := gate.Of(difference.Criteria{Thresholds: []comparison.Threshold{threshold}}, all[1:])
				var status gate.Status
				if g.Err() == nil {
					status = g.Results[0].Status
				}
				if outcome := d.Tables[i].Rows[0].Cells[1].Outcome; status != c.status || outcome != c.outcome {
					t.Errorf("%s is %q with the status %q", metric, outcome, status)
				}
			}
		})
	}
}

package plot

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/slide"
	"github.com/benchctl/benchctl/internal/workload"
)

func withTargets(w *concluded.Workload) error {
	if w.RequiredTargets() == nil && (w.Definition == nil || !w.Definition.HasTargets()) {
		return errors.New("the selected runs have no target, and are not from a sizing experiment, such as the suite sizing")
	}
	return nil
}

// resultWords label the bars of a target.
var resultWords = map[string]string{targetcheck.Pass: "meets", targetcheck.Fail: "misses", targetcheck.NotJudged: "not judged"}

// targetsOfRuns has a panel for each target, with the worst value of each series as a bar.
func targetsOfRuns(w *concluded.Workload, _ Options) (chart.Figure, error) {
	f := figure(format.If(w.Answers.Chart == workload.ChartTargets, w.Answers.Question), "", w)
	rows := setupRowsOf(w)
	f.Series = rows.stores
	found := targetcheck.FindingOf(w.Details.Targets)
	if mayConclude(w) {
		f.Title = slide.Title(append(found.Titles(), f.Title)...)
	}
	for _, name := range found.Names {
		results := moreslices.Filter(w.Details.Targets, func(r comparison.TargetResult) bool { return r.Required == name })
		resultOf := func(s *comparison.Series) (own comparison.TargetResult) {
			i := slices.IndexFunc(results, func(r comparison.TargetResult) bool { return isResultOf(r, s) })
			if i >= 0 {
				own = results[i]
			}
			return own
		}
		bars := chart.Bars{
			Estimates: inRows(rows, func(s *comparison.Series) stats.Estimate { return worstValue(resultOf(s)) }),
			Remarks:   inRows(rows, func(s *comparison.Series) string { return resultWords[resultOf(s).Result] }),
			Unjudged:  inRows(rows, func(s *comparison.Series) bool { return resultOf(s).Result == targetcheck.NotJudged }),
		}
		limit := results[0].Limit
		f.Panels = append(f.Panels, chart.Panel{
			Title:   name,
			Results: resultsOf(workload.MetricName(results[0].Metric), comparison.Part{}),
			Groups:  rows.names,
			Y:       barScale(sizing.CapacityMeasure{Unit: results[0].Unit, Limit: &limit}, bars.Estimates),
			Marks:   []chart.Mark{bars, chart.Target{At: limit, Label: strings.TrimSpace(targetLabel)}},
		})
		for _, r := range results {
			drawn := slices.ContainsFunc(w.Series, func(s *comparison.Series) bool { return isResultOf(r, s) })
			if !drawn || r.Result == targetcheck.Fail && r.Reason != "" { // no bar explains this result
				text := "for " + r.Label + " (" + resultWords[r.Result] + ")"
				f.Missing = appendOnce(f.Missing, text+format.If(r.Reason != "", ": "+r.Reason))
			}
		}
	}
	return f, nil
}

func isResultOf(r comparison.TargetResult, s *comparison.Series) bool {
	return slices.ContainsFunc(s.Rows, func(row *comparison.Row) bool { return slices.Contains(r.JudgedRuns(), row.ComparedRun) })
}

func worstValue(r comparison.TargetResult) stats.Estimate {
	worst := cmp.Or(r.Worst, r.Reference)
	if worst == nil {
		return stats.Estimate{}
	}
	e := singleValue(*worst)
	e.N = r.Runs
	e.AtLeast = r.AtLeast
	return e
}

package summary

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// opening returns the results that open the summary of a workload with faults or a rate search, and the impact
// of the faults if they are among them.
func (s *Summary) opening(w *comparison.Workload) (quotes []finding.Quote, impact *finding.Outage) {
	outages := s.medians(w, workload.FigureOutage)
	for _, m := range metric.Periods() {
		if !w.Answers.Has(workload.MetricName(m.Name)) || s.Metric.Name == outages.Metric.Name {
			continue
		}
		medians := s.medians(w, workload.MetricName(m.Name))
		if len(medians.Results) > 0 {
			quotes = append(quotes, medians)
		}
	}
	switch {
	case len(quotes) > 0:
	case len(outages.Results) > 0 && w.AboutOutages():
		severalKinds := slices.ContainsFunc(w.Faults, func(p comparison.Part) bool { return p.Op != w.Faults[0].Op })
		fault := format.If(!severalKinds, w.Faults[0].Op)
		impact = &finding.Outage{Outages: outages.After(fault)}
		for _, period := range s.leadingPeriods(w) {
			impact.Periods = append(impact.Periods, period.After(fault))
			quotes = append(quotes, period.After(fault))
		}
		at := len(quotes)
		if slices.ContainsFunc(outages.Results, func(r finding.QuotedResult) bool { return r.UpTo }) { // no lead would tell of these outages
			at = 0
		}
		quotes = slices.Insert(quotes, at, finding.Quote(impact.Outages))
		if len(w.AnsweringOf(workload.FigureRecovery)) > 0 {
			recovery := s.medians(w, workload.FigureRecovery)
			recovery.Metric.Phrases.Missing = "unknown or longer than the phase"
			quotes = append(quotes, recovery)
		}
	case s.Metric.Definition().Group == metric.Search:
		rates := s.medians(w, workload.FigureRate)
		rates.Quantity = "highest rate that meets " + cmp.Or(w.Bound, "the latency target")
		quotes = append(quotes, rates)
	case len(w.Faults) > 0 && w.Lead.Figure == "" && !w.AboutAnomalies() && !w.Grouped():
		values := s.medians(w, workload.MetricName(s.Metric.Name))
		values.Quantity = values.Metric.Phrasing().Quantity + " under the faults"
		quotes = append(quotes, values)
	}
	return quotes, impact
}

// leadingPeriods returns the results of the periods that precede the outage: see [metric.Metric.LeadsAfter].
func (s *Summary) leadingPeriods(w *comparison.Workload) (periods []finding.Medians) {
	for _, m := range metric.Periods() {
		if !slices.ContainsFunc(w.Runs, func(r *comparison.ComparedRun) bool { return slices.ContainsFunc(r.Faults, m.LeadsAfter) }) {
			continue
		}
		if medians := s.medians(w, workload.MetricName(m.Name)); len(medians.Results) > 0 {
			periods = append(periods, medians)
		}
	}
	return periods
}

func (s *Summary) medians(w *comparison.Workload, f workload.MetricName) finding.Medians {
	return finding.Medians{Metric: metric.Of(f), Results: s.results(w, f)}
}

// results returns one median of a metric per series, as in the workload's result tables. If a
// series spans several sides, as in a comparison by experiment, results returns one median
// per side.
func (s *Summary) results(w *comparison.Workload, f workload.MetricName) []finding.QuotedResult {
	if len(s.Ranking) > 0 && s.splitsSeries() {
		return s.resultsOfSides(f)
	}
	parts, shortName := w.ResultsOf(f), shortNames(w)
	names := storename.Of(w.Runs)
	var all []finding.QuotedResult
	for _, series := range w.Series {
		name := names.Series(shortName(series))
		for _, part := range parts {
			if e := series.Answer(f, part); e.N > 0 || f.OfFaults() && series.Fault(part) != nil {
				r := finding.QuotedResult{Name: name, Store: names.Name(series.Store), Estimate: e}
				if len(parts) > 1 || !f.OfPhase() && !f.OfFaults() {
					r.Name = format.JoinNames(name, part.Name)
				}
				if fault := series.Fault(part); fault != nil && f.OfFaults() {
					r.NoFailover = fault.LacksFailover()
					r.Timeout = f == workload.FigureOutage && fault.OutageIsTimeout || f == workload.FigureRecovery && fault.RecoveryIsTimeout()
					r.NoOutage = f == workload.FigureOutage && fault.HasNoOutage()
					r.UpTo = f == workload.FigureOutage && fault.HasRareOutages()
					if r.UpTo {
						r.Estimate = fault.Longest()
					}
				}
				all = append(all, r)
			}
		}
	}
	return all
}

// shortNames returns a function that names a series by the keys in which the series differ.
func shortNames(w *comparison.Workload) func(*comparison.Series) string {
	varies := make([]bool, len(w.Keys))
	for _, s := range w.Series {
		for i, value := range s.Values {
			varies[i] = varies[i] || value != w.Series[0].Values[i]
		}
	}
	return func(s *comparison.Series) string {
		values := make([]string, len(w.Keys))
		for i, value := range s.Values {
			values[i] = format.If(varies[i], value)
		}
		return selection.Name(w.Keys, values)
	}
}

// splitsSeries reports whether some series has runs on several sides.
func (s *Summary) splitsSeries() bool {
	sideOf := map[int]*difference.Side{}
	for _, side := range s.Differences.Sides {
		for _, r := range side.RunList {
			if other := sideOf[r.GroupIndex]; other != nil && other != side {
				return true
			}
			sideOf[r.GroupIndex] = side
		}
	}
	return false
}

func (s *Summary) resultsOfSides(f workload.MetricName) []finding.QuotedResult {
	t := s.Differences.Table(string(f))
	if t == nil {
		return nil
	}
	rows := moreslices.Filter(t.Rows, func(row *difference.Cells) bool { return t.Fault || row.Cells[1].Primary })
	several := slices.ContainsFunc(rows, func(row *difference.Cells) bool { return row.Name != rows[0].Name })
	names := storename.Of(s.Differences.Workload.Runs)
	var all []finding.QuotedResult
	for _, row := range rows {
		settings := selection.Name(s.Keys, names.Values(s.Keys, row.Values))
		for side, cell := range row.Cells {
			if cell.Ran {
				name := format.JoinNames(names.Series(s.Differences.Name(side)), settings, format.If(several, row.Name))
				all = append(all, finding.QuotedResult{Name: name, Store: names.Series(s.Differences.Name(side)), Estimate: cell.Estimate})
			}
		}
	}
	return all
}

package plot

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
)

// This file finds the warnings that belong to the drawn results.

// resultsOf describes a panel that shows a metric of some parts.
func resultsOf(of workload.MetricName, parts ...comparison.Part) (results []chart.Quantity) {
	for _, p := range parts {
		if of.OfFaults() || metric.Of(of).Scope == metric.Phase {
			p = comparison.Part{Phase: p.Phase}
		}
		results = append(results, chart.Quantity{Metric: string(of), Phase: p.Phase, Group: p.Group, Op: p.Op})
	}
	return results
}

// showsResult reports whether some panels have any of the affected results. A panel that lists no results
// counts as showing all selected phases.
func showsResult(panels []chart.Panel, w *concluded.Workload, a comparison.Affected) bool {
	if !slices.ContainsFunc(w.Parts, func(p comparison.Part) bool { return p.Op == a.Op }) { // a.Op names a fault, which affects its whole phase
		a.Op = ""
	}
	isSelected := a.Phase == "" || slices.Contains(w.Phases, a.Phase)
	covers := func(r chart.Quantity) bool {
		return a.Covers(comparison.Part{Phase: r.Phase, Group: r.Group, Op: r.Op})
	}
	shows := func(p chart.Panel) bool { return p.Results == nil || slices.ContainsFunc(p.Results, covers) }
	return isSelected && (len(panels) == 0 || slices.ContainsFunc(panels, shows))
}

// drawnParts returns the operations that some panels show.
func drawnParts(panels []chart.Panel, w *concluded.Workload) (parts []comparison.Part) {
	for _, p := range w.Parts {
		if showsResult(panels, w, comparison.Affected{Phase: p.Phase, Group: p.Group, Op: p.Op}) {
			parts = append(parts, p)
		}
	}
	return parts
}

func showsMetric(f chart.Figure, matches func(metric.Metric) bool) bool {
	return slices.ContainsFunc(f.Panels, func(p chart.Panel) bool {
		return slices.ContainsFunc(p.Results, func(r chart.Quantity) bool { return matches(metric.Of(r.Metric)) })
	})
}

// caveatsOfSeries returns the caveats of a workload that are about the series of a narrower one. A caveat that
// invalidates any result stays, because it is the reason why no slide states a finding.
func caveatsOfSeries(w, narrowed *concluded.Workload) (caveats []comparison.Caveat) {
	isShown := func(a comparison.Affected) bool {
		return a.Series == "" || slices.ContainsFunc(narrowed.Series, func(s *comparison.Series) bool { return s.Name == a.Series })
	}
	for _, c := range w.Caveats {
		affects := true
		if !invalidates(c, w) {
			c, affects = narrowed.Narrow(c, isShown)
			affects = affects && narrowed.HasDifference(c)
		}
		onlyLacksIntervals := c.Code == warning.FewRepeats.Code && c.Severity == record.SeverityNote
		if affects && !onlyLacksIntervals {
			caveats = append(caveats, c)
		}
	}
	return caveats
}

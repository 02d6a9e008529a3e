package kinds

import (
	"slices"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/metric"
)

// stateHeadline titles a chart of the given metrics with the comparison's finding, if the chart
// shows the primary metric and [mayConclude]. Otherwise the title gives the range of the values.
func stateHeadline(f *chart.Figure, l *comparison.Workload, shown ...workload.Figure) {
	primary := l.Primary().Name
	i := slices.IndexFunc(shown, func(f workload.Figure) bool {
		return string(f) == primary || groupOf(f) == metric.PerThread && metric.Of(primary).Group == metric.Throughput
	})
	f.Title = topic(l, shown[max(i, 0)])
	observe(f, l, rangeOf(l, shown...))
	if i < 0 || !mayConclude(l) {
		return
	}
	s := l.Summarize()
	title := summaryTitle(s)
	if title != "" {
		f.Title = title
		f.Finding = onlyInMainPart(title, s, f.Finding)
	}
}

// onlyInMainPart gives the headline to the parts of a chart whose series include the main setup, and
// another title to the rest. It returns nil if the headline applies to every part.
func onlyInMainPart(headline string, s *comparison.Summary, other func(chart.Figure, string) string) func(chart.Figure, string) string {
	claim := setupsOf(s)
	if len(claim.All) < 2 || other == nil {
		return nil
	}
	return func(shown chart.Figure, part string) string {
		shows := func(setup finding.Setup) bool {
			return slices.ContainsFunc(shown.Series, func(s chart.Series) bool { return slices.Contains(setup.Series, s.Name()) })
		}
		switch {
		case part == "" && !slices.ContainsFunc(claim.All, shows), shows(claim.MainSetup()) && (claim.Sharing == nil || shows(claim.Sharing.Setup)):
			return headline
		case shows(claim.MainSetup()):
			return mainTitle(s)
		}
		return other(shown, part)
	}
}

// mayConclude reports whether a chart may state a finding of its own. It may not if the workload has a
// verdict that is not a pass, because a finding about one metric would hide the reason.
func mayConclude(l *comparison.Workload) bool {
	return l.Verdict == nil || l.Verdict.Status == comparison.StatusPass
}

// topic is the title of a chart that may not state a finding.
func topic(l *comparison.Workload, of workload.Figure) string {
	return quantityOf(l, of) + ", as measured"
}

// summaryTitle returns a summary's headline, which reports also show. It returns "" if nothing is
// compared or the results are invalid.
func summaryTitle(s *comparison.Summary) string {
	if len(s.Ranking) == 0 || len(s.Invalid) > 0 {
		return ""
	}
	found := finding.Of(s)
	if found.Impact != nil { // only the outage chart shows what the headline begins with
		return found.Title(found.Headline())
	}
	return found.Title(s.Headline)
}

// mainTitle states the order of the stores in the main setup alone, or returns "" if there is none.
func mainTitle(s *comparison.Summary) string {
	claim := setupsOf(s)
	if len(claim.Stores) < 2 {
		return ""
	}
	return finding.Of(s).Title(claim.MainSetup().Title(finding.Of(s)))
}

// nounOf names a metric within a sentence.
func nounOf(name string) string { return metric.Of(name).Phrasing().ChartNoun }

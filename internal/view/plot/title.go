package plot

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/verdict"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/slide"
)

// mayConclude reports whether a chart may state a finding of its own. It may not if the workload has a
// verdict that is not a pass, because a finding about one metric would hide the reason.
func mayConclude(l *conclusion.Workload) bool {
	return l.Verdict == nil || l.Verdict.Status == verdict.Pass
}

// mayClaim reports whether the results allow a claim or a lead.
func (b *briefing) mayClaim() bool { return len(b.l.Summary.Invalid) == 0 && mayConclude(b.l) }

// showsClaim reports whether a figure, or a part of it, has the metric that the claims are about.
func (b *briefing) showsClaim(f chart.Figure) bool {
	return slices.ContainsFunc(f.Panels, func(p chart.Panel) bool { return p.Set == string(b.about) })
}

// setTitle takes the first claim that fits, or else the question. So does each part that shows the evidence.
func (b *briefing) setTitle(f *chart.Figure) {
	if !b.mayClaim() || !b.showsClaim(*f) {
		b.claims = nil
		b.claimsOfAll = nil
	}
	f.Title = slide.Title(append(b.titles(*f), b.question)...)
	if b.mayClaim() && b.showsClaim(*f) {
		f.Subtitle = joinSentences(b.l.Summary.Findings.StateTimer(), f.Subtitle)
	}
	if b.claimsOfAll != nil {
		f.Subtitle = joinSentences(f.Subtitle, finding.StateDoubts(b.drawnSetups()))
	}
	if b.o.Brief {
		f.Brief = cmp.Or(f.Brief, &chart.Brief{})
		return
	}
	title := f.Title
	if title != b.question {
		ofSlide := succeededSeries(b.slide)
		for i, s := range f.Series {
			f.Series[i].Titled = b.ranksStores && ofSlide.include(s.Words)
		}
		f.Finding = func(part chart.Figure) string {
			if b.showsClaim(part) && slices.ContainsFunc(part.Series, func(s chart.Series) bool { return ofSlide.include(s.Words) }) {
				return title
			}
			return b.question
		}
	}
	stateTargets(f, b.l, true)
	f.Title = slide.Title(f.Title, b.question)
}

package kinds

import (
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/metric"
)

// This file shows the evidence for a title: its ratios with their confidence intervals. They are usually
// the ratios of the drawn values. With many rounds or a missing run they are not, and the slide says why.

const ratiosOfRuns = "Ratios compare runs of the same round"

func appendOnce(texts []string, text string) []string {
	if slices.Contains(texts, text) {
		return texts
	}
	return append(texts, text)
}

// leadOf returns how many times better one value is than another.
func leadOf(better string, ahead, behind stats.Estimate) float64 {
	if better == metric.Higher {
		return ahead.Value / behind.Value
	}
	return behind.Value / ahead.Value
}

// addLead puts the lead of a result below one group of bars.
func (b *briefing) addLead(p *chart.Panel, place int, of *finding.Summary, r finding.SetupResult) {
	if r.Case == nil {
		return
	}
	for _, rival := range r.Case.Rivals {
		drawn := rival.Ratio
		drawn.Value = leadOf(of.Metric.Better, r.Estimates[r.Case.Leader], r.Estimates[rival.Side])
		b.ratiosDepart = b.ratiosDepart || rival.Ratio.Behind() && rival.Ratio.Known() && drawn.Factor() != rival.Ratio.Factor()
	}
	b.noteInterval(r.Case.Rivals[0].Ratio)
	bars, _ := p.Marks[0].(chart.Bars)
	if bars.Leads == nil {
		bars.Leads = make([]string, len(p.Groups))
	}
	bars.Leads[place] = r.Case.FormatLead(b.stores, false)
	p.Marks[0] = bars
}

// noteInterval records whether a ratio behind the title is shown with its confidence interval.
func (b *briefing) noteInterval(r finding.Ratio) {
	b.ratioIntervals = b.ratioIntervals || r.HasInterval()
}

// omitSpread removes the whiskers and dots of stores that took turns, if their ratios have intervals. That
// spread includes the machine's drift, which the ratios cancel, so it would seem to contradict them.
func (b *briefing) omitSpread(f *chart.Figure) {
	if !b.ratioIntervals || !slices.ContainsFunc(f.Estimates(), func(e stats.Estimate) bool { return e.Geometric }) {
		return
	}
	aligned := 0
	for _, p := range f.Panels {
		for i, m := range p.Marks {
			p.Marks[i] = withoutSpread(m)
		}
		if p.Y.High > 0 {
			aligned++
		}
	}
	chart.Align(f.Panels[:aligned])
	b.dotted = false
	b.noSpread = false
}

func withoutSpread(m chart.Mark) chart.Mark {
	omit := func(e *stats.Estimate) { e.Low, e.High = math.Inf(-1), math.Inf(1) }
	switch m := m.(type) {
	case chart.Bars:
		for _, series := range m.Estimates {
			for i := range series {
				omit(&series[i])
			}
		}
		m.Runs = nil
		return m
	case chart.Points:
		for _, series := range m.Series {
			for i := range series {
				omit(&series[i].Across)
				omit(&series[i].Up)
			}
		}
	}
	return m
}

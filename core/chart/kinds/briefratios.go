package kinds

import (
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

// This file shows the evidence for a title: its ratios with their confidence intervals. They are usually
// the ratios of the drawn values. With many rounds or a missing run they are not, and the slide says why.

const ratiosOfRuns = "Ratios come from the individual runs, not these averages"

// mostRatios is the number of ratios for which a panel has room.
const mostRatios = 3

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

// stateLeads returns the ratios between the first store of a result and its closest rivals, each after a
// label, which may be empty. It omits a ratio that has no interval and follows from the bars.
func (b *briefing) stateLeads(of *finding.Summary, r finding.SetupResult, label string, rivals int) (lines []string) {
	if r.Case == nil {
		return nil
	}
	for _, rival := range r.Case.Rivals[:min(len(r.Case.Rivals), rivals)] {
		drawn := rival.Ratio
		drawn.Value = leadOf(of.Metric.Better, r.Estimates[r.Case.Leader], r.Estimates[rival.Side])
		departs := rival.Ratio.Known() && drawn.Factor() != rival.Ratio.Factor()
		b.ratiosDepart = b.ratiosDepart || departs
		if departs || rival.Ratio.HasInterval() {
			lines = append(lines, phrase.If(label != "", label+": ")+of.StateRival(*r.Case, rival))
		}
		b.noteInterval(rival.Ratio)
	}
	return lines
}

// noteInterval records whether a ratio behind the title is shown with its confidence interval.
func (b *briefing) noteInterval(r finding.Ratio) {
	b.ratioIntervals = b.ratioIntervals || r.HasInterval()
}

// fitRatios shortens the ratios of a figure whose panels take several rows.
func (b *briefing) fitRatios(f *chart.Figure) {
	const mostRows = 2
	rows := (len(f.Panels) + f.Columns - 1) / max(f.Columns, 1)
	for i, p := range f.Panels {
		switch {
		case rows < 2 || len(p.Findings) == 0:
		case rows <= mostRows && f.Columns == 1:
			f.Panels[i].Findings = []string{strings.Join(p.Findings, "; ")}
		default:
			f.Panels[i].Findings = nil
			b.ratioIntervals = false
		}
	}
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

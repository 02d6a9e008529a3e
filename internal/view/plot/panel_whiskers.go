package plot

import (
	"cmp"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
)

func scatters(e stats.Estimate) bool { return e.Min < e.Max }

func hasAlert(alerts chart.Alerts) bool { return cmp.Or(slices.Concat(alerts...)...) != "" }

const whiskersAreRanges = "whiskers show the runs' range"

// explainMarks names the whiskers of a figure, and the marks of its lines and points, whose labels may find no room.
func explainMarks(f *chart.Figure, w *concluded.Workload) {
	var ranged []stats.Estimate
	hollow, ringed := false, false
	for _, p := range f.Panels {
		for _, mark := range p.Marks {
			switch m := mark.(type) {
			case chart.Bars:
				ranged = append(ranged, slices.Concat(m.Estimates...)...)
			case chart.Lines:
				ranged = append(ranged, slices.Concat(m.Estimates...)...)
				hollow = hollow || hasAlert(m.Alerts)
			case chart.Curves:
				for _, point := range slices.Concat(m.Series...) {
					ranged = append(ranged, point.Up)
					hollow = hollow || point.Flagged
				}
			case chart.Points:
				for _, point := range slices.Concat(m.Series...) {
					ranged = append(ranged, point.Up, point.Across)
					ringed = ringed || point.Flagged
				}
			}
		}
	}
	if slices.ContainsFunc(ranged, scatters) {
		addNotes(f, whiskersAreRanges)
	}
	_, marks := summarizeMarks(f, w)
	if hollow {
		addNotes(f, "hollow points: "+marks)
	}
	if ringed {
		addNotes(f, "ringed points: "+marks)
	}
}

// minSpread is the smallest fraction that is not printed as zero.
const minSpread = 0.01

// explainCells states how far runs stray from the cells of a grid, which have no room for whiskers, and explains its asterisks.
func explainCells(f *chart.Figure, w *concluded.Workload, of workload.MetricName) {
	spread := 0.0
	for _, s := range w.Series {
		for _, part := range partsOf(w, of) {
			e := answer(s, of, part)
			if scatters(e) && e.Value > 0 && !math.IsInf(e.Max, 1) {
				spread = max(spread, max(e.Max-e.Value, e.Value-e.Min)/e.Value)
			}
		}
	}
	if spread >= minSpread {
		addNotes(f, "runs differ from their cell by up to "+format.Share(spread))
	}
	marked := func(p chart.Panel) bool { return hasAlert(p.Marks[0].(chart.Grid).Alerts) }
	if slices.ContainsFunc(f.Panels, marked) {
		_, marks := summarizeMarks(f, w)
		addNotes(f, "cells with *: "+marks)
	}
}

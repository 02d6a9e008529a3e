package plot

import (
	"cmp"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
)

func cdfForm(w *concluded.Workload, _ Options) (form, error) {
	return percentilesForm(w, w.Parts, (*builder).distributions), nil
}

// distributions draws the latency of successful operations by percentile. The tail is stretched, as in HdrHistogram's plots.
// Each setup has its own panels, and the main setup comes first.
func (b *builder) distributions() {
	f := &b.f
	parts, _ := b.ownParts(workload.FigureP50)
	b.without = missing{} // forget the missing values, because a curve simply ends where its samples do
	rows := b.table.startingWith(b.brief.Series)
	if len(rows.stores) == 1 { // one row, in which each setup takes the place of a store
		rows = setupRows{stores: legend(b.shown), names: []string{""}, series: slices.Collect(slices.Chunk(b.shown.Series, 1))}
	}
	f.Series = rows.stores
	f.XLabel = "share of the requests that were faster"
	f.OnePerStore = len(rows.names) > 1
	var drawn []comparison.Part
	for row, name := range rows.names {
		for _, part := range parts {
			panel := b.distributionPanel(rows.at(row), part)
			if panel.X == nil {
				continue
			}
			drawn = append(drawn, part)
			panel.YLabel = name
			if row > 0 {
				panel.Set = name
			}
			f.Panels = append(f.Panels, panel)
		}
	}
	for _, part := range parts {
		if !slices.Contains(drawn, part) {
			b.without.latency(b.shown, "distribution of "+part.Name, part)
		}
	}
}

// distributionPanel draws some series, of which any may be nil. The panel has no x axis if none has a distribution.
func (b *builder) distributionPanel(series []*comparison.Series, part comparison.Part) chart.Panel {
	const fewCurves = 2 // more have no room for labels at their medians
	labelled := []workload.MetricName{b.about}
	if len(series) <= fewCurves {
		labelled = []workload.MetricName{workload.FigureP50, workload.FigureP99}
	}
	panel := b.latencyPanel(part, labelled)
	curves := chart.Curves{Series: make([][]chart.Point, len(series))}
	reach := math.Inf(-1)
	var upperHalf []float64
	for i, s := range series {
		if s != nil {
			curves.Series[i] = distribution(b.workload, s, part, labelled)
		}
		for _, p := range curves.Series[i] {
			reach = max(reach, p.X)
			if p.X >= nines(50) {
				upperHalf = append(upperHalf, p.Y)
			}
		}
	}
	if math.IsInf(reach, -1) {
		return panel
	}
	panel.Y.Log = spansWidely(upperHalf)                          // the fastest requests would make most scales logarithmic
	panel.X = &chart.Axis{Low: -0.2, High: max(reach, nines(50))} // with room for the labels of the medians
	for _, percent := range []float64{50, 90, 99, 99.9, 99.99, 99.999, 99.9999} {
		if nines(percent) <= panel.X.High+1e-6 {
			panel.X.Places = append(panel.X.Places, nines(percent))
			panel.X.Names = append(panel.X.Names, format.Exact(percent)+" %")
		}
	}
	panel.Marks = []chart.Mark{curves}
	for _, of := range percentiles {
		addTargets(&panel, b.workload, of, part)
	}
	return panel
}

// nines returns the position of a percentile: 1 for p90, 2 for p99, and so on.
func nines(percent float64) float64 { return math.Log10(100 / (100 - percent)) }

// arrangeInRows arranges pairs of panels in two rows, or in two columns if a row would be too long.
func arrangeInRows(above, below []chart.Panel) (panels []chart.Panel, columns int) {
	if len(above) <= maxPanels {
		return slices.Concat(above, below), max(len(above), 1)
	}
	for i := range above {
		panels = append(panels, above[i])
		if below != nil {
			panels = append(panels, below[i])
		}
	}
	return panels, 2
}

// distribution returns the average across runs of each latency percentile. It stops at the first
// percentile for which any run has too few samples, because an average of the remaining runs could
// make the curve go backwards.
func distribution(w *concluded.Workload, s *comparison.Series, of comparison.Part, labelled []workload.MetricName) []chart.Point {
	o := s.Operation(of)
	if o == nil {
		return nil
	}
	rows := moreslices.Filter(o.Rows, func(r *comparison.Row) bool { return w.Details.Quantiles[r] != nil })
	var points []chart.Point
	for i, percent := range reader.Percentiles {
		tooFew := func(r *comparison.Row) bool {
			const tailFactor = 10 // beyond the percentiles of the tables, single requests must not shape the curve
			return !stats.Carries(r.Ops, percent) || percent > 99.9 && !stats.Carries(r.Ops/tailFactor, percent)
		}
		if len(rows) == 0 || slices.ContainsFunc(rows, tooFew) {
			break
		}
		if percent < 10 { // the axis has no room for the fastest requests
			continue
		}
		latency := comparison.Estimate(rows, func(r *comparison.Row) float64 { return float64(max(w.Details.Quantiles[r][i], 1)) })
		point := chart.Point{X: nines(percent), At: percent / 100, Y: latency.Value}
		for _, figure := range labelled {
			if shortLabel(figure) == "p"+format.Exact(percent) {
				point.Label = formatNanoseconds(cmp.Or(s.Answer(figure, of).Value, point.Y)) // the tables' value, which no histogram has rounded
				point.Up = chart.WithRange(latency)
			}
		}
		points = append(points, point)
	}
	alert := alertOf(marksOf(s, labelled[0], of))
	if alert != "" && len(points) > 0 {
		last := &points[len(points)-1]
		last.Label = joinWords(last.Label, alert)
		last.Flagged = true
	}
	return points
}

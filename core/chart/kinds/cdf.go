package kinds

import (
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/stats"
)

// cdf shows each operation's latency distribution as a CDF, and as a complementary CDF on a
// logarithmic axis to expose the tail. It counts only successful operations.
func cdf(l *comparison.Workload, _ Options) (chart.Figure, error) {
	axis := &chart.Axis{Unit: chart.Time, Log: true, Low: math.Inf(1)}
	var within, beyond []chart.Panel
	var drawn []comparison.Part
	var without missing
	for _, part := range l.Parts {
		faster, slower := chart.Curves{}, chart.Curves{}
		empty := true
		for _, s := range l.Series {
			points := distribution(l, s, part)
			tail := make([]chart.Point, len(points))
			for i, p := range points {
				axis.Low, axis.High = min(axis.Low, p.X*0.9), max(axis.High, p.X*1.1)
				tail[i] = chart.Point{X: p.X, Y: 1 - p.Y}
			}
			empty = empty && len(points) == 0
			faster.Series, slower.Series = append(faster.Series, points), append(slower.Series, tail)
		}
		if empty {
			without.latency(l, "distribution of "+part.Name, part)
			continue
		}
		drawn = append(drawn, part)
		within = append(within, chart.Panel{YLabel: part.Name + ", share at or below", X: axis, Y: chart.Scale{Unit: chart.Share, High: 1}, Marks: []chart.Mark{faster}})
		beyond = append(beyond, chart.Panel{YLabel: part.Name + ", share that took longer", X: axis, Y: chart.Scale{Unit: chart.Share, Log: true}, Marks: []chart.Mark{slower}})
		for _, f := range percentiles {
			addVerticalTargets(&within[len(within)-1], l, f, part)
			addVerticalTargets(&beyond[len(beyond)-1], l, f, part)
		}
	}
	chart.Align(beyond)
	f := figure("latency distributions", "latency of successful operations, "+measuredFrom(l, drawn), l)
	f.Series, f.XLabel, f.Missing = legend(l), "latency", without.lines()
	f.Panels, f.Columns = arrangeInRows(within, beyond)
	observe(&f, l, medianOfCurves("median latency", func(p chart.Panel) bool { return !p.Y.Log }))
	return f, nil
}

// arrangeInRows arranges pairs of panels in two rows, or in two columns if a row would be too long.
func arrangeInRows(above, below []chart.Panel) (panels []chart.Panel, columns int) {
	if len(above) <= mostPanels {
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
func distribution(l *comparison.Workload, s *comparison.Series, of comparison.Part) []chart.Point {
	o := s.Operation(of)
	if o == nil {
		return nil
	}
	rows := slices.DeleteFunc(slices.Clone(o.Rows), func(r *comparison.Row) bool { return l.Details.Quantiles[r] == nil })
	var points []chart.Point
	for i, percent := range comparison.Percentiles {
		if len(rows) == 0 || slices.ContainsFunc(rows, func(r *comparison.Row) bool { return !stats.Carries(r.Ops, percent) }) {
			break
		}
		latency := comparison.Estimate(rows, func(r *comparison.Row) float64 { return float64(max(l.Details.Quantiles[r][i], 1)) })
		points = append(points, chart.Point{X: latency.Value, Y: percent / 100})
	}
	return points
}

package kinds

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/storename"
)

// forest is a scatter plot whose y values are row numbers. It is a separate type so that
// the figure's data table is [forestTable] instead of the points' coordinates.
type forest struct{ chart.Points }

// forestHasIntervals reports whether any point of a forest plot has a confidence interval.
func forestHasIntervals(f chart.Figure) bool {
	for _, panel := range f.Panels {
		for _, mark := range panel.Marks {
			points, is := mark.(forest)
			if is && slices.ContainsFunc(slices.Concat(points.Series...), func(p chart.Point) bool { return p.Across.Known() }) {
				return true
			}
		}
	}
	return false
}

// drawable reports whether a difference has a position on the axis.
func drawable(c comparison.Compared) bool {
	e := plotted(c).Value
	return !math.IsNaN(e) && !math.IsInf(e, 0) && (e > 0 || c.Absolute != nil)
}

// plotted returns a difference as a ratio or, if the metric is a fraction, in the metric's unit.
func plotted(c comparison.Compared) stats.Estimate {
	if d := c.Absolute; d != nil {
		return stats.Estimate{Value: d.Effect, Low: d.Low, High: d.High, N: d.B}
	}
	d := c.Difference
	e := stats.Estimate{Value: 1 + d.Effect, Low: 1 + d.Low, High: 1 + d.High, N: d.B}
	if d.Known() {
		const tiny = 1e-9 // stands in for zero, which has no logarithm
		e.Low = max(e.Low, tiny)
	}
	return e
}

// rowName names a difference by its side, the keys that vary within sides, and its operation.
func rowName(d *comparison.Differences, c comparison.Compared) string {
	name := c.Row.Name
	if name == "all" {
		name = "all operations"
	}
	return chart.Series{Words: []string{storename.Label(d.Label(c.Side)), storename.Label(selection.Name(d.Keys, c.Row.Values)), name}}.Name()
}

// doubt returns a row's verdict after a comma, unless the row's ratio already names the better side.
func doubt(c comparison.Compared) string {
	switch {
	case c.Verdict == comparison.Different && c.Incomparable() != "":
		return ", " + c.Incomparable()
	case c.Absolute == nil && (c.Verdict == comparison.Better || c.Verdict == comparison.Worse):
		return ""
	}
	return ", " + verdictName(*c.Cell)
}

// directions labels an axis of factors with the side that is better towards each end.
func directions(d *comparison.Differences, cells []comparison.Compared) string {
	table := cells[0].Table
	left := storename.Label(d.Label(0))
	right := storename.Label(d.Label(cells[0].Side))
	if slices.ContainsFunc(cells, func(c comparison.Compared) bool { return c.Side != cells[0].Side }) {
		right = "the other"
	}
	if table.Better != metric.Higher {
		left, right = right, left
	}
	if table.Better == "" {
		return fmt.Sprintf("%s (← lower for %s, lower for %s →)", table.Label(), left, right)
	}
	return fmt.Sprintf("lead in %s (← %s, %s →)", nounOf(table.Name), left, right)
}

// forestPanel draws the differences in one metric, with a row for each. The row's label has the
// ratio and the verdict.
func forestPanel(d *comparison.Differences, cells []comparison.Compared) chart.Panel {
	table, absolute := cells[0].Table, cells[0].Absolute != nil
	panel := chart.Panel{XLabel: directions(d, cells)}
	points := chart.Points{Series: make([][]chart.Point, len(d.Sides)-1)}
	var all []stats.Estimate
	for side := len(d.Sides) - 1; side > 0; side-- { // rows are numbered from the bottom
		for _, c := range slices.Backward(cells) {
			if c.Side != side {
				continue
			}
			e := plotted(c)
			effect, _ := c.Lead()
			points.Series[side-1] = append(points.Series[side-1], chart.Point{X: e.Value, Y: float64(len(panel.Rows)), Across: e})
			panel.Rows = append(panel.Rows, fmt.Sprintf("%s: %s%s", rowName(d, c), effect, doubt(c)))
			all = append(all, e)
		}
	}
	if absolute { // the margin is relative, so it does not apply
		panel.XLabel = fmt.Sprintf("%s minus that of %s (%s is better)", nounOf(table.Name), d.Label(0), table.Better)
		panel.X = differenceAxis(all)
		panel.Marks = []chart.Mark{forest{points}, chart.Rules{X: []chart.Rule{{At: 0, Label: storename.Label(d.Label(0))}}}}
		return panel
	}
	panel.X = ratioAxis(all, d.Margin)
	margin := chart.Spans{{From: 1 - d.Margin, To: 1 + d.Margin}}
	baseline := chart.Rules{X: []chart.Rule{{At: 1, Label: storename.Label(d.Label(0))}}}
	panel.Marks = []chart.Mark{forest{points}, margin, baseline}
	return panel
}

// steep is the spread of ratios at which the axis becomes logarithmic. On a logarithmic
// axis, halving and doubling are equally far from the baseline.
const steep = 4

// ratioAxis covers the ratios, the margin, and the intervals unless they are very wide.
func ratioAxis(ratios []stats.Estimate, margin float64) *chart.Axis {
	low, high := max(1-margin, 0.01), 1+margin
	for _, e := range ratios {
		low, high = min(low, e.Value), max(high, e.Value)
		if e.Known() {
			low, high = min(low, max(e.Low, e.Value/steep)), max(high, min(e.High, e.Value*steep))
		}
	}
	pad := math.Pow(high/low, 0.06)
	return &chart.Axis{Unit: chart.Factor, Log: high/low >= steep, Low: low / pad, High: high * pad}
}

// differenceAxis covers zero and the differences with their intervals.
func differenceAxis(differences []stats.Estimate) *chart.Axis {
	low, high := 0.0, 0.0
	for _, e := range differences {
		low, high = min(low, e.Value), max(high, e.Value)
		if e.Known() {
			low, high = min(low, e.Low), max(high, e.High)
		}
	}
	pad := cmp.Or(0.06*(high-low), 0.01)
	return &chart.Axis{Unit: chart.Percent, Low: low - pad, High: high + pad}
}

// forestTable lists the differences of a panel.
func forestTable(d *comparison.Differences, cells []comparison.Compared) chart.Values {
	table := chart.Values{Title: nounOf(cells[0].Table.Name), Words: 1, Columns: []string{"result", "verdict", "compared with " + d.Label(0), "confidence interval"}}
	for _, c := range cells {
		effect, interval := c.Lead()
		table.Rows = append(table.Rows, []string{rowName(d, c), verdictName(*c.Cell), effect, cmp.Or(interval, "–")})
	}
	return table
}

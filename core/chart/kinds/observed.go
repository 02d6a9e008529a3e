package kinds

import (
	"math"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/storename"
)

// observation reads a finding from the marks of a figure, so that it also holds for each of the
// figure's pictures. It returns "" if the figure does not show what it looks for.
type observation func(chart.Figure) string

// observe leaves the title to the kind's question.
func observe(f *chart.Figure, _ *comparison.Workload, _ ...observation) { f.Title = "" }

// within prefixes an observation with the condition that it is limited to, if any.
func within(condition string, o observation) observation {
	return func(f chart.Figure) string {
		if text := o(f); text != "" {
			return joinWords(condition, text)
		}
		return ""
	}
}

// panelsOf returns the panels that show a metric.
func panelsOf(f chart.Figure, l *comparison.Workload, of workload.Figure) []chart.Panel {
	name := label(l, of)
	return slices.DeleteFunc(slices.Clone(f.Panels), func(p chart.Panel) bool { return p.YLabel != name && !strings.HasSuffix(p.YLabel, ", "+name) })
}

// valuesIn returns a panel's values by series and x position.
func valuesIn(p chart.Panel) chart.Estimates {
	for _, m := range p.Marks {
		switch m := m.(type) {
		case chart.Lines:
			return m.Estimates
		case chart.Bars:
			return m.Estimates
		case chart.Trends:
			return m.Estimates
		case chart.Points:
			return coordinates(m, func(p chart.Point) stats.Estimate { return p.Up })
		}
	}
	return nil
}

func coordinates(m chart.Points, of func(chart.Point) stats.Estimate) chart.Estimates {
	all := make(chart.Estimates, len(m.Series))
	for i, points := range m.Series {
		for _, p := range points {
			all[i] = append(all[i], of(p))
		}
	}
	return all
}

// extremes tracks the lowest and the highest of some values.
type extremes struct {
	low, high     float64
	lowOf, highOf string
	found         bool
	owners        []string // without repetitions
	// repeated means that an owner has several values. The extremes may then belong to different
	// setups or operations, and naming their owners would suggest a comparison.
	repeated bool
}

func (e *extremes) add(value float64, of string) {
	if math.IsNaN(value) {
		return
	}
	if !e.found || value < e.low {
		e.low, e.lowOf = value, of
	}
	if !e.found || value > e.high {
		e.high, e.highOf = value, of
	}
	e.found = true
	if slices.Contains(e.owners, of) {
		e.repeated = true
	} else {
		e.owners = append(e.owners, of)
	}
}

// state returns "" if there is no value, or if one is unbounded.
func (e *extremes) state(quantity string, text func(float64) string) string {
	if !e.found || math.IsInf(e.high, 0) {
		return ""
	}
	low, high := finding.Extreme{Value: text(e.low)}, finding.Extreme{Value: text(e.high)}
	if !e.repeated {
		low.Of, high.Of = e.lowOf, e.highOf
	}
	return finding.StateRange(quantity, low, high)
}

func formatNanoseconds(x float64) string { return format.Duration(time.Duration(x)) }

// formatterOf formats a metric's values with their unit.
func formatterOf(l *comparison.Workload, of workload.Figure) func(float64) string {
	if isRate(of) {
		return func(x float64) string { return format.Number(x) + "/s" }
	}
	return definitionOf(l, of).Unit.Format
}

func isRate(of workload.Figure) bool {
	return of == workload.FigureThroughput || of == workload.FigurePerThread || of == workload.FigureRate
}

// quantityOf names a metric in an observation.
func quantityOf(l *comparison.Workload, of workload.Figure) string {
	if of == workload.FigurePerThread {
		return "throughput per thread"
	}
	return definitionOf(l, of).Phrasing().ChartNoun
}

// storeOf names a series in a title, where only its store has room.
func storeOf(f chart.Figure, series int) string {
	if series >= len(f.Series) {
		return ""
	}
	return storename.Label(f.Series[series].Store)
}

// rangeIn states the range of the values in some panels.
func rangeIn(f chart.Figure, panels []chart.Panel, quantity string, text func(float64) string) string {
	var all extremes
	places := map[[2]int]bool{}
	for panel, p := range panels {
		for i, values := range valuesIn(p) {
			for x, e := range values {
				if e.N > 0 {
					all.add(e.Value, storeOf(f, i))
					places[[2]int{panel, x}] = true
				}
			}
		}
	}
	all.repeated = all.repeated || len(places) > 1
	return all.state(quantity, text)
}

// rangeOf observes the range of the first of the metrics that a figure shows.
func rangeOf(l *comparison.Workload, figures ...workload.Figure) observation {
	return func(f chart.Figure) string {
		for _, of := range figures {
			if !l.Ranks(string(of)) { // a range names the best and the worst store
				continue
			}
			if text := rangeIn(f, panelsOf(f, l, of), quantityOf(l, of), formatterOf(l, of)); text != "" {
				return text
			}
		}
		return ""
	}
}

// trendIn reports whether all lines move clearly in one direction, from the first of `places` x
// positions to the last. A line that lacks an end, or has a clear peak between them, has no trend.
func trendIn(quantity string, lines chart.Estimates, places int) (t finding.Trend, found bool) {
	const leastFactor = 1.1
	t = finding.Trend{Quantity: quantity, Least: math.Inf(1)}
	for i, line := range lines {
		if places < 2 || len(line) != places {
			return t, false
		}
		low, high := line[0], line[places-1]
		if i == 0 {
			t.Falls = high.Value < low.Value
		}
		if t.Falls {
			low, high = high, low
		}
		factor := high.Value / low.Value
		overlaps := low.Known() && high.Known() && low.High >= high.Low
		peaks := slices.ContainsFunc(line, func(e stats.Estimate) bool {
			return e.N > 0 && (e.Value > leastFactor*high.Value || leastFactor*e.Value < low.Value)
		})
		if low.N == 0 || high.N == 0 || low.Value <= 0 || math.IsInf(factor, 0) || factor < leastFactor || overlaps || peaks {
			return t, false
		}
		t.Least, t.Most = min(t.Least, factor), max(t.Most, factor)
	}
	return t, len(lines) > 0
}

// spanOf names the ends of a swept key, as in "1 to 16 threads" or "reads 10 to 90".
func spanOf(over lines) string {
	first, last := over.values[0], over.values[len(over.values)-1]
	if over.key == "threads" || over.key == "nodes" {
		return first + " to " + last + " " + over.key
	}
	return selection.Short(over.key) + " " + first + " to " + last
}

// trendOf observes how the first of the metrics that a figure shows changes along the x axis.
func trendOf(l *comparison.Workload, over lines, figures ...workload.Figure) observation {
	return func(f chart.Figure) string {
		for _, of := range figures {
			var all chart.Estimates
			for _, p := range panelsOf(f, l, of) {
				all = append(all, valuesIn(p)...)
			}
			if t, found := trendIn(quantityOf(l, of), all, len(over.values)); found {
				return finding.StateTrends(spanOf(over), t)
			}
			if len(all) > 0 {
				break
			}
		}
		return ""
	}
}

// tradeoffOf observes how throughput and a latency percentile change with the load.
func tradeoffOf(l *comparison.Workload, over lines, of workload.Figure) observation {
	return func(f chart.Figure) string {
		var across, up chart.Estimates
		for _, p := range panelsOf(f, l, of) {
			across = append(across, coordinates(p.Marks[0].(chart.Points), func(p chart.Point) stats.Estimate { return p.Across })...)
			up = append(up, valuesIn(p)...)
		}
		throughput, gains := trendIn("throughput", across, len(over.values))
		latency, slows := trendIn(quantityOf(l, of), up, len(over.values))
		if !gains || !slows {
			return ""
		}
		return finding.StateTrends(spanOf(over), throughput, latency)
	}
}

// medianOfCurves observes the range of the medians of cumulative distributions.
func medianOfCurves(quantity string, cumulative func(chart.Panel) bool) observation {
	return func(f chart.Figure) string {
		var all extremes
		for _, p := range f.Panels {
			if !cumulative(p) {
				continue
			}
			curves := p.Marks[0].(chart.Curves)
			for i, curve := range curves.Series {
				lower := slices.IndexFunc(curve, func(p chart.Point) bool { return p.Y >= 0.5 })
				upper := lower
				if curves.Stepped { // an even number of steps has two middle values
					upper = slices.IndexFunc(curve, func(p chart.Point) bool { return p.Y > 0.5 })
				}
				if upper >= 0 {
					all.add((curve[lower].X+curve[upper].X)/2, storeOf(f, i))
				} else if len(curve) > 0 {
					return "" // this median lies beyond the others
				}
			}
		}
		return all.state(quantity, formatNanoseconds)
	}
}

// spreadOf observes the run that is furthest from its median, in the first metric that is shown.
func spreadOf(l *comparison.Workload, figures []workload.Figure) observation {
	return func(f chart.Figure) string {
		for _, of := range figures {
			var all extremes
			for _, p := range panelsOf(f, l, of) {
				for _, b := range slices.Concat(p.Marks[0].(chart.Boxes).Boxes...) {
					if b.N > 1 && b.Median > 0 {
						all.add(max(b.High-b.Median, b.Median-b.Low)/b.Median, "")
					}
				}
			}
			if all.found {
				return finding.StateSpread(quantityOf(l, of), all.high)
			}
		}
		return ""
	}
}

// sharesOfThreads observes the range of the threads' shares in a fairness chart.
func sharesOfThreads(f chart.Figure) string {
	var all extremes
	for _, p := range f.Panels {
		if p.Y.Unit == chart.Time {
			continue
		}
		for _, point := range slices.Concat(p.Marks[len(p.Marks)-1].(chart.Points).Series...) {
			all.add(point.Y, "")
		}
	}
	if !all.found {
		return ""
	}
	return finding.StateShares(all.low, all.high)
}

// tailOfCells observes the row of a heat map below which every panel has 99 % of its operations,
// and names the panel that sets this bound.
func tailOfCells(f chart.Figure) string {
	const fewest = 100
	var bound float64
	var slowest string
	for _, p := range f.Panels {
		cells := p.Marks[0].(chart.Cells)
		rows, total := make([]float64, len(cells.Y)-1), 0.0
		for _, column := range cells.Counts {
			for row, n := range column {
				rows[row] += n
				total += n
			}
		}
		if total < fewest {
			return ""
		}
		row := 0
		for below := rows[0]; below < 0.99*total; below += rows[row] {
			row++
		}
		if cells.Y[row+1] > bound {
			bound = cells.Y[row+1]
			slowest = p.Title
		}
	}
	if bound == 0 {
		return ""
	}
	text := finding.StateTail(formatNanoseconds(bound)) + " on " + slowest
	if len(f.Panels) > 1 {
		text += ", the slowest setup"
	}
	return text
}

// rangeOfGrids observes the range of the cells that hold values, rather than ratios.
func rangeOfGrids(l *comparison.Workload, of workload.Figure) observation {
	return func(f chart.Figure) string {
		var all extremes
		quantity := quantityOf(l, of)
		for _, p := range f.Panels {
			if cells := p.Marks[0].(chart.Grid); cells.Unit != chart.Factor {
				for _, value := range slices.Concat(cells.Values...) {
					all.add(value, strings.TrimPrefix(p.Title, p.Set+": "))
				}
			}
		}
		if all.found && len(partsOf(l, of)) > 1 && !slices.ContainsFunc(f.Panels, func(p chart.Panel) bool { return p.Set != f.Panels[0].Set }) {
			quantity += " of " + f.Panels[0].Set
		}
		return all.state(quantity, formatterOf(l, of))
	}
}

// rangeAt observes the range of one x position of the panels.
func rangeAt(place int, quantity string) observation {
	return func(f chart.Figure) string {
		var all extremes
		for _, p := range f.Panels {
			for i, values := range valuesIn(p) {
				if place < len(values) && values[place].N > 0 {
					all.add(values[place].Value, storeOf(f, i))
				}
			}
		}
		return all.state(quantity, formatNanoseconds)
	}
}

// totalsOfRun observes how many operations of a run succeeded and failed.
func totalsOfRun(run *comparison.Run, c *comparison.Course) observation {
	var succeeded, failed int64
	for _, p := range c.Parts {
		for i := range p.Columns {
			succeeded += p.Columns[i].Latency.N()
			failed += p.Columns[i].Errors
		}
	}
	return func(chart.Figure) string {
		return finding.StateRun(run.ID, storename.Label(run.Store), succeeded, failed)
	}
}

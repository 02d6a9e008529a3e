package plot

import (
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// heatmap shows latency over time. Each series, or each of its client groups, has one panel,
// which counts the operations of all the series' runs by end time and latency.
func heatmap(w *concluded.Workload, _ Options) (chart.Figure, error) {
	f := figure("", "", w)
	axis := &chart.Axis{Unit: chart.Time}
	edges := rowsOf(w)
	maxCount := 0.0
	table := chart.Values{Title: "latency over time", Columns: []string{"series", "from", "operations", "p50", "p99", "max"}}
	all := heatsOf(w)
	for _, h := range all {
		c := h.course
		if c == nil || len(edges) < 2 {
			continue
		}
		table.Rows = append(table.Rows, latencies(c, h.title, maxRowsOfTable/len(all))...)
		counts := cells(c, edges)
		for _, column := range counts.Counts {
			maxCount = max(maxCount, slices.Max(column))
		}
		axis.Low = float64(c.Begin)
		axis.High = max(axis.High, counts.X[c.Columns])
		panel := chart.Panel{Title: h.title, Set: h.store, YLabel: "latency", X: axis, Y: chart.Scale{Unit: chart.Time, Log: true}, Marks: []chart.Mark{counts}}
		panel.Marks = append(panel.Marks, phaseMarkers(w, c))
		addLatencyTargets(&panel, w, percentiles...)
		f.Panels = append(f.Panels, panel)
	}
	for _, p := range f.Panels { // all panels share one colour scale and one colour bar
		counts := p.Marks[0].(chart.Cells)
		counts.Max = maxCount
		counts.Of = "requests per cell"
		p.Marks[0] = counts
	}
	f.Missing = append(f.Missing, withoutSamples(w.Runs)...)
	const maxStrips = 3 // more would be too low for their rows
	f.Columns = 1
	if len(f.Panels) > maxStrips {
		f.Columns = 2
	}
	chart.Align(f.Panels)
	addNotes(&f, "latency is "+measuredFrom(w, w.Parts))
	if len(w.Phases) > 1 {
		appendMark(&f, "gaps between phases are not outages")
	}
	if len(all) == 1 { // the chart already names the only series
		table.Columns = table.Columns[1:]
		for i, row := range table.Rows {
			table.Rows[i] = row[1:]
		}
	}
	if len(table.Rows) > 0 {
		f.Tables = []chart.Values{table}
	}
	return f, nil
}

// heat is the data of one panel.
type heat struct {
	title, store string
	course       *comparison.Course
}

// heatsOf returns the timeline of each series, split by client group.
func heatsOf(w *concluded.Workload) (all []heat) {
	titles := distinctNames(legend(w))
	for i, s := range w.Series {
		c := w.Details.Courses[s]
		if c == nil || !w.Grouped() {
			all = append(all, heat{titles[i], s.Store, c})
			continue
		}
		for _, parts := range selection.Partition(c.Parts, func(p comparison.CoursePart) string { return p.Group }) {
			own := *c
			own.Parts = parts
			all = append(all, heat{titles[i] + ": " + parts[0].Group, s.Store, &own})
		}
	}
	return all
}

// distinctNames returns the names of the series without their common words, because the
// subtitle already shows those words.
func distinctNames(series []chart.Series) (names []string) {
	var shared []string
	for i, word := range series[0].Words {
		differs := func(s chart.Series) bool { return s.Words[i] != word }
		if (len(series) > 1 || i > 0) && word != "" && !slices.ContainsFunc(series, differs) {
			shared = append(shared, word)
		}
	}
	for _, s := range series {
		s.Words = moreslices.Filter(s.Words, func(word string) bool { return !slices.Contains(shared, word) })
		names = append(names, s.Name())
	}
	return names
}

// The maximum number of rows in a heat map: maxRows for up to two series, and fewRows for more.
const (
	maxRows = 60
	fewRows = 36
)

// rowsOf returns logarithmically spaced row edges that cover all latencies, with as many rows
// per doubling as fit. The edges are aligned to histogram bucket boundaries.
func rowsOf(w *concluded.Workload) []float64 {
	low, high := int64(math.MaxInt64), int64(0)
	for _, c := range w.Details.Courses {
		for _, p := range c.Parts {
			for i := range p.Columns {
				of := &p.Columns[i].Latency
				if of.N() > 0 {
					low, high = min(low, max(of.Percentile(0), 1)), max(high, of.Max())
				}
			}
		}
	}
	if high == 0 {
		return nil
	}
	rowLimit := float64(maxRows)
	if len(w.Series) > 2 {
		rowLimit = fewRows
	}
	doublings := math.Log2(float64(high)/float64(low)) + 1
	each := 16.0 // rows per doubling
	for each > 1 && doublings*each > rowLimit {
		each /= 2
	}
	var edges []float64
	first := math.Floor(math.Log2(float64(low)) * each)
	for i := 0.0; ; i++ {
		at := stats.Counted(int64(math.Exp2((first + i) / each)))
		edges = append(edges, float64(max(at, 1)))
		if at > high {
			return slices.Compact(edges)
		}
	}
}

// cells bins a timeline's operations into latency rows.
func cells(c *comparison.Course, edges []float64) chart.Cells {
	of := chart.Cells{Y: edges}
	for column := range c.Columns {
		of.X = append(of.X, float64(c.Begin+c.Width*time.Duration(column)))
		counts := make([]float64, len(edges)-1)
		for _, p := range c.Parts {
			row := 0
			p.Columns[column].Latency.Each(func(low, _, n int64) {
				for row < len(counts)-1 && float64(low) >= edges[row+1] {
					row++
				}
				counts[row] += float64(n)
			})
		}
		of.Counts = append(of.Counts, counts)
	}
	of.X = append(of.X, float64(c.Begin+c.Width*time.Duration(c.Columns)))
	return of
}

// phaseMarkers returns a line at the start of each phase, if there are several.
func phaseMarkers(w *concluded.Workload, c *comparison.Course) (rules chart.Rules) {
	for _, p := range c.Phases {
		if p.Begun && len(w.Phases) > 1 && slices.Contains(w.Phases, p.Name) {
			rules.X = append(rules.X, chart.Rule{At: float64(p.Started), Label: p.Name})
		}
	}
	return rules
}

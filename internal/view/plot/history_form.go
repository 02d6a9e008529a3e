package plot

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/tracking/historygate"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/timeseries"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file turns the options of a history chart into its lines and their places.

// The forms of a history chart, as values of [Options.By].
const (
	bySetup   = "setup"   // a panel for each setup, and a line for each store
	byStore   = "store"   // only the setup of the first change, or else the main one
	byThreads = "threads" // a column for each store, and a line for each thread count
	bySeries  = "series"  // only the lines that changed, in any metric
)

func isByThreads(by string) bool {
	return slices.Contains([]string{byThreads, "nodes", "nodes,threads", "threads,nodes"}, by)
}

// historyFilter checks the options, and returns the filter that they stand for.
func historyFilter(w *concluded.Workload, h *historygate.History, o Options) (f timeseries.Filter, err error) {
	if o.Change < 0 || o.Change > len(h.Changes) {
		return f, usererr.Errorf(ErrHistory, "there is no change %d: the history of the selected runs lists %s",
			o.Change, format.Count(len(h.Changes), "change"))
	}
	if !isByThreads(o.By) && !slices.Contains([]string{"", bySetup, byStore, bySeries}, o.By) {
		return f, usererr.Errorf(ErrHistory, "cannot draw a history by %s: want %s, %s, %s or %s", o.By, bySetup, byStore, byThreads, bySeries)
	}
	f = timeseries.Filter{Change: o.Change, Changed: o.By == bySeries, OneSetup: o.Brief || o.By == byStore}
	f.Metrics, err = comparison.ParseMetrics(o.Metric)
	if err == nil && o.Over != "" {
		f.Over, err = historyKey(w.Runs, o.Over)
	}
	return f, err
}

// historyKey returns the selection key for a history's x axis.
func historyKey(runs []*comparison.ComparedRun, over string) (string, error) {
	for _, name := range []string{over, selection.LabelPrefix + over} {
		key, known := selection.Lookup(name)
		if !known || key.Of == selection.Operations || !slices.Contains(append(selection.KeysOf(runs), "run", "experiment"), name) {
			continue
		}
		if !selection.Varies(runs, name) {
			return "", usererr.With(usererr.ChangeOver, usererr.Errorf(ErrHistory,
				"cannot plot over %s: it is %s in all selected runs, and a history needs at least two values", over, runs[0].Value(name)))
		}
		return name, nil
	}
	return "", usererr.With(usererr.LabelRuns, usererr.Errorf(ErrHistory, "cannot plot over %s: no selected run has such a label or key", over))
}

// gridCell is the place of a line.
type gridCell struct {
	shows       string // the lines of a part have this in common
	row, column string
	series      chart.Series
}

// arrange gives each line a cell, and returns the parts, the most important first. A part has a row for each
// cluster size. A single setup has a column for each operation and metric instead.
func (c *historyChart) arrange(lines timeseries.Group, by, over string) (parts []timeseries.Group) {
	newest := func(l *timeseries.Line) *comparison.ComparedRun { return historygate.FirstRunAt(l.Series.Newest()) }
	lines = slices.SortedStableFunc(slices.Values(lines), func(x, y *timeseries.Line) int { return compareTyped(c.load.Keys, newest(x), newest(y)) })
	c.oneSetup = len(lines.BySetup()) == 1
	c.cells = map[*timeseries.Line]gridCell{}
	for _, l := range lines {
		cell := gridCell{shows: format.JoinNames(c.measureOf(l), l.Settings), row: nameCount(l.Nodes, "node"), column: nameCount(l.Threads, "thread")}
		cell.series = chart.Series{Words: []string{c.names.Name(l.Series.Store), l.Variant}, Store: l.Series.Store}
		switch {
		case c.oneSetup:
			cell.shows = format.If(l.String() != "", "the chart shows the results "+l.String())
			cell.row = ""
			cell.column = format.Capitalize(c.measureOf(l))
		case isByThreads(by) && over != "threads":
			c.oneScale = true
			cell.column = cell.series.Name()
			cell.series.Words = []string{cmp.Or(nameCount(l.Threads, "thread"), "unknown threads")}
			cell.series.Store = cell.series.Words[0] // each thread count has a colour
		}
		c.cells[l] = cell
		c.entry(cell.series)
	}
	if c.oneSetup {
		c.entry(chart.Series{Words: []string{ratioRow, ""}, Store: lines[0].Series.Store, Hue: chart.Grey})
	}
	for _, group := range selection.Partition(lines, func(l *timeseries.Line) string { return c.cells[l].shows }) {
		parts = append(parts, c.divide(group)...)
	}
	slices.SortStableFunc(parts, c.trends.MostImportantFirst)
	return parts
}

// divide splits lines into parts that each stay within the limits on rows, columns, and lines in a panel.
func (c *historyChart) divide(lines timeseries.Group) []timeseries.Group {
	rows, columns := c.headings(lines)
	width := min(len(columns), maxGridPanels/min(len(rows), gridSide))
	if c.oneSetup {
		width = gridSide
	}
	height := min(maxGridPanels/width, maxGridRows)
	var names []string
	return selection.Partition(lines, func(l *timeseries.Line) [3]int {
		cell := c.cells[l]
		name := cell.series.Name()
		names = appendOnce(names, name)
		return [3]int{slices.Index(rows, cell.row) / height, slices.Index(columns, cell.column) / width, slices.Index(names, name) / maxHistoryLines}
	})
}

// headings returns the rows and columns of some lines, by ascending nodes and threads.
func (c *historyChart) headings(lines timeseries.Group) (rows, columns []string) {
	for _, l := range slices.SortedStableFunc(slices.Values(lines), func(a, b *timeseries.Line) int { return a.Nodes - b.Nodes }) {
		rows = appendOnce(rows, c.cells[l].row)
	}
	for _, l := range slices.SortedStableFunc(slices.Values(lines), func(a, b *timeseries.Line) int { return a.Threads - b.Threads }) {
		columns = appendOnce(columns, c.cells[l].column)
	}
	return rows, columns
}

// measureOf names the values of a line, as in "writes per second".
func (c *historyChart) measureOf(l *timeseries.Line) string {
	switch {
	case l.Ratios != nil:
		return l.Noun() + " ÷ baseline"
	case l.Metric.Name == string(workload.FigureThroughput):
		return l.Operation() + " per second"
	}
	return label(c.load, workload.MetricName(l.Metric.Name)) + " of " + l.Operation()
}

// nameCount is like [format.Count], but returns "" for an unknown number, which is 0.
func nameCount(n int, noun string) string {
	if n > 0 {
		return format.Count(n, noun)
	}
	return ""
}

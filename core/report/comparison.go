// Package report formats results as tables, JSON documents and HTML or Markdown pages. Selection
// and statistics belong to core/comparison.
package report

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/storename"
)

// resultTable describes one result table of a workload.
type resultTable struct {
	title, lead string // the section title, and a description of the metrics
	table       func(*comparison.Workload) estimatesTable
}

// tablesOf returns a workload's result tables, starting with its primary metric.
func tablesOf(l *comparison.Workload) []resultTable {
	var all []resultTable
	if slices.ContainsFunc(l.Answers.Figures, func(f workload.Figure) bool { return !f.OfFaults() }) {
		all = append(all, resultTable{tableTitle(l), lead(l), answersTable})
	}
	if len(l.Faults) > 0 {
		all = append(all, resultTable{"Faults", ofFaults, faultsTable})
	}
	if l.Answers.Figures[0].OfFaults() {
		slices.Reverse(all)
	}
	return all
}

// Answers returns the table of a workload's primary metrics by store and setup, as averages with
// confidence intervals. Fault impact has its own table: see Faults.
func Answers(l *comparison.Workload) Table { return answersTable(l).Table }

func answersTable(l *comparison.Workload) estimatesTable {
	if slices.Equal(l.Answers.Figures, []workload.Figure{workload.FigurePerThread}) {
		return perThread(l)
	}
	return byOperation(l)
}

// perThread returns the table of throughput per thread. It has a column for each operation and,
// for a mixed phase, one for the total.
func perThread(l *comparison.Workload) estimatesTable {
	t := estimatesTable{Table: keyColumns(l)}
	var parts []comparison.Part
	for _, part := range l.Executed() {
		if l.Answers.Of(part.Phase, part.Op) {
			parts = append(parts, part)
			t.Columns = append(t.Columns, Column{part.Name + "/s", true}, intervalColumn)
		}
	}
	all := l.Mixed() && len(parts) > 1
	if all {
		t.Columns = append(t.Columns, Column{"all/s", true}, intervalColumn)
	}
	t.Columns = append(t.Columns, Column{"runs", true})
	names := storename.Of(l.Runs)
	for _, s := range l.Series {
		row := names.Values(l.Keys, s.Values)
		for _, part := range parts {
			row = append(row, t.cells(workload.FigurePerThread, s.Answer(workload.FigurePerThread, part))...)
		}
		if all {
			row = append(row, t.cells(workload.FigurePerThread, s.All.PerThread)...)
		}
		t.Rows = append(t.Rows, append(row, format.Integer(s.Runs)))
	}
	return t
}

// byOperation returns a table with a row for each combination of a series and an operation
// that the primary metrics cover. A value that applies to a whole client group, phase or series
// appears only in its first row.
func byOperation(l *comparison.Workload) estimatesTable {
	t := estimatesTable{Table: keyColumns(l)}
	parts := l.Answering()
	ofPhase := slices.DeleteFunc(slices.Clone(l.Answers.Figures), func(f workload.Figure) bool { return !f.OfPhase() })
	ofPart := slices.DeleteFunc(slices.Clone(l.Answers.Figures), func(f workload.Figure) bool { return f.OfPhase() || f.OfFaults() })
	several := len(parts) > 1 && (len(ofPart) > 0 || len(l.Phases) > 1 || l.Grouped())
	byPhase := several && len(ofPart) == 0 && !l.Grouped() && len(parts) == len(l.ResultsOf(workload.FigureThroughput)) // one row for each phase
	if byPhase {
		t.Columns = append(t.Columns, Column{"phase", false})
	}
	for _, f := range ofPhase {
		t.Columns = append(t.Columns, metricColumns(l, f, "")...)
	}
	if several && !byPhase {
		t.Columns = append(t.Columns, Column{"op", false})
	}
	for _, f := range ofPart {
		op := ""
		if !several {
			op = parts[0].Name + " "
		}
		t.Columns = append(t.Columns, metricColumns(l, f, op)...)
	}
	t.Columns = append(t.Columns, Column{"runs", true})
	names := storename.Of(l.Runs)
	for _, s := range l.Series {
		var before comparison.Part
		for i, part := range parts {
			row := names.Values(l.Keys, s.Values)
			runs := format.Integer(s.Runs)
			if i > 0 {
				row, runs = make([]string, len(s.Values)), ""
			}
			if byPhase {
				row = append(row, part.Phase)
			}
			for _, f := range ofPhase {
				cells := t.cells(f, s.Answer(f, part))
				if part.Phase == before.Phase && (!comparison.OfGroups(f) || part.Group == "" || part.Group == before.Group) {
					cells = make([]string, len(cells))
				}
				row = append(row, cells...)
			}
			before = part
			if several && !byPhase {
				row = append(row, part.Name)
			}
			for _, f := range ofPart {
				row = append(row, t.cells(f, s.Answer(f, part))...)
			}
			t.Rows = append(t.Rows, append(row, runs))
			if !several {
				break
			}
		}
	}
	return t
}

// keyColumns starts a table with the columns that distinguish the series.
func keyColumns(l *comparison.Workload) (t Table) {
	for i, key := range l.Keys {
		t.Columns = append(t.Columns, Column{selection.Short(key), numeric(l.Series, i)})
	}
	return t
}

// metricColumns returns the columns for a metric: a value column and, if the metric is measured
// rather than configured, an interval column.
func metricColumns(l *comparison.Workload, f workload.Figure, op string) []Column {
	switch {
	case f == workload.FigureOffered:
		return []Column{{metric.Of(f).Heading, true}}
	case f == workload.FigureThroughput && l.Answers.Has(workload.FigureOffered):
		return []Column{{"achieved/s", true}, intervalColumn}
	}
	return []Column{{op + metric.Of(f).Heading, true}, intervalColumn}
}

// metricCells formats the cells for the columns returned by [metricColumns].
func metricCells(f workload.Figure, e stats.Estimate) []string {
	switch {
	case f == workload.FigureOffered && e.N == 0:
		return []string{"–"}
	case f == workload.FigureOffered:
		return []string{format.Number(e.Value)}
	case e.N == 0:
		return []string{"–", ""}
	case f == workload.FigureRate && e.Value == 0:
		return []string{"none", ""}
	}
	return estimateCells(comparison.Unit(metric.Of(f).Unit), e)
}

func nanoseconds(ns float64) string { return format.Duration(time.Duration(math.Round(ns))) }

// lead describes a workload's primary metrics.
func lead(l *comparison.Workload) string {
	a := l.Answers
	var of []string
	if a.Has(workload.FigureRate) {
		of = append(of, rateLegend(l))
	}
	together := "all threads together"
	if l.Grouped() {
		together = "by client group"
	}
	switch {
	case a.Has(workload.FigureOffered):
		of = append(of, "arrivals and successful operations per second, "+together)
	case a.Has(workload.FigureThroughput):
		of = append(of, "successful operations per second, "+together)
	}
	if a.Has(workload.FigurePerThread) {
		of = append(of, "successful operations per second per thread")
	}
	if slices.ContainsFunc(a.Figures, workload.Figure.OfLatency) {
		of = append(of, "latency of successful operations")
	}
	return strings.Join(append(of, legends(l)...), "; ")
}

func rateLegend(l *comparison.Workload) string {
	return "the highest arrival rate per second that met " + cmp.Or(l.Bound, "the latency target")
}

// legends explains the primary metrics whose headings do not.
func legends(l *comparison.Workload) (of []string) {
	watches := slices.ContainsFunc(l.Answering(), func(p comparison.Part) bool { return p.Op == sample.OpWatch.String() })
	if watches && slices.ContainsFunc(l.Answers.Figures, workload.Figure.OfLatency) {
		of = append(of, watchDelay)
	}
	for _, f := range l.Answers.Figures {
		if legend := metric.Of(f).Legend(); legend != "" {
			of = append(of, legend)
		}
	}
	return of
}

// spread formats an estimate's interval as ± a percentage of its value, or as bounds if that
// would exceed 50 %. It returns "" if there is no interval.
func spread(e stats.Estimate, write func(float64) string) string {
	if !e.Known() || e.Value == 0 && e.High == 0 {
		return ""
	}
	if e.Wide() {
		return fmt.Sprintf("[%s, %s]", write(e.Low), write(e.High))
	}
	return "± " + format.Share(e.Spread())
}

// numeric reports whether all of the series' values for a key are numbers or durations.
func numeric(series []*comparison.Series, key int) bool {
	return !slices.ContainsFunc(series, func(s *comparison.Series) bool { return s.Values[key] != "" && !isNumber(s.Values[key]) })
}

func isNumber(value string) bool {
	_, notNumber := strconv.ParseFloat(value, 64)
	_, notDuration := time.ParseDuration(value)
	return notNumber == nil || notDuration == nil
}

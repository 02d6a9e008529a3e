package report

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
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

// answersTable is the long form of the table of measurements: every series with all its keys, and every value with
// its interval. The throughput per thread follows its total.
func answersTable(l *comparison.Workload) estimatesTable {
	figures := without(l.Answers.Figures, workload.Figure.OfFaults)
	if i := slices.Index(figures, workload.FigurePerThread); i >= 0 && !slices.Contains(figures, workload.FigureThroughput) {
		figures = slices.Insert(figures, i, workload.FigureThroughput)
	}
	m := measurements{Workload: l, lines: linesOf(l, slices.Contains(figures, workload.FigureThroughput))}
	t := tableOf(m.allRows())
	m.addKeys(t, l.Keys, false)
	estimates := m.addEstimates(t, figures)
	t.add(Column{"runs", true}, func(r measuredRow) string { return phrase.If(r.line == 0, format.Integer(r.series.Runs)) })
	estimates.Table = t.Table
	return estimates
}

// addEstimates adds the operations, and each value of some metrics with its interval. It returns the table so far.
func (m measurements) addEstimates(t *measuredTable[measuredRow], figures []workload.Figure) (estimates estimatesTable) {
	m.addOperations(t)
	for _, f := range figures {
		t.addValues(figureHeading(f), func(r measuredRow) (value, interval string) {
			e, applies := m.estimate(r.series, r.line, f)
			if !applies {
				return "", ""
			}
			value, interval = metricCells(f, e)
			if f != workload.FigureOffered {
				estimates.averages.Add(e)
			}
			estimates.hasIntervals = estimates.hasIntervals || interval != ""
			return value, interval
		})
	}
	estimates.Table = t.Table
	return estimates
}

// allRows returns each line of each series.
func (m measurements) allRows() (rows []measuredRow) {
	for _, s := range m.Series {
		for line := range m.lines {
			rows = append(rows, measuredRow{series: s, line: line})
		}
	}
	return rows
}

// latencies returns the table of percentiles by series and operation.
func latencies(l *comparison.Workload) estimatesTable {
	m := measurements{Workload: l, lines: l.Parts}
	figures := []workload.Figure{workload.FigureP50, workload.FigureP90, workload.FigureP99, workload.FigureP999, workload.FigureMax}
	t := tableOf(without(m.allRows(), func(r measuredRow) bool {
		return !slices.ContainsFunc(figures, func(f workload.Figure) bool { return r.series.Answer(f, l.Parts[r.line]).N > 0 })
	}))
	m.addKeys(t, l.Keys, true)
	return m.addEstimates(t, figures)
}

// usageTable returns the table of the servers' resource usage by series and phase.
func usageTable(l *comparison.Workload) Table {
	m := measurements{Workload: l, lines: make([]comparison.Part, len(l.Phases))}
	cost := func(r measuredRow) comparison.Cost { return r.series.Cost(l.Phases[r.line]) }
	hasBusiest := func(r measuredRow) bool { return cost(r).NodeCPU.N > 0 }
	t := tableOf(without(m.allRows(), func(r measuredRow) bool { return !cost(r).Known() && !hasBusiest(r) }))
	m.addKeys(t, l.Keys, true)
	t.add(Column{Name: "phase"}, func(r measuredRow) string { return l.Phases[r.line] })
	t.add(Column{"CPU time per op", true}, func(r measuredRow) string { return joined(estimateCells(comparison.Nanoseconds, cost(r).CPU)) })
	t.add(Column{"memory", true}, func(r measuredRow) string {
		setting := r.series.Rows[0].ReservedMemory()
		return joined(estimateCells(comparison.Bytes, cost(r).Memory)) + phrase.If(setting != "", " with "+setting)
	})
	t.add(Column{"written per op", true}, func(r measuredRow) string { return joined(estimateCells(comparison.Bytes, cost(r).Written)) })
	if slices.ContainsFunc(t.rows, hasBusiest) {
		t.add(Column{"busiest node's CPU time per op", true}, func(r measuredRow) string {
			return joined(estimateCells(comparison.Nanoseconds, cost(r).NodeCPU))
		})
	}
	return t.Table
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
	case a.Has(workload.FigurePerThread):
		of = append(of, "successful operations per second per thread, and "+phrase.If(!l.Grouped(), "of ")+together)
	case a.Has(workload.FigureThroughput):
		of = append(of, "successful operations per second, "+together)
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

// numeric reports whether all of the series' values for a key are numbers or durations.
func numeric(series []*comparison.Series, key int) bool {
	return !slices.ContainsFunc(series, func(s *comparison.Series) bool { return s.Values[key] != "" && !isNumber(s.Values[key]) })
}

func isNumber(value string) bool {
	_, notNumber := strconv.ParseFloat(value, 64)
	_, notDuration := time.ParseDuration(value)
	return notNumber == nil || notDuration == nil
}

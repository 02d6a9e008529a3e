package compose

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/choosing/question"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/answer"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload"
)

// This file looks up the values of a grid.

// value returns one side's value. It is that of the judge if there is one, and else that of the series.
func (g *Grid) value(at position, side int, m metric.Metric) answer.Value {
	f := workload.MetricName(m.Name)
	series := at.setup.series[side]
	v := answer.Value{Applies: appliesAt(at, m)}
	judged := at.setup.judged[keyOf(m, at.Part)]
	// A comparison of experiments can split a series, whose own values are then those of no side.
	var own *comparison.Series
	if len(series) == 1 && g.hasCells[series[0]] <= 1 {
		own = series[0]
	}
	switch {
	case !v.Applies:
	case judged.Row != nil:
		v.Estimate = judged.Row.Cells[side].Estimate
	case len(series) == 0:
	case m.Name == failedRequests.Name:
		v.Instead = g.formatFailed(at, side)
	case m.Name == runCount.Name:
		v.Instead = format.Integer(series[0].Runs)
	case f == workload.FigureOffered:
		offered := series[0].Answer(f, at.Part)
		v.Instead = format.If(offered.N > 0, format.Number(offered.Value))
	case f == workload.FigurePerThread && (own == nil || at.Op == ""):
		v.Estimate = divideByThreads(g.value(at, side, metric.Of(workload.FigureThroughput)).Estimate, series[0])
		v.Applies = at.Group == ""
	case own != nil:
		v.Estimate = estimateOf(own, at.Part, m)
	}
	if v.Applies && len(series) > 0 {
		g.explainValue(&v, series[0], at, m, own != nil)
	}
	return v
}

// withUnpooled is like value, but has the range of the listed experiments. Only a row's main value has room for invalid ones.
func (g *Grid) withUnpooled(at position, side int, m metric.Metric, isMain bool) answer.Value {
	v := g.value(at, side, m)
	series := at.setup.series[side]
	if v.N == 0 || v.Instead != "" || len(series) != 1 {
		return v
	}
	resultOf := func(s *comparison.Series, e stats.Estimate) question.Result {
		text, _ := answer.Estimate(m.Unit, e)
		return question.Result{Text: text, Value: &e.Value, Invalid: s.Marks(comparison.MetricFromRegistry(m), at.Part).Has(comparison.Invalid)}
	}
	results := []question.Result{resultOf(series[0], v.Estimate)}
	for _, s := range g.unpooled[series[0]] {
		e := estimateOf(s, at.Part, m)
		if e.N > 0 && (isMain || !resultOf(s, e).Invalid) {
			results = append(results, resultOf(s, e))
		}
	}
	if len(results) > 1 {
		v.Instead = question.Range(results)
	}
	return v
}

// appliesAt reports whether a line can have a metric. The total of a mix has no latency.
func appliesAt(at position, m metric.Metric) bool {
	switch f := workload.MetricName(m.Name); {
	case at.Part == meanLine:
		return f == workload.FigureThroughput
	case f == workload.FigureOffered:
		return at.opensGroup
	case m.Scope == metric.Phase:
		return at.opensPhase
	default:
		return at.Op != "" || f == workload.FigureThroughput || f == workload.FigurePerThread
	}
}

func estimateOf(s *comparison.Series, part comparison.Part, m metric.Metric) stats.Estimate {
	f := cmp.Or(s.Fault(part), &comparison.FaultImpact{})
	switch m.Name {
	case threadOutage.Name:
		return f.OfThread
	case longestOutage.Name:
		return f.Longest()
	case usualGap.Name:
		return f.Before
	case timeLost.Name:
		return f.LostTime
	case doneAfter.Name:
		return f.Done
	case string(workload.FigureThroughput):
		if part.Op != "" {
			return cmp.Or(s.Operation(part), &comparison.Operation{}).Throughput
		}
	}
	return s.Answer(workload.MetricName(m.Name), part)
}

// formatFailed counts the failed requests of a side, or returns "" if it lacks the line.
func (g *Grid) formatFailed(at position, side int) string {
	rows := g.rowsAt(at, side, comparison.MetricOf(workload.FigureThroughput))
	if len(rows) > 0 {
		return format.Integer(countFailed(rows))
	}
	return ""
}

// rowsAt returns the rows behind a side's value. A comparison of experiments can split a series between the sides.
func (g *Grid) rowsAt(at position, side int, m comparison.RunMetric) (rows []*comparison.Row) {
	judged := at.setup.judged[keyOf(metric.Of(workload.FigureThroughput), at.Part)]
	if judged.Row != nil && !m.Fault && !m.Phase {
		return judged.RowsOf(side)
	}
	parts := []comparison.Part{at.Part}
	if at.Part == meanLine {
		parts = g.Answering()
	}
	for _, s := range at.setup.series[side] {
		for _, part := range parts {
			rows = append(rows, s.RowsOf(m, part)...)
		}
		if g.hasCells[s] > 1 {
			rows = moreslices.Filter(rows, func(r *comparison.Row) bool { return slices.Contains(g.Sides.Sides[side].RunList, r.ComparedRun) })
		}
	}
	return rows
}

// addMarks gives a row the marks that all its sides have, and each cell its other marks and its footnotes.
func (g *Grid) addMarks(row *answer.ValueRow, at position) {
	m := comparison.MetricFromRegistry(row.Metric)
	judged := at.setup.judged[keyOf(row.Metric, at.Part)].Row
	marks := make([]comparison.Marks, len(row.Cells))
	var measured []comparison.Marks
	for side, c := range row.Cells {
		if judged != nil {
			marks[side] = judged.Cells[side].Marks
		} else {
			marks[side] = comparison.MarksOf(m, g.rowsAt(at, side, m))
		}
		if c.Ran {
			measured = append(measured, marks[side])
		}
		g.shown.marks = g.shown.marks.Join(marks[side])
	}
	shared := comparison.MarksOfRow(measured)
	row.Marks = shared.Symbols()
	for side := range row.Cells {
		row.Cells[side].Marks = marks[side].Without(shared).Symbols() + g.footnotes(at, side, m)
	}
}

func divideByThreads(total stats.Estimate, s *comparison.Series) stats.Estimate {
	if total.N == 0 || s.Rows[0].Threads == 0 {
		return stats.Estimate{}
	}
	threads := float64(s.Rows[0].Threads)
	total.Value /= threads
	total.Low /= threads
	total.High /= threads
	return total
}

// explainValue adds what a bare number or a dash would hide. The value is `whole` if it covers all runs of its series.
func (g *Grid) explainValue(v *answer.Value, s *comparison.Series, at position, m metric.Metric, whole bool) {
	f := cmp.Or(s.Fault(at.Part), &comparison.FaultImpact{})
	unended := slices.ContainsFunc(f.All, func(one record.Fault) bool { return one.Unended && m.Actions != nil && m.AppliesTo(one) })
	switch m.Name {
	case string(workload.FigureRate):
		v.Instead = format.If(v.N > 0 && v.Value == 0, "none")
	case metric.Memory:
		v.Remark = format.If(s.Rows[0].ReservedMemory() != "" && g.Sides == nil, "with "+s.Rows[0].ReservedMemory())
	case string(workload.FigureOutage):
		unended = f.Silent > 0
		v.Remark = format.If(f.OutageIsTimeout, tables.TimeoutMark[1:])
	case longestOutage.Name:
		unended = f.Silent > 0 && whole
	case threadOutage.Name:
		unended = f.Silent > 0 && whole
		v.Remark = format.If(f.OfThreadIsTimeout && whole, tables.TimeoutMark[1:])
	case string(workload.FigureRecovery):
		v.Instead = format.If(v.N == 0 && f.NotBack > 0 && f.LostOps.N > 0, "not recovered")
		v.Remark = format.If(f.RecoveryIsTimeout(), tables.TimeoutMark[1:])
	case faultCount.Name:
		v.Instead = format.If(whole && f.Faults > 0, format.Integer(f.Faults))
	case leaderChanges.Name:
		if whole && f.LeaderChanges != nil {
			v.Instead = format.Integer(*f.LeaderChanges)
		}
	}
	if v.N == 0 && unended {
		v.Instead = "not over"
	}
	unaffected := []string{faultCount.Name, leaderChanges.Name, usualGap.Name, doneAfter.Name}
	isImpact := m.Scope == metric.Fault && m.Actions == nil && !slices.Contains(unaffected, m.Name)
	isRate := m.Name == string(workload.FigureThroughput) || m.Name == string(workload.FigurePerThread)
	waitedOnly := !slices.ContainsFunc(s.Rows, func(r *comparison.Row) bool { return !r.LacksFailoverIn(at.Phase) })
	lacksImpact := isImpact && v.N == 0 && f.LacksFailover()
	if lacksImpact || isRate && waitedOnly {
		v.Estimate = stats.Estimate{}
		v.Instead = finding.NoFailoverCell
	}
	o := s.Operation(at.Part)
	lacksLatency := v.N == 0 && m.Group == metric.Latency
	if lacksLatency && o != nil && o.Latency != nil && o.Rows[0].Origin == nil { // it was measured, but had too few samples
		v.Instead = tables.UnknownCell
	}
	if limit := o.NotTakenOverWithin(); limit > 0 && (m.Group == metric.Latency || m.Group == metric.ServiceTime) {
		v.Instead = finding.NotWithin(limit)
	}
}

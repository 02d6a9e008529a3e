package compose

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/view/answer"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file decides which metrics have rows, and which stand beside the value.

// MetricChoice lists the metrics of a table.
type MetricChoice struct {
	rows    []metric.Metric // the first has the columns beside it
	further []metric.Metric // these have a row only where it is gated, is primary, or alone has clearly changed
	beside  []answer.Column
	valueAt int

	omitsKeptRates bool // a throughput that reached the offered rate has no row
}

// These results are shown like metrics, but never compared.
var (
	failedRequests = metric.Metric{Name: "failed", Unit: metric.Count}
	runCount       = metric.Metric{Name: "runs", Unit: metric.Count}
	threadOutage   = metric.Metric{Name: "thread outage", Unit: metric.Nanoseconds, Scope: metric.Fault}
	longestOutage  = metric.Metric{Name: "longest outage", Unit: metric.Nanoseconds, Scope: metric.Fault}
	usualGap       = metric.Metric{Name: "usual gap", Unit: metric.Nanoseconds, Scope: metric.Fault}
	timeLost       = metric.Metric{Name: "time lost", Unit: metric.Nanoseconds, Scope: metric.Fault}
	doneAfter      = metric.Metric{Name: "done after", Unit: metric.Nanoseconds, Scope: metric.Fault}
	leaderChanges  = metric.Metric{Name: "leader changes", Unit: metric.Count, Scope: metric.Fault}
	faultCount     = metric.Metric{Name: "faults", Unit: metric.Count, Scope: metric.Fault}
)

// metricOf returns a metric's definition. Only the workload knows the unit of a plugin's own server metric.
func (g *Grid) metricOf(f workload.MetricName) metric.Metric {
	m := metric.Of(f)
	m.Name = cmp.Or(m.Name, string(f))
	for _, own := range slices.Concat(g.Metrics(), g.metrics) {
		if own.Name == m.Name {
			m.Unit = own.Unit
		}
	}
	return m
}

// choose divides some metrics into those that have rows and those beside them. With one side, nothing is compared.
func (g *Grid) choose(all []answer.Column, compared []string) (choice MetricChoice) {
	seen := map[string]bool{}
	for _, c := range all {
		isJudged := slices.ContainsFunc(g.metrics, func(m comparison.RunMetric) bool { return m.Name == c.Name })
		if g.detailed || slices.Contains(compared, c.Name) {
			c.Need = answer.Kept
		}
		isDeclared := g.gate == nil && g.Answers.Declared && g.Answers.Has(workload.MetricName(c.Name))
		switch {
		case seen[c.Name]:
		case c.Name == compared[0], isJudged && (g.detailed || slices.Contains(compared, c.Name)):
			if len(choice.rows) == 0 {
				choice.valueAt = len(choice.beside)
			}
			choice.rows = append(choice.rows, c.Metric)
		case c.Need > answer.Spare || g.Sides == nil || isDeclared:
			choice.beside = append(choice.beside, c)
		}
		seen[c.Name] = true
	}
	for _, m := range g.metrics {
		hasRows := slices.ContainsFunc(choice.rows, func(other metric.Metric) bool { return other.Name == m.Name })
		if !hasRows && m.OfFaults() == (choice.rows[0].Scope == metric.Fault) {
			choice.further = append(choice.further, g.metricOf(workload.MetricName(m.Name)))
		}
	}
	return choice
}

// operationMetrics chooses the metrics of the table of operations. The user has asked for the `named` ones.
func (g *Grid) operationMetrics(named []workload.MetricName) MetricChoice {
	primary := workload.MetricName(g.Primary().Name)
	if primary.OfFaults() {
		primary = workload.FigureThroughput
	}
	compared := []string{string(primary)}
	if g.compares && !g.comparesProducts() {
		compared = append(compared, string(workload.FigureThroughput), string(workload.FigureP99))
	}
	declared := moreslices.Filter(g.Answers.Figures, func(f workload.MetricName) bool { return !metric.Of(f).AnswerOnly })
	otherDeclared := moreslices.Filter(declared, func(f workload.MetricName) bool { return !f.OfLatency() && !metric.Of(f).Additive })
	for _, f := range slices.Concat(named, otherDeclared) {
		compared = append(compared, string(f))
	}
	var all []answer.Column
	add := func(f workload.MetricName, need answer.Need, wanted bool) {
		if wanted && !f.OfFaults() {
			all = append(all, answer.Column{Metric: g.metricOf(f), Need: need})
		}
	}
	// A throughput that reached the offered rate only repeats the workload's setting.
	g.shown.keptRate = g.omitsKeptRates(named) && primary != workload.FigureThroughput && g.keptEveryRate()
	asked := g.askedFigures()
	needOf := func(f workload.MetricName, otherwise answer.Need) answer.Need { return max(asked[f], otherwise) }
	add(workload.FigureRate, answer.Kept, g.Answers.Has(workload.FigureRate))
	rateIsKey := slices.Contains(slices.Concat(g.keys, g.NamedBy), selection.ParamPrefix+"rate") && !g.Grouped()
	add(workload.FigureOffered, answer.Usual, g.Answers.Has(workload.FigureOffered) && !rateIsKey && !g.shown.keptRate)
	add(workload.FigureThroughput, needOf(workload.FigureThroughput, answer.Usual), !g.shown.keptRate)
	add(workload.FigurePerThread, answer.Kept, g.Answers.Has(workload.FigurePerThread) && g.Answers.Declared)
	add(workload.FigurePerThread, answer.Spare, g.Answers.Has(workload.FigurePerThread) && g.Sides == nil)
	if g.failed() > 0 {
		all = append(all, answer.Column{Metric: failedRequests, Need: answer.Kept})
	}
	wanted := slices.Concat(declared, named, []workload.MetricName{primary, workload.FigureP50})
	showsMax := len(g.Series) == 1 && len(g.Faults) == 0 && g.Sides == nil
	for _, m := range metric.All() {
		f := workload.MetricName(m.Name)
		if f == workload.FigureThroughput || m.AnswerOnly {
			continue
		}
		add(f, asked[f], asked[f] > answer.Spare)
		add(f, answer.Spare, slices.Contains(wanted, f) || f == workload.FigureMax && showsMax)
	}
	for _, f := range wanted {
		add(f, asked[f], metric.Of(f).Server != nil)
	}
	choice := g.choose(all, compared)
	choice.omitsKeptRates = g.omitsKeptRates(named)
	return choice
}

// askedFigures returns how long a narrow table keeps the p99 and the first two of the workload's `answers`. Rates
// that were only offered, or that every run reached, do not count.
func (g *Grid) askedFigures() map[workload.MetricName]answer.Need {
	const maxAsked = 2
	needs := map[workload.MetricName]answer.Need{}
	figures := moreslices.Filter(g.Answers.Figures, func(f workload.MetricName) bool {
		return f != workload.FigureOffered && (f != workload.FigureThroughput || !g.shown.keptRate)
	})
	for i, f := range figures[:min(maxAsked, len(figures))] {
		needs[f] = answer.Kept
		// Beside the p99, a p50 is not worth a row for each side of each setup, unless it leads the list.
		if f == workload.FigureP50 && i > 0 && (len(g.setups) > 1 || !g.Answers.Declared) {
			needs[f] = answer.Usual
		}
	}
	if g.gate != nil { // its thresholds ask the question
		clear(needs)
	}
	if !g.hasOnlyFewTakeovers() {
		needs[workload.FigureP99] = answer.Kept
	}
	return needs
}

// hasOnlyFewTakeovers reports whether all results are takeovers without a p99, which would need a hundred holders.
func (g *Grid) hasOnlyFewTakeovers() bool {
	return !slices.ContainsFunc(g.Rows, func(r *comparison.Row) bool {
		op, _ := sample.ParseOp(r.Op)
		return !op.TakesOver() || stats.Carries(r.Ops, 99)
	})
}

// omitsKeptRates reports whether the table may omit a throughput that reached the offered rate.
func (g *Grid) omitsKeptRates(named []workload.MetricName) bool {
	return !g.detailed && g.gate == nil && !slices.Contains(named, workload.FigureThroughput)
}

// keptEveryRate reports whether every line of every setup ran at a fixed rate, and reached it.
func (g *Grid) keptEveryRate() bool {
	for _, setup := range g.setups {
		for _, line := range g.lines {
			at := position{setup: setup, Part: line}
			if g.isAskedAbout(at) && !keptRate(at) {
				return false
			}
		}
	}
	return len(g.setups) > 0
}

// missedAnyRate reports whether a side fell behind the rate that a line offered.
func (g *Grid) missedAnyRate() bool {
	for _, s := range g.Series {
		missed := func(line comparison.Part) bool {
			return s.Answer(workload.FigureOffered, line).N > 0 && !s.KeptRate(line)
		}
		if slices.ContainsFunc(g.lines, missed) {
			return true
		}
	}
	return false
}

// keptRate reports whether no side fell behind the fixed rate of a line.
func keptRate(at position) bool {
	return !slices.ContainsFunc(slices.Concat(at.setup.series...), func(s *comparison.Series) bool { return !s.KeptRate(at.Part) })
}

// withoutBeside gives a row to each column that must be kept, and drops the other metrics beside the value. In a table
// of several metrics, a row holds only the metric that it names, its failures and, if that is wanted, the offered rate.
func (c MetricChoice) withoutBeside(wantsOffered bool) MetricChoice {
	own := c
	own.rows = slices.Clone(c.rows)
	own.beside = nil
	own.valueAt = 0
	for i, column := range c.beside {
		isCondition := column.Name == failedRequests.Name || column.Name == string(workload.FigureOffered) && wantsOffered
		switch {
		case isCondition:
			own.beside = append(own.beside, column)
			if i < c.valueAt {
				own.valueAt++
			}
		case column.Need == answer.Kept:
			own.rows = append(own.rows, column.Metric)
			own.further = moreslices.Filter(own.further, func(m metric.Metric) bool { return m.Name != column.Name })
		}
	}
	return own
}

// comparesProducts reports whether the sides get leads, and are not all versions of one store.
func (g *Grid) comparesProducts() bool {
	other := func(s *comparison.Series) bool {
		return storename.Driver(s.Store) != storename.Driver(g.Series[0].Store)
	}
	return g.asLeads && slices.ContainsFunc(g.Series, other)
}

// FaultMetrics chooses the metrics of the table of faults.
func (g *Grid) FaultMetrics() MetricChoice {
	var all []answer.Column
	var compared []string
	for _, m := range slices.Concat([]metric.Metric{metric.Of(workload.FigureOutage), metric.Of(workload.FigureRecovery)}, periodsShown(g.Workload)) {
		all = append(all, answer.Column{Metric: m})
		compared = append(compared, m.Name)
	}
	all = append(all, answer.Column{Metric: threadOutage, Need: answer.Usual})
	if anyFault(g.Workload, func(f *comparison.FaultImpact) bool { return f.Done.N > 0 }) {
		all = append(all, answer.Column{Metric: doneAfter, Need: answer.Kept})
	}
	for _, m := range []metric.Metric{usualGap, timeLost, leaderChanges, faultCount} {
		if g.detailed {
			all = append(all, answer.Column{Metric: m})
		}
	}
	choice := g.choose(all, compared)
	if g.gate == nil && anyFault(g.Workload, func(f *comparison.FaultImpact) bool { return f.Repeated() || f.HasRareOutages() }) {
		choice.add(longestOutage, g.Sides != nil)
	}
	if g.gate == nil && anyFault(g.Workload, (*comparison.FaultImpact).HasNoOutage) { // then only some threads notice the fault
		choice.add(threadOutage, g.Sides != nil)
	}
	return choice
}

// add makes sure that a table has a metric, either in rows or beside the value.
func (c *MetricChoice) add(m metric.Metric, inRows bool) {
	c.beside = moreslices.Filter(c.beside, func(other answer.Column) bool { return other.Name != m.Name })
	if inRows {
		*c = c.withoutBeside(false)
		c.rows = append(c.rows, m)
	} else {
		c.beside = append(c.beside, answer.Column{Metric: m, Need: answer.Kept})
	}
}

// periodsShown returns those of restart, catch-up and stall that are compared, or that lead the result.
func periodsShown(w *concluded.Workload) []metric.Metric {
	return slices.DeleteFunc(metric.Periods(), func(m metric.Metric) bool {
		leads := slices.ContainsFunc(w.Runs, func(r *comparison.ComparedRun) bool { return slices.ContainsFunc(r.Faults, m.LeadsAfter) })
		return !leads && !slices.ContainsFunc(w.Metrics(), func(c comparison.RunMetric) bool { return c.Name == m.Name && len(c.Parts(w.Workload)) > 0 })
	})
}

func anyFault(w *concluded.Workload, holds func(*comparison.FaultImpact) bool) bool {
	return slices.ContainsFunc(w.Series, func(s *comparison.Series) bool {
		return slices.ContainsFunc(s.Faults, func(f comparison.FaultImpact) bool { return holds(&f) })
	})
}

// failed counts the failed requests of all measured operations, including those without a row.
func (g *Grid) failed() int64 { return countFailed(g.Rows) }

func countFailed(rows []*comparison.Row) (n int64) {
	for _, r := range rows {
		if r.NotTakenOverWithin() == 0 {
			n += r.Errors
		}
	}
	return n
}

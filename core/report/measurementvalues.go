package report

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
)

// measurements holds the results of a workload without ranking them. measurementtable.go arranges them.
type measurements struct {
	*comparison.Workload
	notes       *footnotes
	axes, sides []string          // the keys that vary
	lines       []comparison.Part // one without an operation is the total of a mixed phase
	primary     workload.Figure
	requested   []workload.Figure // the user named them, so every layout keeps them
}

// These counts are shown like metrics.
const (
	succeededCount workload.Figure = "succeeded"
	failedCount    workload.Figure = "failed"
)

func measurementsOf(l *comparison.Workload, notes *footnotes) measurements {
	m := measurements{Workload: l, notes: notes, primary: workload.Figure(l.Primary().Name)}
	if m.primary.OfFaults() || m.primary == workload.FigurePerThread {
		m.primary = workload.FigureThroughput
	}
	for i, key := range l.Keys {
		differs := func(s *comparison.Series) bool { return s.Values[i] != l.Series[0].Values[i] }
		switch {
		case !slices.ContainsFunc(l.Series, differs):
		case condition.IsAxis(key):
			m.axes = append(m.axes, key)
		default:
			m.sides = append(m.sides, key)
		}
	}
	setup := selection.LabelPrefix + selection.SetupLabel
	names := without(m.sides, func(key string) bool { return key != "store" && key != setup })
	count := func(keys []string) int { return len(selection.GroupBy(l.Runs, keys...)) }
	if slices.Contains(names, setup) && count(names) == count(m.sides) {
		m.sides = names // the name of a setup stands for its settings
	}
	m.lines = linesOf(l, !m.countsRequests())
	return m
}

// linesOf returns the operations that the primary metrics cover. With `totals`, a mixed phase begins with its total.
func linesOf(l *comparison.Workload, totals bool) (lines []comparison.Part) {
	operations := map[comparison.Part]int{}
	for _, part := range l.Executed() {
		operations[totalOf(part)]++
	}
	for _, part := range l.Answering() {
		total := totalOf(part)
		if operations[total] > 1 && totals {
			delete(operations, total)
			total.Name = strings.TrimSpace(phrase.If(len(l.Phases) > 1, part.Phase+" ") + part.Group)
			total.Name = strings.TrimSpace(total.Name + " all")
			lines = append(lines, total)
		}
		if operations[total] == 1 && slices.Equal(l.Phases, []string{finding.Writes, finding.Reads}) && len(l.Parts) == 2 {
			part.Name = part.Phase
		}
		lines = append(lines, part)
	}
	return lines
}

func totalOf(p comparison.Part) comparison.Part {
	return comparison.Part{Phase: p.Phase, Group: p.Group}
}

// countsRequests reports whether counts replace the throughput, which says little about a fault at a fixed rate.
func (m measurements) countsRequests() bool {
	return len(m.Faults) > 0 && m.Answers.Has(workload.FigureOffered) && m.primary != workload.FigureThroughput
}

// failed counts the failed requests of all measured operations, including those without a line.
func (m measurements) failed() (n int64) {
	for _, r := range m.Rows {
		n += r.Errors
	}
	return n
}

// figures returns all columns, the main ones, and those that even the narrowest table keeps.
func (m measurements) figures() (all, main, least []workload.Figure) {
	add := func(f workload.Figure, wanted bool) {
		if wanted && !f.OfFaults() && !slices.Contains(all, f) {
			all = append(all, f)
		}
	}
	rateIsStated := (m.countsRequests() || slices.Contains(m.axes, selection.ParamPrefix+"rate")) && !m.Grouped()
	add(workload.FigureRate, m.Answers.Has(workload.FigureRate))
	add(workload.FigureOffered, m.Answers.Has(workload.FigureOffered) && !rateIsStated)
	add(succeededCount, m.countsRequests())
	add(workload.FigureThroughput, !m.countsRequests())
	add(workload.FigurePerThread, m.Answers.Has(workload.FigurePerThread))
	add(failedCount, m.failed() > 0 || m.countsRequests())
	add(workload.FigureP50, true)
	add(workload.FigureP90, m.Answers.Has(workload.FigureP90))
	add(workload.FigureP99, true)
	for _, f := range m.Answers.Figures {
		add(f, !comparison.OfGroups(f))
	}
	add(m.primary, true)
	add(workload.FigureMax, len(m.Series) == 1 && len(m.Faults) == 0 && all[len(all)-1].OfLatency())
	for _, f := range m.requested {
		higher := slices.IndexFunc(all, func(other workload.Figure) bool { return metric.Of(other).Percent > metric.Of(f).Percent })
		if higher >= 0 && metric.Of(f).Percent > 0 && !slices.Contains(all, f) {
			all = slices.Insert(all, higher, f)
		}
		add(f, true)
	}
	spare := func(f workload.Figure) bool {
		return f.OfLatency() && f != m.primary && !slices.Contains(m.requested, f)
	}
	main = without(all, func(f workload.Figure) bool { return spare(f) && f != workload.FigureP99 })
	return all, main, without(all, spare)
}

func without[T any](all []T, omitted func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), omitted)
}

// estimate returns a value, and whether the line has such a value at all. The first line of a phase has its metrics.
func (m measurements) estimate(s *comparison.Series, line int, f workload.Figure) (_ stats.Estimate, applies bool) {
	part := m.lines[line]
	o := s.Operation(part)
	switch {
	case f == workload.FigureThroughput && part.Op == "":
		return s.Answer(f, part), true
	case f == workload.FigurePerThread && part.Op == "":
		return divideByThreads(s.Load(part).Throughput, s), part.Group == ""
	case f == workload.FigureOffered:
		return s.Answer(f, part), line == 0 || totalOf(m.lines[line-1]) != totalOf(part)
	case f.OfPhase() && f != workload.FigureThroughput && f != workload.FigurePerThread:
		return s.Answer(f, part), line == 0 || m.lines[line-1].Phase != part.Phase
	case o == nil:
		return stats.Estimate{}, part.Op != ""
	case f == workload.FigureThroughput:
		return o.Throughput, true
	case f == succeededCount:
		return stats.Estimate{N: 1, Value: float64(o.Ops)}, true
	case f == failedCount:
		return stats.Estimate{N: 1, Value: float64(o.Errors)}, true
	}
	return s.Answer(f, part), true
}

// cell formats a value. That of the primary metric is followed by its confidence interval and its marks.
func (m measurements) cell(s *comparison.Series, line int, f workload.Figure) (value, suffix string) {
	e, applies := m.estimate(s, line, f)
	switch {
	case !applies:
		return "", ""
	case e.N > 0 && (f == succeededCount || f == failedCount):
		return format.Integer(int64(e.Value)), ""
	}
	value, interval := metricCells(f, e)
	if f != m.primary {
		return value, ""
	}
	return value, strings.TrimSpace(interval + " " + m.notes.marksOf(m.Workload, m.lines[line:line+1], s.Name))
}

// lacksLatency reports whether a measured operation succeeded too rarely for one of some percentiles.
func (m measurements) lacksLatency(figures []workload.Figure) bool {
	for _, s := range m.Series {
		for _, part := range m.lines {
			o := s.Operation(part)
			lacks := func(f workload.Figure) bool { return f.OfLatency() && s.Answer(f, part).N == 0 }
			if o != nil && o.Latency != nil && o.Rows[0].Origin == nil && slices.ContainsFunc(figures, lacks) {
				return true
			}
		}
	}
	return false
}

// ratio divides the primary metric of a series by that of another.
func (m measurements) ratio(s, base *comparison.Series, line int) string {
	own, applies := m.estimate(s, line, m.primary)
	other, _ := m.estimate(base, line, m.primary)
	ratio := finding.Ratio{Value: own.Value / other.Value}
	if !applies || own.N == 0 || other.N == 0 || own.AtLeast || other.AtLeast || !ratio.Known() {
		return phrase.If(applies, "–")
	}
	return format.Number(ratio.Value)
}

// name names a series by some of its keys.
func (m measurements) name(s *comparison.Series, keys ...string) string {
	omitted := without(m.Keys, func(key string) bool { return slices.Contains(keys, key) })
	return condition.NameSeries(m.Workload, s, omitted...)
}

// nameCommon names in parentheses, after a space, the values that have no column because all series share them.
func (m measurements) nameCommon() string {
	keys := without(m.Keys, func(key string) bool { return selection.Varies(m.Runs, key) })
	name := selection.Name(keys, storename.Of(m.Runs).Values(keys, m.valuesOf(m.Series[0], keys)))
	return phrase.If(name != "", " ("+name+")")
}

func (m measurements) varied() []string { return slices.Concat(m.axes, m.sides) }

func (m measurements) valuesOf(s *comparison.Series, keys []string) (values []string) {
	for _, key := range keys {
		values = append(values, s.Values[slices.Index(m.Keys, key)])
	}
	return values
}

// points groups the series by their values on the axes.
func (m measurements) points() (all [][]*comparison.Series) {
	order := func(a, b *comparison.Series) int {
		return m.Order(m.axes, m.valuesOf(a, m.axes), m.valuesOf(b, m.axes))
	}
	for _, s := range slices.SortedStableFunc(slices.Values(m.Series), order) {
		if len(all) == 0 || order(all[len(all)-1][0], s) != 0 {
			all = append(all, nil)
		}
		all[len(all)-1] = append(all[len(all)-1], s)
	}
	return all
}

// ranges states the lowest and the highest value of the primary metric, for the first few lines.
func (m measurements) ranges() (sentences []string) {
	const most = 3
	for line, part := range m.lines[:min(len(m.lines), most)] {
		of := func(s *comparison.Series) stats.Estimate {
			e, applies := m.estimate(s, line, m.primary)
			if !applies {
				return stats.Estimate{}
			}
			return e
		}
		quote := func(s *comparison.Series) string {
			value, _ := metricCells(m.primary, of(s))
			return value + phrase.If(metric.Of(m.primary).Additive, "/s") + " (" + m.name(s, m.varied()...) + ")"
		}
		known := without(m.Series, func(s *comparison.Series) bool { return of(s).N == 0 })
		slices.SortStableFunc(known, func(a, b *comparison.Series) int { return cmp.Compare(of(a).Value, of(b).Value) })
		if len(known) > 1 {
			subject := "The " + metric.Of(m.primary).Phrasing().Noun + " of " + part.Name + phrase.If(part.Op == "", " operations")
			sentences = append(sentences, subject+" ranges from "+quote(known[0])+" to "+quote(known[len(known)-1])+".")
		}
	}
	return sentences
}

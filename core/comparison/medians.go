package comparison

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/internal/metric"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
)

// result is a median that a sentence may quote.
type result struct {
	name string // what distinguishes it from the other results
	stats.Estimate
}

// results returns one median of a metric per series, as in the workload's result tables. If a
// series spans several sides, as in a comparison by experiment, results returns one median
// per side.
func (s *Summary) results(l *Workload, f workload.Figure) []result {
	if len(s.Ranking) > 0 && s.splitsSeries() {
		return s.resultsOfSides(f)
	}
	parts, shortName := l.ResultsOf(f), l.shortNames()
	var all []result
	for _, series := range l.Series {
		name := shortName(series)
		for _, part := range parts {
			if e := series.Answer(f, part); e.N > 0 || f.OfFaults() && series.Fault(part) != nil {
				all = append(all, result{joinNames(name, nameIf(len(parts) > 1 || !f.OfPhase() && !f.OfFaults(), part.Name)), e})
			}
		}
	}
	return all
}

// shortNames returns a function that names a series by the keys in which the series differ.
func (l *Workload) shortNames() func(*Series) string {
	varies := make([]bool, len(l.Keys))
	for _, s := range l.Series {
		for i, value := range s.Values {
			varies[i] = varies[i] || value != l.Series[0].Values[i]
		}
	}
	return func(s *Series) string {
		values := make([]string, len(l.Keys))
		for i, value := range s.Values {
			values[i] = nameIf(varies[i], value)
		}
		return selection.Name(l.Keys, values)
	}
}

// splitsSeries reports whether some series has runs on several sides.
func (s *Summary) splitsSeries() bool {
	sideOf := map[int]*Side{}
	for _, side := range s.Differences.Sides {
		for _, r := range side.runs {
			if other := sideOf[r.group]; other != nil && other != side {
				return true
			}
			sideOf[r.group] = side
		}
	}
	return false
}

func (s *Summary) resultsOfSides(f workload.Figure) []result {
	t := s.Differences.table(string(f))
	if t == nil {
		return nil
	}
	rows := slices.DeleteFunc(slices.Clone(t.Rows), func(row *Cells) bool { return !t.fault && !row.Cells[1].Primary })
	several := slices.ContainsFunc(rows, func(row *Cells) bool { return row.Name != rows[0].Name })
	var all []result
	for _, row := range rows {
		for side, cell := range row.Cells {
			if cell.ran {
				all = append(all, result{joinNames(s.Differences.Label(side), selection.Name(s.Keys, row.Values), nameIf(several, row.Name)), cell.Estimate})
			}
		}
	}
	return all
}

func nameIf(needed bool, name string) string {
	if !needed {
		return ""
	}
	return name
}

func joinNames(names ...string) string {
	return strings.Join(slices.DeleteFunc(names, func(name string) bool { return name == "" }), ", ")
}

// quote lists a few results, or gives the range of many.
func quote(results []result, f workload.Figure) string {
	write := func(r result) string {
		switch unit := metric.Of(f).Unit; {
		case f == workload.FigureRate && r.Value == 0:
			return "none"
		case unit == metric.PerSecond:
			return nameIf(r.AtLeast, "at least ") + unit.Format(r.Value) + "/s"
		default:
			return unit.Format(r.Value)
		}
	}
	measured := slices.DeleteFunc(slices.Clone(results), func(r result) bool { return r.N == 0 })
	slices.SortStableFunc(measured, func(a, b result) int { return metricOf(f).order(a.Value, b.Value) })
	missing := "unknown"
	if f == workload.FigureOutage {
		missing = "longer than the rest of the phase"
	}
	if len(measured) == 0 {
		return missing
	}
	if len(results) > mostNamed || len(results) > 1 && strings.Contains(results[0].name, ",") {
		best, worst := measured[0], measured[len(measured)-1]
		text := fmt.Sprintf("between %s (%s) and %s (%s)", write(best), best.name, write(worst), worst.name)
		if best.AtLeast && write(best) == write(worst) {
			text = write(best) + " in " + format.Count(len(measured), "case")
		}
		if n := len(results) - len(measured); n > 0 {
			text += ", and " + missing + " in " + format.Count(n, "case")
		}
		return text
	}
	var texts []string
	for _, r := range measured {
		texts = append(texts, write(r)+nameIf(r.name != "", " for "+r.name))
	}
	without := unmeasured(results)
	switch {
	case len(without) == 0:
		return list(texts)
	case f == workload.FigureOutage:
		return list(texts) + ", while " + list(without) + " had not resumed writes when the phase ended"
	}
	return list(append(texts, missing+" for "+list(without)))
}

// unmeasured names the results that have no value.
func unmeasured(results []result) (names []string) {
	for _, r := range results {
		if r.N == 0 {
			names = append(names, r.name)
		}
	}
	return names
}

// faultWords describes a fault such as kill:leader in words that can follow "after" in a
// sentence.
func faultWords(fault string) string {
	action, target, _ := strings.Cut(fault, ":")
	verb := map[string]string{"kill": "killing", "stop": "stopping", "pause": "pausing", "partition": "partitioning"}[action]
	object := map[string]string{"leader": "the leader", "follower": "a follower", "all": "all nodes"}[target]
	if verb == "" || object == "" {
		return "the fault " + fault
	}
	return verb + " " + object
}

// lead returns the sentence that opens the summary of a workload with faults or a rate
// search, without its full stop. It returns "" for other workloads.
func (s *Summary) lead(l *Workload) string {
	if periods := s.periods(l); periods != "" {
		return periods
	}
	if outages := s.results(l, workload.FigureOutage); len(outages) > 0 && !l.AboutAnomalies() {
		fault := "a fault"
		if !slices.ContainsFunc(l.Faults, func(p Part) bool { return p.Op != l.Faults[0].Op }) {
			fault = faultWords(l.Faults[0].Op)
		}
		text := fmt.Sprintf("The outage after %s is %s", fault, quote(outages, workload.FigureOutage))
		if len(l.AnsweringOf(workload.FigureRecovery)) == 0 {
			return text
		}
		return text + "; " + recoveryRange(s.results(l, workload.FigureRecovery))
	}
	if s.Metric.Name == string(workload.FigureRate) {
		return fmt.Sprintf("The highest rate that meets %s is %s", cmp.Or(l.Bound, "the latency target"), quote(s.results(l, workload.FigureRate), workload.FigureRate))
	}
	return ""
}

// unrecovered returns a clause that names the setups whose outage did not end, or "". Such
// setups have no rank.
func (s *Summary) unrecovered(l *Workload) string {
	if !s.Metric.fault {
		return ""
	}
	switch names := unmeasured(s.results(l, workload.FigureOutage)); {
	case len(names) == 0:
		return ""
	case len(names) > mostNamed || len(names) > 1 && strings.Contains(names[0], ","):
		return "; no recovery within the run in " + format.Count(len(names), "case")
	default:
		return "; " + list(names) + " did not recover within the run"
	}
}

// recoveryRange gives the range of recovery times in a clause.
func recoveryRange(results []result) string {
	var times []float64
	for _, r := range results {
		if r.N > 0 {
			times = append(times, r.Value)
		}
	}
	if len(times) == 0 {
		return "throughput was not seen to recover"
	}
	text := "throughput recovers in " + metric.Nanoseconds.Format(slices.Min(times))
	if slices.Max(times) > slices.Min(times) {
		text += " to " + metric.Nanoseconds.Format(slices.Max(times))
	}
	switch without := unmeasured(results); {
	case len(without) == 1 && !strings.Contains(without[0], ","):
		text += ", except for " + without[0]
	case len(without) > 0:
		text += ", except in " + format.Count(len(without), "case")
	}
	return text
}

// describe writes the sentences of a summary that ranks nothing.
func (s *Summary) describe(l *Workload, lostNodes bool) {
	text := s.lead(l)
	if text == "" {
		f, noun := l.primaryFigure(), s.Metric.noun()
		switch f {
		case workload.FigurePerThread:
			noun += " per thread"
		case workload.FigureThroughput:
			noun = "total " + noun
		}
		text = fmt.Sprintf("The %s is %s", noun, quote(s.results(l, f), f))
	}
	if len(l.Series) == 1 {
		text = l.Series[0].Name + ": " + strings.ToLower(text[:1]) + text[1:]
	}
	s.Headline, s.Brief = text, text+"."
	switch {
	case s.Differences == nil:
		s.Sentences = []string{fmt.Sprintf("%s (%s).", text, nameIf(l.Compared > 1, "median of ")+format.Count(l.Compared, "run"))}
	case lostNodes:
		s.Sentences = []string{text + ".", "Nothing is ranked, because some runs lost a node."}
	case s.Differences.betweenLoads():
		s.Sentences = []string{text + ".", "Nothing is ranked, because the series have different offered loads."}
	default:
		s.Sentences = []string{text + ".", fmt.Sprintf("Nothing is ranked, because no two setups have a comparable %s.", s.Metric.noun())}
	}
	if promises := selection.ValuesOf(l.Runs, promiseWords); len(promises) == 1 {
		s.Guarantees = "Guarantees: " + promises[0] + "."
	} else {
		s.Guarantees = "The setups have different guarantees."
	}
}

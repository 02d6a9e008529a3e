package report

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/metric"
)

// setupValues holds the numbers of the table that shows every setup. setuptable.go arranges them.
type setupValues struct {
	finding.Setups
	summary *comparison.Summary
	stores  []int             // in alphabetical order, which no result can change
	figures []workload.Figure // throughput and latency, as far as they were measured
	lines   []setupLine
	series  map[string]*comparison.Series
	runs    []int // of each series
	notes   *footnotes
}

// setupLine is one operation of one setup, or a total.
type setupLine struct {
	setup   *finding.Setup
	name    string
	result  *finding.SetupResult // nil unless the line has the primary metric
	figures []workload.Figure    // those that apply
	parts   []comparison.Part
}

// setupValuesOf returns nil unless the summary compares setups.
func setupValuesOf(s *comparison.Summary, notes *footnotes) *setupValues {
	claim, is := finding.Of(s).Claim.(finding.Setups)
	if !is {
		return nil
	}
	v := &setupValues{Setups: claim, summary: s, series: map[string]*comparison.Series{}, notes: notes}
	for store := range claim.Stores {
		v.stores = append(v.stores, store)
	}
	slices.SortFunc(v.stores, func(a, b int) int { return strings.Compare(claim.Stores[a], claim.Stores[b]) })
	l := s.Differences.Workload
	v.figures = []workload.Figure{workload.FigureThroughput}
	if claim.PerThread {
		v.figures = append(v.figures, workload.FigurePerThread)
	}
	for _, f := range slices.Concat([]workload.Figure{workload.FigureP50, workload.FigureP99}, l.Answers.Figures) {
		if (f.OfLatency() || f == v.primary()) && !slices.Contains(v.figures, f) {
			v.figures = append(v.figures, f)
		}
	}
	for _, one := range l.Series {
		v.series[one.Name] = one
		v.runs = append(v.runs, one.Runs)
	}
	for i := range claim.All {
		v.addResults(&claim.All[i])
	}
	if claim.MainSetup().SplitsWritesAndReads() { // each operation then reads as one curve
		order := []string{finding.Writes, finding.Reads}
		slices.SortStableFunc(v.lines, func(a, b setupLine) int { return slices.Index(order, a.name) - slices.Index(order, b.name) })
	}
	slices.SortStableFunc(v.lines, func(a, b setupLine) int { return a.setup.Connections - b.setup.Connections })
	v.figures = slices.DeleteFunc(v.figures, func(f workload.Figure) bool { return len(v.measured(v.lines, f)) == 0 })
	return v
}

func (v *setupValues) primary() workload.Figure { return workload.Figure(v.summary.Metric.Name) }

// estimate returns a store's value, and whether the line has such a value at all.
func (v *setupValues) estimate(line setupLine, store int, f workload.Figure) (_ stats.Estimate, applies bool) {
	s := v.series[line.setup.Series[store]]
	switch {
	case f == workload.FigurePerThread && v.PerThread:
		total, applies := v.estimate(line, store, workload.FigureThroughput)
		return divideByThreads(total, s), applies
	case f == v.primary() && line.result != nil:
		return line.result.Estimates[store], true
	case !slices.Contains(line.figures, f):
		return stats.Estimate{}, false
	}
	return highest(s, f, line.parts), true
}

// measured returns all known values of some figures.
func (v *setupValues) measured(lines []setupLine, figures ...workload.Figure) (known []stats.Estimate) {
	for _, line := range lines {
		for _, store := range v.stores {
			for _, f := range figures {
				e, _ := v.estimate(line, store, f)
				known = append(known, e)
			}
		}
	}
	return without(known, func(e stats.Estimate) bool { return e.N == 0 })
}

// mainFigures returns the throughputs, the primary metric and p99, or p50 if there is no p99.
func (v *setupValues) mainFigures() []workload.Figure {
	latency := workload.FigureP99
	if !slices.Contains(v.figures, latency) {
		latency = workload.FigureP50
	}
	return slices.DeleteFunc(slices.Clone(v.figures), func(f workload.Figure) bool {
		return f != workload.FigureThroughput && f != workload.FigurePerThread && f != v.primary() && f != latency
	})
}

// meanLine names the line that follows some operations with the one result that stands for all of them.
const meanLine = "mean"

// addResults gives each operation a line. A mixed phase has one more for its throughput.
func (v *setupValues) addResults(setup *finding.Setup) {
	add := func(name string, r *finding.SetupResult, figures []workload.Figure, operations ...finding.Operation) {
		line := setupLine{setup: setup, name: name, result: r, figures: figures}
		for _, op := range operations {
			line.parts = append(line.parts, comparison.Part{Phase: op.Phase, Op: op.Op})
		}
		if r != nil || len(v.measured([]setupLine{line}, figures...)) > 0 {
			v.lines = append(v.lines, line)
		}
	}
	l := v.summary.Differences.Workload
	throughput := v.figures[:1]
	latencies := slices.DeleteFunc(slices.Clone(v.figures[1:]), func(f workload.Figure) bool { return f == workload.FigurePerThread })
	for i := range setup.Results {
		r := &setup.Results[i]
		first := r.Operations[0]
		mixed := slices.ContainsFunc(l.Executed(), func(p comparison.Part) bool { return p.Phase == first.Phase && p.Op != first.Op })
		total := "all"
		if len(l.Phases) > 1 {
			total = first.Phase
		}
		switch byThroughput := metric.Of(v.primary()).Additive; {
		case r.Combined && v.notes != nil && v.notes.onlyMeans:
			add(meanLine, r, v.figures, r.Operations...)
		case r.Combined:
			for _, op := range r.Operations {
				add(op.Name, nil, v.figures, op)
			}
			add(meanLine, r, throughput, r.Operations...)
		case !mixed, byThroughput && len(r.Operations) == 1:
			add(first.Name, r, v.figures, first)
		case byThroughput:
			add(total, r, throughput, r.Operations...)
			for _, op := range r.Operations {
				add(op.Name, nil, latencies, op)
			}
		default:
			if i == 0 || setup.Results[i-1].Operations[0].Phase != first.Phase {
				add(total, nil, throughput, finding.Operation{Phase: first.Phase})
			}
			add(first.Name, r, latencies, first)
		}
	}
}

// divideByThreads divides the throughput of a series by its threads.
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

// highest returns the highest value of some parts of a series. It is unknown if any of them is.
func highest(s *comparison.Series, f workload.Figure, parts []comparison.Part) stats.Estimate {
	if s == nil {
		return stats.Estimate{}
	}
	all := make([]stats.Estimate, len(parts))
	for i, part := range parts {
		all[i] = s.Answer(f, part)
		if all[i].N == 0 {
			return stats.Estimate{}
		}
	}
	return slices.MaxFunc(all, func(a, b stats.Estimate) int { return cmp.Compare(a.Value, b.Value) })
}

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
	"github.com/benchctl/benchctl/internal/values/phrase"
)

// setupValues holds the numbers of the table that shows every setup. setuptable.go arranges them.
type setupValues struct {
	finding.Setups
	summary *comparison.Summary
	stores  []int             // in alphabetical order, which no result can change
	figures []workload.Figure // throughput and latency, as far as they were measured
	lines   []setupLine
	runs    []int // of each series
}

// setupLine is one operation of one setup, or a total.
type setupLine struct {
	setup  *finding.Setup
	name   string
	result *finding.SetupResult // nil unless the line has the primary metric
	values []lineValues         // by store
	marks  []string             // by store
}

// lineValues lacks the figures that do not apply to a line. A missing result has an empty estimate.
type lineValues map[workload.Figure]stats.Estimate

// setupValuesOf returns nil unless the summary compares setups.
func setupValuesOf(s *comparison.Summary, notes *footnotes) *setupValues {
	claim, is := finding.Of(s).Claim.(finding.Setups)
	if !is {
		return nil
	}
	v := &setupValues{Setups: claim, summary: s}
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
	series := map[string]*comparison.Series{}
	for _, one := range l.Series {
		series[one.Name] = one
		v.runs = append(v.runs, one.Runs)
	}
	for i := range claim.All {
		b := lineBuilder{setupValues: v, setup: &claim.All[i], series: series, notes: notes}
		b.addResults()
	}
	if claim.MainSetup().SplitsWritesAndReads() { // each operation then reads as one curve
		order := []string{finding.Writes, finding.Reads}
		slices.SortStableFunc(v.lines, func(a, b setupLine) int { return slices.Index(order, a.name) - slices.Index(order, b.name) })
	}
	slices.SortStableFunc(v.lines, func(a, b setupLine) int { return a.setup.Connections - b.setup.Connections })
	v.figures = slices.DeleteFunc(v.figures, func(f workload.Figure) bool { return !v.measured(f) })
	return v
}

func (v *setupValues) primary() workload.Figure { return workload.Figure(v.summary.Metric.Name) }

func (v *setupValues) measured(f workload.Figure) bool {
	return slices.ContainsFunc(v.lines, func(line setupLine) bool {
		return slices.ContainsFunc(line.values, func(values lineValues) bool { return values[f].N > 0 })
	})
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

// lineBuilder adds the lines of one setup.
type lineBuilder struct {
	*setupValues
	setup  *finding.Setup
	series map[string]*comparison.Series
	notes  *footnotes
}

// meanLine names the line that follows some operations with the one result that stands for all of them.
const meanLine = "mean"

// addResults gives each operation a line. A mixed phase has one more for its throughput.
func (b lineBuilder) addResults() {
	l := b.summary.Differences.Workload
	throughput := b.figures[:1]
	latencies := slices.DeleteFunc(slices.Clone(b.figures[1:]), func(f workload.Figure) bool { return f == workload.FigurePerThread })
	for i := range b.setup.Results {
		r := &b.setup.Results[i]
		first := r.Operations[0]
		mixed := slices.ContainsFunc(l.Executed(), func(p comparison.Part) bool { return p.Phase == first.Phase && p.Op != first.Op })
		total := "all"
		if len(l.Phases) > 1 {
			total = first.Phase
		}
		switch byThroughput := metric.Of(b.primary()).Additive; {
		case r.Combined && b.notes != nil && b.notes.onlyMeans:
			b.add(meanLine, r, b.figures, r.Operations...)
		case r.Combined:
			for _, op := range r.Operations {
				b.add(op.Name, nil, b.figures, op)
			}
			b.add(meanLine, r, throughput, r.Operations...)
		case !mixed, byThroughput && len(r.Operations) == 1:
			b.add(first.Name, r, b.figures, first)
		case byThroughput:
			b.add(total, r, throughput, r.Operations...)
			for _, op := range r.Operations {
				b.add(op.Name, nil, latencies, op)
			}
		default:
			if i == 0 || b.setup.Results[i-1].Operations[0].Phase != first.Phase {
				b.add(total, nil, throughput, finding.Operation{Phase: first.Phase})
			}
			b.add(first.Name, r, latencies, first)
		}
	}
}

// add adds a line, unless it has neither a result nor any value.
func (b lineBuilder) add(name string, r *finding.SetupResult, figures []workload.Figure, operations ...finding.Operation) {
	parts := make([]comparison.Part, len(operations))
	for i, op := range operations {
		parts[i] = comparison.Part{Phase: op.Phase, Op: op.Op}
	}
	line := setupLine{setup: b.setup, name: name, result: r}
	wanted := r != nil
	for store, series := range b.setup.Series {
		values := lineValues{}
		for _, f := range figures {
			values[f] = highest(b.series[series], f, parts)
			wanted = wanted || values[f].N > 0
		}
		if r != nil {
			values[b.primary()] = r.Estimates[store]
		}
		if total, applies := values[workload.FigureThroughput]; applies && b.PerThread {
			values[workload.FigurePerThread] = divideByThreads(total, b.series[series])
		}
		line.values = append(line.values, values)
		marks := b.notes.marksOf(b.summary.Differences.Workload, parts, series)
		line.marks = append(line.marks, phrase.If(series != "", marks))
	}
	if wanted {
		b.lines = append(b.lines, line)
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

package kinds

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/metric"
)

// setupValues gives a chart the same numbers as the table of setups.
type setupValues struct {
	l        *comparison.Workload
	bySeries map[string]storeResults // empty unless the summary compares setups
	combined []workload.Figure       // the metrics for which split has combined the operations
}

// storeResults holds the results of a setup, and the index of one store in them.
type storeResults struct {
	results  []finding.SetupResult
	store    int
	narrowed bool // the results omit some rounds of the series
}

// panelValues supplies the values of one panel.
type panelValues struct {
	operation string // empty if the panel covers all operations
	of        func(*comparison.Series) stats.Estimate
	parts     []comparison.Part // that each value is of, or is combined from
}

// addTargets draws the targets that apply to all parts behind the values.
func (v panelValues) addTargets(p *chart.Panel, l *comparison.Workload, of workload.Figure) {
	for _, limit := range placedLimits(l, of, v.parts) {
		if limit.places == nil {
			addTarget(p, limit)
		}
	}
}

func newSetupValues(l *comparison.Workload) *setupValues {
	l = summarized(l)
	v := &setupValues{l: l, bySeries: map[string]storeResults{}}
	v.use(setupsOf(l.Summarize()).All)
	return v
}

// use takes the values of some setups from their results.
func (v *setupValues) use(setups []finding.Setup) {
	for _, setup := range setups {
		for store, name := range setup.Series {
			v.bySeries[name] = storeResults{setup.Results, store, setup.OtherRounds != nil}
		}
	}
}

// resultWith returns the result that covers a part. A part without an operation stands for its phase.
func resultWith(results []finding.SetupResult, part comparison.Part) (finding.SetupResult, bool) {
	covers := func(op finding.Operation) bool { return op.Phase == part.Phase && (part.Op == "" || op.Op == part.Op) }
	for _, r := range results {
		if slices.ContainsFunc(r.Operations, covers) {
			return r, true
		}
	}
	return finding.SetupResult{}, false
}

func partsOfResult(r finding.SetupResult) (parts []comparison.Part) {
	for _, op := range r.Operations {
		parts = append(parts, comparison.Part{Phase: op.Phase, Op: op.Op})
	}
	return parts
}

func isThroughput(of workload.Figure) bool {
	return of == workload.FigureThroughput || of == workload.FigurePerThread
}

// split returns one panel if the operations agree in the setups of all the series. Otherwise each
// operation has a panel, because a line must not join values of different meanings.
func (v *setupValues) split(series []*comparison.Series, of workload.Figure) (panels []panelValues) {
	if len(series) == 0 {
		return nil
	}
	parts := v.l.ResultsOf(of)
	if isThroughput(of) {
		parts = v.l.ResultsOf(workload.FigureThroughput)
	}
	if (isThroughput(of) || of.OfLatency()) && !slices.ContainsFunc(series, v.disagrees) {
		v.combined = append(v.combined, of)
		combined := partsOfResult(v.bySeries[series[0].Name].results[0])
		return []panelValues{{parts: combined, of: func(s *comparison.Series) stats.Estimate { return v.overall(s, of) }}}
	}
	for _, part := range parts {
		panel := panelValues{of: func(s *comparison.Series) stats.Estimate { return v.ofPart(s, of, part) }}
		panel.parts = answered(of, part)
		if isThroughput(of) {
			panel.parts = answered(workload.FigureThroughput, part)
		}
		if len(parts) > 1 {
			panel.operation = part.Name
		}
		panels = append(panels, panel)
	}
	return panels
}

func (v *setupValues) disagrees(s *comparison.Series) bool {
	results := v.bySeries[s.Name].results
	return len(results) != 1 || !results[0].Combined
}

// overall returns the combined throughput, or the latency of the slowest operation. That latency is
// unknown if any operation's is.
func (v *setupValues) overall(s *comparison.Series, of workload.Figure) stats.Estimate {
	own := v.bySeries[s.Name]
	if isThroughput(of) {
		return throughputAs(of, own.results[0].Estimates[own.store], s)
	}
	var all []stats.Estimate
	for _, op := range own.results[0].Operations {
		e := s.Answer(of, comparison.Part{Phase: op.Phase, Op: op.Op})
		if e.N == 0 {
			return e
		}
		all = append(all, e)
	}
	return slices.MaxFunc(all, func(a, b stats.Estimate) int { return cmp.Compare(a.Value, b.Value) })
}

func (v *setupValues) ofPart(s *comparison.Series, of workload.Figure, part comparison.Part) stats.Estimate {
	own := v.bySeries[s.Name]
	if !isThroughput(of) {
		result, found := resultWith(own.results, part)
		if found && own.narrowed && string(of) == v.l.Primary().Name {
			return result.Estimates[own.store]
		}
		return answer(s, of, part)
	}
	total := s.Answer(workload.FigureThroughput, part)
	for _, r := range own.results { // a result omits the operations that are only background load
		if !r.Combined && r.Operations[0].Phase == part.Phase && isThroughput(workload.Figure(v.l.Primary().Name)) {
			total = r.Estimates[own.store]
		}
	}
	return throughputAs(of, total, s)
}

// throughputAs divides a total by the thread count if the metric is per thread.
func throughputAs(of workload.Figure, total stats.Estimate, s *comparison.Series) stats.Estimate {
	if of != workload.FigurePerThread {
		return total
	}
	threads := float64(s.Rows[0].Threads)
	total.Value /= threads
	total.Median /= threads
	total.Low, total.High = total.Low/threads, total.High/threads
	return total
}

// describe names the metrics, and says how the panels so far have treated the operations.
func (v *setupValues) describe(figures []workload.Figure) string {
	parts := v.l.Answering()
	text := topicOf(figures)
	if slices.Equal(figures, []workload.Figure{workload.FigureThroughput}) {
		text = "successful operations per second of all threads"
	}
	if slices.ContainsFunc(figures, workload.Figure.OfLatency) {
		text = strings.Replace(text, string(metric.Latency), "latency "+measuredFrom(v.l, parts), 1)
	}
	switch combination := v.combination(); {
	case len(parts) == 1:
		return text + " (" + parts[0].Name + ")"
	case combination != "":
		return text + " (" + combination + ", where they agree)"
	case len(parts) > 1 && len(v.l.Phases) == 1 && slices.ContainsFunc(figures, isThroughput):
		return text + " (the total throughput of " + listOperations(parts) + ")"
	}
	return text
}

// combination says how the panels so far have combined several operations, or returns "".
func (v *setupValues) combination() string {
	var methods []string
	if slices.ContainsFunc(v.combined, isThroughput) {
		methods = append(methods, "the mean throughput")
	}
	if slices.ContainsFunc(v.combined, workload.Figure.OfLatency) {
		methods = append(methods, "the worst latency")
	}
	parts := v.l.Answering()
	if len(methods) == 0 || len(parts) == 1 {
		return ""
	}
	return finding.List(methods) + " of " + listOperations(parts)
}

func listOperations(parts []comparison.Part) string {
	const mostNamed = 4
	if len(parts) > mostNamed {
		return "the operations"
	}
	var names []string
	for _, p := range parts {
		names = append(names, p.Name)
	}
	return finding.List(names)
}

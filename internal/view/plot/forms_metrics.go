package plot

import (
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file chooses the metrics that a chart has unless the user names others.

// primaryMetrics returns the metric that ranks the stores, and the workload's other `answers`.
func primaryMetrics(w *concluded.Workload, o Options) []workload.MetricName {
	if o.Brief {
		return briefMetrics(w, o)
	}
	figures := []workload.MetricName{leadingMetric(w, o)}
	for _, of := range answersOf(w) {
		configured := groupOf(of) == metric.Arrivals
		if of != figures[0] && !configured {
			figures = append(figures, of)
		}
	}
	return figures
}

// leadingMetric returns the primary metric, or the outage if the results open with that and no target leads.
func leadingMetric(w *concluded.Workload, o Options) workload.MetricName {
	switch {
	case o.Brief && w.AboutOutages() && !primaryOf(w)[0].OfFaults() && w.Lead.Figure == "":
		return workload.FigureOutage
	case o.Published && w.Answers.Has(workload.FigurePerThread):
		return workload.FigurePerThread
	}
	return primaryOf(w)[0]
}

const (
	maxBriefMetrics   = 3
	maxBriefLatencies = 2
)

// briefMetrics returns the leading metric, and the next of the workload's `answers`, the most important first.
// It omits the throughput that the workload prescribes, the latencies that have a slide of their own,
// and memory that an option sets.
func briefMetrics(w *concluded.Workload, o Options) []workload.MetricName {
	figures := []workload.MetricName{leadingMetric(w, o)}
	if figures[0] == workload.FigureOutage {
		figures = slices.Concat(figures, leadingPeriods(w), []workload.MetricName{workload.FigureRecovery})
	}
	// The latency of a recipe includes its wait for other threads, which no throughput shows.
	hasOwnSlide := setupsOf(w) != nil && isThroughput(primaryOf(w)[0]) && !slices.ContainsFunc(w.Answering(), isRecipe)
	maxLatencies := maxBriefLatencies
	if len(w.Answering()) == 1 {
		maxLatencies = maxBriefMetrics
	}
	closedLoop := func(p comparison.Part) bool { return !isOpenLoop(w, p) }
	prescribed := len(w.Faults) == 0 && !slices.ContainsFunc(w.Answering(), closedLoop)
	latencies := 0
	if figures[0].OfLatency() {
		latencies++
	}
	for _, of := range answersOf(w) {
		if of == workload.FigurePerThread {
			of = defaultThroughput(w, o)
		}
		switch {
		case slices.Contains(figures, of), groupOf(of) == metric.Arrivals, !w.Ranks(string(of)):
		case isThroughput(of) && (prescribed || slices.ContainsFunc(figures, isThroughput)):
		case !of.OfLatency():
			figures = append(figures, of)
		case latencies < maxLatencies && !hasOwnSlide:
			figures = append(figures, of)
			latencies++
		}
	}
	return figures[:min(len(figures), maxBriefMetrics)]
}

func isRecipe(p comparison.Part) bool {
	op, err := sample.ParseOp(p.Op)
	return err == nil && op.Recipe()
}

// leadingPeriods returns the metrics that describe the workload's planned actions, such as the stall of a defragmentation.
func leadingPeriods(w *concluded.Workload) (figures []workload.MetricName) {
	for _, m := range metric.Periods() {
		if slices.ContainsFunc(w.Runs, func(r *comparison.ComparedRun) bool { return slices.ContainsFunc(r.Faults, m.LeadsAfter) }) {
			figures = append(figures, workload.MetricName(m.Name))
		}
	}
	return figures
}

// defaultThroughput returns the total, unless the workload itself lists the throughput per
// thread. Published results are per thread.
func defaultThroughput(w *concluded.Workload, o Options) workload.MetricName {
	asked := w.Answers.Declared && w.Answers.Has(workload.FigurePerThread)
	known := !slices.Contains(selection.ValuesOf(w.Runs, "threads"), "") // an import may lack the thread count
	if known && (asked || o.Published) {
		return workload.FigurePerThread
	}
	return workload.FigureThroughput
}

// sweptMetrics returns the primary metric and the other `answers`, with the latencies together.
// If the only one is throughput per thread, it returns total throughput and p99 latency, which are more informative.
func sweptMetrics(w *concluded.Workload) (figures []workload.MetricName) {
	if onlyPerThread(w) {
		return []workload.MetricName{workload.FigureThroughput, workload.FigureP99}
	}
	var latencies []workload.MetricName
	panels := 0
	for _, of := range answersOf(w) {
		switch {
		case groupOf(of) == metric.Arrivals:
			continue // the offered rate is configured, not measured
		case of.OfLatency():
			latencies = append(latencies, of)
		default:
			figures = append(figures, of)
		}
		panels += len(partsOf(w, of))
	}
	if panels > maxPanels {
		latencies = keyLatencies(latencies)
	}
	primary := w.PrimaryFigure()
	all := slices.Concat(figures, latencies)
	if primary.OfLatency() {
		all = slices.Concat(latencies, figures)
	}
	return slices.Insert(slices.DeleteFunc(all, func(of workload.MetricName) bool { return of == primary }), 0, primary)
}

// maxPanels is the maximum number of panels in a row.
const maxPanels = 4

// keyLatencies picks the most informative latency metrics: p50 and p99, or else the first in
// the list.
func keyLatencies(latencies []workload.MetricName) []workload.MetricName {
	chosen := moreslices.Filter(latencies, func(f workload.MetricName) bool { return f == workload.FigureP50 || f == workload.FigureP99 })
	if len(chosen) == 0 {
		return latencies[:min(len(latencies), 1)]
	}
	return chosen
}

// lineLatencies returns the percentiles of a chart with lines.
func lineLatencies(w *concluded.Workload, parts []comparison.Part) []workload.MetricName {
	if needsMedian(w, parts) {
		return []workload.MetricName{workload.FigureP99, workload.FigureP50}
	}
	return []workload.MetricName{workload.FigureP99}
}

// needsMedian reports whether the median joins the p99: if both fit one row, if it ranks the stores or has a target, or if
// some series has too few samples for the p99.
func needsMedian(w *concluded.Workload, parts []comparison.Part) bool {
	lacksTail := func(s *comparison.Series) bool {
		return slices.ContainsFunc(parts, func(p comparison.Part) bool { return s.Operation(p) != nil && s.Answer(workload.FigureP99, p).N == 0 })
	}
	decides := primaryOf(w)[0] == workload.FigureP50 || len(placedLimits(w, workload.FigureP50, parts)) > 0
	return len(parts) == 1 || decides || slices.ContainsFunc(w.Series, lacksTail)
}

func hasFiniteValue(w *concluded.Workload, figures []workload.MetricName) bool {
	for _, of := range figures {
		for _, part := range partsOf(w, of) {
			if slices.ContainsFunc(w.Series, func(s *comparison.Series) bool { return answer(s, of, part).N > 0 && isFinite(answer(s, of, part)) }) {
				return true
			}
		}
	}
	return false
}

func isThroughput(of workload.MetricName) bool {
	return of == workload.FigureThroughput || of == workload.FigurePerThread
}

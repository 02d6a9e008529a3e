package plot

import (
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
)

// knownValues returns the values that were measured.
func knownValues(estimates chart.Estimates) (values []float64) {
	for _, e := range slices.Concat(estimates...) {
		if e.N > 0 && !math.IsNaN(e.Value) {
			values = append(values, e.Value)
		}
	}
	return values
}

// valuesIn returns a panel's values by series and x position.
func valuesIn(p chart.Panel) chart.Estimates {
	for _, m := range p.Marks {
		switch m := m.(type) {
		case chart.Lines:
			return m.Estimates
		case chart.Bars:
			return m.Estimates
		case chart.Trends:
			return m.Estimates
		case chart.Points:
			all := make(chart.Estimates, len(m.Series))
			for i, points := range m.Series {
				for _, p := range points {
					all[i] = append(all[i], p.Up)
				}
			}
			return all
		}
	}
	return nil
}

func formatNanoseconds(x float64) string { return format.Duration(time.Duration(x)) }

// definitionOf defines a metric as the workload's runs do, because only they know a plugin's own
// server metrics.
func definitionOf(w *concluded.Workload, f workload.MetricName) metric.Metric {
	of := metric.Of(f)
	if of.Server == nil {
		return of
	}
	for _, m := range w.Metrics() {
		if m.Name == of.Name {
			of.Label = m.Label()
			of.Help = m.Help
			of.Unit = m.Unit
			of.Better = m.Better
		}
	}
	return of
}

func groupOf(f workload.MetricName) metric.Group { return metric.Of(f).Group }

// withAllOperations widens the default `answers` of a workload, which single out an operation only to rank the stores.
func withAllOperations(w *concluded.Workload) *concluded.Workload {
	if w.Answers.Declared || len(w.Answers.Ops) == 0 || len(w.Answering()) == len(w.Parts) {
		return w
	}
	widened := w.Copy()
	widened.Answers.Ops = nil
	widened.Answers.Phases = nil
	if !w.Answers.Has(workload.FigureThroughput) {
		widened.Answers.Figures = slices.Concat([]workload.MetricName{workload.FigureThroughput}, w.Answers.Figures)
	}
	return widened
}

// answersOf returns the metrics that a chart of a workload has by default.
func answersOf(w *concluded.Workload) []workload.MetricName {
	return withAllOperations(w).Answers.Figures
}

// partsOf lists the phases, operations or faults that a primary metric applies to. Watch
// deliveries have no per-thread throughput.
func partsOf(w *concluded.Workload, of workload.MetricName) []comparison.Part {
	parts := withAllOperations(w).ResultsOf(of)
	if groupOf(of) == metric.PerThread {
		counted := w.Counted()
		parts = slices.DeleteFunc(parts, func(p comparison.Part) bool { return !slices.Contains(counted, p) })
	}
	return parts
}

// answer returns a series' estimate for a metric and part. N is 0 if there is nothing to draw,
// such as a percentile with too few samples or a search that found no rate. An outage or a recovery that
// never ended is [chart.Endless].
func answer(s *comparison.Series, f workload.MetricName, of comparison.Part) stats.Estimate {
	e := s.Answer(f, of)
	if groupOf(f) == metric.Search && e.Value == 0 {
		return stats.Estimate{}
	}
	if e.N == 0 && f.OfFaults() {
		e, _ = costOf(f).bar(s.Fault(of))
	}
	const year = 365 * 24 * time.Hour
	if f.OfFaults() && e.Max > float64(year) { // it stands for a repeat that never ended, and must not set the scale
		e.Max = math.Inf(1)
	}
	return e
}

func isFinite(e stats.Estimate) bool { return !math.IsInf(e.Value, 0) }

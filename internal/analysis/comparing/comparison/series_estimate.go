package comparison

import (
	"slices"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// Estimate summarises a metric over rows, with one row per run. Runs that share a reused cluster
// count as one repeat. The value is the geometric mean if the runs were paired, or repeated until a
// headline was decided, and otherwise the median.
func Estimate(rows []*Row, figure func(*Row) float64) stats.Estimate {
	values := moreslices.Map(rows, figure)
	var runs []*ComparedRun
	if slices.ContainsFunc(rows, onReusedCluster) {
		for _, r := range rows {
			runs = append(runs, r.ComparedRun)
		}
	}
	return averageOfRuns(values, runs, usesGeometricMean(rows))
}

// Combine returns the value of the metric for some rows, from the values of their runs.
func (m RunMetric) Combine(values []float64, reusing []*ComparedRun, rows []*Row) stats.Estimate {
	if !m.Definition().Maximum {
		return averageOfRuns(values, reusing, m.UsesGeometricMean(rows))
	}
	e := stats.Largest(values)
	e.N = len(IndependentValues(values, reusing))
	return e
}

// averageOfRuns averages the [IndependentValues] of some runs. The range is still that of the single runs.
func averageOfRuns(values []float64, runs []*ComparedRun, geometric bool) stats.Estimate {
	e := stats.Average(IndependentValues(values, runs), geometric)
	if e.N > 1 && e.N < len(values) {
		e.Min, e.Max = slices.Min(values), slices.Max(values)
	}
	return e
}

// UsesGeometricMean reports whether the metric's values in the rows are summarized by their geometric mean. That never
// holds for a metric that can be zero, endless or bounded by a search.
func (m RunMetric) UsesGeometricMean(rows []*Row) bool {
	if !usesGeometricMean(rows) {
		return false
	}
	switch m.Definition().Group {
	case metric.Throughput, metric.PerThread, metric.Latency, metric.ServiceTime, metric.Resources:
		return true
	}
	return false
}

// usesGeometricMean reports whether some runs are summarized by their geometric mean. The ratio of two
// sides that took turns is the geometric mean over the rounds, so a reader can then check it by
// division. The column `geometric` of the archive's view `results` is the same rule in SQL.
func usesGeometricMean(rows []*Row) bool {
	return !slices.ContainsFunc(rows, func(r *Row) bool {
		return r.ComparedRun == nil || r.Budget == 0 && (r.Setup == nil || !r.Setup.Paired)
	})
}

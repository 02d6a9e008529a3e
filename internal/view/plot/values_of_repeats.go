package plot

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload"
)

// repeats returns each run's value of a metric for one part.
func repeats(f workload.MetricName, of comparison.Part, rows []*comparison.Row) []float64 {
	rows = rowsOfPart(f, of, rows)
	var values []float64
	switch f {
	case workload.FigureThroughput:
		for _, total := range comparison.Totals(rows) {
			values = append(values, total.Throughput)
		}
	case workload.FigurePerThread:
		for _, r := range rows {
			values = append(values, r.PerThread())
		}
	default:
		if m, known := comparison.FindMetric(string(f)); known {
			values = m.Values(rows)
		}
	}
	return values
}

// rowsOfPart returns the rows that hold a metric's values for a part.
func rowsOfPart(f workload.MetricName, of comparison.Part, rows []*comparison.Row) []*comparison.Row {
	if f.OfFaults() {
		rows = comparison.FaultRowsOf(rows, of)
	}
	return moreslices.Filter(rows, func(r *comparison.Row) bool {
		inScope := r.Phase == of.Phase && (of.Group == "" || r.Group == of.Group)
		return inScope && (f.OfPhase() || r.Op == of.Op)
	})
}

func anyEstimate(of [][]stats.Estimate) bool {
	return slices.ContainsFunc(slices.Concat(of...), func(e stats.Estimate) bool { return e.N > 0 })
}

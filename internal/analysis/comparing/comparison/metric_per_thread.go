package comparison

import (
	"slices"

	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/workload"
)

// threadsUnknown reports whether any row was imported with an empty thread count.
func threadsUnknown(rows []*Row) bool {
	return slices.ContainsFunc(rows, func(r *Row) bool { return r.Threads == 0 && r.Origin != nil })
}

// estimatePerThread estimates the throughput per thread. It has no value without thread counts.
func estimatePerThread(rows []*Row) stats.Estimate {
	if threadsUnknown(rows) {
		return stats.Estimate{}
	}
	return Estimate(rows, (*Row).PerThread)
}

// withKnownThroughput replaces throughput per thread by total throughput in the primary metrics,
// if any row has no thread count.
func withKnownThroughput(answers workload.Answers, rows []*Row) workload.Answers {
	i := slices.Index(answers.Figures, workload.FigurePerThread)
	if i < 0 || !threadsUnknown(rows) {
		return answers
	}
	answers.Figures = slices.Concat(answers.Figures[:i], answers.Figures[i+1:])
	if !answers.Has(workload.FigureThroughput) {
		answers.Figures = slices.Insert(answers.Figures, i, workload.FigureThroughput)
	}
	return answers
}

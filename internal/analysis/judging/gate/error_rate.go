package gate

import (
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/model/metric"
)

// CountsRareEvents reports whether a few runs can hold all that matters about the metric.
func CountsRareEvents(m comparison.RunMetric) bool {
	return m.Name == metric.ErrorRate || metric.Of(m.Name).Aggregation == metric.Worst
}

// WeightedSum accumulates the mean of a metric over runs.
type WeightedSum struct{ sum, Weight float64 }

func (s WeightedSum) mean() float64 { return s.sum / max(s.Weight, 1) }

// Combined adds up the sums and their weights.
func Combined(sums []WeightedSum) (all WeightedSum) {
	for _, s := range sums {
		all.sum += s.sum
		all.Weight += s.Weight
	}
	return all
}

// SumOf adds up the known values of some rows. Error rates are weighted by their operations.
func SumOf(m comparison.RunMetric, rows []*comparison.Row) (s WeightedSum) {
	if m.Name == metric.ErrorRate {
		f := difference.CountFailures(rows)
		return WeightedSum{float64(f.Failed), float64(f.Total)}
	}
	m.Each(rows, func(_ int, value float64) {
		s.sum += value
		s.Weight++
	})
	return s
}

// PoolErrors returns the evidence about the means of two sides.
func PoolErrors(t comparison.Threshold, m comparison.RunMetric, baseline, candidate WeightedSum) judge.Pooled {
	return judge.Pooled{Limit: t.Limit(), Unit: m.Unit, Failures: m.Name == metric.ErrorRate, Baseline: baseline.mean(), Candidate: candidate.mean()}
}

package plot

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/choosing/question"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/workload"
)

// This file adds to a drawn value the results of listed experiments that are not pooled with it.

// valuesOf is like pooledValuesOf, but each whisker covers the valid results of all listed experiments.
func (b *builder) valuesOf(of workload.MetricName, part comparison.Part) panelValues {
	pooled := b.pooledValuesOf(of, part)
	v := pooled
	v.of = func(s *comparison.Series) stats.Estimate {
		e := pooled.of(s)
		for _, repeat := range b.unpooled[s] {
			own := pooled.of(repeat)
			if e.N > 0 && own.N > 0 && !pooled.marks(repeat).Has(comparison.Invalid) {
				e.Min = min(cmp.Or(e.Min, e.Value), cmp.Or(own.Min, own.Value))
				e.Max = max(e.Max, e.Value, own.Max, own.Value)
			}
		}
		return e
	}
	return v
}

// describeRange returns the range of a bar's listed experiments, or "" if they are all pooled.
func (b *builder) describeRange(v panelValues, s *comparison.Series) string {
	var results []question.Result
	for _, own := range append([]*comparison.Series{s}, b.unpooled[s]...) {
		if own == nil {
			continue
		}
		e := v.of(own)
		if e.N > 0 && isFinite(e) {
			invalid := marksOf(own, v.figure, v.part).Has(comparison.Invalid)
			results = append(results, resultBesideBar(definitionOf(b.workload, v.figure).Unit, e.Value, invalid))
		}
	}
	switch {
	case len(results) < 2:
		return ""
	case slices.ContainsFunc(results[1:], func(r question.Result) bool { return !r.Invalid }):
		return "range " + question.Range(results)
	}
	return "invalid repeat " + question.Range(results[1:])
}

// resultBesideBar rounds a result like the bar's own value, which could otherwise seem to lie outside its range.
func resultBesideBar(unit metric.Unit, value float64, invalid bool) question.Result {
	return question.Result{Text: LinearScale(unit).Unit.Label(value), Value: &value, Invalid: invalid}
}

// describeUnpooled returns the sentence that replaces the one on omitted runs, or "" if the chart still omits some.
func (b *builder) describeUnpooled() string {
	hasBars := slices.ContainsFunc(b.f.Panels, isBarPanel)
	if len(b.unpooled) == 0 || (!hasBars && !b.unpooled.HasRange()) {
		return ""
	}
	drawnRuns := len(b.workload.Runs) + len(b.unpooled.Runs())
	if drawnRuns < len(b.workload.Source.All.Runs) {
		return ""
	}
	return asSentence(b.unpooled.Describe())
}

package comparison

import (
	"math"
	"slices"
	"strconv"

	"gonum.org/v1/gonum/stat/distuv"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/workload"
)

// trueRanks returns the range of true percentiles in which a percentile of n samples lies in 95 %
// of runs. The true rank of the kth smallest sample has the distribution Beta(k, n-k+1).
func trueRanks(percent float64, n int64) (low, high float64) {
	const rounding = 1e-6
	k := math.Ceil(float64(n)*percent/100 - rounding)
	rank, tail := distuv.Beta{Alpha: k, Beta: float64(n) - k + 1}, (1-stats.Confidence)/2
	return 100 * rank.Quantile(tail), 100 * rank.Quantile(1-tail)
}

// sparseTails warns if a primary or requested percentile may have twice as many operations above
// it as its name says. The warning describes the lowest such percentile.
func sparseTails(w *Workload) []Caveat {
	const plenty = 10 // samples above a percentile, with which that cannot happen
	var affects []Affected
	var worst struct {
		metric  metric.Metric
		samples int64
		op      string
	}
	cases := 0
	for _, m := range w.Metrics() {
		of, requested := metric.Of(m.Name), slices.Contains(w.Requested, m.Name)
		if of.Percent == 0 || !requested && !w.Answers.Has(workload.MetricName(m.Name)) {
			continue
		}
		for _, s := range w.Series {
			for _, o := range s.Operations {
				n := int64(math.MaxInt64)
				for _, r := range o.Rows {
					if !statesLatency(r) { // otherwise the number of samples is unknown
						n = min(n, r.Ops)
					}
				}
				samplesAbove := float64(n) * (100 - of.Percent) / 100
				if samplesAbove >= plenty || !requested && !w.Answers.Of(o.Phase, o.Op) || len(m.Values(o.Rows)) == 0 {
					continue
				}
				if low, _ := trueRanks(of.Percent, n); 100-low <= 2*(100-of.Percent) {
					continue
				}
				cases++
				if cases == 1 || of.Percent < worst.metric.Percent || of.Percent == worst.metric.Percent && n < worst.samples {
					worst.metric, worst.samples, worst.op = of, n, o.Rows[0].Part().Label()
				}
				affects = append(affects, Affected{Series: s.Name, Phase: o.Phase, Group: o.Group, Op: o.Op})
			}
		}
	}
	if cases == 0 {
		return nil
	}
	decimals := 1
	if worst.metric.Percent > 99 {
		decimals = 2
	}
	name := func(percent float64) string { return "p" + strconv.FormatFloat(percent, 'f', decimals, 64) }
	low, high := trueRanks(worst.metric.Percent, worst.samples)
	return NewCaveat(warning.FewTailSamples.New(warning.String("percentile", worst.metric.Short), warning.Int("samples", worst.samples), warning.Ops(worst.op),
		warning.String("low", name(low)), warning.String("high", name(high)), warning.Int("cases", cases).If(cases > 1)), affects...)
}

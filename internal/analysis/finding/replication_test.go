package finding

import (
	"testing"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
)

func TestTheTitleOnReplicationHoldsForEveryStore(t *testing.T) {
	costs := func(operation string, ratios ...float64) SizeResults {
		r := SizeResults{Metric: metric.Of(metric.NodeCPU), Operation: operation}
		for _, ratio := range ratios {
			larger := stats.Estimate{}
			if ratio > 0 {
				larger = stats.Estimate{Value: 100 * ratio, N: 3}
			}
			r.Values = append(r.Values, []stats.Estimate{{Value: 100, N: 1}, larger})
		}
		return r
	}
	for name, c := range map[string]struct {
		writes, reads []float64
		want          string
	}{
		"the usual costs":            {[]float64{0.91, 1.6}, []float64{0.41, 0.52}, "More nodes spread the work of reads, but not of writes"},
		"one store spreads writes":   {[]float64{0.5, 1.6}, []float64{0.41, 0.52}, "More nodes spread the work of reads"},
		"one store's leader reads":   {[]float64{0.91, 1.6}, []float64{0.41, 1}, ReplicationQuestion},
		"a small gain in reads":      {[]float64{1, 1}, []float64{0.8, 0.8}, ReplicationQuestion},
		"one store's cost is absent": {[]float64{1, 0}, []float64{0.4, 0}, ReplicationQuestion},
	} {
		r := Replication{Results: []SizeResults{costs(AWrite, c.writes...), costs(ARead, c.reads...)}}
		if r.Title() != c.want {
			t.Errorf("%s: the title is %q, want %q", name, r.Title(), c.want)
		}
	}
}

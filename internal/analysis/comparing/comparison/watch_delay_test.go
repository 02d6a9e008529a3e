package comparison_test

import (
	"testing"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/workload"
)

func TestWatchDelaysOfOneComparisonHaveOneStart(t *testing.T) {
	const delay, service = 900, 100
	current := record.Summary{MeanNS: delay, P99NS: delay, ServiceMeanNS: service, ServiceP99NS: service}
	old := record.Summary{MeanNS: service, P99NS: service, ServiceMeanNS: service, ServiceP99NS: service}
	for name, c := range map[string]struct {
		other    record.Summary
		imported bool
		start    comparison.WatchStart
		want     int64 // the p99 of the current run
	}{
		"a current run":            {current, false, comparison.FromIntendedStart, delay},
		"an old run":               {old, false, comparison.FromAcknowledgement, service},
		"the export of an old run": {old, true, comparison.FromAcknowledgement, service},
		"another tool's result":    {record.Summary{P99NS: service}, true, comparison.FromIntendedStart, delay},
	} {
		for _, group := range []string{"", "pods"} {
			t.Run(name+"/"+group, func(t *testing.T) {
				records := []comparisontest.Record{comparisontest.NewRecord("a", 1, 1, "watch", 10), comparisontest.NewRecord("b", 1, 1, "watch", 10)}
				records[1].Imported = c.imported
				m := comparisontest.Measured(t, records)
				for i, s := range []record.Summary{current, c.other} {
					s.RunID = records[i].Run
					s.Group, s.Op = group, "watch"
					s.Ops = 1000
					m.Summaries[i] = s
				}
				compared, err := comparison.Aggregate(m)
				if err != nil {
					t.Fatal(err)
				}
				w := compared.Workloads[0]
				if got := w.Series[0].Rows[0].P99NS; got != c.want || w.WatchStart != c.start {
					t.Errorf("got %d from %s, want %d from %s", got, w.WatchStart, c.want, c.start)
				}
				w.Answers = workload.Answers{Figures: []workload.MetricName{workload.FigureP50, workload.FigureP99}, Ops: []sample.Op{sample.OpWatch}}
				if byMedian := w.Primary().Name == "p50"; group == "" && byMedian != (c.start == comparison.FromIntendedStart) {
					t.Errorf("the primary metric is %s", w.Primary().Name)
				}
				if w.OwnRows[0].P99NS != delay || m.Summaries[0].P99NS != delay {
					t.Error("the run has lost its own delay")
				}
			})
		}
	}
}

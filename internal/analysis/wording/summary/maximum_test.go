package summary_test

import (
	"math"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

// withMaxima returns paired runs of a store whose slowest requests took some milliseconds.
func withMaxima(store string, firstRun int64, maxima ...time.Duration) (all []comparisontest.Record) {
	for i, ms := range maxima {
		all = append(all, comparisontest.Record{
			Run: firstRun + int64(i), Experiment: 1, Position: int(firstRun) + i, Repeat: i, Paired: true, Store: store, Nodes: 1, Threads: 1,
			Phase: "load", Op: "set", Ops: 1000, Throughput: 1000, Max: ms * time.Millisecond,
		})
	}
	return all
}

func TestTheMaximumOfSeveralRunsIsTheLargest(t *testing.T) {
	e := comparisontest.Workload(t, withMaxima("s", 1, 10, 12, 5000)).Series[0].Operations[0].Latency.Max
	if e.Value != 5e9 || e.N != 3 || e.Known() || !e.Largest {
		t.Errorf("got %+v", e)
	}
	for _, thresholds := range [][]string{nil, {"max>+10%"}} {
		m := comparisontest.Measured(t, withMaxima("s", 1, 10, 12, 5000))
		found := false
		for _, line := range comparisontest.HistoryOf(t, m, difference.Criteria{Metrics: []string{"max"}}, thresholds...).Series[0].Lines {
			found = found || line.Metric.Name == "max" && line.Values[0] == 5e9
		}
		if !found {
			t.Errorf("a history with the thresholds %q lacks the largest value", thresholds)
		}
	}
}

func TestMaximaAreComparedByTheLargest(t *testing.T) {
	for _, c := range []struct {
		name    string
		maxima  []time.Duration
		effect  float64
		outcome finding.Outcome
	}{
		{"unchanged", []time.Duration{100, 101, 100, 101, 100, 101, 100, 101}, 0, finding.Equivalent},
		{"all slower", []time.Duration{200, 201, 203, 200, 202, 204, 200, 303}, 2, finding.Differs},
		{"one stall", []time.Duration{100, 101, 100, 101, 100, 101, 100, 5050}, 49, finding.Inconclusive},
		{"faster but for one run", []time.Duration{20, 21, 20, 21, 20, 21, 20, 202}, 1, finding.Inconclusive},
	} {
		t.Run(c.name, func(t *testing.T) {
			records := append(withMaxima("a", 1, 101, 100, 101, 100, 101, 100, 101, 100), withMaxima("b", 11, c.maxima...)...)
			m := comparisontest.Measured(t, records)
			m.Metrics = []string{"max"}
			compared, err := reader.Of(m)
			if err != nil {
				t.Fatal(err)
			}
			sides, err := difference.Criteria{Metrics: m.Metrics}.Split(compared, []string{"store"}, "a")
			if err != nil {
				t.Fatal(err)
			}
			for _, cell := range sides[0].Compared() {
				if cell.Table.Name != "max" {
					continue
				}
				if math.Abs(cell.Difference.Effect-c.effect) > 1e-9 || cell.Outcome != c.outcome {
					t.Errorf("got %+v, %s", cell.Difference, cell.Outcome)
				}
				return
			}
			t.Error("max was not compared")
		})
	}
}

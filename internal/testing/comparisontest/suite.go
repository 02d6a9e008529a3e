package comparisontest

import (
	"math"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// SuiteSetups are the nodes and threads of compare-stores. The last is the main setup.
var SuiteSetups = [][2]int{{1, 64}, {3, 1}, {3, 4}, {3, 16}, {3, 64}}

// The size of the synthetic suite.
const (
	SuiteRows  = 10 // the writes and then the reads of each setup
	RoundTakes = 100 * time.Second
)

// SuiteRecords returns the runs of the stores a and b, given the logarithm of b's lead by round and row.
func SuiteRecords(logs [][SuiteRows]float64) (records []Record) {
	for round, leads := range logs {
		for row, lead := range leads {
			setup := SuiteSetups[row/2]
			for store, name := range []string{"a", "b"} {
				records = append(records, Record{
					Run:        int64(1 + round*SuiteRows + row/2*2 + store),
					Experiment: 1,
					Repeat:     round,
					Started:    time.Unix(0, 0).Add(time.Duration(round) * RoundTakes),
					Paired:     true,
					Store:      name,
					Nodes:      setup[0],
					Threads:    setup[1],
					Phase:      []string{"writes", "reads"}[row%2],
					Op:         []string{"put", "get"}[row%2],
					Ops:        10_000,
					Throughput: 1000 * math.Exp(float64(store)*lead),
				})
			}
		}
	}
	return records
}

// SuiteWorkload compares the runs of an experiment whose budget holds some rounds.
func SuiteWorkload(t *testing.T, records []Record, rounds int) *concluded.Workload {
	t.Helper()
	m := Measured(t, records)
	m.Latency = false
	for i := range m.Runs {
		m.Runs[i].EndedAt = m.Runs[i].StartedAt.Add(RoundTakes)
	}
	RepeatUntilHeadline(&m, time.Duration(rounds)*RoundTakes, 10)
	c, err := concluded.OfRead(reader.Of(m))
	testenv.Must(t, err)
	return c.Workloads[0]
}

// RepeatUntilHeadline marks all runs as those of an experiment with a budget and a maximum of repeats.
func RepeatUntilHeadline(m *comparison.Measured, budget time.Duration, repeats int) {
	m.Designs = map[int64]comparison.RunDesign{}
	for _, r := range m.Runs {
		m.Designs[r.ID] = comparison.RunDesign{Adaptive: repeats, Budget: budget}
	}
}

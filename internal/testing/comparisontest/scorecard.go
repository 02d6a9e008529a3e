package comparisontest

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/scorecard"
	"github.com/benchctl/benchctl/internal/model/record"
)

// ScoredRuns collects the runs of a scorecard.
type ScoredRuns []Record

// Add adds six repeats whose throughput varies by about 1 %.
func (s *ScoredRuns) Add(workload, store string, throughput float64, change ...func(*Record)) {
	for repeat := range 6 {
		r := Record{Run: int64(len(*s) + 1), Repeat: repeat, Workload: workload, Store: store, Nodes: 3, Threads: 10, Connections: 1,
			Phase: "load", Op: "set", Ops: 1000, P99: time.Millisecond, Verified: record.Held,
			Throughput: throughput * (1 + float64((repeat+int(store[0]))%6-3)/400)}
		for _, f := range change {
			f(&r)
		}
		*s = append(*s, r)
	}
}

// DescribeRow describes the cells of the last row with this name.
func DescribeRow(t *testing.T, card *scorecard.Scorecard, name string) (cells string, row scorecard.Row) {
	t.Helper()
	for _, row := range slices.Backward(card.Rows) {
		if row.Name != name {
			continue
		}
		var words []string
		for _, c := range row.Cells {
			switch {
			case c.Invalid:
				words = append(words, "invalid")
			case c.Inconclusive:
				words = append(words, "inconclusive")
			case c.Tied:
				words = append(words, "tied")
			case c.Best:
				words = append(words, "best")
			case c.Incomparable != "":
				words = append(words, c.Incomparable)
			case c.Estimate.N > 0:
				words = append(words, "number")
			default:
				words = append(words, c.Text)
			}
		}
		return strings.Join(words, " | "), row
	}
	t.Fatalf("no row %q in %+v", name, card.Rows)
	return "", row
}

// WithFirstWorkload returns runs of another workload, because a scorecard needs two.
func WithFirstWorkload(stores ...string) (runs ScoredRuns) {
	for _, store := range stores {
		runs.Add("first", store, 50)
	}
	return runs
}

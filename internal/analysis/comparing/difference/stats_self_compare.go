package difference

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/stats"
)

// Alarms is the false positive rate of one metric in an A/A test, which compares the runs of one
// series with each other.
type Alarms struct {
	Workload string
	Series   string
	Phase    string
	Group    string // the client group
	Op       string
	Name     string // the operation's display name
	Metric   string
	Runs     int
	stats.Alarms
}

// splits is the number of random splits, enough to estimate the rate to within one or two
// percent.
const splits = 1000

// CompareWithSelf runs an A/A test on each series, with its runs in chronological order. It also returns
// the number of series that have too few runs.
func CompareWithSelf(c *comparison.Comparison) (all []Alarms, tooFew int) {
	for _, w := range c.Workloads {
		for _, s := range w.Series {
			if s.Runs < FewestForSelf {
				tooFew++
				continue
			}
			for _, m := range comparison.Metrics() {
				if !m.Phase && m.Always {
					all = append(all, alarms(w, s, m)...)
				}
			}
		}
	}
	return all, tooFew
}

// alarms compares the runs of a series with each other in one metric.
func alarms(w *comparison.Workload, s *comparison.Series, m comparison.RunMetric) (all []Alarms) {
	for _, part := range m.Parts(w) {
		o := s.Operation(part)
		if o == nil {
			continue
		}
		if repeats := valuesByStartTime(o.Rows, m); len(repeats) >= FewestForSelf {
			all = append(all, Alarms{w.Ref(), s.Name, part.Phase, part.Group, part.Op, part.Name, m.Name, len(repeats), stats.FalseAlarms(repeats, splits)})
		}
	}
	return all
}

// FewestForSelf is the minimum number of runs for an A/A test. With fewer, the two halves
// can never differ significantly.
const FewestForSelf = 2 * stats.FewestBlocks

// valuesByStartTime returns the rows' values of a metric, ordered by run start time.
func valuesByStartTime(rows []*comparison.Row, m comparison.RunMetric) []stats.Value {
	rows = slices.Clone(rows)
	slices.SortStableFunc(rows, func(a, b *comparison.Row) int { return a.StartedAt.Compare(b.StartedAt) })
	values, _ := m.Repeats(rows, func(*comparison.ComparedRun) int { return 0 })
	for i := range values {
		values[i].Block = i
	}
	return values
}

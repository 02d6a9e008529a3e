package timeseries

import (
	"cmp"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Group is some lines. Those of [Trends.Groups] have one metric and operation, and the same settings.
type Group []*Line

// Where returns the lines that meet a condition.
func (g Group) Where(keep func(*Line) bool) Group {
	return moreslices.Filter(g, keep)
}

// BySetup divides lines by their nodes, threads and settings.
func (g Group) BySetup() []Group {
	return selection.Partition(g, func(l *Line) history.Setup { return l.Setup })
}

// subject is the same for lines that can share a scale.
type subject struct {
	metric, settings string
	part             history.Part
	ratios           bool
}

func (l *Line) subject() subject { return subject{l.Metric.Name, l.Settings, l.Part, l.Ratios != nil} }

// LineOf returns the line that has a shift, or nil.
func (g Group) LineOf(s *history.Shift) *Line {
	i := slices.IndexFunc(g, func(l *Line) bool { return slices.Contains(l.Listed, s) })
	if i < 0 {
		return nil
	}
	return g[i]
}

// MostImportantFirst orders groups by the first change that they show, and then by the length of their history.
func (t *Trends) MostImportantFirst(a, b Group) int {
	return cmp.Or(cmp.Compare(t.rank(a), t.rank(b)), b.laterResults()-a.laterResults(), len(b)-len(a))
}

const unclaimed = math.MaxInt

// rank returns a lower number for a group that shows an earlier claim, or `unclaimed`. Each claim has two ranks: the
// first for a group with the shift that it states, and the second for a group with one of its other shifts.
func (t *Trends) rank(g Group) (rank int) {
	for _, e := range t.entries {
		for _, c := range e.Claims {
			if g.LineOf(c.Typical) != nil {
				return rank
			}
			if slices.ContainsFunc(c.Shifts, func(s *history.Shift) bool { return g.LineOf(s) != nil }) {
				return rank + 1
			}
			rank += 2
		}
	}
	return unclaimed
}

// laterResults counts the results after the first of each line.
func (g Group) laterResults() (n int) {
	for _, line := range g {
		n += max(line.results-1, 0)
	}
	return n
}

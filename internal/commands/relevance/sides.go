package relevance

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/results"
	"github.com/benchctl/benchctl/core/selection"
)

// EarlierSide returns the value that was measured first, if separate commands changed the option, variable or label
// that a query compares by. It returns "" if the baseline should stay: a gate's must not depend on dates.
func EarlierSide(q results.Query, r *results.Result) string {
	if len(q.By) != 1 || q.Versus != "" || len(q.Criteria.Thresholds) > 0 || len(r.Differences) == 0 {
		return ""
	}
	key := q.By[0]
	hasPrefix := func(prefix string) bool { return strings.HasPrefix(key, prefix) }
	if !slices.ContainsFunc([]string{selection.OptionPrefix, selection.EnvPrefix, selection.LabelPrefix}, hasPrefix) {
		return ""
	}
	used := r.Differences[0].Summarize().Differences
	if used == nil {
		return ""
	}
	sweeps := func(g selection.Group[*comparison.Run]) bool { return selection.Varies(g.Rows, key) }
	if slices.ContainsFunc(selection.GroupBy(used.Workload.Runs, "experiment"), sweeps) {
		return ""
	}
	first := slices.MinFunc(used.Workload.Runs, func(a, b *comparison.Run) int { return a.StartedAt.Compare(b.StartedAt) })
	name := cmp.Or(first.Value(key), "none")
	isNamed := func(s *comparison.Side) bool { return s.Name == name }
	lacks := func(d *comparison.Differences) bool { return !slices.ContainsFunc(d.Sides, isNamed) }
	if isNamed(r.Differences[0].Sides[0]) && isNamed(used.Sides[0]) || slices.ContainsFunc(r.Differences, lacks) {
		return ""
	}
	return name
}

// OmitUnused removes the runs that a conclusion leaves out from its tables of differences.
func OmitUnused(r *results.Result) {
	for i, d := range r.Differences {
		s := d.Summarize() // that of a gate uses all runs
		if s.Differences != nil && len(s.Differences.Workload.Runs) < len(d.Workload.Runs) {
			r.Differences[i] = s.Differences
		}
	}
}

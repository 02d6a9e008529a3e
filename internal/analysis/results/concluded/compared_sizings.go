package concluded

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
)

// ComparedSizings is the table of the sizings that are the sides of a workload.
type ComparedSizings struct {
	Workload string // its Ref
	Step     string // a phase with the stated load
	*history.ResultTable
}

// WithoutComparedSizings returns the comparison of the workloads that have no [ComparedSizings].
func (c *Comparison) WithoutComparedSizings() *Comparison {
	if len(c.ComparedSizings) == 0 {
		return c
	}
	isCompared := func(ref string) bool {
		return slices.ContainsFunc(c.ComparedSizings, func(s ComparedSizings) bool { return s.Workload == ref || s.ResultTable.Workload == ref })
	}
	_, rest := c.split(func(w *Workload) bool { return isCompared(w.Ref()) })
	rest = rest.Copy()
	rest.OverTime = nil
	for _, t := range c.OverTime {
		if !isCompared(t.Workload) {
			rest.OverTime = append(rest.OverTime, t)
		}
	}
	if rest.Verdict != nil && rest.Verdict.Sizing != nil && isCompared(rest.Verdict.Sizing.Workload) {
		rest.Verdict = nil
	}
	return rest
}

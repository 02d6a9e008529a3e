package verdict

import (
	"slices"
	"sync"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/analysis/judge"
	"github.com/benchctl/benchctl/internal/text/format"
)

// selected returns the results that the thresholds or targets must account for.
func (j Judgement) selected() (all []judge.Selected) {
	c := j.Comparison
	if c == nil {
		return nil
	}
	for _, caveat := range c.Corrupt {
		all = append(all, judge.Selected{Name: caveat.Message, Obstacle: gate.Unreadable})
	}
	if j.Gate == nil {
		return all
	}
	workloads := c.Unreconciled
	if workloads == nil {
		workloads = c.Workloads
	}
	current := map[int64]*comparison.Run{}
	for _, l := range c.Workloads {
		for _, r := range l.Runs {
			current[r.ID] = r
		}
	}
	unpaired := sync.OnceValue(func() *gate.UnpairedResults { return j.Gate.NewUnpairedResults(c.Workloads) })
	for _, l := range workloads {
		all = append(all, j.Gate.SelectedOf(l, current, unpaired)...)
	}
	return slices.Concat(j.Gate.SelfCompared(), all, j.Gate.Uncompared)
}

// noteSuperseded counts the selected runs that a gate, which may be nil, did not need.
func (v *Verdict) noteSuperseded(c *comparison.Comparison, g *gate.Gate) {
	superseded := -c.Compared
	for _, l := range c.Unreconciled {
		superseded += len(l.Runs)
	}
	if g != nil && superseded > 0 {
		v.Notes = append(v.Notes, "superseded by a newer experiment under the same conditions: "+format.Count(superseded, "run"))
	}
}

package verdict

import (
	"slices"
	"sync"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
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
	current := map[int64]*comparison.ComparedRun{}
	for _, w := range c.Workloads {
		for _, r := range w.Runs {
			current[r.ID] = r
		}
	}
	unpaired := sync.OnceValue(func() *gate.UnpairedResults { return j.Gate.NewUnpairedResults(c.Workloads) })
	for _, w := range workloads {
		all = append(all, j.Gate.SelectedOf(w, current, unpaired)...)
	}
	return slices.Concat(j.Gate.SelfCompared(), all, j.Gate.Uncompared)
}

// noteSuperseded counts the selected runs that a gate, which may be nil, did not need.
func (v *Verdict) noteSuperseded(c *comparison.Comparison, g *gate.Gate) {
	superseded := -c.Compared
	for _, w := range c.Unreconciled {
		superseded += len(w.Runs)
	}
	if g != nil && superseded > 0 {
		v.Notes = append(v.Notes, "superseded by a newer experiment under the same conditions: "+format.Count(superseded, "run"))
	}
}

func (j Judgement) skippedResults() []judge.Decision {
	if j.Gate == nil || j.Comparison == nil {
		return nil
	}
	var judged []*comparison.Row
	var thresholds []comparison.Threshold
	for _, t := range j.Gate.Tests {
		if !t.Threshold.Implied {
			thresholds = append(thresholds, t.Threshold)
		}
		for _, c := range t.Cells {
			judged = append(append(judged, c.RowsOf(0)...), c.RowsOf(c.Side)...)
		}
	}
	return gate.JudgeSkipped(j.Comparison.SelectedRuns, judged, thresholds, false)
}

// noteSkippedRows names the skipped results among the decisions of a gate.
func (v *Verdict) noteSkippedRows(decisions []judge.Decision) {
	var reasons []string
	for _, d := range decisions {
		if d.Rule == judge.SkippedByImport {
			reasons = append(reasons, d.Reason)
			v.NoteRemedies(d.Remedy)
		}
		if note := "not judged, and taken for unused: " + d.Reason; d.Rule == judge.UnusedOperation && !slices.Contains(v.Notes, note) {
			v.Notes = append(v.Notes, note)
		}
	}
	if len(reasons) > 0 {
		v.Obstacles = append(v.Obstacles, "not judged: "+format.JoinFew(reasons, "; "))
	}
}

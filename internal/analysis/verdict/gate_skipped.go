package verdict

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/analysis/judge"
)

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
		v.Obstacles = append(v.Obstacles, "not judged: "+comparison.JoinFew(reasons, "; "))
	}
}

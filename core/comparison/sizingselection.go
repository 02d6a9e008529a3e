package comparison

import (
	"slices"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/values/sizing"
)

// OfSizing reports whether a run belongs to a sizing experiment.
func (r *Run) OfSizing() bool { return r.Params[sizing.Param] != "" }

// WithCandidatesOf omits the candidates whose complete runs are all outside a selection. One that has no complete
// run stays, so that no claim passes over a cluster that failed. No selection hides a violation.
func (v *FinalVerdict) WithCandidatesOf(selected []*Run) *FinalVerdict {
	isComplete := func(r *targetRun) bool { return r.State == record.Complete }
	narrowed := *v.Sizing
	narrowed.Candidates = slices.DeleteFunc(slices.Clone(narrowed.Candidates), func(c *Candidate) bool {
		isOwn := func(r *Run) bool { return r.Experiment == v.Experiment && slices.Contains(c.Positions, r.Position) }
		return slices.ContainsFunc(c.runs, isComplete) && !slices.ContainsFunc(selected, isOwn)
	})
	if len(narrowed.Candidates) == len(v.Sizing.Candidates) || len(narrowed.Candidates) == 0 {
		return v
	}
	narrowed.Details = nil
	narrowed.describe()
	if !narrowed.LoadTooFar() && !slices.ContainsFunc(narrowed.Candidates, func(c *Candidate) bool { return c.MachineLimited }) {
		narrowed.Command = ""
	}
	verdict := narrowed.Verdict(narrowed.violated)
	verdict.Experiment = v.Experiment
	bySize := func(a, b *Candidate) int { return a.Nodes - b.Nodes }
	if slices.MinFunc(narrowed.Candidates, bySize).Nodes > slices.MinFunc(v.Sizing.Candidates, bySize).Nodes {
		narrowed.Recommendation = "" // it would call a larger cluster the smallest that passed
	}
	if len(verdict.Obstacles) > 0 {
		verdict.Notes = v.Notes // they say how to resume the experiment
	}
	return verdict
}

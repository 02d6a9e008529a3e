package verdict

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/sizing"
	"github.com/benchctl/benchctl/internal/analysis/targetcheck"
	"github.com/benchctl/benchctl/internal/model/record"
)

// WithCandidatesOf omits the candidates whose complete runs are all outside a selection. One that has no complete
// run stays, so that no claim passes over a cluster that failed. No selection hides a violation.
func (v *Verdict) WithCandidatesOf(selected []*comparison.Run) *Verdict {
	isComplete := func(r *targetcheck.Run) bool { return r.State == record.Complete }
	narrowed := *v.Sizing
	narrowed.Candidates = slices.DeleteFunc(slices.Clone(narrowed.Candidates), func(c *sizing.Candidate) bool {
		isOwn := func(r *comparison.Run) bool {
			return r.Experiment == v.Experiment && slices.Contains(c.Positions, r.Position)
		}
		return slices.ContainsFunc(c.Runs, isComplete) && !slices.ContainsFunc(selected, isOwn)
	})
	if len(narrowed.Candidates) == len(v.Sizing.Candidates) || len(narrowed.Candidates) == 0 {
		return v
	}
	narrowed.Details = nil
	narrowed.Describe()
	if !narrowed.LoadTooFar() && !slices.ContainsFunc(narrowed.Candidates, func(c *sizing.Candidate) bool { return c.MachineLimited }) {
		narrowed.Command = ""
	}
	verdict := OfSizing(&narrowed, narrowed.Violated)
	verdict.Experiment = v.Experiment
	bySize := func(a, b *sizing.Candidate) int { return a.Nodes - b.Nodes }
	if slices.MinFunc(narrowed.Candidates, bySize).Nodes > slices.MinFunc(v.Sizing.Candidates, bySize).Nodes {
		narrowed.Recommendation = "" // it would call a larger cluster the smallest that passed
	}
	if len(verdict.Obstacles) > 0 {
		verdict.Notes = v.Notes // they say how to resume the experiment
	}
	return verdict
}

package verdict

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/analysis/judging/search"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
)

// OfSizing returns the verdict of a sizing experiment, in which verification failed in `violated` runs.
// It is a pass if the experiment has ended and some candidate meets the targets.
func OfSizing(s *sizing.Sizing, violated int) *Verdict {
	s.Violated = violated
	attempts := Attempts{Violated: violated}
	for _, c := range s.Candidates {
		c.Failovers = finding.NewFailing(c.Failures())
	}
	for _, c := range s.Results() {
		if len(c.Needed(s.Measures, c.Unattempted)) > 0 {
			attempts.Missing++
		}
	}
	found := s.Finding()
	var each []judge.Status
	for _, c := range found.Candidates {
		each = append(each, c.Status)
	}
	tally := attempts.Tally()
	tally.Results = []judge.Decision{{Status: search.DecideHeadroom(each)}}
	found.Status = tally.Status()
	s.Recommendation = found.Recommendation()
	v := &Verdict{
		Status:    statuses[found.Status],
		Headline:  found.Headline(),
		Findings:  slices.Concat(s.WhoMeets(), s.StateNoFailover(), found.Limited(), s.FailoverFinding().Warnings()),
		Obstacles: Attempts{Violated: violated}.Obstacles(),
		Sizing:    s,
	}
	if s.LoadTooFar() {
		v.Findings = append(v.Findings, format.Capitalize(s.DistanceCause())+".")
	}
	for _, m := range s.Measures {
		v.Required = append(v.Required, m.Target)
	}
	if found.Status != judge.Passed { // the targets pass only together
		v.Missed = v.Required
	}
	if attempts.Missing > 0 {
		v.Obstacles = append(v.Obstacles, "more runs could change the result of "+format.Count(attempts.Missing, "candidate"))
	}
	for _, c := range s.Candidates {
		if len(c.Unusable) > 0 && !c.Violated {
			v.NoteRemedies(remedyForUnusable)
		}
		if c.ChangedHosts() {
			v.NoteRemedies(judge.ChangedHosts().Remedy)
		}
		for _, r := range slices.Concat(c.Stated().Deciding(), c.Failover) {
			if r.Result == sizing.StepTooClose && attempts.Missing == 0 {
				v.NoteRemedies(s.RemedyForTooClose(c))
			}
			if r.Result == sizing.StepNotJudged && (!r.SharedCores || s.Remote()) {
				v.NoteRemedies(r.Advice)
			}
		}
	}
	return v
}

// WithCandidatesOf omits the candidates whose complete runs are all outside a selection. One that has no complete
// run stays, so that no claim passes over a cluster that failed. No selection hides a violation.
func (v *Verdict) WithCandidatesOf(selected []*comparison.ComparedRun) *Verdict {
	isComplete := func(r *targetcheck.CheckedRun) bool { return r.State == record.Complete }
	narrowed := *v.Sizing
	narrowed.Candidates = moreslices.Filter(narrowed.Candidates, func(c *sizing.Candidate) bool {
		isOwn := func(r *comparison.ComparedRun) bool {
			return r.Experiment == v.Experiment && slices.Contains(c.Positions, r.Position)
		}
		return !slices.ContainsFunc(c.Runs, isComplete) || slices.ContainsFunc(selected, isOwn)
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

// OfCapacities returns the verdict on the searches of an experiment, in which verification
// failed in `violated` runs. It is a pass if every search has ended and a step of each has passed.
func OfCapacities(title string, all []*sizing.Capacity, violated int) *Verdict {
	attempts := Attempts{Violated: violated}
	v, tally := &Verdict{Capacities: all, Obstacles: attempts.Obstacles()}, attempts.Tally()
	for _, c := range all {
		tally.Results = append(tally.Results, judge.Decision{Status: c.Search().Status()})
	}
	v.Conclude(tally, finding.Verdict{Criterion: finding.ByCapacity, Title: title})
	return v
}

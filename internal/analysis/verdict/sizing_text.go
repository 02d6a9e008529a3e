package verdict

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/judge"
	"github.com/benchctl/benchctl/internal/analysis/search"
	"github.com/benchctl/benchctl/internal/analysis/sizing"
	"github.com/benchctl/benchctl/internal/text/format"
)

// OfSizing returns the verdict of a sizing experiment, in which verification failed in `violated` runs.
// It is a pass if the experiment has ended and some candidate meets the targets.
func OfSizing(s *sizing.Sizing, violated int) *Verdict {
	s.Violated = violated
	attempts := Attempts{Violated: violated}
	for _, c := range s.Candidates {
		c.Failovers = finding.NewFailing(c.Failures())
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
				v.NoteRemedies(s.RemedyForTooClose())
			}
			if r.Result == sizing.StepNotJudged && (!r.SharedCores || s.Remote()) {
				v.NoteRemedies(r.Advice)
			}
		}
	}
	return v
}

package bisect

import (
	"fmt"
	"math/bits"

	"github.com/benchctl/benchctl/internal/analysis/judging/culprit"
	"github.com/benchctl/benchctl/internal/text/format"
)

func (s *search) progress(format string, args ...any) {
	if s.request.Progress != nil {
		s.request.Progress(fmt.Sprintf(format, args...))
	}
}

func (s *search) status(text string) {
	if s.request.Status != nil {
		s.request.Status(text)
	}
}

// report prints the outcome of a step.
func (s *search) report(t *track, done culprit.Step, m *measurement) {
	r := t.Result()
	name := s.revisions[done.Revision].Short
	switch done.Kind {
	case culprit.Ends:
		state := "not yet known"
		switch {
		case r.Outcome == culprit.Range:
			state = "they differ"
		case r.Outcome == culprit.NoDifference:
			state = "no difference"
		case r.Reason != culprit.Unfinished:
			state = "inconclusive"
		}
		s.progress("ends: %s%s (%s)%s", state, changed(t.name, r.Ends), m, s.remaining(t))
	case culprit.Probe:
		s.progress("%s: %s (%s)%s", name, stateNames[r.Revisions[done.Revision].State], m, s.remaining(t))
	case culprit.Confirm:
		state := "not confirmed"
		if next, more := t.Next(); more && next.Kind == culprit.Confirm && next.Revision == done.Revision {
			state = "not yet known"
		} else if !more && r.Effect != nil && r.Reason != culprit.NotConfirmed {
			state = "confirmed"
		}
		s.progress("%s against %s: %s%s (%s)", name, s.revisions[done.Against[0]].Short, state, changed(t.name, r.Effect), m)
	}
}

// remaining says how much of the search is left.
func (s *search) remaining(t *track) string {
	r := t.Result()
	if r.Outcome != culprit.Range || r.Reason != culprit.Unfinished {
		return ""
	}
	suspects := r.Bad - r.Good
	return fmt.Sprintf("; %s, about %s left", format.Count(suspects, "suspect"), format.Count(halvings(suspects)+1, "step"))
}

// halvings returns the number of revisions to measure if each halves the suspects.
func halvings(suspects int) int { return bits.Len(uint(max(suspects, 1) - 1)) }

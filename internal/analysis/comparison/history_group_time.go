package comparison

import "github.com/benchctl/benchctl/internal/model/record"

// This file tells a history which time the rates of a run's client groups cover: see [record.Group.OwnTime].

// groupTimeRule returns the run's value of history.GroupTimeKey.
func (r *Run) groupTimeRule() string {
	for _, groups := range r.groups {
		switch {
		case len(groups) < 2:
		case groups[0].OwnTime:
			return "its own time"
		default:
			return "the whole phase"
		}
	}
	return ""
}

// groupTimes compares the times of the client groups within each phase of a run.
type groupTimes struct {
	phase             string
	shortest, longest float64
	apart             bool
}

// note takes the summaries of a run in the order of their phases.
func (t *groupTimes) note(s *record.Summary) {
	const noticeable = 1.02
	if s.Group == "" {
		return
	}
	if s.Phase != t.phase {
		t.phase = s.Phase
		t.shortest, t.longest = s.Seconds, s.Seconds
	}
	t.shortest, t.longest = min(t.shortest, s.Seconds), max(t.longest, s.Seconds)
	t.apart = t.apart || t.longest > noticeable*t.shortest
}

package comparison

import (
	"github.com/benchctl/benchctl/internal/analysis/history"
	"github.com/benchctl/benchctl/internal/model/record"
)

// This file describes runs to a history, including the time that the rates of their client groups cover: see [record.Group.OwnTime].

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

// InHistory returns the run in the form that package history takes.
func (r *Run) InHistory() history.Run {
	return history.Run{Row: r, Run: r.Run, Invocation: r.Invocation, GroupsEndApart: r.groupTimes.apart}
}

func (m *Measured) assignInvocations(runs []*Run) {
	byExperiment := make(map[int64]*record.Invocation, len(m.Invocations))
	for i, v := range m.Invocations {
		byExperiment[v.Experiment] = &m.Invocations[i]
	}
	for _, r := range runs {
		r.Invocation = byExperiment[r.Experiment]
	}
}

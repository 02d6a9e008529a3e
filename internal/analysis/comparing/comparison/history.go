package comparison

import (
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file describes runs to a history, including the methods by which benchctl measured them.

// noteMethods notes how a summary was measured. It must be called for all summaries of the run, selected or not, in the order of their phases.
func (r *ComparedRun) noteMethods(s *record.Summary) {
	r.groupTimes.note(s)
	r.noteWatchStart(s)
	r.listsOrLeases = r.listsOrLeases || opsThatListOrLease[s.Op]
}

var opsThatListOrLease = func() map[string]bool {
	leases := func(c sample.Capability) bool {
		return c == sample.CapabilityCreateEphemeral || c == sample.CapabilityEphemeralSequential || c == sample.CapabilityCreateLeased
	}
	names := map[string]bool{}
	for _, op := range sample.Ops() {
		names[op.String()] = op.Target() == sample.TargetFolder || slices.ContainsFunc(op.Needs(), leases)
	}
	return names
}()

// postgresDriver returns the run's value of history.PostgresKey.
func (r *ComparedRun) postgresDriver() string {
	const versionIn014 = "0.1.0"
	if storename.Driver(r.Store) != "postgres" || r.Origin != nil {
		return ""
	}
	isSetting := func(option string) bool { return strings.HasPrefix(option, "config.") }
	configured := slices.ContainsFunc(slices.Collect(maps.Keys(r.Setup.Options)), isSetting)
	switch {
	case !r.listsOrLeases && !configured && r.Warned(warning.LiveClients.Code).Code == "":
		return ""
	case r.PluginVersion == versionIn014:
		return "those of 0.14.0"
	}
	return "those of 0.15.0"
}

// consulLock returns the run's value of history.ConsulLockKey. On other stores, the user's workload or
// option chooses the lock.
func (r *ComparedRun) consulLock() string {
	if storename.Driver(r.Store) != "consul" {
		return ""
	}
	for _, op := range []sample.Op{sample.OpLock, sample.OpElection} {
		switch {
		case slices.Contains(r.Guarantees.Notes, warning.NativeNote(op.String())):
			return "the native lock"
		case slices.Contains(r.Guarantees.Notes, warning.RecipeNote(op.String())):
			return "the generic recipe"
		}
	}
	return ""
}

// memoryScope returns the run's value of history.MemoryScopeKey.
func (r *ComparedRun) memoryScope() string {
	switch {
	case r.Setup.NodeMemory == "" || r.Origin != nil:
		return ""
	case r.Guarantees.MemoryIncludesProgram:
		return "the server with its program"
	}
	return "the server without its program"
}

// groupTimeRule returns the run's value of history.GroupTimeKey: see [record.Group.OwnTime].
func (r *ComparedRun) groupTimeRule() string {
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
func (r *ComparedRun) InHistory() history.KeyedRun {
	return history.KeyedRun{Row: r, Run: r.Run, Invocation: r.Invocation, GroupsEndApart: r.groupTimes.apart}
}

// MethodChange describes how benchctl measured a store differently in two experiments, or returns "". It
// omits the start of watch delays, because a comparison aligns those.
func MethodChange(before, after []*ComparedRun) string {
	for _, a := range byExperimentAndStore(before) {
		for _, b := range byExperimentAndStore(after) {
			if a[0].Store != b[0].Store || a[0].Experiment == b[0].Experiment {
				continue
			}
			for _, e := range history.MethodChanges(a, b) {
				if e.Key != history.WatchStartKey {
					return e.Text
				}
			}
		}
	}
	return ""
}

func byExperimentAndStore(runs []*ComparedRun) (groups [][]history.KeyedRun) {
	for _, g := range selection.GroupBy(runs, "experiment", "store") {
		groups = append(groups, moreslices.Map(g.Rows, (*ComparedRun).InHistory))
	}
	return groups
}

func (m *Measured) assignInvocations(runs []*ComparedRun) {
	byExperiment := make(map[int64]*record.Invocation, len(m.Invocations))
	for i, invocation := range m.Invocations {
		byExperiment[invocation.Experiment] = &m.Invocations[i]
	}
	for _, r := range runs {
		r.Invocation = byExperiment[r.Experiment]
	}
}

package comparison

import (
	"context"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/history"
	"github.com/benchctl/benchctl/internal/execution/nextcommand"
	"github.com/benchctl/benchctl/workloads"
)

// This file tells a nightly job that an upgrade of benchctl changed what its command measures.

// invocationSource is a Source that knows the commands of its experiments.
type invocationSource interface {
	Invocations(ctx context.Context) ([]record.Invocation, error)
}

func (m *Measured) readInvocations(ctx context.Context, from Source) (err error) {
	if source, ok := from.(invocationSource); ok {
		m.Invocations, err = source.Invocations(ctx)
	}
	return err
}

func (m *Measured) assignInvocations(runs []*Run) {
	byExperiment := make(map[int64]*record.Invocation, len(m.Invocations))
	for i, v := range m.Invocations {
		byExperiment[v.Experiment] = &m.Invocations[i]
	}
	for _, r := range runs {
		r.invocation = byExperiment[r.Experiment]
	}
}

func (r *Run) inHistory() history.Run {
	return history.Run{Row: r, Run: r.Run, Invocation: r.invocation}
}

// upgradeNotes describes the recent upgrades of some series, and how to undo their effect.
func (h *History) upgradeNotes(series []*HistorySeries) (notes []string) {
	for _, s := range series {
		events := s.analysis.RecentBreaks()
		newSuite := slices.ContainsFunc(events, func(e history.Event) bool { return e.Key == history.SuiteKey })
		for _, e := range events {
			if newSuite && e.Key == history.WorkloadKey { // the suite chose the version
				continue
			}
			advice := toContinue(e, s.Points[e.At-1].setup, s.Points[e.At].setup)
			note := fmt.Sprintf("the conditions changed on %s: %s. To continue the earlier series, %s", h.Date(s.Points[e.At].Time), e.Text, advice)
			if advice != "" && !slices.Contains(notes, note) {
				notes = append(notes, note)
			}
		}
	}
	return notes
}

// toContinue says how to measure what a command measured before an event. It returns "" unless
// benchctl defines the thing that changed.
func toContinue(e history.Event, before, after *Run) string {
	switch {
	case e.Key == history.HardwareKey && before.Setup.Fsync != "":
		return nextcommand.PinHardware(before.Setup.Fsync, before.Setup.Distance)
	case e.Key == history.SuiteKey && e.From != "":
		return nextcommand.PinSuite(e.From)
	case e.Key == history.WorkloadKey && isBuiltIn(before) && isBuiltIn(after):
		return nextcommand.PinWorkload(e.From)
	}
	return ""
}

func isBuiltIn(r *Run) bool {
	d, err := workloads.Find(fmt.Sprintf("%s@%d", r.Workload, r.WorkloadVersion))
	return err == nil && r.Origin == nil && d.SHA256() == r.WorkloadSHA256
}

// isSuperseded reports whether a run's workload is built in, and has a newer version.
func isSuperseded(r *Run) bool {
	newest, err := workloads.Find(r.Workload)
	return err == nil && newest.Version > r.WorkloadVersion && isBuiltIn(r)
}

// missedNights returns why each series is out of date although its job has gone on, or "". An upgrade can
// give a job other workloads or operations, which form new series or are not selected at all.
func (h *History) missedNights(m *Measured, roles []history.Role) []string {
	reasons := make([]string, len(h.Series))
	e, err := selection.Parse(h.Selection)
	if err == nil && m.jobScope == nil && slices.ContainsFunc(e.Keys(), history.NamesJob) {
		return reasons // the caller of HistoryOf has chosen the job and the period
	}
	jobs := history.JobsOf(m.Invocations)
	judged := h.judgedExperiments(roles)
	withoutResult := slices.DeleteFunc(slices.Clone(h.selected), func(r *Run) bool { return r.workload != nil })
	for i, s := range h.Series {
		last := s.Points[len(s.Points)-1].setup
		if last.invocation == nil || roles[i] != history.Current && roles[i] != history.Absent {
			continue
		}
		missed := jobs.Missed(s.analysis, func(v record.Invocation) bool {
			if history.SameDefinition(v, *last.invocation) && (judged[v.Experiment] || !m.setupScope.Admits(v.Experiment)) {
				return false
			}
			attempted := func(r *Run) bool { // the gate counts this run itself
				return r.Experiment == v.Experiment && r.Workload == s.Workload && r.Store == s.Store && s.admits(r)
			}
			return m.jobScope.Admits(v.Experiment) && !slices.ContainsFunc(withoutResult, attempted)
		})
		if missed != nil {
			reasons[i] = fmt.Sprintf("experiment %d, which is newer and has the same command%s", missed.Experiment, adviceAfter(last, *missed))
		}
	}
	return reasons
}

// judgedExperiments returns whether all selected results of an experiment belong to series that the gate covers.
func (h *History) judgedExperiments(roles []history.Role) map[int64]bool {
	judged := map[int64]bool{}
	for i, s := range h.Series {
		covered := roles[i] == history.Current || roles[i] == history.OtherMachine
		for _, p := range s.Points {
			soFar, seen := judged[p.setup.Experiment]
			judged[p.setup.Experiment] = covered && (soFar || !seen)
		}
	}
	return judged
}

// adviceAfter returns a clause that says how to continue the series of a run, if an upgrade may have ended it.
func adviceAfter(last *Run, newer record.Invocation) string {
	const toContinue = "; to continue the series, "
	old := last.invocation
	switch {
	case old.Hardware == selection.Fsync && newer.Hardware == selection.Disk:
		return toContinue + nextcommand.PinHardware(last.Setup.Fsync, last.Setup.Distance)
	case old.Suite != newer.Suite && old.Suite != "":
		return toContinue + nextcommand.PinSuite(old.Suite)
	case old.Suite == "" && isSuperseded(last):
		return "; if that has a newer workload, " + nextcommand.PinWorkload(last.workload.Ref())
	}
	return ""
}

// readScopes finds the experiments that a selection omits on purpose, whatever their command.
func (m *Measured) readScopes(ctx context.Context, from Source, e *selection.Expression) (err error) {
	m.jobScope, err = history.ScopeOf(ctx, from, e, history.NamesJob)
	if err != nil {
		return err
	}
	m.setupScope, err = history.ScopeOf(ctx, from, e, history.NamesSetup)
	return err
}

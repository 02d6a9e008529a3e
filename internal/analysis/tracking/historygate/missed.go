package historygate

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

const toContinueSeries = "; to continue the series, "

// missedNights returns why each series is out of date although its job has gone on, or "". An upgrade can
// give a job other workloads or operations, which form new series or are not selected at all.
func (h *History) missedNights(m *comparison.Measured, roles []history.Role) []string {
	reasons := make([]string, len(h.Series))
	e, err := selection.Parse(h.Selection)
	if err == nil && m.JobScope == nil && slices.ContainsFunc(e.Keys(), history.NamesJob) {
		return reasons // the caller of HistoryOf has chosen the job and the period
	}
	jobs := history.JobsOf(m.Invocations)
	judged := h.judgedExperiments(roles)
	withoutResult := moreslices.Filter(h.selected, func(r *comparison.ComparedRun) bool { return r.ComparedIn == nil })
	for i, s := range h.Series {
		last := FirstRunAt(s.Newest())
		if last.Invocation == nil || roles[i] != history.Current && roles[i] != history.Absent {
			continue
		}
		missed := jobs.Missed(s, func(invocation record.Invocation) bool {
			if history.SameDefinition(invocation, *last.Invocation) && (judged[invocation.Experiment] || !m.SetupScope.Admits(invocation.Experiment)) {
				return false
			}
			attempted := func(r *comparison.ComparedRun) bool { // the gate counts this run itself
				return r.Experiment == invocation.Experiment && r.Workload == s.Workload && r.Store == s.Store && seriesAdmits(s, r)
			}
			return m.JobScope.Admits(invocation.Experiment) && !slices.ContainsFunc(withoutResult, attempted)
		})
		if missed != nil {
			reasons[i] = fmt.Sprintf("experiment %d, which is newer and has the same command", missed.Experiment)
			if reason, pin := h.changedDefaults(last, *missed); pin != "" {
				reasons[i] += "; " + reason + toContinueSeries + pin
			}
			reasons[i] += adviceAfter(last, *missed)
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
			soFar, seen := judged[p.Runs[0].Experiment]
			judged[p.Runs[0].Experiment] = covered && (soFar || !seen)
		}
	}
	return judged
}

// adviceAfter returns a clause that says how to continue the series of a run, if an upgrade may have ended it.
func adviceAfter(last *comparison.ComparedRun, newer record.Invocation) string {
	old := last.Invocation
	switch {
	case design.SuiteSuccessor(old.Suite) != "":
		return fmt.Sprintf("; %s has been removed, so the series cannot continue", old.Suite)
	case old.Hardware == selection.Fsync && newer.Hardware == selection.Disk:
		return toContinueSeries + nextcommand.PinHardware(last.Setup.Fsync, last.Setup.Distance) + andWorkload(last)
	case old.Suite != newer.Suite && old.Suite != "":
		return toContinueSeries + nextcommand.PinSuite(old.Suite)
	case old.Suite == "" && isSuperseded(last):
		return "; if that has a newer workload, " + nextcommand.PinWorkload(last.ComparedIn.Ref())
	}
	return ""
}

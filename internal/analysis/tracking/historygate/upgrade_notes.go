package historygate

import (
	"context"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/workloads"
)

// This file tells a nightly job that an upgrade of benchctl changed what its command measures.

// InvocationSource is a Source that knows the commands of its experiments.
type InvocationSource interface {
	Invocations(ctx context.Context) ([]record.Invocation, error)
}

// ReadInvocations adds the archived invocations of benchctl to m, if the source keeps them.
func ReadInvocations(ctx context.Context, m *comparison.Measured, from comparison.Source) (err error) {
	if source, ok := from.(InvocationSource); ok {
		m.Invocations, err = source.Invocations(ctx)
	}
	return err
}

// upgradeNotes describes the recent upgrades of some series, and how to undo their effect.
func (h *History) upgradeNotes(series []*history.Series) (notes []string) {
	for _, s := range series {
		events := s.RecentBreaks()
		newSuite := slices.ContainsFunc(events, func(e history.Event) bool { return e.Key == history.SuiteKey })
		for _, e := range events {
			if newSuite && e.Key == history.WorkloadKey { // the suite chose the version
				continue
			}
			advice := h.adviceAt(e, FirstRunAt(s.Points[e.At-1]), FirstRunAt(s.Points[e.At]))
			note := fmt.Sprintf("the conditions changed on %s: %s. %s", h.Date(s.Points[e.At].Time), e.Text, advice)
			if advice != "" && !slices.Contains(notes, note) {
				notes = append(notes, note)
			}
		}
	}
	return notes
}

// adviceAt says how to measure what a command measured before an event, or that this is impossible.
// It returns "" unless benchctl defines the thing that changed.
func (h *History) adviceAt(e history.Event, before, after *comparison.ComparedRun) string {
	const toContinue = "To continue the earlier series, "
	switch {
	case after.InHistory().HasFairOption(e.Key) && before.Invocation != nil:
		reason, pin := h.changedDefaults(before, *after.Invocation)
		if pin == "" {
			return ""
		}
		return "That is because " + reason + ". " + toContinue + pin
	case e.Key == history.HardwareKey && before.Setup.Fsync != "":
		return toContinue + nextcommand.PinHardware(before.Setup.Fsync, before.Setup.Distance) + andWorkload(before)
	case e.Key == history.SuiteKey && design.SuiteSuccessor(e.From) != "":
		return "The earlier version has been removed, so keep the job running until its new results are the reference"
	case e.Key == history.SuiteKey && e.From != "":
		return toContinue + nextcommand.PinSuite(e.From)
	case e.Key == history.WarmUpKey && !before.WarmCluster && !before.ShortWarmUp && before.Params["warmup"] != "":
		return toContinue + "add " + nextcommand.ParamFlags(map[string]string{"warmup": before.Params["warmup"]}) + andWorkload(before)
	case history.IsMethod(e.Key):
		return "Keep the job running until its new results are the reference"
	case e.Key == history.WorkloadKey && isBuiltIn(before) && isBuiltIn(after):
		return toContinue + nextcommand.PinWorkload(e.From)
	}
	return ""
}

// andWorkload completes advice that changes a job's command, because a new command runs the newest version of its workload.
func andWorkload(r *comparison.ComparedRun) string {
	if r.Invocation != nil && r.Invocation.Suite != "" || !isSuperseded(r) {
		return ""
	}
	return ", and " + nextcommand.PinWorkload(fmt.Sprintf("%s@%d", r.Workload, r.WorkloadVersion))
}

func isBuiltIn(r *comparison.ComparedRun) bool {
	d, err := workloads.Find(fmt.Sprintf("%s@%d", r.Workload, r.WorkloadVersion))
	return err == nil && r.Origin == nil && d.SHA256() == r.WorkloadSHA256
}

// isSuperseded reports whether a run's workload is built in, and has a newer version.
func isSuperseded(r *comparison.ComparedRun) bool {
	newest, err := workloads.Find(r.Workload)
	return err == nil && newest.Version > r.WorkloadVersion && isBuiltIn(r)
}

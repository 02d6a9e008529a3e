package comparison

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// OutageSettings are the settings of a run that decide how long its outages are.
type OutageSettings struct {
	FailureDetection string // the store's setting; empty if unknown

	timeout  time.Duration // the operation timeout
	timedOut []string      // the phases in which operations timed out
	waited   []string      // the phases in which a recipe, such as a lock, timed out
	holds    time.Duration // the time that queued lock holders add to the timeout of such a recipe
}

// OutageSettingsOf returns the settings of an archived run. They are empty if its documents
// cannot be read.
func OutageSettingsOf(r record.Run, failures []record.Failure) OutageSettings {
	run, err := NewDecoder().Run(&r, "")
	if err != nil {
		return OutageSettings{}
	}
	for _, f := range failures {
		run.noteTimeout(f)
	}
	return run.OutageSettings()
}

func (r *ComparedRun) noteTimeout(f record.Failure) {
	if f.Status != sample.Timeout.String() {
		return
	}
	r.Timeouts = append(r.Timeouts, f)
	r.TimedOut = append(r.TimedOut, f.Phase)
	op, err := sample.ParseOp(f.Op)
	if err == nil && (op.Recipe() || op.Ends()) {
		r.recipeTimedOut = append(r.recipeTimedOut, f.Phase)
	}
}

// OutageSettings returns the settings and timeouts that can explain the length of the run's outages.
func (r *ComparedRun) OutageSettings() OutageSettings {
	s := OutageSettings{FailureDetection: r.Guarantees.FailureDetection, timeout: r.Setup.Timeout, timedOut: r.TimedOut, waited: r.recipeTimedOut}
	for _, name := range r.recipeTimedOut {
		if l, phase, known := r.boundPhase(name); known {
			s.holds = max(s.holds, l.QueuedHolds(phase, r.Threads))
		}
	}
	return s
}

// IsTimeout reports whether an outage reflects a timeout of benchctl rather than the store:
// the operation timeout, or the longer one of a recipe such as a lock.
func (s OutageSettings) IsTimeout(phase string, outage time.Duration) bool {
	return s.IsOperationTimeout(phase, outage) || s.isRecipeTimeout(phase, outage)
}

// isRecipeTimeout reports whether a recipe timed out in the phase, and the outage lasted about one or two
// of its timeouts. The requests before it and its cleanup can each add an operation timeout.
func (s OutageSettings) isRecipeTimeout(phase string, outage time.Duration) bool {
	limit := load.RecipeTimeoutMultiple * s.timeout
	near := func(limits time.Duration) bool {
		return outage >= limits-limit/50 && outage <= limits+limit/5+s.holds*(limits/limit)
	}
	return s.timeout > 0 && slices.Contains(s.waited, phase) && (near(limit) || near(2*limit))
}

// IsOperationTimeout reports whether operations of the phase timed out, and the outage lasted
// about one or two timeouts. The outage can be a little shorter than that, because the
// operation may start before the fault.
func (s OutageSettings) IsOperationTimeout(phase string, outage time.Duration) bool {
	near := func(timeouts time.Duration) bool {
		return outage >= timeouts-s.timeout/50 && outage <= timeouts+s.timeout/10
	}
	return s.timeout > 0 && slices.Contains(s.timedOut, phase) && (near(s.timeout) || near(2*s.timeout))
}

// addSettings notes the settings of the runs that the estimates were computed from.
func (f *FaultImpact) addSettings(runs []*ComparedRun) {
	f.FailureDetection = failureDetection(runs)
	sampled := slices.ContainsFunc(f.All, func(one record.Fault) bool { return !one.Probed() })
	f.OutageIsTimeout = sampled && f.isTimeout(f.Outage, OutageOf, runs)
	f.OfThreadIsTimeout = f.isTimeout(f.OfThread, ofThread, runs)
	f.recoveredAtTimeout = f.isTimeout(f.Recovered, RecoveredOf, runs)
}

// isTimeout reports whether the median of some outages is a timeout, or lies between a timeout and another outage.
func (f *FaultImpact) isTimeout(e stats.Estimate, outageOf func(record.Fault) (float64, bool), runs []*ComparedRun) bool {
	if e.N == 0 {
		return false
	}
	faulted := moreslices.Filter(runs, func(r *ComparedRun) bool { return len(r.ofFault(f.Phase, f.Fault)) > 0 })
	outages := []float64{e.Value}
	for _, r := range middle(faulted, func(r *ComparedRun) float64 { return median(r.ofFault(f.Phase, f.Fault), outageOf) }) {
		for _, one := range middle(r.ofFault(f.Phase, f.Fault), func(one record.Fault) float64 { return median([]record.Fault{one}, outageOf) }) {
			outage, _ := outageOf(one)
			outages = append(outages, outage)
		}
	}
	return slices.ContainsFunc(outages, func(outage float64) bool {
		return slices.ContainsFunc(runs, func(r *ComparedRun) bool { return r.OutageSettings().IsTimeout(f.Phase, time.Duration(outage)) })
	})
}

// middle returns the one or two items that determine the median of some, which must not be empty.
func middle[T any](all []T, value func(T) float64) []T {
	sorted := slices.SortedFunc(slices.Values(all), func(a, b T) int { return cmp.Compare(value(a), value(b)) })
	return sorted[(len(all)-1)/2 : len(all)/2+1]
}

// RecoveryIsTimeout reports whether the recovery ended together with an outage that is a timeout.
// After a held fault, the outage is the probe's, and the load's wait is that of its threads.
func (f *FaultImpact) RecoveryIsTimeout() bool {
	const together = 1.1 // two durations count as equal up to this ratio
	if len(f.All) > 0 && f.All[0].Held && f.OfThreadIsTimeout && f.Recovered.N > 0 {
		return f.recoveredAtTimeout && f.Recovered.Value > together*f.Outage.Value && f.Recovered.Value <= together*f.OfThread.Value
	}
	return f.OutageIsTimeout && f.Recovered.N > 0 && f.Recovered.Value <= together*f.Outage.Value
}

// failureDetection lists the failure-detection settings that the runs recorded.
func failureDetection(runs []*ComparedRun) string {
	var settings []string
	for _, r := range runs {
		settings = moreslices.InsertSorted(settings, r.Guarantees.FailureDetection)
	}
	return strings.Join(settings, " or ")
}

// FailureDetection returns a note with each store's failure-detection setting, for display
// next to outages. It returns no note if no fault was injected or no setting is known.
func (w *Workload) FailureDetection() []string {
	if len(w.Faults) == 0 {
		return nil
	}
	var stores []string
	for _, store := range selection.GroupBy(w.Runs, "store") {
		if setting := failureDetection(store.Rows); setting != "" {
			stores = append(stores, w.Names.Name(store.Values[0])+": "+setting)
		}
	}
	if len(stores) == 0 {
		return nil
	}
	return []string{"failure detection of " + strings.Join(stores, "; ")}
}

// timeoutOutages warns of outages that reflect the operation timeout rather than the
// store.
func timeoutOutages(wl *Workload) []Caveat {
	var affects []Affected
	var cases []mention
	for _, s := range wl.Series {
		for _, f := range s.Faults {
			name, outage := "outage", f.Outage
			switch {
			case f.OutageIsTimeout:
			case f.OfThreadIsTimeout:
				name, outage = "per-thread outage", f.OfThread
			default:
				continue
			}
			cases = append(cases, s.mention().before(fmt.Sprintf(", %s (%s, %s)", f.Fault, name, format.Duration(time.Duration(outage.Value)))))
			affects = append(affects, Affected{Series: s.Name, Phase: f.Phase, Op: f.Fault})
		}
	}
	if len(cases) == 0 {
		return nil
	}
	w := warning.OutageIsTimeout.New(joinFewMentions(cases).as("outages"))
	if wl.AboutAnomalies() {
		w.Severity = record.SeverityNote
	}
	return NewCaveat(w, affects...)
}

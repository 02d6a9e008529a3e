package plot

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/slide"
)

func (t timed) describe(f *chart.Figure, w *concluded.Workload) {
	run := w.Runs[0]
	var total comparison.Tally
	for _, p := range t.runTimeline.Parts {
		total = summed(append([]comparison.Tally{total}, p.Columns...))
	}
	var completed int64
	for _, p := range metric.CountedOps(t.runTimeline.Parts, func(p comparison.CoursePart) string { return p.Op }) {
		sum := summed(p.Columns)
		completed += sum.Latency.N()
	}
	store := w.Names.Name(run.Store)
	failed := "none"
	if total.Errors > 0 {
		failed = format.Integer(total.Errors)
	}
	claims := t.stateOutage(w, store)
	if len(t.faults) == 0 {
		claims = []string{fmt.Sprintf("%s completed %s, and %s failed", store, format.Count(int(completed), "operation"), failed)}
	}
	if run.State != record.Complete {
		f.Warnings = append(f.Warnings, fmt.Sprintf("run %d is not complete (%s)", run.ID, run.State))
	}
	if run.State == record.Complete && mayStateValues(w) {
		f.Title = slide.Title(append(claims, "")...)
	}
	f.Title = cmp.Or(f.Title, "What happened to "+store+" during the run?")
	back, recovered := t.recoveryTime()
	if recovered {
		f.Subtitle += " Throughput was back after " + formatNanoseconds(back)
		timedOut := slices.ContainsFunc(w.Caveats, func(c comparison.Caveat) bool { return c.Code == warning.OutageIsTimeout.Code })
		f.Subtitle += format.If(timedOut, ", but threads waited for benchctl's timeout of "+format.ExactDuration(waitedFor(run, t.faults[0]))) + "."
	}
	if len(t.faults) > 0 && total.Errors > 0 {
		f.Subtitle += " " + format.Count(int(total.Errors), "request") + " failed."
	}
	Kind{omits: isShownByTimeline}.footer(f, w)
	f.SlideFooter = []string{"The p99 of under 100 requests is their slowest."}
	describe(f, w,
		t.describeBands(),
		"Latency is "+measuredFrom(w, w.Parts)+", with a point every "+format.ExactDuration(t.runTimeline.Width)+".")
	f.Subtitle = fmt.Sprintf("Run %d: %s", run.ID, f.Subtitle)
}

// describeBands gives the start and the end of each outage, or returns "" if there is none.
func (t timed) describeBands() string {
	var times []string
	for _, outage := range t.runTimeline.Outages {
		times = append(times, "from "+format.Moment(outage.From)+" to "+format.Moment(outage.To))
	}
	switch len(times) {
	case 0:
		return ""
	case 1:
		return "No write succeeded in the dark band, " + times[0] + "."
	}
	return "No write succeeded in the dark bands, " + format.JoinFew(times, ", ") + "."
}

// waitedFor returns the timeout that explains a fault's outages.
func waitedFor(run *comparison.ComparedRun, f record.Fault) time.Duration {
	ofRecipe := load.RecipeTimeoutMultiple * run.Setup.Timeout
	if f.Recovery.ThreadOutage > ofRecipe/2 {
		return ofRecipe
	}
	return run.Setup.Timeout
}

// recoveryTime returns the recovery time of a run's only fault, if that fault stopped the writes.
func (t timed) recoveryTime() (ns float64, recovered bool) {
	if len(t.faults) != 1 || !metric.StoppedWrites(t.faults[0]) {
		return 0, false
	}
	return metric.Recovery(t.faults[0])
}

// stateOutage returns some wordings of the longest outage, or none if one is unknown or only reflects the timeout.
func (t timed) stateOutage(w *concluded.Workload, store string) []string {
	unknown := func(f record.Fault) bool { return f.Recovery == nil }
	if len(t.faults) == 0 || slices.ContainsFunc(t.faults, unknown) || outageIsTimeout(w) || !slices.ContainsFunc(w.Parts, allWrites.includes) {
		return nil
	}
	worst := slices.MaxFunc(t.faults, func(a, b record.Fault) int { return cmp.Compare(a.Recovery.Outage, b.Recovery.Outage) })
	length := format.Duration(worst.Recovery.Outage)
	effect := store + " accepted no writes for " + format.If(len(t.faults) > 1, "up to ") + length
	switch {
	case worst.NoFailover():
		effect = store + " did not fail over"
	case slices.ContainsFunc(t.faults, func(f record.Fault) bool { return f.Recovery.FirstAck == nil }):
		effect = store + " accepted no writes for at least " + length
	case !metric.StoppedWrites(worst):
		effect = store + " paused writes for at most " + length
	}
	if len(t.faults) > 1 {
		return []string{"In " + format.Count(len(t.faults), "fault") + ", " + effect}
	}
	victim := map[string]string{"leader": "its leader", "follower": "a follower", "any": "a node"}[worst.Target]
	done := participles[worst.Action]
	return []string{
		format.If(victim != "" && done != "", "After "+victim+" was "+done+", "+effect),
		"After the " + worst.Action + " fault, " + effect,
		"After the fault, " + effect,
	}
}

func outageIsTimeout(w *concluded.Workload) bool {
	return slices.ContainsFunc(w.Series, func(s *comparison.Series) bool {
		return slices.ContainsFunc(s.Faults, func(f comparison.FaultImpact) bool { return f.OutageIsTimeout })
	})
}

// isUnrelatedToCourse recognizes the warnings about values that no chart of a run's course has: confidence
// intervals, and the outages of single threads.
func isUnrelatedToCourse(w *concluded.Workload, c comparison.Caveat) bool {
	return isOfIntervals(w, c) || c.Code == warning.OutageIsTimeout.Code && !outageIsTimeout(w)
}

// isShownByTimeline adds the warnings about the requests that a fault made fail, which are a timeline's result.
func isShownByTimeline(w *concluded.Workload, c comparison.Caveat) bool {
	return isUnrelatedToCourse(w, c) || c.Code == warning.OperationsFailed.Code && len(w.Runs[0].Faults) > 0
}

// mayStateValues reports whether a title may repeat the measured values.
func mayStateValues(w *concluded.Workload) bool {
	voids := func(c comparison.Caveat) bool { return invalidates(c, w) || len(condition.Voided(w.Runs, c)) > 0 }
	return mayConclude(w) && !slices.ContainsFunc(w.Caveats, voids)
}

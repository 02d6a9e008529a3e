package runcmd

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
)

// This file says how long a plan takes, for the dry run and for the progress display.

const unknownDuration = "duration unknown"

// totalEstimate adds up the estimates of a plan's runs. Only a capacity search cuts a run short for its budget.
func totalEstimate(plan *experiment.Plan, runs []experiment.PlannedRun) (total experiment.RunEstimate) {
	for _, e := range plan.Estimates(runs) {
		total = total.Add(e)
	}
	if budget := budgetOf(plan); plan.Capacity != nil && budget > 0 {
		total.Typical = min(total.Typical, budget)
		total.Longest = min(total.Longest, budget)
	}
	return total
}

// budgetOf returns the budget of a whole plan, or 0.
func budgetOf(plan *experiment.Plan) time.Duration {
	switch {
	case plan.Adaptive():
		return plan.Gate.Budget
	case plan.Capacity != nil:
		stores := map[string]bool{}
		for _, run := range plan.Runs {
			stores[run.Store] = true
		}
		return plan.Capacity.Budget * time.Duration(len(stores))
	}
	return plan.Budget
}

// awaitsFirstRepeat reports whether a budget limits the repeats of a plan, and its scheduler has chosen the
// needed runs without knowing how long a repeat takes.
func awaitsFirstRepeat(plan *experiment.Plan, needed []experiment.PlannedRun) bool {
	return (plan.Budget > 0 || plan.Adaptive()) && len(needed) > 0 && needed[0].Repeat == 0
}

// expectedRuns returns those of the needed runs that the plan's budget will allow.
func expectedRuns(plan *experiment.Plan, needed []experiment.PlannedRun) []experiment.PlannedRun {
	if !awaitsFirstRepeat(plan, needed) {
		return needed
	}
	return simulateBudget(plan, needed, !plan.Adaptive())
}

// simulateBudget returns the runs that a plan's stopping rule chooses if each takes its estimated time, and the
// results are always decided, or never.
func simulateBudget(plan *experiment.Plan, pending []experiment.PlannedRun, decided bool) (executed []experiment.PlannedRun) {
	takes := map[int]time.Duration{}
	for i, e := range plan.Estimates(pending) {
		takes[pending[i].Position] = e.Typical
	}
	var archived []record.Run
	var now time.Time
	for {
		var next []experiment.PlannedRun
		if plan.Adaptive() {
			next = experiment.WithinBudget(plan, pending, archived, func(string) bool { return !decided })
		} else {
			next = experiment.HeadlineRuns(plan, pending, archived, decided)
		}
		switch {
		case len(next) == 0, plan.Adaptive() && next[0].Repeat > 0: // a gate now knows all its durations
			return append(executed, next...)
		case plan.Adaptive():
			next = next[:1]
		default:
			next = firstRepeats(next, next[0].Repeat+1)
		}
		for _, run := range next {
			end := now.Add(takes[run.Position])
			archived = append(archived, record.Run{Position: run.Position, State: record.Complete, StartedAt: now, EndedAt: end})
			now = end
		}
		executed = append(executed, next...)
		last := next[len(next)-1].Position
		pending = pending[slices.IndexFunc(pending, func(r experiment.PlannedRun) bool { return r.Position == last })+1:]
	}
}

// firstRepeats returns those of some runs that belong to the first n repeats.
func firstRepeats(runs []experiment.PlannedRun, n int) []experiment.PlannedRun {
	return moreslices.Filter(runs, func(r experiment.PlannedRun) bool { return r.Repeat < n })
}

// describeDuration says how long the expected runs of a plan will take, if that can be known.
func describeDuration(plan *experiment.Plan, total experiment.RunEstimate) string {
	switch {
	case total.Known() && plan.StopsEarly() && !plan.Kind().Grows:
		return "up to about " + roughly(total.Typical)
	case total.Known():
		return "about " + roughly(total.Typical)
	case budgetOf(plan) >= total.Typical && budgetOf(plan) > 0:
		return "up to about " + roughly(budgetOf(plan))
	}
	return unknownDuration
}

// describePlannedRuns says how many runs are about to be executed, and how long they will take.
func describePlannedRuns(plan *experiment.Plan, needed []experiment.PlannedRun) string {
	expected := expectedRuns(plan, needed)
	count := atMost(plan) + formatRunCount(len(needed), len(plan.Runs))
	if plan.Kind().Grows && len(plan.Runs) > 1 {
		count = fmt.Sprintf("probably %d of at most %s", len(expected), format.Count(len(plan.Runs), "run"))
	}
	return count + ", " + describeDuration(plan, totalEstimate(plan, expected))
}

// describeLeastTime says how long a plan with a budget needs for a verdict, or returns "". If the budget is
// too small for that, it names one that is enough.
func describeLeastTime(plan *experiment.Plan, needed []experiment.PlannedRun) string {
	if !awaitsFirstRepeat(plan, needed) {
		return ""
	}
	fewest := plan.FirstStop()
	if plan.Adaptive() {
		fewest = stats.FirstLookEach
	}
	fewest = min(fewest, repeatsOf(plan))
	required := firstRepeats(plan.Runs, fewest)
	least := totalEstimate(plan, required)
	if !least.Known() {
		return ""
	}
	text := fmt.Sprintf("it needs about %s for %s", roughly(least.Typical), format.Count(fewest, "repeat"))
	allowed := simulateBudget(plan, plan.Runs, false)
	switch {
	case len(firstRepeats(allowed, fewest)) < len(required):
		enough := design.BudgetFor(least.Typical)
		return text + ", and will probably stop before that: use --budget " + format.ExactDuration(enough)
	case plan.SoftBudget && least.Typical > plan.Budget:
		return text + ", and exceeds its default budget for that first verdict"
	case len(allowed) > len(required):
		return text + ", and up to " + roughly(plan.Estimate(allowed)) + " if it goes on"
	}
	return ""
}

// describeWarmUps says which automatic warm-ups will probably reach their maximum, and how long the
// needed runs take if all do. It returns "" if there is nothing to add to the estimate.
func describeWarmUps(plan *experiment.Plan, needed []experiment.PlannedRun) string {
	expected := expectedRuns(plan, needed)
	var stores, lines []string
	for i, e := range plan.Estimates(expected) {
		if e.FullWarmUp && !slices.Contains(stores, expected[i].Store) {
			stores = append(stores, expected[i].Store)
		}
	}
	if len(stores) > 0 {
		lines = append(lines, "the warm-up will probably reach its maximum on "+strings.Join(stores, ", "))
	}
	total := totalEstimate(plan, expected)
	longest := roughly(total.Longest)
	if budgetOf(plan) == 0 && total.Known() && longest != roughly(total.Typical) { // a budget is announced as the limit
		lines = append(lines, "it takes up to "+longest+" if every warm-up reaches its maximum")
	}
	return strings.Join(lines, "\n")
}

// longestDuration returns how long the expected runs take if every automatic warm-up runs to its maximum.
func longestDuration(plan *experiment.Plan, expected []experiment.PlannedRun) time.Duration {
	total := totalEstimate(plan, expected)
	if budgetOf(plan) == 0 {
		return total.Longest
	}
	first := totalEstimate(plan, firstRepeats(expected, 1))
	return min(total.Longest, max(budgetOf(plan), first.Longest, total.Typical))
}

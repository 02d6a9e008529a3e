package report

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/execution/experimentplan"
	"github.com/benchctl/benchctl/internal/execution/kind"
)

// planNotes describes the parts of the method that only the plans record.
func (r Review) planNotes() (notes []string) {
	measured := r.measured()
	add := func(note string) {
		if !slices.Contains(notes, note) {
			notes = append(notes, note)
		}
	}
	for _, e := range r.Experiments {
		if !measured[e.ID] {
			continue
		}
		plan, err := experimentplan.Decode(e.Plan)
		if err != nil {
			continue
		}
		if plan.Suite != nil && len(plan.Suite.Adapted) > 0 {
			add(fmt.Sprintf("Experiment %d adapted the suite %s: %s.", e.ID, plan.Suite.Ref, strings.Join(plan.Suite.Adapted, "; ")))
		}
		if plan.Kind() == kind.Headline {
			goal := experimentplan.DescribeGoal(plan.Precision)
			if plan.Precision > 0 && slices.ContainsFunc(plan.Runs, func(run experimentplan.Run) bool { return run.WarmUpFactor > 0 }) {
				goal = experimentplan.DescribeGoal(0) + "; " + experimentplan.DescribeRefinement(plan.Precision, plan.Budget)
			}
			add(fmt.Sprintf("After %d repeats, an experiment with a budget may stop once its headline is %s. The rows share their estimate of the noise. "+
				"A leader is named only after a correction for the many rows and for stopping early, so a confidence interval alone does not name one.",
				experimentplan.FirstStop(plan.Paired, plan.Precision), goal))
		}
		for _, run := range plan.Runs {
			switch {
			case run.WarmUpFactor > 0:
				add("An automatic warm-up ended at the store's minimum, which is long only for a JVM, unless throughput was clearly still changing.")
			case run.BriefWarmUp:
				add("An automatic warm-up of a single node ended at the store's minimum, unless throughput was clearly still changing.")
			}
			if run.MeasureFor > 0 {
				add("Outside the main setup, each phase was measured for at most " + describePhaseLimits(plan) + ".")
			}
			if run.ShortReads {
				add("In the main setup, a phase of reads after one of writes was measured for half of its duration.")
			}
			if run.Once {
				add("Single nodes ran in one round. Their ratios come from that round, and their confidence intervals from the noise of the other setups.")
			}
		}
	}
	return notes
}

// describePhaseLimits names the limits on the measured phases of a plan that has some.
func describePhaseLimits(plan *experimentplan.Plan) string {
	var limits []time.Duration
	for _, run := range plan.Runs {
		if run.MeasureFor > 0 {
			limits = append(limits, run.MeasureFor)
		}
	}
	shortest, longest := slices.Min(limits), slices.Max(limits)
	if shortest == longest {
		return format.ExactDuration(shortest)
	}
	return format.ExactDuration(shortest) + " or " + format.ExactDuration(longest) + ", depending on its threads"
}

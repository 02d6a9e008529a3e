package runner

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/execution/rerun"
)

// warnOfColdStore warns once if a comparison or a sizing will measure a JIT-compiled store before it is warm.
func (j *Job) warnOfColdStore() {
	if !suffersFromColdStore(j.Plan) {
		return
	}
	for _, run := range j.Plan.Runs {
		least := j.minWarmUps[run.Store]
		if least == (driver.WarmUp{}) || usesExistingCluster(run) {
			continue
		}
		phase, needed := firstColdPhase(run.Load(), run.Threads, least)
		if phase == "" {
			continue
		}
		j.runner.warn(fmt.Sprintf("%s will be measured cold in phase %s, because it needs a warm-up of %s and %s: %s",
			run.Store, phase, format.ExactDuration(least.Time), format.Count(int(least.Ops), "operation"), j.adviseWarmUp(run, needed)))
		return
	}
}

// suffersFromColdStore reports whether a cold store would distort a plan's answer, and the user chooses the workload.
func suffersFromColdStore(plan *experiment.Plan) bool {
	if plan.Suite != nil {
		name, _, _ := strings.Cut(plan.Suite.Ref, "@")
		return name == rerun.ComparisonSuite || name == rerun.SizingSuite
	}
	otherStore := func(run experiment.Run) bool { return run.Store != plan.Runs[0].Store }
	return plan.Capacity == nil && slices.ContainsFunc(plan.Runs, otherStore)
}

// firstColdPhase returns the first measured phase whose writes or reads follow no sufficient warm-up, or "".
// If they follow one that is too short, it also returns a maximum that would suffice.
func firstColdPhase(l *load.Load, threads int, least driver.WarmUp) (name string, needed time.Duration) {
	const margin = 1.2 // for random arrivals
	var tried, warm sample.Dependency
	for _, phase := range l.Phases {
		var kinds sample.Dependency
		for _, share := range phase.Mix {
			if share.Op != sample.OpExpire { // it mostly waits for a timeout
				kinds |= share.Op.DependsOn()
			}
		}
		enough := least.Time
		offered := l.Offered(phase, threads)
		if offered > 0 {
			enough = max(enough, time.Duration(min(float64(least.Ops)/offered, 24*time.Hour.Seconds()))*time.Second)
		}
		switch cold := kinds &^ warm; {
		case !phase.Warmup && cold&^tried != 0:
			return phase.Name, 0
		case !phase.Warmup && cold != 0:
			return phase.Name, needed
		case !phase.Warmup || phase.For == 0:
		case phase.For >= enough:
			warm |= kinds
		default:
			tried |= kinds
			needed = max(needed, load.WarmUpMost, time.Duration(margin*float64(enough)).Round(time.Second))
		}
	}
	return "", 0
}

func (j *Job) adviseWarmUp(run experiment.Run, needed time.Duration) string {
	const param = "warmup"
	plain := j.Plan.Source == "" && j.runner.Command != "" && !slices.ContainsFunc(j.Plan.Runs, usesExistingCluster)
	longer := fmt.Sprintf("auto:%v-%v", load.WarmUpLeast, needed)
	switch {
	case needed > 0 && run.Params[param] != "":
		return "lengthen it with " + rerun.ParamFlags(map[string]string{param: longer})
	case needed > 0:
		return "give the workload's warm-up `for: " + longer + "`"
	case run.Params[param] != "" || !run.Definition().Takes(param):
		return "add a warm-up phase with the same operations to the workload"
	case plain:
		return "to compare fairly, run `" + rerun.InComparisonSuite(j.runner.Command) + "`"
	}
	return "add one with " + rerun.ParamFlags(map[string]string{param: "auto"})
}

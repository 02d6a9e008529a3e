package runner

import (
	"fmt"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/text/format"
)

// warnOfColdStore warns once if a comparison or a sizing will measure a JIT-compiled store before it is warm.
func (j *Job) warnOfColdStore() {
	facts := experiment.ColdStartPlan{Capacity: j.Plan.Capacity != nil}
	if j.Plan.Suite != nil {
		facts.Suite = j.Plan.Suite.Ref
	}
	for _, run := range j.Plan.Runs {
		facts.Stores = append(facts.Stores, run.Store)
	}
	if !facts.NeedsWarmStores() {
		return
	}
	for _, run := range j.Plan.Runs {
		least := j.minWarmUps[run.Store]
		if least == (driver.WarmUp{}) || usesExistingCluster(run) {
			continue
		}
		phase, needed := experiment.FirstColdPhase(run.Load, run.Threads, least)
		if phase == "" {
			continue
		}
		j.runner.warn(fmt.Sprintf("%s will be measured cold in phase %s, because it needs a warm-up of %s and %s: %s",
			run.Store, phase, format.ExactDuration(least.Time), format.Count(int(least.Ops), "operation"), j.adviseWarmUp(run, needed)))
		return
	}
}

func (j *Job) adviseWarmUp(run experiment.Run, needed time.Duration) string {
	const param = "warmup"
	plain := j.Plan.Source == "" && j.runner.Command != "" && !slices.ContainsFunc(j.Plan.Runs, usesExistingCluster)
	longer := fmt.Sprintf("auto:%v-%v", load.WarmUpLeast, needed)
	switch {
	case needed > 0 && run.Params[param] != "":
		return "lengthen it with " + nextcommand.ParamFlags(map[string]string{param: longer})
	case needed > 0:
		return "give the workload's warm-up `for: " + longer + "`"
	case run.Params[param] != "" || !run.Definition.Takes(param):
		return "add a warm-up phase with the same operations to the workload"
	case plain:
		return "to compare fairly, run `" + nextcommand.InComparisonSuite(j.runner.Command) + "`"
	}
	return "add one with " + nextcommand.ParamFlags(map[string]string{param: "auto"})
}

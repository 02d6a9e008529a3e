package runner

import (
	"fmt"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
)

// warnOfColdStore warns once if a comparison or a sizing will measure a JIT-compiled store before it is warm.
// That takes a warm-up that the user chose, or a workload that measures the size on disk.
func (j *Job) warnOfColdStore() {
	if !j.Plan.NeedsWarmStores() {
		return
	}
	for _, run := range j.Plan.Runs {
		least := j.minWarmUps[run.Store]
		if least == (driver.WarmUp{}) || usesExistingCluster(run) || run.WarmsUpCluster() {
			continue
		}
		phase, _ := experiment.FirstColdPhase(run.Load, run.Threads, least)
		if phase == "" {
			continue
		}
		advice := "leave the warm-up unset, and benchctl warms up the cluster at full speed"
		if j.Plan.MeasuresDiskSize(run) {
			advice = "that warm-up would count towards its size on disk"
		}
		j.runner.warn(fmt.Sprintf("%s will be measured cold in phase %s, because it needs a warm-up of %s and %s: %s",
			run.Store, phase, format.ExactDuration(least.Time), format.Count(int(least.Ops), "operation"), advice))
		return
	}
}

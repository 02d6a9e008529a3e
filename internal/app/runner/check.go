package runner

import (
	"context"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/execute/launcher"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/safety"
)

// checkRuns checks, before any run starts, that the plugins support the runs and that the
// hosts are ready.
func (j *Job) checkRuns(ctx context.Context) error {
	if err := j.Plan.CheckSecrets(j.Runs); err != nil {
		return launcher.AsUsage(err)
	}
	err := j.checkHostsFirst(ctx, nil)
	if err != nil {
		return err
	}
	byProcess := byPluginProcess(j.Runs)
	for _, process := range slices.Sorted(maps.Keys(byProcess)) {
		if err := j.checkPlugin(ctx, byProcess[process]); err != nil {
			return launcher.AsUsage(err)
		}
	}
	var lines []string
	for i, run := range j.Runs { // in a resumed experiment, these are copies of the plan's runs
		resolved := j.Plan.Runs[run.Position]
		lines = append(lines, warning.Lines(resolved.SettingWarnings(j.declared[resolved.Deployment()].guarantees))...)
		if len(resolved.Omitted) > 0 {
			j.Runs[i] = resolved
		}
	}
	slices.Sort(lines)
	for _, line := range slices.Compact(lines) {
		j.runner.warn(line)
	}
	err = j.checkLibraries(ctx)
	if err != nil {
		return err
	}
	err = j.checkLogDirs(ctx)
	if err != nil {
		return err
	}
	err = j.checkDataInMemory(ctx)
	if err != nil {
		return err
	}
	j.warnOfQuotas()
	j.warnOfMixedVersions()
	j.warnOfFreeze()
	return j.checkHosts(ctx)
}

// Check finds further problems that would make a run fail at its start: an unwritable
// archive, an unusable data directory or an unreachable external cluster. It returns a
// review of each external cluster.
func (j *Job) Check(ctx context.Context) (reviews []safety.Review, err error) {
	if err := archive.CheckWritable(ctx, j.runner.archivePath()); err != nil {
		return nil, err
	}
	if err := j.checkDataDir(ctx); err != nil {
		return nil, err
	}
	j.noteArchived(ctx)
	var clusters []string
	var admitted []safety.Admission
	known := map[int]safety.Admission{}
	sides := j.Plan.Sides()
	for _, run := range j.Runs {
		run = j.Plan.Runs[run.Position] // with its options resolved
		if len(run.Endpoints) == 0 {
			continue
		}
		cluster := clusterName(run)
		if !slices.Contains(clusters, cluster) {
			clusters = append(clusters, cluster)
			if j.declared[run.Deployment()].setup.Bool(driver.OptionSkipVerify) {
				j.runner.warn(warning.Line(warning.TLSUnverified.New()))
			}
			if err := j.checkEndpoints(ctx, run.Store, run.Endpoints); err != nil {
				return nil, err
			}
		}
		a, ok := known[sides[run.Position]]
		if !ok {
			a, err = j.admit(ctx, run)
			if err != nil {
				return nil, launcher.AsUsage(err)
			}
			known[sides[run.Position]] = a
		}
		admitted = append(admitted, a)
	}
	j.noteLeftovers(ctx)
	for len(admitted) > 0 { // each round reviews the runs of one cluster
		cluster := safety.ReviewOf(admitted[:1])
		own := moreslices.Filter(admitted, func(a safety.Admission) bool { return cluster.Covers(a.Run) })
		admitted = slices.DeleteFunc(admitted, func(a safety.Admission) bool { return cluster.Covers(a.Run) })
		if err := safety.CheckResources(j.Plan, own); err != nil {
			return nil, launcher.AsUsage(err)
		}
		reviews = append(reviews, safety.ReviewOf(own))
	}
	return reviews, nil
}

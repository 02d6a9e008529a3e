package runner

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"syscall"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/hostcheck"
	"github.com/benchctl/benchctl/internal/deploy/machine"
	"github.com/benchctl/benchctl/internal/execute/executor"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// checkDataDir fails if nodes cannot keep their data in the plan's directory.
func (j *Job) checkDataDir(ctx context.Context) error {
	directory := executor.DataHere(j.Plan)
	_, err := machine.Read(ctx, directory)
	if err != nil || !j.deploys {
		return err
	}
	_, err = host.Fsync(directory)
	return err
}

// checkLogDirs fails if local nodes cannot keep their logs in a run's log directory, and warns of one in memory.
func (j *Job) checkLogDirs(ctx context.Context) error {
	for _, dir := range logDirs(j.Runs, experiment.PlannedRun.Here) {
		log, err := host.This.Machine(ctx, dir)
		limited := slices.ContainsFunc(j.Runs, func(r experiment.PlannedRun) bool { return r.LogDir == dir && r.NodeMemory != "" })
		switch {
		case err != nil:
			return hostcheck.UnusableLogDir(dir, err)
		case !machine.KeptInMemory(log.Filesystem):
		case limited:
			return hostcheck.UnusableLogDir(dir, errors.New("it is in memory, where files would count towards the nodes' memory limit"))
		default:
			j.runner.warn(fmt.Sprintf("the nodes will keep their logs in memory (%s at %s), so the results will not describe a real disk",
				log.Filesystem, dir))
		}
	}
	return nil
}

// logDirs returns the distinct log directories of the chosen runs.
func logDirs(runs []experiment.PlannedRun, chosen func(experiment.PlannedRun) bool) (dirs []string) {
	for _, run := range runs {
		if run.LogDir != "" && !slices.Contains(dirs, run.LogDir) && chosen(run) {
			dirs = append(dirs, run.LogDir)
		}
	}
	return dirs
}

// checkDataInMemory warns before the first run if local nodes will keep their data in memory, or on a disk
// although it is meant to be in memory. It rejects data in memory under a memory limit.
func (j *Job) checkDataInMemory(ctx context.Context) error {
	if !j.deploys {
		return nil
	}
	limited := slices.ContainsFunc(j.Runs, func(r experiment.PlannedRun) bool { return r.NodeMemory != "" })
	directory := executor.DataHere(j.Plan)
	e, err := machine.Read(ctx, directory) // an unusable directory is reported later
	switch inMemory := machine.KeptInMemory(e.Filesystem); {
	case err != nil || inMemory == executor.EmulatesDisksInMemory(j.Plan): // the data is where the plan wants it, or that is unknown
	case !inMemory:
		j.runner.warn(fmt.Sprintf("/dev/shm is unusable or too small for the emulated disks, so they will keep their data in %s, "+
			"where a stall of the real disk can cause a miss", directory))
	case limited:
		return usererr.With(usererr.OtherDataDir, usererr.Errorf(machine.ErrDataFolder,
			"data directory %s is in memory (%s), where files would count towards the nodes' memory limit", directory, e.Filesystem))
	default:
		j.runner.warn(fmt.Sprintf("the nodes will keep their data in memory (%s at %s), so the results will not describe a real disk", e.Filesystem, directory))
	}
	return nil
}

func (c *hostCheck) checkDataDirs(ctx context.Context, members []*hostcheck.Member) {
	for _, m := range members {
		if m.Node {
			c.tasks.Go(func() {
				c.report.Add(hostcheck.DataDirectory, m.Host.About().Name, checkRemoteDataDir(ctx, m.Host, c.Plan.DataDir))
				usesHost := func(run experiment.PlannedRun) bool { return slices.Contains(c.reached(run.NodeHosts, run.Nodes), m) }
				for _, dir := range logDirs(c.Runs, usesHost) {
					_, err := m.Host.Machine(ctx, dir)
					c.report.Add(hostcheck.DataDirectory, m.Host.About().Name, hostcheck.UnusableLogDir(dir, err))
				}
			})
		}
	}
}

// checkRemoteDataDir writes and syncs a file in a host's data directory.
func checkRemoteDataDir(ctx context.Context, on host.Host, dir string) error {
	_, err := on.Machine(ctx, dir)
	if err == nil || errors.Is(err, host.ErrLost) {
		return err
	}
	if errno, ok := errors.AsType[syscall.Errno](err); ok && dir != "" {
		err = fmt.Errorf("data directory %s: %w", dir, errno) // without the name of a temporary file, equal causes share a line
	}
	if errors.Is(err, syscall.ENOSPC) {
		return usererr.With(usererr.FreeDataDir, err)
	}
	return usererr.With(usererr.OtherDataDir, fmt.Errorf("%w: create it there, and let the user write to it", err))
}

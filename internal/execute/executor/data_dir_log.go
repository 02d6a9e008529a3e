package executor

import (
	"context"
	"fmt"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/hostcheck"
	"github.com/benchctl/benchctl/internal/deploy/machine"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// checkLogDir rejects a run whose log would stay with the data, or would escape its disk faults.
func checkLogDir(r experiment.PlannedRun, plugin protocol.Description) error {
	refuse := func(why string) error {
		return &experiment.Refused{Reason: fmt.Sprintf("cannot put the log of %s into %s: %s", r.Store, r.LogDir, why)}
	}
	switch {
	case r.LogDir == "":
		return nil
	case !plugin.SeparateLog || !plugin.Has(driver.CapabilityProvision):
		return refuse("its plugin does not declare a separate log directory")
	case r.NeedsDisks():
		return refuse("workload " + r.Workload + " has disk faults, which reach only the data directory")
	}
	return nil
}

// addDisks adds the data disk and the log disk of one node host to the site. `on` is nil for this machine.
// Writes wait for the log, so the site gets the fsync time of the log's disk.
func (e *execution) addDisks(ctx context.Context, s *site, run experiment.PlannedRun, on host.Host, name string, data host.Machine) error {
	log := data
	if run.LogDir != "" {
		var err error
		log, err = e.inspectDir(ctx, on, run.LogDir)
		if err != nil {
			return hostcheck.UnusableLogDir(run.LogDir, err)
		}
		s.logMounts = append(s.logMounts, log.Mount)
		s.warnOfLogDir(name, run.LogDir, data, log)
	} else if !EmulatesDisksInMemory(e.plan) || on != nil {
		s.warnOfMemory(name, data.Filesystem)
	}
	s.dataMounts = append(s.dataMounts, data.Mount)
	s.fsync = max(s.fsync, log.Fsync)
	s.writesAccurate = s.writesAccurate && data.CountsWrites && log.CountsWrites
	return nil
}

func (e *execution) inspectDir(ctx context.Context, on host.Host, dir string) (m host.Machine, err error) {
	if on != nil {
		return on.Machine(ctx, dir)
	}
	m.Environment, err = e.executor.Machine(ctx, dir)
	if err != nil {
		return m, err
	}
	m.CountsWrites = e.executor.CountsWrites(dir)
	m.Mount = e.mountHere(dir)
	m.Fsync, err = e.executor.Fsync(dir)
	return m, err
}

// mountHere returns the mount point of a local directory, or "" with a custom Executor.Deploy, which need not use this machine's disks.
func (e *execution) mountHere(dir string) string {
	if !e.deploysHere {
		return ""
	}
	return machine.MountPoint(dir)
}

func (s *site) warnOfLogDir(on, dir string, data, log host.Machine) {
	switch {
	case machine.KeptInMemory(log.Filesystem):
		s.warn(warning.DataInMemory.New(
			warning.String("part", "log"),
			warning.String("filesystem", log.Filesystem),
			warning.String("directory", dir),
			warning.String("host", on),
		))
	case machine.KeptInMemory(data.Filesystem):
		s.warn(warning.OnlyLogOnDisk.New(warning.String("filesystem", data.Filesystem), warning.String("host", on)))
	case log.Mount != "" && log.Mount == data.Mount:
		s.warn(warning.LogOnDataDisk.New(warning.String("directory", dir), warning.String("mount", log.Mount), warning.String("host", on)))
	}
}

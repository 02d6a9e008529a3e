package experiment

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file gives the nodes of a run their emulated latencies, their cores and their limits.

// Latencies returns the run's emulated latencies. Those that are not emulated are 0.
func (r PlannedRun) Latencies() hardware.Latencies {
	return hardware.Parse(r.Disk, r.Fsync, r.Distance)
}

// WrapsNodes reports whether the run's nodes must be started through another program.
func (r PlannedRun) WrapsNodes() bool { return r.DelaysSyncs() || r.NodeCores > 0 || r.HasLimits() }

// HasLimits reports whether the run's nodes have a CPU quota or a memory limit.
func (r PlannedRun) HasLimits() bool { return r.NodeCPU != "" || r.NodeMemory != "" }

// hasLimits reports whether some run of the setup limits its nodes.
func (s Setup) hasLimits() bool {
	isLimit := func(value string) bool { return value != "" && value != dimension.None }
	return slices.ContainsFunc(s.NodeCPU, isLimit) || slices.ContainsFunc(s.NodeMemory, isLimit)
}

// named returns the latencies of the setup's named conditions, without the unknown ones.
func (s Setup) named() (all []hardware.Latencies) {
	for _, name := range s.Hardware {
		if l, err := hardware.Find(name); err == nil {
			all = append(all, l)
		}
	}
	return all
}

// emulates reports whether the setup emulates a disk, and whether it emulates a round-trip time.
func (s Setup) emulates() (disk, distance bool) {
	disk = len(s.Disk)+len(s.Fsync)+len(s.Hardware) > 0
	distance = len(s.Distance) > 0 || slices.ContainsFunc(s.named(), func(l hardware.Latencies) bool { return l.Distance > 0 })
	return disk, distance
}

// onNamedHardware returns a copy of a run for each named condition, or the run itself if there is none.
func (s Setup) onNamedHardware(run PlannedRun) (runs []PlannedRun) {
	if len(s.Hardware) == 0 {
		return []PlannedRun{run}
	}
	_, delayed := s.emulates()
	for _, l := range s.named() {
		run.Disk = l.Disk.String()
		if delayed { // all conditions then have the network's overhead
			run.Distance = l.Distance.String()
		}
		runs = append(runs, run)
	}
	return runs
}

// checkHardware rejects unknown names, and emulation, pinning or limits of nodes on other machines.
func (s Setup) checkHardware() error {
	for _, name := range s.Hardware {
		if _, err := hardware.Find(name); err != nil {
			return err
		}
	}
	what := "pin the nodes to cores"
	disk, _ := s.emulates()
	if disk {
		what = "emulate a disk"
	}
	if s.hasLimits() {
		what = "limit the CPU or memory of nodes"
	}
	switch {
	case len(s.Hardware) > 0 && len(s.Disk)+len(s.Fsync)+len(s.Distance) > 0:
		return errors.New("named hardware sets the disk and the distance: give either its name or those values")
	case len(s.Disk) > 0 && len(s.Fsync) > 0:
		return errors.New("`disk` and `fsync` both set how long a sync takes: " +
			"give only `disk` to emulate a real disk, or only `fsync` to delay every sync alike")
	case !disk && s.NodeCores == 0 && !s.hasLimits(): // nothing needs local nodes
	case len(s.Endpoints) > 0:
		return fmt.Errorf("cannot %s in an existing cluster: let benchctl deploy the store", what)
	case len(s.NodeHosts) > 0 && strings.HasPrefix(s.NodeHosts[0], "kube:") && s.hasLimits():
		return usererr.With(usererr.LimitPods, fmt.Errorf("cannot %s in pods", what))
	case len(s.NodeHosts) > 0 && s.NodeHosts[0] != selection.OnNetwork:
		return fmt.Errorf("cannot %s on %s: run the nodes on this machine", what, s.NodeHosts[0])
	}
	return nil
}

// DelaysSyncs reports whether the syncs of the run's nodes pass through a supervisor.
func (r PlannedRun) DelaysSyncs() bool { return r.Disk != "" || r.Fsync != "" }

// ShortestQuotaSlice is the shortest turn of a cluster with CPU quotas. A node starts each turn with the unused
// quota of a whole period, which adds up to 5 % to a turn of this length.
const ShortestQuotaSlice = 20 * hardware.QuotaPeriod

package experiment

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/host"
	"github.com/benchctl/benchctl/core/machine"
	"github.com/benchctl/benchctl/core/node"
	"github.com/benchctl/benchctl/core/protocol"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/deployment/cgroup"
	"github.com/benchctl/benchctl/internal/deployment/syncdelay"
	"github.com/benchctl/benchctl/internal/values/dimension"
	"github.com/benchctl/benchctl/internal/values/errkind"
	"github.com/benchctl/benchctl/internal/values/hardware"
	"github.com/benchctl/benchctl/internal/values/hint"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

// This file gives the nodes of a run their emulated latencies, their cores and their limits.

// latencies returns the run's emulated latencies. Those that are not emulated are 0.
func (r Run) latencies() hardware.Latencies { return hardware.Parse(r.Disk, r.Fsync, r.Distance) }

// wrapsNodes reports whether the run's nodes must be started through another program.
func (r Run) wrapsNodes() bool { return r.delaysSyncs() || r.NodeCores > 0 || r.hasLimits() }

func (r Run) hasLimits() bool { return r.NodeCPU != "" || r.NodeMemory != "" }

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

// emulates reports whether the setup has an emulated disk, and emulated round trips.
func (s Setup) emulates() (disk, distance bool) {
	disk = len(s.Disk)+len(s.Fsync)+len(s.Hardware) > 0
	distance = len(s.Distance) > 0 || slices.ContainsFunc(s.named(), func(l hardware.Latencies) bool { return l.Distance > 0 })
	return disk, distance
}

// onNamedHardware returns a copy of a run for each named condition, or the run itself if there is none.
func (s Setup) onNamedHardware(run Run) (runs []Run) {
	if len(s.Hardware) == 0 {
		return []Run{run}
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
	case !disk && s.NodeCores == 0 && !s.hasLimits():
	case len(s.Endpoints) > 0:
		return fmt.Errorf("cannot %s in an existing cluster: let benchctl deploy the store", what)
	case len(s.NodeHosts) > 0 && strings.HasPrefix(s.NodeHosts[0], "kube:") && s.hasLimits():
		return hint.With(hint.LimitPods, fmt.Errorf("cannot %s in pods", what))
	case len(s.NodeHosts) > 0 && s.NodeHosts[0] != selection.OnNetwork:
		return fmt.Errorf("cannot %s on %s: run the nodes on this machine", what, s.NodeHosts[0])
	}
	return nil
}

// checkLimits is replaced by tests whose clusters have no processes.
var checkLimits = cgroup.Check

// checkWrapping rejects a run whose syncs cannot be delayed, or whose nodes cannot be pinned or limited.
func (p *Plan) checkWrapping(ctx context.Context, r Run, plugin protocol.Description, nodes Provisioner, setup driver.Setup, ports int) error {
	if !r.wrapsNodes() {
		return nil
	}
	what := "pin the nodes of "
	if r.delaysSyncs() {
		what = "emulate a disk for "
	} else if r.hasLimits() {
		what = "limit the nodes of "
	}
	refuse := func(why string) error { return &Refused{"cannot " + what + r.where() + ": " + why} }
	switch {
	case setup.External || !r.Here() || !plugin.Has(driver.CapabilityProvision):
		return refuse("benchctl does not start its nodes on this machine")
	case r.delaysSyncs() && r.needsDisks():
		return refuse("the workload has disk faults, whose disks have delays of their own")
	case r.NodeCores > 0 && !p.loadIsLocal():
		return refuse("the load must come from one load generator on this machine")
	}
	described, err := node.Describe(ctx, node.Deployment{
		Dir:       os.TempDir(),
		Name:      "described",
		Setup:     setup,
		Ports:     ports,
		Provision: nodes.Provision,
		Inside:    nodes,
	})
	if err != nil {
		return err
	}
	managed := func(n driver.Node) string {
		return phrase.If(n.Cgroup != "", "another program starts the node's processes")
	}
	for _, n := range described {
		if lacks := lacksFor(managed, n, plugin); lacks != "" {
			return refuse(lacks)
		}
	}
	if r.hasLimits() {
		err = checkLimits(hardware.ParseNodeLimits(r.NodeCPU, r.NodeMemory))
		if err != nil {
			return errkind.Errorf(&Refused{err.Error()}, "cannot limit the nodes: %w", err) // keeps the hint
		}
	}
	if r.NodeCores > 0 {
		if _, err := hardware.DivideCores(p.mostPinnedNodes(), r.NodeCores, machine.CPUQuota()); err != nil {
			return &Refused{err.Error()}
		}
	}
	if !r.delaysSyncs() {
		return nil
	}
	if err = checkSyncDelay(); errors.Is(err, syncdelay.ErrUnavailable) {
		return &Refused{err.Error() + ": use Linux 5.19 or later and allow seccomp filters in the container, or run without the emulation"}
	}
	return err
}

// prepareHardware starts a deployment's emulated disk, and returns the function that wraps the
// command lines of its nodes.
func (k *deployments) prepareHardware(ctx context.Context, d *deployment, p prepared) (wrap func(int, []string) []string, err error) {
	var cores hardware.Cores
	if p.run.NodeCores > 0 {
		if cores, err = hardware.DivideCores(k.mostNodes, p.run.NodeCores, machine.CPUQuota()); err != nil {
			return nil, err
		}
	}
	if p.run.delaysSyncs() {
		disk := &emulatedDisk{delay: syncDelay(p.run.latencies())}
		if disk.dir, err = host.This.MakeFolder(ctx, host.Folder{Name: "fsync"}); err != nil {
			return nil, err
		}
		if disk.Supervisor, err = syncdelay.Start(disk.dir, disk.delay, p.site.fsync); err != nil {
			return nil, errors.Join(err, host.This.RemoveFolder(ctx, disk.dir))
		}
		d.disk = disk
	}
	return func(node int, command []string) []string {
		if p.run.NodeCores > 0 {
			command = cores.OnNode(node, command)
		}
		if d.disk != nil {
			command = d.disk.Command(command...)
		}
		return command
	}, nil
}

// emulate changes the latencies of a running cluster. No load may be running on it.
func (d *deployment) emulate(ctx context.Context, l hardware.Latencies) error {
	if delay := syncDelay(l); d.disk != nil && d.disk.delay != delay {
		if err := d.disk.SetDelay(delay); err != nil {
			return err
		}
		d.disk.delay = delay
	}
	if d.links == nil {
		return nil
	}
	return d.links.separate(ctx, l.Distance)
}

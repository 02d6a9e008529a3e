package executor

import (
	"context"
	"errors"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/emulate/cgroup"
	"github.com/benchctl/benchctl/internal/deploy/emulate/syncdelay"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/machine"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// checkLimits is replaced by tests whose clusters have no processes.
var checkLimits = cgroup.Check

// checkWrapping rejects a run whose syncs cannot be delayed, or whose nodes cannot be pinned or limited.
func checkWrapping(
	ctx context.Context,
	p *experiment.Plan,
	r experiment.PlannedRun,
	plugin protocol.Description,
	nodes Provisioner,
	setup driver.Setup,
	ports int,
) error {
	if !r.WrapsNodes() {
		return nil
	}
	what := "pin the nodes of "
	if r.DelaysSyncs() {
		what = "emulate a disk for "
	} else if r.HasLimits() {
		what = "limit the nodes of "
	}
	refuse := func(why string) error { return &experiment.Refused{Reason: "cannot " + what + r.Where() + ": " + why} }
	switch {
	case setup.External || !r.Here() || !plugin.Has(driver.CapabilityProvision):
		return refuse("benchctl does not start its nodes on this machine")
	case r.DelaysSyncs() && r.NeedsDisks():
		return refuse("the workload has disk faults, whose disks have delays of their own")
	case r.NodeCores > 0 && !p.LoadIsLocal():
		return refuse("the load must come from one load generator on this machine")
	}
	described, err := DescribeNodes(ctx, nodes, setup, ports, false)
	if err != nil {
		return err
	}
	managed := lacksIfManaged("another program starts the node's processes")
	for _, n := range described {
		if lacks := lacksFor(managed, n, plugin); lacks != "" {
			return refuse(lacks)
		}
	}
	if r.HasLimits() {
		err = checkLimits(hardware.ParseNodeLimits(r.NodeCPU, r.NodeMemory))
		if err != nil {
			return usererr.Errorf(&experiment.Refused{Reason: err.Error()}, "cannot limit the nodes: %w", err) // keeps the hint
		}
	}
	if r.NodeCores > 0 {
		if _, err := hardware.DivideCores(p.MaxPinnedNodes(), r.NodeCores, machine.CPUQuota()); err != nil {
			return &experiment.Refused{Reason: err.Error()}
		}
	}
	if !r.DelaysSyncs() {
		return nil
	}
	err = checkSyncDelay()
	if errors.Is(err, syncdelay.ErrUnavailable) {
		return &experiment.Refused{Reason: err.Error() + ": use Linux 5.19 or later and allow seccomp filters in the container, or run without the emulation"}
	}
	return err
}

// prepareHardware starts a deployment's emulated disk, and returns the function that wraps the
// command lines of its nodes.
func (ds *deployments) prepareHardware(ctx context.Context, d *deployment, p prepared) (wrap func(int, []string) []string, err error) {
	var cores hardware.Cores
	if p.run.NodeCores > 0 {
		if cores, err = hardware.DivideCores(ds.maxNodes, p.run.NodeCores, machine.CPUQuota()); err != nil {
			return nil, err
		}
	}
	if p.run.DelaysSyncs() {
		disk := &emulatedDisk{delay: syncDelay(p.run.Latencies())}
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

package executor

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"syscall"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/emulate/disk"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/text/format"
)

// faultTarget is the store that a run injects faults into.
type faultTarget struct {
	cluster Cluster      // nil for an external cluster, which supports only maintenance operations
	setup   driver.Setup // includes the endpoints
	plugin  Loader
	links   *links // network between the nodes and the load generator; nil unless emulated
}

// names returns the names of the nodes, in the order of their endpoints.
func (t faultTarget) names() []string {
	if t.cluster != nil {
		return t.cluster.Names()
	}
	names := make([]string, len(t.setup.Endpoints))
	for i := range names {
		names[i] = driver.NodeName(i)
	}
	return names
}

// endpoint returns the client address of a node.
func (t faultTarget) endpoint(name string) string {
	return t.setup.Endpoints[slices.Index(t.names(), name)]
}

// runs reports whether a node is running. External nodes are assumed to be running.
func (t faultTarget) runs(name string) bool {
	return t.cluster == nil || slices.Contains(t.cluster.Running(), name)
}

// processFinder is a Cluster that searches for the processes of a node ahead of a fault, so that
// the search is not part of the outage. *node.Cluster implements it.
type processFinder interface {
	FindProcesses(name string) error
}

var _ processFinder = (*node.Cluster)(nil)

// finderFor returns the cluster's finder, or nil if it has none or the action needs none.
func (t faultTarget) finderFor(action load.Action) processFinder {
	if !faultHandlers[action].signals {
		return nil
	}
	finder, _ := t.cluster.(processFinder)
	return finder
}

// faultHandler is the handler of a fault action.
type faultHandler struct {
	// do injects the fault. It returns the affected nodes and a function, `end`, that
	// removes the fault and waits until the nodes are ready again. That function is nil if
	// the action has already finished.
	do func(ctx context.Context, t faultTarget, f load.PlannedFault, nodes []string) (affected []string, end func(context.Context) error, err error)
	// prepare, if set, is called before `end`. Its duration is not part of the nodes' recovery.
	prepare func(ctx context.Context, t faultTarget, nodes []string) error
	// takesDown is set if the nodes are down, or may go down, during the fault.
	takesDown bool
	// signals is set if the fault is injected by signals to the processes of its nodes.
	signals bool
	// operator marks a maintenance operation. The driver performs the operation if it has
	// the capability with the action's name. Maintenance operations also work on external
	// clusters, unless takesDown is set.
	operator bool
	// lacks returns why the fault cannot be injected into a node and how to fix that. It
	// returns "" if the fault can be injected. A handler with this check always rejects
	// nodes that run inside the plugin. A handler without it accepts all nodes.
	lacks func(n driver.Node) string
}

// faultHandlers has a handler for every action in load.Actions.
var faultHandlers = map[load.Action]faultHandler{
	load.Kill: {do: toEach(Cluster.KillNode, Cluster.StartNode), takesDown: true, signals: true},
	load.Stop: {do: toEach(Cluster.StopNode, Cluster.StartNode), takesDown: true, signals: true},
	load.Pause: {
		do:      toEach(pauseNode, Cluster.ResumeNode),
		lacks:   lacksProcess,
		signals: true,
	},
	load.Power:    {do: toEach(Cluster.LosePower, Cluster.StartNode), takesDown: true, signals: true, lacks: lacksDisk},
	load.SlowDisk: {do: onDisks(func(f load.PlannedFault) disk.Fault { return disk.Fault{On: disk.Fsync, Delay: f.By.Time} }), lacks: lacksDisk},
	load.HangDisk: {do: onDisks(func(load.PlannedFault) disk.Fault { return disk.Fault{On: disk.Fsync, Hang: true} }), lacks: lacksDisk},
	load.FailDisk: {do: onDisks(func(load.PlannedFault) disk.Fault {
		return disk.Fault{On: disk.Fsync, Error: syscall.EIO}
	}), takesDown: true, lacks: lacksDisk},
	load.FullDisk:   {do: toEach(Cluster.FillDisk, Cluster.HealDisk), takesDown: true, lacks: lacksDisk},
	load.Partition:  {do: injectLinkFault},
	load.Delay:      {do: injectLinkFault},
	load.Loss:       {do: injectLinkFault},
	load.Bandwidth:  {do: injectLinkFault},
	load.MoveLeader: {do: operate, operator: true},
	load.Compact:    {do: operate, operator: true},
	load.Defragment: {do: operate, operator: true},
	load.Snapshot:   {do: operate, operator: true},

	load.ReplaceMember: {
		do:        toEach(Cluster.LoseNode, Cluster.StartNode),
		prepare:   addMembers,
		operator:  true,
		takesDown: true,
		signals:   true,
		lacks:     lacksData,
	},
}

// handlerIn returns the handler of an action in a stage. The silent leader of a sizing stands for
// a machine without power, so it comes back as a new process. A resumed one would briefly act as the leader
// again, and etcd's can then revoke every lease that has expired by its own clock.
func handlerIn(stage load.Stage, action load.Action) faultHandler {
	handler := faultHandlers[action]
	if stage.SizesFailover() && action == load.Pause {
		handler.do = toEach(pauseNode, restartNode)
	}
	return handler
}

func pauseNode(c Cluster, _ context.Context, name string) error { //nolint:revive // the order of a method expression
	return c.PauseNode(name)
}

func restartNode(c Cluster, ctx context.Context, name string) error { //nolint:revive // the order of a method expression
	err := c.KillNode(ctx, name)
	if err != nil {
		return err
	}
	return c.StartNode(ctx, name)
}

// processes is the store option value that runs nodes as separate processes instead of
// inside the plugin.
const processes = "processes"

// lacksFor applies a handler's `lacks` check to a node. It returns why the node is
// unsuitable and how to fix that, or "" if the node is suitable.
func lacksFor(lacks func(driver.Node) string, n driver.Node, plugin protocol.Description) string {
	switch {
	case lacks == nil:
		return ""
	case len(n.Command) > 0:
		return lacks(n)
	}
	for _, o := range plugin.Options {
		if slices.Contains(o.Allowed, processes) {
			return fmt.Sprintf("the node runs inside the plugin: set the option %s.%s to %s", plugin.Name, o.Name, processes)
		}
	}
	return "the node runs inside the plugin: choose a store whose nodes are processes"
}

// lacksIfManaged returns a check that rejects a node whose processes another program manages.
func lacksIfManaged(reason string) func(driver.Node) string {
	return func(n driver.Node) string { return format.If(n.Cgroup != "", reason) }
}

// The checks of a node that is to be paused, to run on its own emulated host, or to get a fault-injecting disk.
var (
	lacksProcess = lacksIfManaged("another program manages the node's processes, so they cannot be paused: use kill or stop instead")
	lacksHost    = lacksIfManaged("another program manages the node's processes and network")
	lacksDisk    = lacksIfManaged("another program manages the node's processes and data")
)

// onDisks returns a handler that injects a disk fault into each node.
func onDisks(
	diskFault func(load.PlannedFault) disk.Fault,
) func(context.Context, faultTarget, load.PlannedFault, []string) ([]string, func(context.Context) error, error) {
	return func(ctx context.Context, t faultTarget, f load.PlannedFault, nodes []string) ([]string, func(context.Context) error, error) {
		inject := func(c Cluster, _ context.Context, name string) error { return c.HarmDisk(name, diskFault(f)) }
		return toEach(inject, Cluster.HealDisk)(ctx, t, f, nodes)
	}
}

// toEach returns a handler that applies the function `do` to all nodes concurrently, and
// later applies `undo` in the same way.
func toEach(
	do, undo func(Cluster, context.Context, string) error,
) func(context.Context, faultTarget, load.PlannedFault, []string) ([]string, func(context.Context) error, error) {
	return func(ctx context.Context, t faultTarget, _ load.PlannedFault, nodes []string) ([]string, func(context.Context) error, error) {
		affected, err := all(nodes, func(name string) error { return do(t.cluster, ctx, name) })
		return affected, func(ctx context.Context) error {
			_, err := all(affected, func(name string) error { return undo(t.cluster, ctx, name) })
			return err
		}, err
	}
}

// lacksData returns why a node's data cannot be removed, or "".
func lacksData(n driver.Node) string {
	if n.Data == "" {
		return "the plugin does not report the node's data directory in Node.Data"
	}
	return ""
}

// addMembers adds new members for the lost nodes to the cluster, before any of them is started.
func addMembers(ctx context.Context, t faultTarget, lost []string) error {
	for _, name := range lost {
		if err := t.plugin.Operate(ctx, t.setup, driver.CapabilityReplaceMember, t.endpoint(name)); err != nil {
			return fmt.Errorf("add the replacement for %s to the cluster: %w", name, err)
		}
	}
	return nil
}

// operate asks the driver to run a maintenance operation on each node, or on the whole
// store if the fault has no target.
func operate(ctx context.Context, t faultTarget, f load.PlannedFault, nodes []string) ([]string, func(context.Context) error, error) {
	what := driver.Capability(f.Do)
	if f.To == "" {
		return nil, nil, t.plugin.Operate(ctx, t.setup, what, "")
	}
	done, err := all(nodes, func(name string) error {
		return t.plugin.Operate(ctx, t.setup, what, t.endpoint(name))
	})
	return done, nil, err
}

// all calls the function `do` for all nodes concurrently and returns the nodes for which
// the call succeeded.
func all(nodes []string, do func(name string) error) (done []string, err error) {
	errs := make([]error, len(nodes))
	var doing sync.WaitGroup
	for i, name := range nodes {
		doing.Go(func() { errs[i] = do(name) })
	}
	doing.Wait()
	for i, name := range nodes {
		if errs[i] == nil {
			done = append(done, name)
		}
	}
	return done, errors.Join(errs...)
}

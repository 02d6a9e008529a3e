package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"syscall"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/emulate/cgroup"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// ErrOutOfMemory matches errors about a node that was killed at its memory limit, or thrashed there.
var ErrOutOfMemory = errors.New("out of memory")

// memoryKillsEvery is how often a node with a memory limit is checked for a killed process.
const memoryKillsEvery = 100 * time.Millisecond

// limit gives each node a cgroup with the setup's limits, if it has any. Close removes them.
func (c *Cluster) limit(setup driver.Setup) error {
	limits := hardware.ParseNodeLimits(setup.NodeCPU, setup.NodeMemory)
	if limits == (hardware.NodeLimits{}) {
		return nil
	}
	for _, m := range c.nodes {
		if len(m.Command) == 0 || m.Cgroup != "" || !m.host.About().Here {
			return fmt.Errorf("cannot limit node %s: benchctl does not start its processes on this machine", m.Name)
		}
		var err error
		m.limited, err = cgroup.New(limits)
		if err != nil {
			return fmt.Errorf("limit node %s: %w", m.Name, err)
		}
	}
	return nil
}

// copyPrograms makes each node with a memory limit run its own copy of its programs, so that the limit includes
// them. The copies are outside the node's directory, which is measured as its data and may get a faulty disk.
func (d Deployment) copyPrograms(c *Cluster) error {
	if d.Setup.NodeMemory == "" || d.unstarted {
		return nil
	}
	for _, m := range c.nodes {
		if !m.host.About().Here { // Cluster.limit refuses it
			continue
		}
		root := m.place.Dir + "-programs"
		copies, err := cgroup.CopyPrograms(root, m.commands()...)
		if err != nil {
			return fmt.Errorf("copy the program of node %s, which counts against its memory limit: %w", m.Name, err)
		}
		m.rewriteCommands(func(command []string) []string { // returns a new slice, because nodes may share one
			return moreslices.Map(command, func(word string) string { return cmp.Or(copies[word], word) })
		})
		for name, user := range m.users {
			user.Reaches = append(slices.Clip(user.Reaches), m.place.Dir) // its parent holds the copies
			m.users[name] = user
		}
	}
	return nil
}

// Throttling counts the periods of a node's CPU quota since the cluster was deployed, across restarts.
type Throttling struct {
	Periods   int64 // in which the node ran under its quota
	Throttled int64 // in which it used the quota up
}

// Throttling returns the counts by node name. It omits a node that has no quota, or whose counts cannot be read.
func (c *Cluster) Throttling() map[string]Throttling {
	all := map[string]Throttling{}
	for _, m := range c.nodes {
		periods, throttled, known := m.limited.Throttling()
		if known {
			all[m.Name] = Throttling{Periods: periods, Throttled: throttled}
		}
	}
	return all
}

// LiftCPUQuota rounds the nodes' CPU quota up to whole cores, or restores it. It does nothing if they have none.
func (c *Cluster) LiftCPUQuota(lifted bool) error {
	var errs []error
	for _, m := range c.nodes {
		err := m.limited.LiftCPUQuota(lifted)
		if err != nil {
			errs = append(errs, fmt.Errorf("change the CPU quota of node %s: %w", m.Name, err))
		}
	}
	return errors.Join(errs...)
}

// awaitExit waits until a process has ended. It kills the process if another of the node was killed for
// memory, because cgroup v1 kills only the largest, and a server such as PostgreSQL would replace that one.
func (m *member) awaitExit(p *nodeProcess) {
	var check <-chan time.Time
	if m.limited != nil && m.limited.Limits.Memory > 0 {
		check = time.Tick(memoryKillsEvery)
	}
	for {
		select {
		case <-p.Ended():
			return
		case <-check:
			if m.limited.OutOfMemory() {
				p.Signal(syscall.SIGKILL)
			}
		}
	}
}

// MemoryKill returns the event of a node that was killed for its memory limit. A client can notice such a kill
// before the cluster has reported it.
func (c *Cluster) MemoryKill() (_ LifecycleEvent, killed bool) {
	for _, m := range c.nodes {
		if m.limited.OutOfMemory() {
			return LifecycleEvent{At: time.Now(), Kind: Exited, Node: m.Name, Detail: m.describeMemoryKill(), OutOfMemory: true}, true
		}
	}
	return LifecycleEvent{}, false
}

func (m *member) describeMemoryKill() string {
	return "killed for exceeding its memory limit of " + format.ExactSize(float64(m.limited.Limits.Memory))
}

// untilThrashing returns a context that ends when a node thrashes. A new node has no data yet, so its program
// alone does not fit, and the kernel would let it crawl until the timeout instead of killing it.
func (c *Cluster) untilThrashing(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	go func() {
		for thrashing(c.nodes) == "" {
			select {
			case <-ctx.Done():
				return
			case <-time.After(memoryKillsEvery):
			}
		}
		cancel(ErrOutOfMemory)
	}()
	return ctx, func() { cancel(nil) }
}

// blameMemory replaces the error of a start if one of the nodes ran out of memory. Another
// node's timeout, for example, is then only a consequence.
func blameMemory(ctx context.Context, failure error, nodes ...*member) error {
	for _, m := range nodes {
		if m.limited.OutOfMemory() {
			m.watchers.Wait() // they report the exit
			return usererr.Errorf(ErrOutOfMemory, "node %s was %s while it started", m.Name, m.describeMemoryKill())
		}
	}
	if cause := thrashing(nodes); cause != "" && !errors.Is(context.Cause(ctx), context.Canceled) {
		return usererr.Errorf(ErrOutOfMemory, "%s while it started", cause)
	}
	return failure
}

// BlameThrashing adds the cause to a failure if a node has thrashed. Thrashing alone fails nothing, because
// a store can serve more data than fits in its memory. The cluster may be closed.
func (c *Cluster) BlameThrashing(failure error) error {
	cause := thrashing(c.nodes)
	if failure == nil || cause == "" || errors.Is(failure, ErrOutOfMemory) {
		return failure
	}
	return usererr.Errorf(ErrOutOfMemory, "%s: %w", cause, failure)
}

// thrashing describes the first node that has thrashed, or returns "".
func thrashing(nodes []*member) string {
	for _, m := range nodes {
		if m.limited.Thrashed() {
			return fmt.Sprintf("node %s thrashed at its memory limit of %s", m.Name, format.ExactSize(float64(m.limited.Limits.Memory)))
		}
	}
	return ""
}

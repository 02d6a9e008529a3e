// Package node starts, monitors, stops and kills the server processes of a store deployed
// for a run, and samples their resource usage. It is independent of any store: the plugin
// specifies the commands and the readiness probes.
package node

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/emulate/disk"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// LifecycleEvent is an event in a node's lifecycle.
type LifecycleEvent struct {
	At     time.Time
	Kind   EventKind
	Node   string
	Detail string
	Cause  string // for an exit, the line of the node's log that shows a known cause, if any
	// OutOfMemory is set for an exit after the kernel killed a process for the node's own memory limit.
	OutOfMemory bool
}

// EventKind is the kind of an event.
type EventKind string

// The kinds of events.
const (
	Started   EventKind = "node-started"
	Serving   EventKind = "node-ready"
	Stopped   EventKind = "node-stopped"
	Killed    EventKind = "node-killed"
	Exited    EventKind = "node-exited"    // exited unexpectedly
	Restarted EventKind = "node-restarted" // about to be restarted because it did not recover
	Paused    EventKind = "node-paused"
	Resumed   EventKind = "node-resumed"
	PowerLost EventKind = "node-power-lost" // follows Killed
	DataLost  EventKind = "node-data-lost"  // follows Killed
)

// Cluster is the set of nodes of one deployed store.
type Cluster struct {
	inside     Controller // controls nodes that run in the plugin's process
	report     func(LifecycleEvent)
	secret     string // see driver.Setup; may be empty
	nodes      []*member
	allocation *allocation
	disks      map[host.Host]*disk.Server // serve the nodes' directories; empty without disk faults

	findLeader func(ctx context.Context, endpoints []string) (int, error) // see Deployment.FindLeader; may be nil

	closing sync.Once
	logs    map[string]string

	readStartup sync.Once
	startupLogs map[string]string // see StartupWarning
}

// Controller starts, stops and kills nodes that run in the plugin's process.
type Controller interface {
	StartNode(ctx context.Context, node string) error // returns once the node runs, even if it is not ready
	StopNode(ctx context.Context, node string) error  // flushes and shuts down gracefully
	KillNode(ctx context.Context, node string) error  // stops abruptly, like SIGKILL
}

// newCluster returns a cluster that is not yet started.
func newCluster(a *allocation, nodes []driver.Node, inside Controller, report func(LifecycleEvent)) (*Cluster, error) {
	if len(nodes) != len(a.places) {
		return nil, fmt.Errorf("the plugin returned %d nodes, want %d", len(nodes), len(a.places))
	}
	c := &Cluster{inside: inside, report: report, allocation: a}
	for i, n := range nodes {
		m := &member{Node: n, place: a.places[i], host: a.hosts[i]}
		m.users = usersOf(m, a)
		if err := c.add(m); err != nil {
			return nil, fmt.Errorf("node %s %w: report this to the plugin's author", n.Name, err)
		}
	}
	return c, nil
}

// add validates a node and adds it to the cluster.
func (c *Cluster) add(m *member) error {
	if len(m.Command) == 0 && (c.inside == nil || len(m.Helpers) > 0) {
		return errors.New("has no command, and the plugin cannot run it in-process")
	}
	if slices.Contains(c.Names(), m.Name) {
		return errors.New("is listed twice")
	}
	if m.place.Host != Host && !strings.Contains(m.Endpoint, m.place.Host) {
		return fmt.Errorf("has endpoint %s, but was placed on %s", m.Endpoint, m.place.Host)
	}
	if err := checkProfileSource(m.Profile); err != nil {
		return err
	}
	for _, name := range m.After {
		before, err := c.member(name)
		if err != nil {
			return fmt.Errorf("must start after %s, which is not listed before it", name)
		}
		m.after = append(m.after, before)
	}
	names := map[string]bool{"": true, mainProcess: true} // those that a helper must not have
	for _, p := range m.Helpers {
		if names[p.Name] || filepath.Base(p.Name) != p.Name || len(p.Command) == 0 {
			return fmt.Errorf("has a helper %q without a command or a valid, unique name", p.Name)
		}
		names[p.Name] = true
	}
	c.nodes = append(c.nodes, m)
	return nil
}

// Endpoints returns the nodes' client endpoints.
func (c *Cluster) Endpoints() []string {
	return moreslices.Map(c.nodes, func(m *member) string { return m.Endpoint })
}

// Cgroups returns the local cgroups of nodes whose processes are started by another
// program (see driver.Node).
func (c *Cluster) Cgroups() []string {
	var groups []string
	for _, m := range c.nodes {
		if m.Cgroup != "" && m.host == host.This {
			groups = append(groups, m.Cgroup)
		}
	}
	return groups
}

// Names returns the names of the nodes.
func (c *Cluster) Names() []string {
	return moreslices.Map(c.nodes, func(m *member) string { return m.Name })
}

// Start starts all nodes, each after its dependencies are ready. It returns when all nodes
// are ready or ctx is done.
func (c *Cluster) Start(ctx context.Context) error { return c.startAll(ctx, func(*member) {}) }

// startAll is Start, and calls the function `serves` for each node that has become ready.
func (c *Cluster) startAll(ctx context.Context, serves func(*member)) error {
	var written errgroup.Group
	for _, m := range c.nodes {
		written.Go(func() error { return m.writeFiles(ctx) })
	}
	if err := written.Wait(); err != nil {
		return err
	}
	type outcome struct {
		known  chan struct{} // closed once the field `serves` is set
		serves bool
	}
	outcomes := map[*member]*outcome{}
	for _, m := range c.nodes {
		outcomes[m] = &outcome{known: make(chan struct{})}
	}
	group, ctx := errgroup.WithContext(ctx)
	for _, m := range c.nodes {
		group.Go(func() error {
			mine := outcomes[m]
			defer close(mine.known)
			for _, before := range m.after {
				<-outcomes[before].known
				if !outcomes[before].serves {
					return nil // the dependency reports the error
				}
			}
			err := c.start(ctx, m)
			mine.serves = err == nil
			if mine.serves {
				serves(m)
			}
			return err
		})
	}
	return group.Wait()
}

// StartNode restarts a node with the same directory and ports, and waits until it is
// ready.
func (c *Cluster) StartNode(ctx context.Context, name string) error {
	m, err := c.member(name)
	if err != nil {
		return err
	}
	err = c.start(ctx, m)
	if err != nil {
		return blameMemory(ctx, err, m)
	}
	return nil
}

func (c *Cluster) start(ctx context.Context, m *member) error {
	p, err := c.launch(ctx, m)
	if err != nil {
		return fmt.Errorf("start node %s: %w", m.Name, err)
	}
	if err := c.awaitReady(ctx, m, p, m.Ready); err != nil {
		return err
	}
	c.event(Serving, m.Name, "")
	return nil
}

// AwaitNode waits until a node is ready. The node must have its own process.
func (c *Cluster) AwaitNode(ctx context.Context, name string) error {
	m, err := c.member(name)
	if err != nil {
		return err
	}
	p := m.main()
	if p == nil {
		return fmt.Errorf("node %s has no running process", name)
	}
	return c.awaitReady(ctx, m, p, m.Ready)
}

// Running returns the names of the running nodes.
func (c *Cluster) Running() []string {
	var names []string
	for _, m := range c.nodes {
		if _, running := m.state(); running {
			names = append(names, m.Name)
		}
	}
	return names
}

// Close kills every node, since its data is no longer needed, and removes the cluster's
// directory unless keep is set. It may be called at any time, even while nodes are
// starting.
func (c *Cluster) Close(keep bool) error {
	var err error
	c.closing.Do(func() {
		ctx, cancel := context.WithTimeout(context.Background(), stopGrace)
		defer cancel()
		var all []*nodeProcess
		for _, m := range c.nodes {
			processes, running := m.close()
			all = append(all, processes...)
			if running && len(m.Command) == 0 {
				_ = c.inside.KillNode(ctx, m.Name) // fails if the plugin has already exited
			}
		}
		stopErr := kill(all)
		if stopErr != nil {
			stopErr = fmt.Errorf("stop the nodes: %w", stopErr)
		}
		for _, m := range c.nodes {
			m.removeAttachSockets(ctx)
			stopErr = errors.Join(stopErr, m.limited.Close())
		}
		err = c.closeDisks()
		c.logs = c.readLogs()
		err = errors.Join(stopErr, err, c.allocation.leave(keep))
	})
	return err
}

func (c *Cluster) member(name string) (*member, error) {
	i := slices.IndexFunc(c.nodes, func(m *member) bool { return m.Name == name })
	if i < 0 {
		return nil, fmt.Errorf("unknown node %s; the nodes are %s", name, strings.Join(c.Names(), ", "))
	}
	return c.nodes[i], nil
}

func (c *Cluster) event(kind EventKind, node, detail string) {
	c.report(LifecycleEvent{At: time.Now(), Kind: kind, Node: node, Detail: detail})
}

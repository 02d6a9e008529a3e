package node

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/process"
	"github.com/benchctl/benchctl/internal/model/storeoption"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// Deployment describes a cluster to deploy.
type Deployment struct {
	Hosts []host.Host // assigned to nodes round-robin; empty means the local machine
	Dir   string      // parent of the cluster's directory on each host; empty means the temporary directory
	Name  string      // the directory's name starts with "benchctl-" and Name
	Setup driver.Setup
	Ports int // per node
	// LogDir is like Dir, but for the write-ahead logs. If it is empty, the places have no log directory.
	LogDir string
	// Provision returns how to start each node.
	Provision func(context.Context, driver.Setup, []driver.Place) ([]driver.Node, error)
	// Own is the plugin's binary. It is placed on the host of each node that runs this
	// binary. If Own is nil, the nodes' commands use their paths unchanged.
	Own *host.Program
	// Initiate forms the cluster once all nodes are ready. It is nil if the store needs no
	// such step.
	Initiate func(context.Context, driver.Setup, []driver.Place) error
	// FindLeader is [driver.LeaderFinder.Leader], or nil. [Cluster.Leader] needs it unless every node has
	// a leader probe.
	FindLeader func(context.Context, driver.Setup) (int, error)
	Inside     Controller           // runs the nodes that have no command
	Report     func(LifecycleEvent) // called for every event, from any goroutine
	Within     time.Duration        // timeout for all nodes to become ready; 0 means ReadyWithin
	Keep       bool                 // never remove the directories
	Disks      bool                 // put the nodes' data on disks that support fault injection
	// Wrap, if not nil, returns the command line that replaces each of a node's command lines. It
	// gets the node's index.
	Wrap func(node int, command []string) []string

	unstarted bool // the nodes are only described
}

// Deploy starts a new cluster and returns once every node is ready. If a node fails to
// start, the cluster is closed but still returned, so that the caller can read its logs.
func Deploy(ctx context.Context, d Deployment) (*Cluster, error) {
	c, err := d.describe(ctx)
	if err != nil {
		return nil, err
	}
	err = c.limit(d.Setup)
	if err != nil {
		return nil, errors.Join(err, c.Close(false))
	}
	within := cmp.Or(d.Within, ReadyWithin)
	ctx, cancel := context.WithTimeoutCause(ctx, within, fmt.Errorf("timed out after %v", within))
	defer cancel()
	ctx, stop := c.untilThrashing(ctx)
	defer stop()
	err = d.form(ctx, c)
	if err != nil {
		err = blameMemory(ctx, err, c.nodes...)
		return c, errors.Join(err, c.Close(d.Keep))
	}
	return c, nil
}

// form starts the nodes and initiates the cluster. If a node exits after it was ready, the others may wait for it
// in vain. So that ends the start-up immediately, and the error names that node.
func (d Deployment) form(ctx context.Context, c *Cluster) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var ready sync.Map // of members
	err := c.startAll(ctx, func(m *member) {
		processes, _ := m.state()
		ready.Store(m, nil)
		for _, p := range processes {
			go func() {
				select {
				case <-p.Ended():
					cancel()
				case <-ctx.Done():
				}
			}()
		}
	})
	if err == nil && d.Initiate != nil {
		err = d.initiate(ctx, c)
	}
	for _, m := range c.nodes {
		_, wasReady := ready.Load(m)
		p := m.exited()
		if wasReady && p != nil {
			who := "node " + m.Name
			if p.name != mainProcess {
				who = "the process " + p.name + " of " + who
			}
			_, err = c.withLog(m, p, fmt.Errorf("%s exited while the cluster started (%s)", who, p.How()))
			break
		}
	}
	return err
}

// Describe returns the nodes that a deployment would have, without starting them.
func Describe(ctx context.Context, d Deployment) (nodes []driver.Node, err error) {
	d.Own, d.Keep = nil, false // not needed, since no node is started
	d.unstarted = true
	c, err := d.describe(ctx)
	if err != nil {
		return nil, err
	}
	for _, m := range c.nodes {
		nodes = append(nodes, m.Node)
	}
	return nodes, errors.Join(c.closeDisks(), c.allocation.leave(false))
}

// describe allocates directories and ports for the nodes, and asks Provision how to start
// them.
func (d Deployment) describe(ctx context.Context) (*Cluster, error) {
	hosts := d.Hosts
	if len(hosts) == 0 {
		hosts = []host.Host{host.This}
	}
	a, err := allocate(ctx, hosts, host.Folder{In: d.Dir, Name: d.Name, Keep: d.Keep, Data: true}, d.Setup.Nodes, d.Ports)
	if err != nil {
		return nil, err
	}
	if d.LogDir != "" {
		if err := a.addLogDirs(ctx, host.Folder{In: d.LogDir, Name: d.Name + "-log", Keep: d.Keep, Data: true}); err != nil {
			return nil, errors.Join(err, a.leave(false))
		}
	}
	d.Setup.Secret = rand.Text()
	c, err := d.provision(ctx, a)
	if err != nil {
		return nil, errors.Join(err, a.leave(false))
	}
	return c, nil
}

func (d Deployment) initiate(ctx context.Context, c *Cluster) error {
	setup := d.Setup
	setup.Endpoints, setup.Secret = c.Endpoints(), c.Secret()
	err := d.Initiate(ctx, setup, c.Places())
	if err != nil && ctx.Err() != nil {
		notReady := usererr.Errorf(ErrNotReady, "the nodes started but did not form a cluster in time (%w; %w)", context.Cause(ctx), err)
		return usererr.With(usererr.LongerReadyTimeout, notReady)
	}
	return err
}

func (d Deployment) provision(ctx context.Context, a *allocation) (*Cluster, error) {
	nodes, err := d.Provision(ctx, d.Setup, a.places)
	if err != nil {
		return nil, err
	}
	added := process.ListEnv(storeoption.EnvOf(d.Setup))
	for i, n := range nodes {
		nodes[i].Env = slices.Concat(n.Env, added)
		command := slices.Concat(n.Command, n.Finally)
		for j, p := range n.Helpers {
			n.Helpers[j].Env = slices.Concat(p.Env, added)
			command = slices.Concat(command, p.Command, p.Finally)
		}
		if slices.ContainsFunc(command, func(arg string) bool { return strings.Contains(arg, d.Setup.Secret) }) {
			return nil, fmt.Errorf("node %s has the cluster's secret in a command line, which every user of this machine can read: "+
				"report this to the plugin's author", n.Name)
		}
	}
	c, err := newCluster(a, nodes, d.Inside, d.Report)
	if err != nil {
		return nil, err
	}
	c.secret = d.Setup.Secret
	if d.FindLeader != nil {
		c.findLeader = d.findLeaderAmong
	}
	if err := d.placeOwn(ctx, c); err != nil {
		return c, err
	}
	if err := d.copyPrograms(c); err != nil {
		return c, err
	}
	d.wrap(c)
	if !d.Disks {
		return c, nil
	}
	return c, c.layDisks(ctx)
}

func (d Deployment) findLeaderAmong(ctx context.Context, endpoints []string) (int, error) {
	d.Setup.Endpoints = endpoints
	return d.FindLeader(ctx, d.Setup)
}

// wrap applies Deployment.Wrap to the nodes that have processes of their own.
func (d Deployment) wrap(c *Cluster) {
	for i, m := range c.nodes {
		if d.Wrap == nil || len(m.Command) == 0 {
			continue
		}
		m.rewriteCommands(func(command []string) []string { return d.Wrap(i, command) })
	}
}

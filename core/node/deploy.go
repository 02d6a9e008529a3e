package node

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/host"
	"github.com/benchctl/benchctl/core/internal/errkind"
	"github.com/benchctl/benchctl/core/internal/variables"
	"github.com/benchctl/benchctl/internal/hint"
)

// ReadyWithin is how long nodes may take until they serve, if nothing else is
// asked for.
const ReadyWithin = 60 * time.Second

// Deployment is a cluster to be deployed.
type Deployment struct {
	Hosts []host.Host // that the nodes live on, in turn; none: this machine
	Dir   string      // in which the cluster gets a folder of its own on each; empty: that of temporary files
	Name  string      // that the folder's name begins with, after benchctl-
	Setup driver.Setup
	Ports int // of each node
	// Provision says how to start each node.
	Provision func(context.Context, driver.Setup, []driver.Place) ([]driver.Node, error)
	// Own is the plugin's binary, which hosts are given where nodes are processes of it;
	// nil: it lies where commands say.
	Own *host.Program
	// Initiate makes a store of the nodes, once all serve; nil: they are one.
	Initiate func(context.Context, driver.Setup, []driver.Place) error
	Inside   Controller // see NewCluster
	Report   func(Event)
	Within   time.Duration // every node has to serve; 0: ReadyWithin
	Keep     bool          // the folders, whatever happens
	Disks    bool          // nodes have their data on disks that can lose power and fail
}

// Deploy starts a fresh cluster and returns once every node serves. If one
// does not, the cluster is closed and returned all the same, for its logs.
func Deploy(ctx context.Context, d Deployment) (*Cluster, error) {
	c, err := d.describe(ctx)
	if err != nil {
		return nil, err
	}
	within := cmp.Or(d.Within, ReadyWithin)
	ctx, cancel := context.WithTimeoutCause(ctx, within, fmt.Errorf("%v have passed", within))
	defer cancel()
	err = c.Start(ctx)
	if err == nil && d.Initiate != nil {
		err = d.initiate(ctx, c)
	}
	if err != nil {
		return c, errors.Join(err, c.Close(d.Keep))
	}
	return c, nil
}

// Describe returns what the nodes of a deployment would be, none of which is started.
func Describe(ctx context.Context, d Deployment) (nodes []driver.Node, err error) {
	d.Own, d.Keep = nil, false // none is started
	c, err := d.describe(ctx)
	if err != nil {
		return nil, err
	}
	for _, m := range c.nodes {
		nodes = append(nodes, m.Node)
	}
	return nodes, errors.Join(c.closeDisks(), c.ground.leave(false))
}

// describe finds the nodes folders and ports, and asks how to start them.
func (d Deployment) describe(ctx context.Context) (*Cluster, error) {
	hosts := d.Hosts
	if len(hosts) == 0 {
		hosts = []host.Host{host.This}
	}
	g, err := take(ctx, hosts, host.Folder{In: d.Dir, Name: d.Name, Keep: d.Keep}, d.Setup.Nodes, d.Ports)
	if err != nil {
		return nil, err
	}
	d.Setup.Secret = rand.Text()
	c, err := d.provision(ctx, g)
	if err != nil {
		return nil, errors.Join(err, g.leave(false))
	}
	return c, nil
}

func (d Deployment) initiate(ctx context.Context, c *Cluster) error {
	setup := d.Setup
	setup.Endpoints, setup.Secret = c.Endpoints(), c.Secret()
	places := make([]driver.Place, len(c.nodes))
	for i, m := range c.nodes {
		places[i] = m.place
	}
	err := d.Initiate(ctx, setup, places)
	if err != nil && ctx.Err() != nil {
		return hint.With(hint.LongerReadyTimeout, errkind.Errorf(ErrNotReady, "the nodes started but did not form a cluster in time (%w; %w)", context.Cause(ctx), err))
	}
	return err
}

func (d Deployment) provision(ctx context.Context, g *ground) (*Cluster, error) {
	nodes, err := d.Provision(ctx, d.Setup, g.places)
	if err != nil {
		return nil, err
	}
	added := variables.List(d.Setup.Env)
	for i, n := range nodes {
		nodes[i].Env = slices.Concat(n.Env, added)
		command := slices.Concat(n.Command, n.Finally)
		for j, h := range n.Helpers {
			n.Helpers[j].Env = slices.Concat(h.Env, added)
			command = append(command, h.Command...)
		}
		if slices.ContainsFunc(command, func(arg string) bool { return strings.Contains(arg, d.Setup.Secret) }) {
			return nil, fmt.Errorf("node %s has the cluster's secret in a command, which everybody on this machine can read: report this to the plugin's author", n.Name)
		}
	}
	c, err := newCluster(g, nodes, d.Inside, d.Report)
	if err != nil {
		return nil, err
	}
	c.secret = d.Setup.Secret
	if err := d.placeOwn(ctx, c); err != nil || !d.Disks {
		return c, err
	}
	return c, c.layDisks(ctx)
}

// placeOwn gives the hosts of a cluster the plugin's binary, by a link in the folder of
// each node that runs it: what runs are the bytes of the plugin, whatever has become of
// its path.
func (d Deployment) placeOwn(ctx context.Context, c *Cluster) error {
	var placed errgroup.Group
	for _, m := range c.nodes {
		if len(m.Command) == 0 && m.host != host.This {
			return fmt.Errorf("node %s lives inside the plugin, on this machine: choose a setup whose nodes are processes, or no hosts for them", m.Name)
		}
		commands := [][]string{m.Command}
		for _, h := range m.Helpers {
			commands = append(commands, h.Command)
		}
		link := ""
		for _, command := range commands {
			if d.Own != nil && len(command) > 0 && command[0] == d.Own.Name {
				link = filepath.Join(m.place.Dir, filepath.Base(d.Own.Name))
				command[0] = link
			}
		}
		if link != "" {
			placed.Go(func() error { return m.host.PlaceProgram(ctx, d.Own, link) })
		}
	}
	if err := placed.Wait(); err != nil {
		return fmt.Errorf("place the plugin's binary where its nodes run: %w", err)
	}
	return nil
}

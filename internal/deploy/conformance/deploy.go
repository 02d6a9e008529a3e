package conformance

import (
	"context"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/node"
)

// Deployment is a store deployed for testing.
type Deployment struct {
	*node.Cluster // nil if nothing had to be deployed
	Setup         driver.Setup
}

// Close shuts the store down. It does nothing if no cluster was deployed.
func (d *Deployment) Close() error {
	if d.Cluster == nil {
		return nil
	}
	return d.Cluster.Close(false)
}

// NodeEvent is an event in a node's lifecycle.
type NodeEvent = node.LifecycleEvent

// deployWithin is the deployment timeout. It allows for a busy machine.
const deployWithin = 3 * time.Minute

// Deploy deploys a driver's store in dir, calling the driver in this process. It passes
// node events to the callback `report`. The optional callback `check` can inspect the
// nodes before they start. If `disks` is true, the nodes' data directories support
// simulated power loss (see node.Deployment).
//
// Unset fields of setup default to the driver's options, one node, linearizable reads and
// a 5 s timeout. If setup has endpoints or the driver cannot deploy, Deploy does nothing
// but fill in these defaults.
func Deploy(
	ctx context.Context, dir string, d driver.Driver, setup driver.Setup, check func([]driver.Node) error, report func(NodeEvent), disks bool,
) (*Deployment, error) {
	setup, err := fill(d, setup)
	if err != nil {
		return nil, err
	}
	if _, err := d.Guarantees(ctx, setup); err != nil {
		return nil, err
	}
	deployed := &Deployment{Setup: setup}
	provisioner, ok := d.(driver.Provisioner)
	if !ok || setup.External {
		return deployed, nil
	}
	inside, _ := d.(driver.NodeController)
	var initiate func(context.Context, driver.Setup, []driver.Place) error
	if i, ok := d.(driver.Initiator); ok {
		initiate = i.Initiate
	}
	var findLeader func(context.Context, driver.Setup) (int, error)
	if f, ok := d.(driver.LeaderFinder); ok {
		findLeader = f.Leader
	}
	ports, err := provisioner.Ports(ctx, setup)
	if err != nil {
		return nil, err
	}
	deployed.Cluster, err = node.Deploy(ctx, node.Deployment{
		Dir:        dir,
		Name:       "cluster",
		Within:     deployWithin,
		Setup:      setup,
		Ports:      ports,
		Inside:     inside,
		Initiate:   initiate,
		FindLeader: findLeader,
		Report:     report,
		Disks:      disks,
		Provision: func(ctx context.Context, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
			nodes, err := provisioner.Provision(ctx, setup, places)
			if err == nil && check != nil {
				err = check(nodes)
			}
			return nodes, err
		},
	})
	if err != nil {
		return nil, err
	}
	deployed.Setup.Endpoints, deployed.Setup.Secret = deployed.Endpoints(), deployed.Secret()
	return deployed, nil
}

// fill applies defaults to the unset fields of setup.
func fill(d driver.Driver, setup driver.Setup) (driver.Setup, error) {
	info := d.Info()
	setup.Nodes = max(setup.Nodes, 1)
	options, err := driver.FillOptions(info.Name, driver.OptionsOn(setup.Nodes, info.Options), setup.Options)
	if err != nil {
		return setup, err
	}
	setup.Options = options
	setup.External = len(setup.Endpoints) > 0
	if setup.Reads == "" {
		setup.Reads = driver.Linearizable
	}
	if setup.Timeout == 0 {
		setup.Timeout = 5 * time.Second
	}
	return setup, nil
}

// Missing returns an error that names any software that must be installed before the
// driver can deploy its store on this machine.
func Missing(ctx context.Context, d driver.Driver) error {
	setup, err := fill(d, driver.Setup{})
	if err == nil {
		_, err = d.Guarantees(ctx, setup)
	}
	return err
}

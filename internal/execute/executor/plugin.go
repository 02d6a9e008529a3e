package executor

import (
	"context"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/loadgen/generators"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

// Launcher launches plugins.
type Launcher interface {
	// Launch launches the plugin of a store, with variables added to its environment.
	Launch(ctx context.Context, store string, env map[string]string) (Plugin, error)
	// LaunchOn is like Launch, but on another host.
	LaunchOn(ctx context.Context, on host.Host, store string, env map[string]string) (Plugin, error)
}

// Plugin is a launched plugin, split into the interfaces that an experiment uses.
type Plugin struct {
	Identity Identity
	Setups   Preparer
	Nodes    Provisioner
	Loads    Loader
	Own      *host.Program // the plugin binary, for nodes that run it; if nil, the path in the node's command is used
	Close    func() error  // stops the plugin process
}

// Identity identifies a plugin's binary and processes.
type Identity struct {
	Path   string
	SHA256 string
	PIDs   []int // one process generates the load; the driver may run in another
}

// Preparer describes a plugin's capabilities. It also validates a setup and returns its
// guarantees and the number of TCP ports that each node needs.
type Preparer interface {
	Describe(ctx context.Context) (protocol.Description, error)
	Prepare(ctx context.Context, setup driver.Setup) (guarantees driver.Guarantees, portsPerNode int, err error)
}

// Provisioner describes how to start each node of a setup, and controls nodes that run
// inside the plugin.
type Provisioner interface {
	node.Controller
	Provision(ctx context.Context, setup driver.Setup, places []driver.Place) ([]driver.Node, error)
	// Initiate forms a cluster from the nodes once all of them are ready.
	Initiate(ctx context.Context, setup driver.Setup, places []driver.Place) error
}

// TurnTaker is a Loader that can execute paired runs.
type TurnTaker interface {
	// Turn lets the paired run in progress take its next step, and waits until that step
	// is complete.
	Turn(ctx context.Context, turn protocol.Turn) (protocol.TurnResult, error)
}

// Loader executes a run's load, alone or as one of several load generators, and sends the
// output to the sink. If ctx is done, it delivers the measurements so far and returns
// ctx's error.
type Loader interface {
	generators.Generator
	// Clean removes every key that begins with a prefix.
	Clean(ctx context.Context, setup driver.Setup, prefix string) error
	// Operate runs a maintenance operation on the node at endpoint, or on the whole store
	// if endpoint is empty.
	Operate(ctx context.Context, setup driver.Setup, what driver.Capability, endpoint string) error
}

// StoreOpener is a Provisioner that can open the store and close it again.
type StoreOpener interface {
	OpenOnce(ctx context.Context, setup driver.Setup) error
}

// Inspector is a Preparer that can examine an existing cluster.
type Inspector interface {
	Inspect(ctx context.Context, setup driver.Setup, otherData bool) (protocol.Inspection, error)
}

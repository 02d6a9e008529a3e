package experiment

import (
	"context"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/generators"
	"github.com/benchctl/benchctl/core/host"
	"github.com/benchctl/benchctl/core/node"
	"github.com/benchctl/benchctl/core/protocol"
)

// Launcher launches plugins.
type Launcher interface {
	// Launch launches the plugin of a store, with variables added to its environment.
	Launch(ctx context.Context, store string, env map[string]string) (Plugin, error)
	// LaunchOn launches it on another host.
	LaunchOn(ctx context.Context, on host.Host, store string, env map[string]string) (Plugin, error)
}

// Plugin is a launched plugin: what an experiment asks of it, by duty.
type Plugin struct {
	Identity Identity
	Setups   Preparer
	Nodes    Provisioner
	Loads    Loader
	Own      *host.Program // its binary, for nodes that are processes of it; nil: it lies where they say
	Close    func() error  // ends its process
}

// Identity tells which binary a plugin is.
type Identity struct {
	Path   string
	SHA256 string
	PIDs   []int // of its processes: one executes the load, and the driver may be in another
}

// Preparer says what a plugin can do, and of a setup whether it is possible,
// what it guarantees and how many TCP ports each of its nodes needs.
type Preparer interface {
	Describe(ctx context.Context) (protocol.Description, error)
	Prepare(ctx context.Context, setup driver.Setup) (guarantees driver.Guarantees, portsPerNode int, err error)
}

// Provisioner says how to start each node of a setup, and controls those that
// live inside the plugin.
type Provisioner interface {
	node.Controller
	Provision(ctx context.Context, setup driver.Setup, places []driver.Place) ([]driver.Node, error)
	// Initiate makes a store of the nodes, once all of them serve.
	Initiate(ctx context.Context, setup driver.Setup, places []driver.Place) error
}

// TurnTaker is a Loader that can execute paired runs.
type TurnTaker interface {
	// Turn lets the paired run in progress take its next step, and waits until it has.
	Turn(ctx context.Context, turn protocol.Turn) (protocol.TurnResult, error)
}

// Loader executes the load of a run, alone or as one of several load generators, and
// hands what happens to the sink. When ctx ends it returns ctx's error, after what was
// measured until then.
type Loader interface {
	generators.Generator
	// Clean removes every key that begins with a prefix.
	Clean(ctx context.Context, setup driver.Setup, prefix string) error
	// Operate does to a store what its operators do, at the node of an endpoint, or without
	// one to the store as a whole.
	Operate(ctx context.Context, setup driver.Setup, what driver.Capability, endpoint string) error
}

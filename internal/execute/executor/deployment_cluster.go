package executor

import (
	"context"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/emulate/disk"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/model/record"
)

// Cluster controls the nodes of a deployed store. *node.Cluster implements it.
type Cluster interface {
	Endpoints() []string
	Secret() string    // see driver.Setup
	Cgroups() []string // cgroups of nodes whose processes another program manages
	Names() []string
	Running() []string // names of the running nodes
	Sufferer
	// Lost returns the names of the nodes that are down or unresponsive.
	Lost(ctx context.Context) []string
	Close(keepData bool) error
	Logs() map[string]string // tail of each node's log, available after Close
}

// Sufferer injects faults into the nodes of a cluster. Methods that restore a node return
// once it is ready.
type Sufferer interface {
	Leader(ctx context.Context) (string, error) // waits until there is a leader
	KillNode(ctx context.Context, name string) error
	StopNode(ctx context.Context, name string) error
	StartNode(ctx context.Context, name string) error
	LoseNode(ctx context.Context, name string) error // kills the node and removes its data
	PauseNode(name string) error
	ResumeNode(ctx context.Context, name string) error
	AwaitNode(ctx context.Context, name string) error
	// The remaining methods need fault-injecting disks: see node.Deployment.
	SyncDisks() error
	DiskCost() (disk.Cost, error)
	LosePower(ctx context.Context, name string) error // kills the node
	HarmDisk(name string, f disk.Fault) error
	FillDisk(ctx context.Context, name string) error
	HealDisk(ctx context.Context, name string) error // restarts the node if it has exited
}

// deployHere starts a cluster on this machine.
func deployHere(ctx context.Context, d node.Deployment) (Cluster, error) {
	c, err := node.Deploy(ctx, d)
	if c == nil {
		return nil, err // avoid a non-nil interface that holds a nil pointer
	}
	return c, err
}

// sampleHere reports the resource usage of the load generator and of a cluster started by
// deployHere. c may be nil.
func sampleHere(ctx context.Context, zero time.Time, c Cluster, on host.Host, client []int, report func(record.NodeSecond)) {
	cluster, _ := c.(*node.Cluster)
	node.Sample(ctx, zero, cluster, on, client, report)
}

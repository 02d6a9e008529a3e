// Package raftembed is the driver for a key-value store that was written for benchctl on
// hashicorp/raft. It stands for a typical Go service that embeds Raft. A cluster has one,
// three, five or seven nodes, which each have a durable log and communicate over TCP. By
// default all nodes run in the plugin's process. With placement=processes, each node is a
// separate process of the plugin binary that clients reach over TCP, like etcd and
// ZooKeeper.
package raftembed

import (
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/raftembed/internal/raftstore"
)

// version is the version of both the driver and the store. Raise it with every change that affects
// the store's speed, so that results from before and after the change are not pooled.
const version = "0.2.0"

// The values of the "placement" option.
const (
	embedded  = "embedded"
	processes = "processes"
)

// raftTimeout is the default of the options "heartbeat" and "election".
const raftTimeout = 500 * time.Millisecond

// Driver returns the raftembed driver.
func Driver() driver.Driver { return &raftembed{} }

type raftembed struct{ inside raftstore.Nodes }

func (*raftembed) Info() driver.Info {
	return driver.Info{
		Name:         "raftembed",
		Version:      version,
		StoreVersion: "raftembed " + version + " (hashicorp/raft 1.7.3)",
		Summary:      "a key-value store on hashicorp/raft, embedded or as processes",
		Options: []driver.Option{
			{
				Name:    "placement",
				Type:    driver.String,
				Default: embedded,
				Allowed: []string{embedded, processes},
				Help:    "where nodes run: in the plugin's process, or each in a separate process",
			},
			{Name: "sync", Type: driver.Bool, Default: "true", Help: "fsync the log before a write is acknowledged"},
			{
				Name: "heartbeat", Type: driver.Duration, Default: raftTimeout.String(),
				Help: "how long a follower waits for the leader before it starts an election",
			},
			{Name: "election", Type: driver.Duration, Default: raftTimeout.String(), Help: "how long a candidate waits before it starts another election"},
			{Name: "snapshot-threshold", Type: driver.Int, Default: "100000", Help: "number of log entries between snapshots"},
			{
				Name:    driver.OptionSessionTimeout,
				Type:    driver.Duration,
				Default: "5s",
				Help:    "ephemeral keys expire this long after their client's last keep-alive",
			},
		},
		Session:  (*session)(nil),
		Requests: map[string]string{"put": "a put command"},

		TypicalWarmUp: 9 * time.Second,
	}
}

// Package zookeeper is the driver for Apache ZooKeeper. A key is stored as the znode with
// the same path. Deployed servers are Java processes from Debian's package or from an
// unpacked release.
package zookeeper

import (
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clustertls"
	"github.com/benchctl/benchctl/plugins/internal/sharedconn"
)

const (
	name    = "zookeeper"
	version = "0.1.0" // the driver's version

	defaultSessionTimeout = 10 * time.Second
)

// Driver returns the ZooKeeper driver.
func Driver() driver.Driver { return zookeeper{} }

type zookeeper struct{}

func (zookeeper) SharesConnections() {}

func (zookeeper) Info() driver.Info {
	return driver.Info{
		Name:    name,
		Version: version,
		Summary: "Apache ZooKeeper, from Debian's package or $ZOOKEEPER_HOME",
		Options: append([]driver.Option{
			{
				Name: optionBinary,
				Type: driver.Program,
				Help: "ZooKeeper installation to deploy: the path of an unpacked release; empty: $ZOOKEEPER_HOME, or else Debian's package",
			},
			{
				Name:        "heap",
				Type:        driver.String,
				Default:     "512m",
				BulkDefault: heapAuto,
				Help: "heap of each server's JVM (-Xms and -Xmx); " +
					"auto, the default with much data or under a memory limit, lets a host's servers grow to 60 % of its memory, or of each node's limit",
			},
			{Name: "jvm-flags", Type: driver.String, Help: "additional flags for each JVM, separated by spaces"},
			{Name: "sync", Type: driver.Bool, Default: "true", Help: "fsync the log before a write is acknowledged (forceSync)"},
			{Name: "flush-delay", Type: driver.Duration, Default: "0s", Help: "longest wait for more writes to share an fsync (flushDelay)"},
			{Name: "snap-count", Type: driver.Int, Default: "100000", Help: "upper bound on the transactions between snapshots (snapCount)"},
			{Name: "tick-time", Type: driver.Duration, Default: "2s", Help: "base time unit of the servers' heartbeats and timeouts (tickTime)"},
			sharedconn.Option(""),
			{
				Name:    driver.OptionSessionTimeout,
				Type:    driver.Duration,
				Default: defaultSessionTimeout.String(),
				Help:    "a session and its ephemeral keys expire this long after the client's last request or ping",
			},
			{
				Name: optionConfig,
				Type: driver.String,
				Help: "any other line of the deployed servers' zoo.cfg, such as config.syncLimit=2 or config.commitLogCount=1000",
			},
			clustertls.Option,
		}, driver.ExternalOptions(name)...),
		Session:        (*session)(nil),
		Requests:       map[string]string{"set": "setData", "create": "create"},
		SeparateLog:    true,
		WatchCoalesces: true, // see Guarantees
		// The JVM's JIT compiler optimises a method after about 15,000 calls, and each
		// kind of request has methods of its own. The compiler runs in the background, so
		// the warm-up needs some time as well as operations. published.MinWarmUp repeats these
		// numbers, because no archive records them.
		MinWarmUp:     driver.WarmUp{Time: 15 * time.Second, Ops: 50_000},
		TypicalWarmUp: 40 * time.Second, // 31 s on one node and 48 s on three, with two cores
	}
}

package etcd

import (
	"time"

	"go.etcd.io/etcd/api/v3/version"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clustertls"
	"github.com/benchctl/benchctl/plugins/internal/sharedconn"
)

const (
	name          = "etcd"
	driverVersion = "0.1.0"
)

// Driver returns the etcd driver.
func Driver() driver.Driver { return etcd{} }

type etcd struct{}

func (etcd) SharesConnections() {}

func (etcd) Info() driver.Info {
	return driver.Info{
		Name:         name,
		Version:      driverVersion,
		StoreVersion: "etcd " + version.Version,
		Summary:      "etcd, using the bundled server or another binary",
		Options: append([]driver.Option{
			{Name: "binary", Type: driver.Program, Help: "etcd server to deploy, as a path or a name on PATH; empty: the bundled server, " + version.Version},
			{Name: "sync", Type: driver.Bool, Default: "true", Help: "fsync the log before a write is acknowledged; false needs etcd 3.4.10 or later"},
			{Name: "heartbeat", Type: driver.Duration, Default: "100ms", Help: "interval between the leader's heartbeats"},
			{
				Name:    "election",
				Type:    driver.Duration,
				Default: "1s",
				Help:    "election timeout: how long a node waits for the leader before it starts an election",
			},
			{Name: "quota", Type: driver.Int, Default: "8", Help: "maximum size of a node's database, in GiB"},
			sharedconn.Option("0"),
			{
				Name:    driver.OptionSessionTimeout,
				Type:    driver.Duration,
				Default: "5s",
				Help:    "lease TTL: ephemeral keys expire this long after their client's last keep-alive",
			},
			{
				Name: optionKeepAlive,
				Type: driver.String,
				Help: "in a sizing's failovers, the interval of clientv3's keep-alive pings (DialKeepAliveTime), such as 10s; " +
					"empty: none, the library's default",
			},
			{Name: optionFlags, Type: driver.String, Help: "any other flag of the deployed servers, such as flag.snapshot-count=1000"},
			clustertls.Option,
		}, driver.ExternalOptions(name)...),
		Session:  (*session)(nil),
		Requests: map[string]string{"put": "Put"},

		SeparateLog:   true,
		TypicalWarmUp: 10 * time.Second,
	}
}

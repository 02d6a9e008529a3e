package redis

import (
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/sharedconn"
)

const (
	name          = "redis"
	driverVersion = "0.1.0"
)

// The values of the "appendfsync" and "wait" options.
const (
	always   = "always"
	everysec = "everysec"
	no       = "no"

	majority = "majority"
	all      = "all"
	none     = "none"
)

// Driver returns the Redis driver.
func Driver() driver.Driver { return redis{} }

type redis struct{}

func (redis) SharesConnections() {}

func (redis) Info() driver.Info {
	return driver.Info{
		Name:    name,
		Version: driverVersion,
		Summary: "Redis or Valkey, one server or a primary with replicas",
		Options: append([]driver.Option{
			{Name: "binary", Type: driver.Program, Help: "server to deploy, as a path or a name on PATH; empty: redis-server, or else valkey-server"},
			{
				Name:    "appendfsync",
				Type:    driver.String,
				Default: always,
				Allowed: []string{always, everysec, no},
				Help:    "when servers fsync the append-only file: before each write is acknowledged, every second (the Redis default), or never explicitly",
			},
			{
				Name:    "wait",
				Type:    driver.String,
				Default: majority,
				Allowed: []string{majority, all, none},
				Help:    "nodes that must receive a write before it is acknowledged, counting the primary; none: only the primary",
			},
			sharedconn.Option(""),
			{
				Name:    driver.OptionSessionTimeout,
				Type:    driver.Duration,
				Default: "5s",
				Help:    "ephemeral keys expire this long after their client's last keep-alive",
			},
			{Name: serverConfig.Option, Type: driver.String, Help: "any other line of the deployed servers' redis.conf, such as config.io-threads=4"},
		}, driver.ExternalOptions(name)...),
		Session:  (*session)(nil),
		Requests: map[string]string{"put": "SET (plus WAIT if replicas must confirm)"},
	}
}

// copies returns the number of replicas that a write waits for.
func copies(setup driver.Setup) int64 {
	switch setup.Option("wait") {
	case majority:
		return int64(setup.Nodes / 2)
	case all:
		return int64(setup.Nodes - 1)
	}
	return 0
}

package redis

import (
	"context"
	"fmt"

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

// server returns the server binary to deploy.
func server(setup driver.Setup) (string, error) {
	return setup.Installed(name, "binary", "install one (Debian's package is redis-server)", "redis-server", "valkey-server")
}

func (redis) Ports(context.Context, driver.Setup) (int, error) { return 1, nil }

// settings is the configuration template for every server. The package comment explains it.
const settings = `bind %s
port %d
protected-mode no
save ""
appendonly yes
appendfsync %s
repl-diskless-sync-delay 0
loglevel warning
`

// Provision makes the first node the primary, and the others its replicas.
func (redis) Provision(_ context.Context, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
	binary, err := server(setup)
	if err != nil {
		return nil, err
	}
	var nodes []driver.Node
	for i, place := range places {
		address, config, ready := place.Address(0), fmt.Sprintf(settings, place.Host, place.Ports[0], setup.Option("appendfsync")), "role:master"
		if i > 0 {
			config += fmt.Sprintf("replicaof %s %d\n", places[0].Host, places[0].Ports[0])
			ready = "master_link_status:up"
		}
		nodes = append(nodes, driver.Node{
			Name:     driver.NodeName(i),
			Endpoint: address,
			Command:  []string{binary, "redis.conf"},
			Files:    map[string]string{"redis.conf": config},
			Ready:    replication(address, ready),
			Leads:    replication(address, "role:master"),
		})
	}
	return nodes, nil
}

// replication returns a probe that checks a server's INFO replication output.
func replication(address, expect string) driver.Probe {
	return driver.Probe{Address: address, Send: "INFO replication\r\nQUIT\r\n", Expect: expect}
}

package redis

import (
	"context"
	"fmt"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
)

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
		address := place.Address(0)
		var config strings.Builder
		fmt.Fprintf(&config, settings, place.Host, place.Ports[0], setup.Option("appendfsync"))
		for _, key := range serverConfig.Keys(setup) { // the last line for a key wins
			config.WriteString(key + " " + serverConfig.Value(setup, key) + "\n")
		}
		ready := "role:master"
		if i > 0 {
			fmt.Fprintf(&config, "replicaof %s %d\n", places[0].Host, places[0].Ports[0])
			ready = "master_link_status:up"
		}
		nodes = append(nodes, driver.Node{
			Name:     driver.NodeName(i),
			Endpoint: address,
			Command:  []string{binary, "redis.conf"},
			Files:    map[string]string{"redis.conf": config.String()},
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

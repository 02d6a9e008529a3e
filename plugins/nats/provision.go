package nats

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/pprofserver"
)

// Indexes of a node's ports in driver.Place.
const (
	portClients = iota
	portPeers
	portHealth
	portsPerNode
)

func (natsDriver) Ports(_ context.Context, setup driver.Setup) (int, error) {
	return portsPerNode + pprofserver.Ports(setup), nil
}

// Provision returns the configuration of each node.
func (natsDriver) Provision(_ context.Context, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
	command, err := setup.Server(name, "binary", commandServer)
	if err != nil {
		return nil, err
	}
	var routes []string
	for _, place := range places {
		routes = append(routes, strconv.Quote("nats://"+place.Address(portPeers)))
	}
	var nodes []driver.Node
	for i, place := range places {
		config := fmt.Sprintf("server_name: %q\nlisten: %q\nhttp: %q\njetstream {\n  store_dir: \"data\"\n  sync_interval: %q\n}\n",
			driver.NodeName(i), place.Address(portClients), place.Address(portHealth), setup.Option("sync-interval"))
		if len(places) > 1 {
			config += fmt.Sprintf("cluster {\n  name: \"benchctl\"\n  listen: %q\n  routes: [%s]\n}\n", place.Address(portPeers), strings.Join(routes, ", "))
		}
		nodes = append(nodes, driver.Node{
			Name:     driver.NodeName(i),
			Endpoint: place.Address(portClients),
			Command:  append(command[:len(command):len(command)], "--config", "nats.conf"),
			Files:    map[string]string{"nats.conf": config},
			Ready:    driver.Probe{Address: "http://" + place.Address(portHealth) + "/healthz"},
			Leads:    driver.Probe{Address: "http://" + place.Address(portHealth) + "/jsz?accounts=true&streams=true&stream-leader-only=true", Expect: stream},
		})
		enableProfiles(&nodes[i], setup, place)
	}
	return nodes, nil
}

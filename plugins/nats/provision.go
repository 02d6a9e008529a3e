package nats

import (
	"context"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/pprofserver"
	"github.com/benchctl/benchctl/plugins/internal/serverconfig"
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
		config := serverConfig.Literals(setup, literal)
		if mode := serverConfig.Value(setup, "cluster.compression.mode"); mode != "" {
			config["cluster.compression.mode"] = serverconfig.Literal(mode) // here, on and off are strings
		}
		config["server_name"] = strconv.Quote(driver.NodeName(i))
		config["listen"] = strconv.Quote(place.Address(portClients))
		config["http"] = strconv.Quote(place.Address(portHealth))
		config["jetstream.store_dir"] = `"data"`
		config["jetstream.sync_interval"] = strconv.Quote(setup.Option("sync-interval"))
		if len(places) > 1 {
			config["cluster.name"] = `"benchctl"`
			config["cluster.listen"] = strconv.Quote(place.Address(portPeers))
			config["cluster.routes"] = "[" + strings.Join(routes, ", ") + "]"
		}
		nodes = append(nodes, driver.Node{
			Name:     driver.NodeName(i),
			Endpoint: place.Address(portClients),
			Command:  append(command[:len(command):len(command)], "--config", "nats.conf"),
			Files:    map[string]string{"nats.conf": serverconfig.Nest(config)},
			Ready:    driver.Probe{Address: "http://" + place.Address(portHealth) + "/healthz"},
			Leads:    driver.Probe{Address: "http://" + place.Address(portHealth) + "/jsz?accounts=true&streams=true&stream-leader-only=true", Expect: stream},
		})
		enableProfiles(&nodes[i], setup, place)
	}
	return nodes, nil
}

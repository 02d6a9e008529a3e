package kine

import (
	"context"

	"github.com/benchctl/benchctl/core/driver"
)

// sqliteEndpoint has kine's default parameters, except for the synchronous mode.
const sqliteEndpoint = "sqlite://state.db?_journal_mode=WAL&_busy_timeout=30000&_txlock=immediate&_stmt_cache_size=20&cache=shared&_synchronous="

// Indexes of a node's ports in driver.Place.
const (
	portClient = iota
	portPostgres
)

func (kine) Ports(_ context.Context, setup driver.Setup) (int, error) {
	ports := 1
	if servesMetrics(setup) {
		ports++
	}
	if setup.Option(optionBackend) == backendPostgres {
		ports++
	}
	return ports, nil
}

// Provision describes the only node. By default kine would serve clients and metrics on
// all interfaces.
func (kine) Provision(ctx context.Context, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
	binary, err := server(setup)
	if err != nil {
		return nil, err
	}
	version, err := versionOf(ctx, binary)
	if err != nil {
		return nil, err
	}
	compaction, err := compactionFlags(ctx, setup, binary, version)
	if err != nil {
		return nil, err
	}
	address := places[0].Address(portClient)
	metrics := "0" // turns the port off
	if servesMetrics(setup) {
		metrics = metricsAddress(places[0])
	}
	node := driver.Node{
		Name:     driver.NodeName(0),
		Endpoint: address,
		Command:  append([]string{binary, "--listen-address", address, "--metrics-bind-address", metrics}, compaction...),
		Ready:    driver.Probe{Address: "grpc://" + address},
	}
	if len(setup.Profile) > 0 {
		node.Command = append(node.Command, "--metrics-enable-profiling")
		node.Profile.Pprof = "http://" + metrics + "/debug/pprof"
	}
	switch {
	case setup.Option(optionBackend) == backendPostgres:
		err = addPostgres(&node, setup, places[0])
	case setup.Bool(optionSync):
		node.Command = append(node.Command, "--endpoint", sqliteEndpoint+"FULL")
	default:
		node.Command = append(node.Command, "--endpoint", sqliteEndpoint+"NORMAL")
	}
	return []driver.Node{node}, err
}

package etcd

import (
	"context"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clustertls"
	"github.com/benchctl/benchctl/plugins/internal/pprofserver"
)

func (etcd) Ports(_ context.Context, setup driver.Setup) (int, error) {
	return 2 + pprofserver.Ports(setup), nil
}

// Provision returns the command line of each node. Apart from the user's flags, it uses
// only flags that all etcd versions accept.
func (etcd) Provision(_ context.Context, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
	command, err := setup.Server(name, "binary", commandServer)
	if err != nil {
		return nil, err
	}
	files, err := clustertls.Files(setup, places)
	if err != nil {
		return nil, err
	}
	scheme := "http://"
	probe := driver.Files{}
	if clustertls.Enabled(setup) {
		scheme = "https://"
		probe = clustertls.Probe
	}
	var members []string
	for i, place := range places {
		members = append(members, driver.NodeName(i)+"="+scheme+place.Address(1))
	}
	flags := []string{
		"--initial-cluster", strings.Join(members, ","),
		"--initial-cluster-state", "new",
		"--initial-cluster-token", "benchctl-" + strconv.Itoa(places[0].Ports[1]),
		"--heartbeat-interval", milliseconds(setup.Duration("heartbeat")),
		"--election-timeout", milliseconds(setup.Duration("election")),
	}
	for _, own := range ownFlags(setup) {
		if setting(setup, own.Key) == "" { // etcd exits if a flag shadows a variable
			flags = append(flags, "--"+own.Key, own.Value)
		}
	}
	if !setup.Bool("sync") && setting(setup, noFsync) == "" {
		flags = append(flags, "--"+noFsync)
	}
	if clustertls.Enabled(setup) {
		for _, side := range []string{"--", "--peer-"} {
			flags = append(flags,
				side+"cert-file", clustertls.Pair,
				side+"key-file", clustertls.Pair,
				side+"trusted-ca-file", clustertls.CA,
				side+"client-cert-auth",
			)
		}
	}
	flags = append(flags, extraFlags(setup)...)
	var nodes []driver.Node
	for i, place := range places {
		client, peer := place.Address(0), place.Address(1)
		nodes = append(nodes, driver.Node{
			Name:     driver.NodeName(i),
			Endpoint: client,
			Command: slices.Concat(command, []string{
				"--name", driver.NodeName(i), "--data-dir", "data",
				"--listen-client-urls", scheme + client, "--advertise-client-urls", scheme + client,
				"--listen-peer-urls", scheme + peer, "--initial-advertise-peer-urls", scheme + peer,
			}, flags),
			Files: maps.Clone(files),
			Ready: driver.Probe{Address: scheme + client + "/health", Field: "health", Expect: "true", TLS: probe},
			Leads: driver.Probe{Address: scheme + client + "/metrics", Expect: "etcd_server_is_leader 1", TLS: probe},
			Data:  "data", Joins: []string{"--initial-cluster-state", "existing"},
		})
		if place.LogDir != "" { // a subdirectory, because etcd creates it by renaming a sibling
			nodes[i].Command = append(nodes[i].Command, "--wal-dir", path.Join(place.LogDir, "wal"))
		}
		enableProfiles(&nodes[i], setup, place, scheme)
	}
	return nodes, nil
}

func milliseconds(d time.Duration) string { return strconv.FormatInt(d.Milliseconds(), 10) }

package etcd

import (
	"cmp"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/pprofserver"
)

// CheckProfile accepts all profile kinds for the bundled server. Any other etcd binary
// serves profiles only on its client port, and never turns on the block profiler.
func (etcd) CheckProfile(setup driver.Setup) error {
	if setup.Option("binary") == "" {
		return nil
	}
	const server = "an etcd.binary"
	return cmp.Or(setup.CheckProfileKinds(server, driver.ProfileCPU, driver.ProfileHeap, driver.ProfileMutex), setup.CheckProfileLocal(server))
}

// enableProfiles makes a node serve the setup's profiles, if any.
func enableProfiles(node *driver.Node, setup driver.Setup, place driver.Place, scheme string) {
	switch {
	case setup.Option("binary") == "":
		pprofserver.Enable(node, setup, place)
	case len(setup.Profile) > 0:
		node.Command = append(node.Command, "--enable-pprof")
		node.Profile = driver.ProfileSource{Pprof: scheme + node.Endpoint + "/debug/pprof", TLS: node.Ready.TLS}
	}
}

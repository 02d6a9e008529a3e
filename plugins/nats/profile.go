package nats

import (
	"cmp"
	"fmt"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/pprofserver"
)

// CheckProfile accepts all profile kinds for the bundled server. Any other nats-server
// binary serves profiles only on its client address.
func (natsDriver) CheckProfile(setup driver.Setup) error {
	if setup.Option("binary") == "" {
		return nil
	}
	const server = "a nats.binary"
	return cmp.Or(setup.CheckProfileKinds(server, driver.ProfileCPU, driver.ProfileHeap), setup.CheckProfileLocal(server))
}

// enableProfiles makes a node serve the setup's profiles, if any.
func enableProfiles(node *driver.Node, setup driver.Setup, place driver.Place) {
	switch {
	case setup.Option("binary") == "":
		pprofserver.Enable(node, setup, place)
	case len(setup.Profile) > 0:
		last := len(place.Ports) - 1
		node.Files["nats.conf"] += fmt.Sprintf("prof_port: %d\n", place.Ports[last])
		node.Profile.Pprof = "http://" + place.Address(last) + "/debug/pprof"
	}
}

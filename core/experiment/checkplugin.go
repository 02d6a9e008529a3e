package experiment

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/node"
	"github.com/benchctl/benchctl/core/protocol"
)

// CheckFeatures rejects a run if the run's plugin does not implement a protocol feature
// that the run needs. It does not start any node. `ports` is the number of ports that each
// node needs.
func (p *Plan) CheckFeatures(ctx context.Context, r Run, plugin protocol.Description, nodes Provisioner, setup driver.Setup, ports int) error {
	refuse := r.refuseOldPlugin
	if err := r.checkLogDir(plugin); err != nil {
		return err
	}
	if err := r.checkLeader(ctx, plugin, nodes, setup, ports); err != nil {
		return err
	}
	if err := p.checkWrapping(ctx, r, plugin, nodes, setup, ports); err != nil {
		return err
	}
	if err := checkProfile(plugin, setup); err != nil {
		return err
	}
	switch {
	case r.hasFaults() && !plugin.Supports(protocol.FeatureFaults):
		return refuse("fault injection")
	case r.load.Keys.Choose == load.ChooseScrambledZipfian && !slices.Contains(plugin.KeyChoices, load.ChooseScrambledZipfian):
		return refuse(fmt.Sprintf("the key distribution %s of workload %s", load.ChooseScrambledZipfian, r.Workload))
	case p.IsPaired(r) && !plugin.Supports(protocol.FeaturePaired):
		return refuse("paired runs")
	case !p.loadIsLocal() && !plugin.Supports(protocol.FeatureHosts):
		return refuse("several or remote load generators")
	case len(r.NodeHosts) == 0 || !plugin.Legacy() || setup.External || !plugin.Has(driver.CapabilityProvision):
		return nil
	}
	ignores, err := ignoresHosts(ctx, nodes, setup, ports)
	if ignores {
		return refuse("nodes on other hosts or on an emulated network")
	}
	return err
}

func (r Run) hasFaults() bool {
	return slices.ContainsFunc(r.load.Phases, func(phase load.Phase) bool { return len(phase.Faults) > 0 })
}

func (r Run) refuseOldPlugin(feature string) error {
	return &Refused{fmt.Sprintf("plugin %s does not support %s: rebuild it with the current SDK", r.Store, feature)}
}

// checkLanguage rejects a plugin that predates a part of the workload language. It precedes
// the checks of operations and capabilities, which would blame the store.
func (r Run) checkLanguage(plugin protocol.Description) error {
	for _, feature := range r.load.Features() {
		if slices.Contains(plugin.LoadFeatures, feature) {
			continue
		}
		name := "`" + string(feature) + "`"
		if feature == load.FeatureProductionOps {
			name = "range, update, conditional-delete, create-leased or multi"
		}
		return r.refuseOldPlugin(name + " in workload " + r.Workload)
	}
	return nil
}

// ignoresHosts reports whether a plugin puts its nodes on 127.0.0.1 even when it is given
// another address.
func ignoresHosts(ctx context.Context, nodes Provisioner, setup driver.Setup, ports int) (bool, error) {
	provisionRemote := func(ctx context.Context, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
		places = slices.Clone(places)
		for i := range places {
			places[i].Host = "127.0.0.2" // never connected to
		}
		return nodes.Provision(ctx, setup, places)
	}
	described, err := node.Describe(ctx, node.Deployment{
		Dir: os.TempDir(), Name: "described", Setup: setup, Ports: ports, Provision: provisionRemote, Inside: nodes,
	})
	return slices.ContainsFunc(described, func(n driver.Node) bool { return !strings.Contains(n.Endpoint, "127.0.0.2") }), err
}

package experiment

import (
	"errors"
	"slices"

	"github.com/benchctl/benchctl/internal/deploy/emulate/network"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Networked reports whether the run's nodes and load generator each get their own host on
// an emulated network.
func (r PlannedRun) Networked() bool { return slices.Contains(r.NodeHosts, selection.OnNetwork) }

// Here reports whether the nodes that benchctl starts for the run are on this machine.
func (r PlannedRun) Here() bool { return len(r.NodeHosts) == 0 || r.Networked() }

// onNetwork puts the run on an emulated network if the run's distance (round-trip time) or
// faults need such a network. It does not do so for a run that specifies node hosts or
// endpoints.
func (r PlannedRun) onNetwork() PlannedRun {
	needsNetwork := r.Distance != "" || r.Load.NeedsNetwork()
	if needsNetwork && len(r.NodeHosts) == 0 && len(r.Endpoints) == 0 {
		r.NodeHosts = []string{selection.OnNetwork}
	}
	return r
}

// ErrNetwork matches errors for a setup that cannot use an emulated network.
var ErrNetwork = errors.New("cannot use an emulated network")

// checkNetwork rejects a setup that mixes the emulated network with other hosts, or that
// sets a distance (round-trip time) for nodes outside the emulated network.
func (s Setup) checkNetwork() error {
	networked := slices.Contains(s.NodeHosts, selection.OnNetwork)
	_, delayed := s.emulates()
	switch {
	case networked && len(s.NodeHosts) > 1:
		return usererr.Errorf(ErrNetwork, "the node host %q gives each node its own emulated host and cannot be combined with other hosts", selection.OnNetwork)
	case delayed && len(s.NodeHosts) > 0 && !networked:
		return usererr.Errorf(ErrNetwork, "cannot emulate a round-trip time between nodes on %s: set the node hosts to %q, or remove \"distance\"",
			s.NodeHosts[0], selection.OnNetwork)
	case delayed && len(s.Endpoints) > 0:
		return usererr.Errorf(ErrNetwork, "cannot emulate a round-trip time in an external cluster: remove the endpoints or \"distance\"")
	case (networked || delayed) && slices.Max(s.Nodes) >= network.Max:
		return usererr.Errorf(ErrNetwork, "an emulated network supports at most %d nodes, not %d: use fewer nodes, or run without the emulated network",
			network.Max-1, slices.Max(s.Nodes))
	}
	return nil
}

package executor

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// OmitPhases returns the run without the optional phases whose faults cannot be injected into its setup.
// It starts no node. It does not check the user's consent, which is the job of [Admit].
//
// `nodes` is nil if the plugin's nodes are already running. `ports` is the number of ports of each node.
func OmitPhases(
	ctx context.Context, r experiment.PlannedRun, plugin protocol.Description, nodes Provisioner, setup driver.Setup, ports int,
) (experiment.PlannedRun, error) {
	if !slices.ContainsFunc(r.Load.Phases, func(p load.Phase) bool { return p.Optional }) {
		return r, nil
	}
	describe := sync.OnceValues(func() ([]driver.Node, error) {
		if nodes == nil || setup.External || !plugin.Has(driver.CapabilityProvision) {
			return nil, nil
		}
		return DescribeNodes(ctx, nodes, setup, ports, r.NeedsDisks())
	})
	omitted := slices.Clone(r.Omitted)
	reduced := *r.Load
	reduced.Phases = nil
	for _, phase := range r.Load.Phases {
		why, err := whyOmitted(r, phase, plugin, setup, describe)
		switch {
		case err != nil:
			return r, err
		case why == "":
			reduced.Phases = append(reduced.Phases, phase)
		default:
			omitted = append(omitted, warning.PhaseOmitted.New(warning.Phase(phase.Name), warning.String("reason", why)))
		}
	}
	// If nothing would be measured, the phases stay and CheckFaults rejects the run.
	if slices.ContainsFunc(reduced.Phases, func(p load.Phase) bool { return !p.Warmup }) {
		r.Load = &reduced
		r.Omitted = omitted
	}
	return r, nil
}

// whyOmitted returns why a phase is omitted, or "" if it is executed.
func whyOmitted(
	r experiment.PlannedRun, phase load.Phase, plugin protocol.Description, setup driver.Setup, describe func() ([]driver.Node, error),
) (string, error) {
	if !phase.Optional {
		return "", nil
	}
	for _, f := range phase.Faults {
		if why := whyNotInjectable(r, f, plugin, setup); why != "" {
			why, _, _ = strings.Cut(why, ": ") // drop the advice after the colon, because the fault is omitted anyway
			return why, nil
		}
		described, err := describe()
		noDisks := errors.Is(err, node.ErrNoDisks)
		if noDisks && f.NeedsDisk() {
			return err.Error(), nil
		}
		if err != nil && !noDisks { // the other faults work without disks
			return "", err
		}
		if why := whyNotOnNodes(f, described, plugin, ""); why != "" {
			return why, nil
		}
	}
	return "", nil
}

// omitPhases removes the optional phases that a prepared run cannot execute, and says why.
func (e *execution) omitPhases(ctx context.Context, p *prepared, d *deployment) error {
	var nodes Provisioner
	if d.cluster == nil { // a plugin with running nodes must not be asked to provision more
		nodes = d.plugin.Nodes
	}
	run, err := OmitPhases(ctx, p.run, p.description, nodes, p.setup, p.ports)
	if err != nil {
		return err
	}
	p.run = run
	p.warn(run.Omitted...)
	for _, w := range run.Omitted {
		e.announce(warning.Line(warning.Named(run.String(), w)))
	}
	return nil
}

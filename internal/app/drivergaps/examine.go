package drivergaps

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/wording/scorecard"
	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/deploy/launch"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/execute/executor"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/workload/ramp"
)

// askWithin limits the questions to a running store.
const askWithin = 30 * time.Second

// Subject is a plugin whose store is running.
type Subject struct {
	Plugin      *launch.Plugin
	Description protocol.Description
	Setup       driver.Setup
	Guarantees  driver.Guarantees
	Cluster     *node.Cluster // nil unless benchctl deployed the store
	// Deployed returns the setup for a deployment of another size.
	Deployed func(nodes int) (driver.Setup, error)
}

// facts holds everything that the requirements check.
type facts struct {
	description protocol.Description
	external    bool
	run         *scorecard.DeclaredRun // as a run of the driver would be archived
	nodes       []driver.Node          // of a deployment that can fail over, or else of a single node
	runsSizing  bool                   // the driver supports the sizing's whole workload
	interfaces  protocol.Interfaces

	noInterfaces, noLeader        error // of the running store
	noCluster, noCrash, noSilence error // why a sizing would skip them
}

// Examine returns the rows that a driver cannot fill. `sizingRun` is any run of the sizing suite. Examine
// closes the cluster, because a plugin with running nodes must not be asked to provision more.
func Examine(ctx context.Context, s Subject, sizingRun experiment.PlannedRun) ([]Gap, error) {
	f := &facts{description: s.Description, external: s.Setup.External}
	f.askStore(ctx, s)
	if s.Cluster != nil {
		err := s.Cluster.Close(false)
		if err != nil {
			return nil, err
		}
	}
	f.run = &scorecard.DeclaredRun{
		Run:        &record.Run{Store: s.Description.Name, Capabilities: protocol.CapabilityNames(s.Description)},
		Guarantees: &s.Guarantees,
	}
	if s.Description.Has(driver.CapabilityProvision) {
		err := f.planDeployment(ctx, s, sizingRun)
		if err != nil {
			return nil, err
		}
	}
	f.runsSizing = len(experiment.Lacking(sizingRun.Load, s.Description, *f.run.Guarantees)) == 0
	return f.gaps(), ctx.Err()
}

func (f *facts) askStore(ctx context.Context, s Subject) {
	ctx, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	result, err := s.Plugin.AwaitResult(ctx, s.Setup, protocol.InterfacesFound, nil)
	if err == nil {
		err = json.Unmarshal(result, &f.interfaces)
	}
	if err != nil {
		f.noInterfaces = fmt.Errorf("not checked, because %w", err)
	}
	if s.Cluster != nil && s.Setup.Nodes > 1 {
		_, f.noLeader = s.Cluster.Leader(ctx)
	}
}

// planDeployment describes the first setup that the plugin accepts. Like the suites, it falls back on
// weaker reads. It starts no node.
func (f *facts) planDeployment(ctx context.Context, s Subject, sizingRun experiment.PlannedRun) error {
	var refusal error
	for _, nodes := range []int{3, 5, 1} {
		if s.Description.Exceeds(nodes) {
			continue
		}
		for _, reads := range driver.ReadConsistencies {
			setup, err := s.Deployed(nodes)
			if err != nil {
				return err
			}
			setup.Reads = reads
			guarantees, ports, err := s.Plugin.Prepare(ctx, setup)
			if refused, ok := errors.AsType[*client.Refused](err); ok {
				refusal = cmp.Or(refusal, errors.New(refused.Reason))
				continue
			}
			if err != nil {
				return err
			}
			f.run.Guarantees = &guarantees
			if nodes == 1 {
				f.noCluster = refusal
			}
			return f.planFailures(ctx, s, sizingRun, setup, ports)
		}
	}
	f.noCluster = refusal
	return nil
}

func (f *facts) planFailures(ctx context.Context, s Subject, sizingRun experiment.PlannedRun, setup driver.Setup, ports int) (err error) {
	f.nodes, err = node.Describe(ctx, node.Deployment{
		Dir: os.TempDir(), Name: "described", Setup: setup, Ports: ports, Provision: s.Plugin.Provision, Inside: s.Plugin,
	})
	if err != nil {
		return err
	}
	reduced, err := executor.OmitPhases(ctx, sizingRun, s.Description, s.Plugin, setup, ports)
	for _, omitted := range reduced.Omitted {
		if ramp.RoleOf(omitted.Phase).Silent {
			f.noSilence = errors.New(omitted.Message)
		} else {
			f.noCrash = errors.New(omitted.Message)
		}
	}
	if f.noCrash != nil { // the silence is omitted for the same reason
		f.noSilence = nil
	}
	return err
}

package executor

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/secret"
)

// fitSessions adapts a prepared run to its plugin.
func (p *prepared) fitSessions() {
	p.run = p.run.WithSessionsOf(p.description.Of(p.guarantees))
	fitted := p.run.Load
	if fitted.Clients > 0 && !fitted.SerialSessions && !fitted.SharesSessions() {
		p.guarantees.Notes = append(p.guarantees.Notes, "in this workload, all threads shared "+format.Count(fitted.Clients, "session"))
	}
}

// prepared holds the information about a run that is gathered before its load starts.
type prepared struct {
	run         experiment.PlannedRun
	setup       driver.Setup
	guarantees  driver.Guarantees
	description protocol.Description
	ports       int  // ports per node
	site        site // where the nodes run, if benchctl deploys them
	generators  int  // number of load generators, if more than one
	warnings    []record.Warning
	cluster     protocol.Inspection // of an existing cluster
	allowance   int64               // see protocol.StorageTerms
	tooLarge    error               // why a step of a capacity search does not fit into its existing cluster
}

// deployed reports whether benchctl starts the run's nodes.
func (p prepared) deployed() bool {
	return !p.setup.External && p.description.Has(driver.CapabilityProvision)
}

// runFault is a plugin or host failure before the load begins. Like a failure during the
// load, it fails only that run, and the experiment continues.
type runFault struct{ error }

func (f *runFault) Unwrap() error { return f.error }

// prepare queries the plugin for everything that is archived before the load starts.
func (e *execution) prepare(ctx context.Context, run experiment.PlannedRun, d *deployment) (prepared, error) {
	p, plugin := prepared{run: run, site: site{environment: e.environment}}, d.plugin
	plugin.Setups = d.preparer(run)
	if n := len(d.generators); n > 1 {
		p.generators = n
	}
	changed, err := e.earlier.PluginWarnings(run.Store, d.generator().Identity.SHA256)
	if err != nil {
		return p, err
	}
	p.warn(changed...)
	if e.plan.UsesController(run) {
		p.warn(e.earlier.MachineWarnings(e.environment)...)
	}
	if p.description, err = plugin.Setups.Describe(ctx); err != nil {
		return p, &runFault{err}
	}
	if p.setup, err = e.plan.DriverSetup(p.description, run); err != nil {
		return p, err
	}
	if p.guarantees, p.ports, err = declare(ctx, plugin.Setups, p.setup); err != nil {
		return p, &runFault{err}
	}
	if err := e.omitPhases(ctx, &p, d); err != nil {
		return p, err
	}
	p.fitSessions()
	run = p.run
	if p.setup.External {
		if err := e.admit(ctx, &p, plugin); err != nil {
			return p, err
		}
		run = p.run
	}
	if err := run.CheckGuarantees(p.description, p.guarantees); err != nil {
		return p, err
	}
	if err := CheckReach(e.plan, run, p.guarantees); err != nil {
		return p, err
	}
	if d.cluster == nil { // a plugin with running nodes must not be asked to provision more
		if err := CheckFeatures(ctx, e.plan, run, p.description, plugin.Nodes, p.setup, p.ports); err != nil {
			return p, err
		}
		if err := CheckFaults(ctx, run, p.description, plugin.Nodes, p.setup, p.ports); err != nil {
			return p, err
		}
	}
	p.warn(run.SettingWarnings(p.guarantees)...)
	p.warnIfCold(e.plan, d)
	if err := p.fitWarmUp(d); err != nil {
		return p, err
	}
	p.noteServers()
	p.guarantees.PutRequest = experiment.PutRequest(run.Load, p.description.Of(p.guarantees))
	p.guarantees.Notes = append(p.guarantees.Notes, experiment.LockNotes(run.Load, p.description.Of(p.guarantees))...)
	if len(run.Env) > 0 {
		p.guarantees.Notes = append(p.guarantees.Notes, "added to the environment of plugin and servers: "+format.Pairs(secret.Input.Values(run.Env)))
	}
	if len(p.setup.Profile) > 0 {
		p.guarantees.Notes = append(p.guarantees.Notes, "the servers were profiled, which slows them down")
	}
	from, err := e.loadNotes(ctx, d)
	if err != nil {
		return p, &runFault{err}
	}
	p.guarantees.Notes = append(p.guarantees.Notes, from...)
	if !p.deployed() {
		return p, nil
	}
	if p.site, err = e.site(ctx, run); err != nil {
		return p, err
	}
	if run.Distance != "" {
		cost, err := e.costOfDistance(ctx)
		if err != nil {
			return p, &runFault{err}
		}
		p.warn(cost)
	}
	p.guarantees.Notes = append(p.guarantees.Notes, p.site.notes...)
	p.guarantees.DataMount = hardware.JoinMounts(p.site.dataMounts)
	p.guarantees.LogMount = hardware.JoinMounts(p.site.logMounts)
	p.guarantees.MemoryIncludesProgram = run.NodeMemory != ""
	p.warn(p.site.warnings...)
	return p, nil
}

// declare returns the guarantees that a run archives, which are never provisional, and the number of ports for each node.
func declare(ctx context.Context, plugin Preparer, setup driver.Setup) (driver.Guarantees, int, error) {
	guarantees, ports, err := plugin.Prepare(ctx, setup)
	if err != nil || !guarantees.Provisional {
		return guarantees, ports, err
	}
	if cluster, canInspect := plugin.(Inspector); canInspect {
		_, err = cluster.Inspect(ctx, setup, false) // it waits for the cluster
		if err != nil {
			return guarantees, ports, err
		}
	}
	guarantees, ports, err = plugin.Prepare(ctx, setup)
	if err == nil && guarantees.Provisional {
		err = errors.New("cannot determine whether the cluster offers TLS, because it does not answer reliably")
	}
	return guarantees, ports, err
}

// capabilities returns what the plugin declares for the run's setup, including the
// capabilities that its operations imply. It is nil if the plugin did not describe itself.
func (p prepared) capabilities() []string {
	if p.description.Name == "" {
		return nil
	}
	return protocol.CapabilityNames(p.description.Of(p.guarantees))
}

func (p *prepared) warn(warnings ...record.Warning) { p.warnings = append(p.warnings, warnings...) }

// encodeGuarantees omits the fields that serve only the checks before a run.
func encodeGuarantees(g driver.Guarantees) (json.RawMessage, error) {
	g.Heap = nil
	g.Ineffective = nil
	g.Outside = nil
	g.LeaseConnections = 0
	g.WatchConnections = 0
	return json.Marshal(g)
}

// beginRun archives the start of a prepared run.
func (e *execution) beginRun(ctx context.Context, experiment int64, p prepared, plugin Identity) (RunWriter, error) {
	setup, err := json.Marshal(p.setup)
	if err != nil {
		return nil, err
	}
	guarantees, err := encodeGuarantees(p.guarantees)
	if err != nil {
		return nil, err
	}
	load, definition := p.run.Load, p.run.Definition
	var phases []record.Phase
	for _, stage := range load.Stages() {
		phases = append(phases, record.Phase{Name: stage.Name, Warmup: stage.Warmup, Groups: groupsOf(load, stage.Phase, p.run.Threads)})
	}
	return e.executor.Archive.BeginRun(ctx, record.Run{
		Experiment:      experiment,
		Position:        p.run.Position,
		Store:           p.run.Store,
		StoreVersion:    p.description.StoreVersion,
		PluginVersion:   p.description.Version,
		PluginSHA256:    plugin.SHA256,
		Nodes:           cmp.Or(p.cluster.Voters(), p.run.Nodes),
		Threads:         p.run.Threads,
		Generators:      p.generators,
		Watchers:        load.Watchers(),
		Setup:           setup,
		Guarantees:      guarantees,
		Capabilities:    p.capabilities(),
		Workload:        definition.Name,
		WorkloadVersion: definition.Version,
		WorkloadSHA256:  definition.SHA256(),
		Params:          p.run.Params,
		Repeat:          p.run.Repeat,
		Seed:            p.run.Seed,
		Environment:     p.site.environment.ID,
		Fsync:           p.site.fsync,
		Labels:          p.run.Labels(e.plan.Labels),
		Warnings:        warning.Texts(p.warnings),
		WarningDetails:  p.warnings,
	}, phases)
}

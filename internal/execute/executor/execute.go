package executor

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/emulate/network"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/machine"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/safety"
	"github.com/benchctl/benchctl/internal/text/secret"
)

// Archive stores experiments.
type Archive interface {
	// The methods Environment and Workload store records that runs refer to. Identical
	// records are stored once.
	Environment(ctx context.Context, e record.Environment) (id int64, err error)
	Workload(ctx context.Context, w record.Workload) error
	BeginExperiment(ctx context.Context, e record.Experiment) (id int64, err error)
	BeginRun(ctx context.Context, r record.Run, phases []record.Phase) (RunWriter, error)
}

// inPhase sets the phase of warnings.
func inPhase(name string, warnings []record.Warning) []record.Warning {
	for i := range warnings {
		warnings[i].Phase = name
	}
	return warnings
}

// Executor executes plans.
type Executor struct {
	Launcher Launcher
	Archive  Archive
	Observer Observer
	Decider  Decider // needed for plans that run until decided
	Command  string  // the command line, to be archived

	// Scheduler is needed for gates with a budget. A capacity search needs a [StepScheduler].
	Scheduler Scheduler

	// Hosts connects to the named machines for nodes and load generators. It may be nil if
	// no plan uses remote hosts. It must reconnect to lost hosts, as [host.Pool] does.
	Hosts func(ctx context.Context, names []string) ([]host.Host, error)

	// Network creates an emulated network on this machine with the named hosts. It may be
	// nil if no plan needs one.
	Network func(ctx context.Context, names []string) (Network, error)
	// NetworkCost measures the overhead of an emulated network.
	NetworkCost func(ctx context.Context) (network.Cost, error)
	// RoundTrip measures the distance to an endpoint of an existing cluster, as host.Host.RoundTrip
	// does. If it is nil, that distance is unknown.
	RoundTrip func(host.Host, context.Context, string) (time.Duration, error)

	// The remaining fields default to implementations for this machine.
	Machine func(ctx context.Context, dataDir string) (record.Environment, error)
	Fsync   func(dataDir string) (time.Duration, error)             // default: host.Fsync
	Deploy  func(context.Context, node.Deployment) (Cluster, error) // default: node.Deploy
	Watch   func(groups ...string) func() *record.Surroundings      // default: watchHere
	// CountsWrites defaults to machine.CountsWrites.
	CountsWrites func(dataDir string) bool
	// Sample reports resource usage every second until ctx is done. It covers a cluster
	// (which may be nil) and the client processes on a host.
	Sample func(ctx context.Context, zero time.Time, c Cluster, on host.Host, client []int, report func(record.NodeSecond))
}

// Outcome counts how the runs of an experiment ended.
type Outcome struct {
	Experiment int64 // 0 if the experiment could not be started
	Complete   int   // includes runs completed before a resume
	Failed     int
	Violated   int // failed runs whose error is ErrViolated
	Spared     int // skipped because their comparisons were already decided, or the budget had ended
	// OutOfMemory counts the failed runs in which a node ran out of memory. Like a violation, that is a result.
	OutOfMemory int
	// Failure is the first failed run's error.
	Failure error
}

// Execute executes a plan as a new experiment. If a plugin or store fails, the run is
// archived as failed and the next run starts. The experiment stops early only if the
// archive fails, a plugin cannot execute the plan, a server refuses a setting, the storage guard stops a run, or ctx is done.
//
// A run that loses a remote host is void: it is archived as interrupted, and repeated. If the host
// does not return, or is lost again and again, the experiment stops with [host.ErrLost].
// A run whose rate search does not confirm its rate is void too, and is repeated at a lower rate.
// So is, once and with a longer warm-up, a round in which a measured phase was still improving.
func (e *Executor) Execute(ctx context.Context, plan *experiment.Plan) (Outcome, error) {
	return e.Resume(ctx, plan, experiment.Earlier{})
}

// Resume is like Execute, but executes only the incomplete runs of an earlier experiment.
func (e *Executor) Resume(ctx context.Context, plan *experiment.Plan, earlier experiment.Earlier) (outcome Outcome, err error) {
	if err := plan.CheckSecrets(earlier.Missing(plan)); err != nil {
		return Outcome{}, err
	}
	execution := e.execution(plan, earlier)
	s, err := execution.newScheduler()
	if err != nil {
		return Outcome{}, err
	}
	defer func() { err = secret.Input.Error(errors.Join(err, execution.deployments.close())) }()
	if outcome.Experiment, err = execution.begin(ctx); err != nil {
		return Outcome{}, err
	}
	q := &queue{experiment: outcome.Experiment, pending: earlier.Missing(plan)}
	outcome.Complete = len(plan.Runs) - len(q.pending)
	err = execution.executeQueue(ctx, s, q, &outcome)
	outcome.Spared = q.spared
	return outcome, err
}

// executeQueue executes rounds until the scheduler needs no more, and counts their runs.
func (e *execution) executeQueue(ctx context.Context, s scheduler, q *queue, outcome *Outcome) error {
	if err := s.Start(ctx, q); err != nil {
		return err
	}
	e.executor.Observer.ExperimentStarted(q.experiment, q.needed)
	for len(q.needed) > 0 {
		if err := ctx.Err(); err != nil {
			return err
		}
		next, err := s.next(ctx, q)
		if err != nil {
			return err
		}
		err = e.executeUntilConfirmed(ctx, q, &next, outcome)
		if err != nil {
			return err
		}
		for _, end := range next.ends {
			outcome.count(end)
		}
		if next.ends[0].state == record.Interrupted && ctx.Err() != nil {
			return ctx.Err()
		}
		q.remove(next.runs)
		if err := e.guardStopIn(next.ends); err != nil && len(q.pending) > 0 {
			return fmt.Errorf("the remaining runs were not started, to protect the cluster: %w", err)
		}
		if err := e.refusalIn(next); err != nil && len(q.needed) > 0 {
			return err
		}
		if err := s.update(ctx, q, next); err != nil {
			return err
		}
	}
	return nil
}

// guardStopIn returns the failure of a run that was stopped to protect its cluster. In a capacity
// search, that only ends one search.
func (e *execution) guardStopIn(ends []runOutcome) error {
	for _, end := range ends {
		if e.plan.Capacity == nil && errors.Is(end.failure, safety.ErrGuard) {
			return end.failure
		}
	}
	return nil
}

// refusalIn returns the failure of a run whose settings were refused, as they would be in every repeat. If a run
// with the same settings has completed, the failure has another cause.
func (e *execution) refusalIn(done scheduledRound) error {
	for i, end := range done.ends {
		run := done.runs[i]
		switch {
		case end.state == record.Complete:
			e.accepted[run.Deployment()] = true
		case errors.Is(end.failure, errSettingRefused) && !e.accepted[run.Deployment()]:
			return fmt.Errorf("the remaining runs were not started, because %s cannot run with its settings: %w", run.Store, end.failure)
		}
	}
	return nil
}

// executeTogether executes one round of a paired plan, or a single run otherwise.
func (e *execution) executeTogether(ctx context.Context, experiment int64, r scheduledRound) ([]runOutcome, error) {
	if e.plan.IsPaired(r.runs[0]) {
		return e.executeRound(ctx, experiment, r)
	}
	end, err := e.executeRun(ctx, experiment, r)
	return []runOutcome{end}, err
}

func (o *Outcome) count(end runOutcome) {
	switch end.state {
	case record.Complete:
		o.Complete++
	case record.Failed:
		o.Failed++
		if errors.Is(end.failure, experiment.ErrViolated) {
			o.Violated++
		} else if reachedMemoryLimit(end.failure) {
			o.OutOfMemory++
		}
		if o.Failure == nil {
			o.Failure = end.failure
		}
	}
}

// execution is the state of an experiment in progress.
type execution struct {
	executor       *Executor
	plan           *experiment.Plan
	earlier        experiment.Earlier
	dataDir        string
	environment    record.Environment
	machines       map[string]record.Environment // remote hosts, by name
	writesAccurate bool                          // the kernel accurately counts the bytes written to the data directory
	deployments    *deployments
	deploysHere    bool            // Executor.Deploy is the default, which is safe for concurrent use
	networkCost    *network.Cost   // nil until measured
	announced      sync.Map        // the lines that announce has shown
	accepted       map[string]bool // the deployments that have completed a run
	spent          safety.Spending
	allowances     sync.Map // by safety.Admission.ClusterKey: see admitResources

	reached     map[string]host.Host // the remote hosts of the rounds so far
	unreachable error                // set once reconnecting has timed out
	contact     *contact             // nil unless the current round has remote hosts
}

func (e *Executor) execution(plan *experiment.Plan, earlier experiment.Earlier) *execution {
	here := *e
	if here.Machine == nil {
		here.Machine = machine.Read
	}
	if here.Fsync == nil {
		here.Fsync = host.Fsync
	}
	if here.Deploy == nil {
		here.Deploy = deployHere
	}
	if here.Watch == nil {
		here.Watch = watchHere
	}
	if here.CountsWrites == nil {
		here.CountsWrites = machine.CountsWrites
	}
	if here.Sample == nil {
		here.Sample = sampleHere
	}
	return &execution{
		executor: &here, plan: plan, earlier: earlier, deploysHere: e.Deploy == nil, dataDir: DataHere(plan), machines: map[string]record.Environment{},
		reached: map[string]host.Host{}, accepted: map[string]bool{},
		deployments: &deployments{
			launcher: here.Launcher, hosts: here.Hosts, deploy: here.Deploy, network: here.Network, terms: plan.Terms, kept: map[string]*deployment{},
			maxNodes: plan.MaxPinnedNodes(),
		},
	}
}

// begin archives the environment, workloads and plan, and returns the experiment ID.
func (e *execution) begin(ctx context.Context) (int64, error) {
	var err error
	if e.environment, err = e.executor.Machine(ctx, e.dataDir); err != nil {
		return 0, err
	}
	if e.environment.ID, err = e.executor.Archive.Environment(ctx, e.environment); err != nil {
		return 0, err
	}
	e.writesAccurate = e.executor.CountsWrites(e.dataDir)
	if e.earlier.Experiment != 0 {
		return e.earlier.Experiment, nil // the workloads and plan are already archived
	}
	for _, d := range e.plan.Definitions() {
		err := e.executor.Archive.Workload(ctx, record.Workload{
			Name: d.Name, Version: d.Version, SHA256: d.SHA256(), Definition: d.Canonical(), Source: string(d.Text()),
		})
		if err != nil {
			return 0, err
		}
	}
	document, err := e.plan.Document()
	if err != nil {
		return 0, err
	}
	return e.executor.Archive.BeginExperiment(ctx, record.Experiment{Seed: e.plan.Seed, Plan: document, Command: e.executor.Command})
}

package executor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/execute/monitor"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/safety"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/secret"
)

const (
	startTimeout = 30 * time.Second // to open the store and the sessions
	endTimeout   = 30 * time.Second // to archive a run's end after an interrupt
)

type runOutcome struct {
	state   record.State
	failure error // why it failed or is void, or nil
}

// running is the state of a run in progress.
type running struct {
	execution  *execution
	run        experiment.PlannedRun
	deployment *deployment
	writer     RunWriter
	keys       string // prefix of the run's keys
	journal    journal
	losses     monitor.Losses
	step       *capacityStep                 // nil: the run is not part of a capacity search
	side       *side                         // nil: the run is not paired
	metrics    atomic.Pointer[serverMetrics] // nil: no server metrics are collected
	used       phaseUsages
	cpu        monitor.CPUAccount
	transit    transit
	// withoutServers is set before the load if no server process of the run can be measured.
	withoutServers bool
	storeFailures  storeFailures
	evicted        bool // see checkEvictions
	ceilings       ceilings
	unconfirmed    *unconfirmedRate // nil unless that makes the run void
	longer         longerWarmUps    // nil unless the run is repeated with a longer warm-up
	measured       []measuredPhase
	repeatable     bool              // see mayRepeat
	early          *earlyMeasurement // nil unless that makes the run void

	mu     sync.Mutex
	stop   context.CancelFunc // stops the load; nil before the load begins
	faults *faults            // nil before the load begins
	exited error              // see failOnExit
}

// executeRun launches, executes and archives a run. An error is fatal to the whole
// experiment. A failure of just this run is reported in the outcome.
func (e *execution) executeRun(ctx context.Context, experiment int64, round scheduledRound) (runOutcome, error) {
	run := round.runs[0]
	observer := e.executor.Observer
	observer.RunStarted(run)
	began := time.Now()
	r := &running{execution: e, run: run, step: round.step, ceilings: round.ceilings, longer: round.longer}
	p, failure, err := r.begin(ctx, experiment)
	if err != nil {
		return runOutcome{}, err
	}
	if failure == nil {
		execute := r.load
		if r.step != nil {
			execute = r.loadStep
		}
		failure = execute(ctx, p)
		r.clean(ctx, p, failure)
		r.early = checkTrends([]*running{r})
	}
	end, err := r.end(ctx, began, failure)
	observer.RunEnded(r.run, r.writer.ID(), end.state, time.Since(began), end.failure)
	return end, err
}

// begin launches the run's plugin and archives the start of the run. If the plugin fails,
// the run is still archived with the information available, and the result `failure` holds
// the plugin's error.
func (r *running) begin(ctx context.Context, e int64) (p prepared, failure, err error) {
	r.execution.executor.Observer.Doing("launching the plugin")
	d, replaced, err := r.execution.deployments.take(ctx, r.run)
	if err == nil {
		r.deployment = d
		d.attach(r.nodeEvent)
		p, err = r.execution.prepare(ctx, r.run, d)
		p.warn(replaced...)
		r.run = p.run // prepare may have adjusted the warm-up
	}
	var fault *runFault
	if errors.As(err, &fault) && ctx.Err() == nil {
		failure = fault.error
		p.run = r.run
		if p.site.environment.ID == 0 { // the plugin failed to launch, so prepare did not run
			p.site.environment = r.execution.environment
		}
		p.setup, err = r.execution.plan.PlainSetup(r.run)
	}
	if r.deployment == nil { // the plugin failed to launch
		r.deployment = &deployment{plugin: Plugin{Close: func() error { return nil }}}
	}
	if err == nil {
		r.writer, err = r.execution.beginRun(ctx, e, p, r.deployment.generator().Identity)
	}
	if err != nil && d != nil {
		err = errors.Join(err, r.execution.deployments.release(d, r.run, true))
	}
	return p, failure, err
}

// load starts the nodes and executes the run's load.
func (r *running) load(ctx context.Context, p prepared) error {
	e := r.execution.executor
	defer r.noticeMemoryKill()
	if p.deployed() {
		if !r.side.isGuest() {
			e.Observer.Doing("starting " + format.Count(p.setup.Nodes, "node"))
		}
		if err := r.startNodes(ctx, p); err != nil {
			return err
		}
		p.setup.Servers = p.guarantees.Servers
		p.setup.Endpoints, p.setup.Secret = r.deployment.cluster.Endpoints(), r.deployment.cluster.Secret()
		if err := r.inspectServers(ctx, &p); err != nil {
			return err
		}
		if err := r.compareDisks(); err != nil {
			return err
		}
	}
	stopSpaceWatch := r.watchSpace(ctx)
	defer stopSpaceWatch()
	r.withoutServers = p.inGenerator() || !p.deployed()
	if err := r.pinGenerator(ctx); err != nil {
		return err
	}
	r.keys = safety.KeyPrefix(p.setup, r.writer.ID())
	request := r.request(p)
	nodes, err := r.placeClients(ctx, p, &request)
	if err != nil {
		return err
	}
	r.transit, err = r.measureTransit(ctx, p)
	if err != nil {
		return err
	}
	metrics := r.collectMetrics(ctx, p)
	r.metrics.Store(metrics)
	defer metrics.close()
	disk := r.diskMeter(ctx)
	nodeCPU := r.nodeCPUMeter(ctx, p)
	// The load also waits while the nodes' directories and CPU times are read, unless it has several generators.
	canWait := !r.deployment.coordinated()
	request.Hold = metrics.holds() || (disk != nil || nodeCPU != nil) && canWait
	e.Observer.Doing("opening sessions")
	loading, stop := context.WithCancel(ctx)
	defer stop()
	injector := &faults{
		run:     r.run,
		store:   faultTarget{r.deployment.cluster, p.setup, r.deployment.generator().Loads, r.deployment.links},
		writer:  r.writer,
		running: loading,
		freed:   r.endWithoutNodes,
		back:    cmp.Or(r.execution.plan.ReadyTimeout, node.ReadyWithin),
		faulted: map[string]bool{},
		loaders: r.deployment.loaders(),
		transit: r.transit,
		contact: r.execution.contact,
	}
	r.mu.Lock()
	r.stop, r.faults = stop, injector
	r.mu.Unlock()
	s := &sink{
		run:          r.run,
		side:         r.side,
		faults:       injector,
		metrics:      metrics,
		stages:       r.run.Load.WithLongerWarmUps(r.longer[r.run.Position]).Stages(),
		offered:      map[int]float64{},
		writer:       r.writer,
		observer:     e.Observer,
		journal:      &r.journal,
		losses:       &r.losses,
		asked:        time.Now(),
		interference: monitor.NewInterference(r.execution.environment, r.watch, p.setup.External),
		sample: func(ctx context.Context, zero time.Time, report func(record.NodeSecond)) {
			r.sample(ctx, zero, p.site.known(r.used.hosts.Observe(report)))
		},
	}
	if !r.deployment.coordinated() && r.deployment.generator().host != experiment.Local {
		s.remoteStart = monitor.NewRemoteStart(r.transit.generator)
	}
	s.contact = r.execution.contact
	s.evicted = func() bool { return r.checkEvictions(ctx, p) }
	s.storeFailures = &r.storeFailures
	s.leases.pinned = pinsSessions(p.guarantees)
	s.readers = readerPlacement{
		load:    request.Load,
		threads: r.run.Threads,
		target:  r.run.Target(),
		nodes:   nodes,
		members: p.cluster.Voters(),
		shared:  p.guarantees.SharedConnections,
	}
	s.disk, s.meter = disk, r.phaseMeter(ctx)
	s.nodeCPU = nodeCPU
	if r.side != nil {
		s.observer = sideObserver{r.side}
	}
	if err := r.archiveHosts(ctx, p); err != nil {
		return err
	}
	if s.remoteInterference, err = r.remoteInterference(ctx, p); err != nil {
		return err
	}
	s.sampling.SetHosts(len(p.site.hosts) > 0, r.remoteCPUs())
	r.losses.SetLoading(true)
	s.profiling = r.profiling(ctx, p.setup)
	err = r.executeWithinStorage(loading, p, request, s)
	r.losses.SetLoading(false)
	if err != nil { // the load may have stopped in the middle of a phase
		stop()
		injector.end()
	} else {
		for _, v := range s.slowest.Values() {
			writePhaseValue(r.writer, v)
		}
	}
	s.profiling.Wait()
	r.nodesLost(ctx, err)
	if len(r.losses.Warnings()) == 0 { // a repeat would hide the loss of a node
		r.unconfirmed = s.unconfirmed
	}
	r.checkEvictions(ctx, p)
	r.measured = s.measured
	r.repeatable = r.mayRepeat(p, s)
	r.warn(metrics.contradictions(p, injector)...)
	var sliced *monitor.SlicedCPU
	if r.side != nil {
		sliced = &r.side.inSlices
	}
	r.warn(s.sampling.End(r.execution.environment, sliced)...)
	if errors.Is(err, context.Canceled) && loading.Err() != nil && ctx.Err() == nil {
		err = nil // the load was stopped deliberately
	}
	err = r.exitFailure(err, s.violations)
	if err == nil && len(s.violations) == 0 && r.noneRuns() {
		err = fmt.Errorf("all nodes exited during the run: `benchctl show %d` prints their logs", r.writer.ID())
		return r.checkSpace(ctx, stopSpaceWatch, s, r.losses.Explain(err, p.guarantees.Heap))
	}
	if err == nil {
		err = s.failure()
	}
	if err == nil {
		r.used.loadDistance = r.distanceToEndpoints(ctx)
	}
	err = r.checkSpace(ctx, stopSpaceWatch, s, r.losses.Explain(err, p.guarantees.Heap))
	return cmp.Or(err, r.archiveLimits(p, metrics))
}

// startNodes starts the run's cluster unless it is already running.
func (r *running) startNodes(ctx context.Context, p prepared) error {
	p.setup.PeakConnections = r.execution.plan.PeakConnections(p.run, p.guarantees)
	return r.execution.deployments.Start(ctx, r.deployment, fmt.Sprintf("run-%d", r.writer.ID()), p)
}

// compareDisks warns about the fsync overhead of the fault-injecting disks.
func (r *running) compareDisks() error {
	if !r.run.NeedsDisks() {
		return nil
	}
	cost, err := r.deployment.cluster.DiskCost()
	if err != nil {
		return err
	}
	r.warn(warning.FaultDisks.New(warning.Duration("fsync_ns", cost.Disk), warning.Duration("native_fsync_ns", cost.Folder)))
	return nil
}

// watch starts measuring interference from outside the run.
func (r *running) watch() func() *record.Surroundings {
	if !r.execution.plan.UsesController(r.run) {
		return func() *record.Surroundings { return nil }
	}
	return r.execution.executor.Watch(r.cgroups()...)
}

// nodesLost archives the nodes that were lost during the load and warns about them.
func (r *running) nodesLost(ctx context.Context, failure error) {
	if failure == nil && r.deployment.cluster != nil {
		if silent := r.deployment.cluster.Lost(ctx); ctx.Err() == nil {
			if n, counts := r.losses.NoteUnresponsive(silent); counts {
				_ = r.writer.LostNodes(n) // see RunWriter
			}
		}
	}
	if lost := r.losses.Warnings(); len(lost) > 0 && r.execution.contact.confirm() == nil {
		r.warn(lost...)
	}
}

func (r *running) request(p prepared) protocol.RunRequest {
	l := r.execution.plan.WithClimbLimits(r.run).WithThreads(r.run.Threads)
	return protocol.RunRequest{
		Setup:        p.setup,
		Load:         r.ceilings.apply(l).WithLongerWarmUps(r.longer[r.run.Position]),
		Threads:      r.run.Threads,
		Seed:         r.run.Seed,
		KeyPrefix:    r.keys,
		StartTimeout: startTimeout,
		Verify:       cmp.Or(r.execution.plan.Verify, load.VerifyReadBack),
		ReplacePut:   !p.description.Of(p.guarantees).Can(sample.OpPut),
	}
}

// end releases the deployment and archives the outcome of the run.
func (r *running) end(ctx context.Context, began time.Time, failure error) (runOutcome, error) {
	stopped := r.step != nil && r.step.stopped
	void := r.unconfirmed != nil || r.early != nil
	released := r.execution.deployments.release(r.deployment, r.run, failure != nil || void || stopped || ctx.Err() != nil)
	return r.finish(ctx, began, cmp.Or(failure, released), stopped || ctx.Err() != nil)
}

// finish archives the outcome of a run whose deployment has been released.
func (r *running) finish(ctx context.Context, began time.Time, failure error, interrupted bool) (runOutcome, error) {
	failure = r.memoryKillOr(failure)
	if !interrupted {
		failure = r.blameThrashing(failure)
	}
	end := r.outcomeAfterBreak(failure)
	r.journal.begin(began, r.writer) // no-op if the load has begun
	if reachedMemoryLimit(failure) {
		r.warn(warning.NodeOutOfMemory.New(warning.String("limit", r.run.NodeMemory)))
	}
	switch {
	case end.state != "":
	case interrupted:
		end.state = record.Interrupted
	case failure != nil:
		end = runOutcome{record.Failed, secret.Input.Error(failure)}
	case r.unconfirmed != nil:
		end = runOutcome{record.Interrupted, r.unconfirmed}
	case r.early != nil:
		r.warn(warning.WarmUpRepeated.New(warning.Detail(r.early.cause)))
		end = runOutcome{record.Interrupted, r.early}
	default:
		end.state = record.Complete
	}
	text := ""
	if end.failure != nil {
		text = r.hide(end.failure.Error())
	}
	if end.state == record.Failed {
		r.keepLogs()
	}
	r.deployment.detach()
	// Archive the measurements even if ctx has been canceled.
	ending, cancel := withGracePeriod(ctx, endTimeout)
	defer cancel()
	if err := r.writer.Finish(ending, end.state, text); err != nil {
		end.state = record.Failed
		return end, err
	}
	return end, nil
}

// hide redacts the cluster's secret from an error text before it is archived.
func (r *running) hide(text string) string {
	if r.deployment.cluster == nil || r.deployment.cluster.Secret() == "" {
		return text
	}
	return strings.ReplaceAll(text, r.deployment.cluster.Secret(), secret.Mask)
}

// withGracePeriod returns a context that outlives ctx by the given duration.
func withGracePeriod(ctx context.Context, while time.Duration) (context.Context, context.CancelFunc) {
	longer, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() {
		select {
		case <-time.After(while):
			cancel()
		case <-longer.Done():
		}
	})
	return longer, func() { stop(); cancel() }
}

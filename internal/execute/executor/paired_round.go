package executor

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/execute/monitor"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/wallclock"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// roundTime divides the wall time of a paired round.
type roundTime struct {
	deployment  time.Duration // starting plugins and nodes
	warmUp      time.Duration
	measurement time.Duration
}

// describe attributes the rest of the total to sessions, verification, shutdown and archiving.
func (t roundTime) describe(total time.Duration) string {
	part := func(d time.Duration) string {
		return fmt.Sprintf("%s (%.0f %%)", format.Duration(d), 100*d.Seconds()/total.Seconds())
	}
	return fmt.Sprintf("the round took %s: deployment %s, warm-up %s, measurement %s, other %s", format.Duration(total),
		part(t.deployment), part(t.warmUp), part(t.measurement), part(total-t.deployment-t.warmUp-t.measurement))
}

// round is one repeat of one or more paired comparisons: its sides are deployed together and take
// turns. A failure withdraws the sides on its cluster, and the others go on while at least two
// remain, so a complete run can always be compared with another side.
type round struct {
	execution *execution
	sides     []*side
	abort     context.CancelFunc // stops the load of all sides
	showing   sync.Mutex         // held while a side reports its progress
	began     time.Time
	took      roundTime
}

// side is one run of a round. Its load runs in a goroutine of its own, which idles unless
// the round has given it a turn.
type side struct {
	*running
	round    *round
	name     string // built from the settings that differ from the other sides
	prepared prepared
	shared   *sharedCluster // nil if the side has a cluster to itself

	clock   protocol.Stopwatch        // follows the clock of the load generator
	zero    atomic.Pointer[time.Time] // nil until the run has started
	closing atomic.Bool               // set once the side is given its last turn
	warm    atomic.Bool               // set once an automatic warm-up has found that throughput no longer rises

	turns         []turnStart
	inSlices      monitor.SlicedCPU
	warmUpLatency time.Duration // the mean of the latest closed-loop warm-up, or 0 if unknown
	warmUpBegan   time.Time     // only for the status

	loading     context.Context // canceled when the side is withdrawn, or the round is aborted
	stopLoading context.CancelFunc

	waiting chan struct{}   // closed when the load is about to wait for its first turn
	alive   context.Context // canceled when the load returns; nil if it was not started
	failure error           // this side's own error; set before alive is canceled
}

// turnStart is the beginning of a turn, on the side's clock and on the wall clock.
type turnStart struct {
	at   time.Duration
	wall time.Time
}

// executeRound launches, executes and archives the runs of a round, and returns their
// outcomes. An error is fatal to the whole experiment.
func (e *execution) executeRound(ctx context.Context, experiment int64, scheduled scheduledRound) ([]runOutcome, error) {
	runs := scheduled.runs
	observer := e.executor.Observer
	if o, ok := observer.(RoundObserver); ok {
		o.RoundStarted(runs)
	} else {
		for _, run := range runs {
			observer.RunStarted(run)
		}
	}
	began := time.Now()
	loading, abort := context.WithCancel(ctx)
	defer abort()
	r := &round{execution: e, abort: abort, began: began}
	err := r.begin(ctx, experiment, runs, scheduled.longer)
	measured := err == nil && r.load(loading)
	for _, s := range r.sides {
		s.clean(ctx, s.prepared, s.failure)
	}
	for _, s := range r.sides {
		s.failure = cmp.Or(s.failure, e.deployments.release(s.deployment, s.run, true))
	}
	r.checkTrends()
	interrupted := ctx.Err() != nil
	var ends []runOutcome
	for _, s := range r.sides {
		failed := r.abandonedFor(s)
		stopped := interrupted || s.failure == nil && (failed != nil || !measured)
		if stopped && !interrupted && failed != nil {
			s.warn(warning.RoundAbandoned.New(warning.ID("run", failed.writer.ID()), warning.Detail(failed.name)))
		}
		end, archiving := s.finish(ctx, began, s.failure, stopped)
		observer.RunEnded(s.run, s.writer.ID(), end.state, time.Since(began), end.failure)
		ends = append(ends, end)
		err = cmp.Or(err, archiving)
	}
	if o, ok := observer.(DetailObserver); ok && measured {
		o.Detail(r.took.describe(time.Since(began)))
	}
	return ends, err
}

// checkTrends voids all sides if one was still improving, unless a side has failed.
func (r *round) checkTrends() {
	var runs []*running
	for _, s := range r.sides {
		s.repeatable = s.repeatable && s.failure == nil && !s.killedForMemory()
		runs = append(runs, s.running)
	}
	early := checkTrends(runs)
	for _, run := range runs {
		run.early = early
	}
}

// begin launches the plugins and archives the start of each run.
func (r *round) begin(ctx context.Context, e int64, runs []experiment.PlannedRun, longer longerWarmUps) (err error) {
	networks := map[string]*links{}
	for _, run := range runs {
		if run.Guest {
			networks[run.Cluster()] = nil
		}
	}
	r.execution.deployments.networks = networks
	defer func() { r.execution.deployments.networks = nil }()
	for i, name := range sideNames(r.execution.plan, runs) {
		s := &side{running: &running{execution: r.execution, run: runs[i], longer: longer}, round: r, name: name, waiting: make(chan struct{})}
		s.side = s
		if s.prepared, s.failure, err = s.begin(ctx, e); err != nil {
			return err
		}
		if _, ok := s.deployment.generator().Loads.(TurnTaker); !ok && s.failure == nil {
			s.failure = fmt.Errorf("plugin %s does not support paired runs", s.run.Store)
		}
		r.sides = append(r.sides, s)
	}
	return nil
}

// load deploys the sides and lets them take turns. It waits for all
// loads to return, and reports whether the remaining sides took all their turns.
func (r *round) load(ctx context.Context) bool {
	r.shareClusters()
	for _, s := range r.sides {
		s.loading, s.stopLoading = context.WithCancel(ctx)
	}
	for _, s := range r.sides {
		if s.failure != nil {
			s.withdraw()
		}
	}
	r.deployTogether()
	for _, s := range ownersFirst(r.sides) {
		if !s.withdrawn() {
			s.Start(s.loading)
		}
		if !s.withdrawn() && s.sharesCluster() && !s.isGuest() {
			s.shared.admitGuests()
		}
	}
	r.took.deployment = time.Since(r.began)
	err := ctx.Err()
	if err == nil {
		err = newSchedule(r).run(ctx)
	}
	r.abort()
	r.awaitWithdrawn()
	for _, s := range r.sides {
		s.archiveTurns()
		if s.sharesCluster() && !s.isGuest() && s.journal.begun() {
			s.shared.archive()
		}
	}
	return err == nil
}

// Start deploys the side. It returns once the side is waiting for its first turn or has
// failed.
func (s *side) Start(ctx context.Context) {
	alive, returned := context.WithCancel(context.Background())
	s.alive = alive
	go func() {
		defer returned()
		err := s.load(ctx, s.prepared)
		if err == nil || ctx.Err() != nil {
			return
		}
		s.failure = err
		if !s.closing.Load() { // after the last turn, let the other sides finish: they may have violations to report
			s.withdraw()
		}
	}()
	select {
	case <-s.waiting:
	case <-alive.Done():
	}
}

// turnError is an error from a side's own turn.
type turnError struct{ error }

// failureGrace is how long a load may take to report why a turn has failed.
const failureGrace = 5 * time.Second

// take gives the side a turn. ctx is the round's context. The result is empty if the side is
// withdrawn, which is an error only if the round cannot go on.
func (s *side) take(ctx context.Context, turn protocol.Turn) (protocol.TurnResult, error) {
	result, err := s.executeTurn(s.loading, turn)
	if err == nil {
		return result, nil
	}
	s.noticeMemoryKill()
	s.withdraw()
	s.round.awaitWithdrawn()
	if own, ok := errors.AsType[*turnError](err); ok {
		s.failure = cmp.Or(s.failure, own.error)
	}
	return protocol.TurnResult{}, ctx.Err()
}

func (s *side) executeTurn(ctx context.Context, turn protocol.Turn) (protocol.TurnResult, error) {
	if err := ctx.Err(); err != nil {
		return protocol.TurnResult{}, err
	}
	if err := s.prepareTurn(ctx, turn); err != nil {
		return protocol.TurnResult{}, &turnError{err}
	}
	at := s.clock.Elapsed()
	settleClock := s.startClock()
	defer s.metrics.Load().duringTurn(turn)()
	s.turns = append(s.turns, turnStart{at, time.Now().Add(s.transit.generator)})
	result, err := s.deployment.generator().Loads.(TurnTaker).Turn(s.alive, turn)
	settleClock()
	switch {
	case err == nil && !result.Finished && !s.closing.Load():
		s.clock.StopAt(result.At)
		return result, nil
	case err == nil && result.Finished:
		<-s.alive.Done()
	case err == nil:
		return result, &turnError{fmt.Errorf("plugin %s did not end the run in its last turn", s.run.Store)}
	default:
		select {
		case <-s.alive.Done():
		case <-time.After(failureGrace):
		}
	}
	switch {
	case s.closing.Load() && s.alive.Err() != nil:
		return result, ctx.Err() // the load may return before the reply arrives
	case ctx.Err() != nil:
		return result, ctx.Err()
	}
	return result, &turnError{cmp.Or(err, fmt.Errorf("plugin %s ended the run before its last turn", s.run.Store))}
}

// archiveTurns records when the side's turns began, so that exports can give wall-clock times.
func (s *side) archiveTurns() {
	zero := s.zero.Load()
	if zero == nil {
		return
	}
	var all []wallclock.Turn
	for _, t := range s.turns {
		// The first turn begins before the run start.
		all = append(all, wallclock.Turn{At: t.at, Paused: max(0, t.wall.Sub(*zero)-t.at)})
	}
	detail, _ := json.Marshal(all)                                                  // integers cannot fail
	_ = s.writer.Event(record.Event{Kind: wallclock.Event, Detail: string(detail)}) // see RunWriter
}

// prepareTurn hands the cluster to the side. Only a measured slice has the side's own emulated
// latencies. All other work has the owner's, which are lower.
func (s *side) prepareTurn(ctx context.Context, turn protocol.Turn) error {
	s.useCluster(ctx)
	if turn.Slice == 0 {
		return s.deployment.emulate(ctx, s.owner().run.Latencies())
	}
	return s.deployment.emulate(ctx, s.run.Latencies())
}

// onClock sets the time of a new event from the side's clock. s may be nil.
func (s *side) onClock(e node.LifecycleEvent) node.LifecycleEvent {
	if s == nil {
		return e
	}
	if zero := s.zero.Load(); zero != nil {
		e.At = zero.Add(s.clock.Elapsed())
	}
	return e
}

// cgroups returns the cgroups of the run's nodes or, in a paired round, the cgroups of all
// sides. The CPU time of these cgroups does not count as background load.
func (r *running) cgroups() (groups []string) {
	runs := []*running{r}
	if r.side != nil {
		runs = nil
		for _, s := range r.side.round.sides {
			if !s.isGuest() {
				runs = append(runs, s.running)
			}
		}
	}
	for _, run := range runs {
		if cluster := run.deployment.cluster; cluster != nil {
			groups = append(groups, cluster.Cgroups()...)
		}
	}
	return groups
}

// sideNames names the runs of a round by the keys in which they differ.
func sideNames(p *experiment.Plan, runs []experiment.PlannedRun) []string {
	rows := moreslices.Map(runs, func(run experiment.PlannedRun) experiment.Planned { return run.Planned(p.Labels) })
	keys := moreslices.Filter(selection.Series(rows), func(key string) bool { return selection.Varies(rows, key) })
	return moreslices.Map(rows, func(row experiment.Planned) string { return row.NameAmong(keys, moreslices.Map(keys, row.Value)) })
}

// sideObserver shows only the warm-up of a side. Measured phases are shown by the
// [schedule], for all sides together.
type sideObserver struct{ *side }

var _ DetailObserver = sideObserver{}

func (o sideObserver) Doing(what string) {
	o.round.showing.Lock()
	defer o.round.showing.Unlock()
	o.execution.executor.Observer.Doing(what)
}

func (o sideObserver) Left(what string) {
	o.round.showing.Lock()
	defer o.round.showing.Unlock()
	o.execution.executor.Observer.Left(what)
}

func (o sideObserver) Detail(what string) {
	o.round.showing.Lock()
	defer o.round.showing.Unlock()
	showDetail(o.execution.executor.Observer, what)
}

func (o sideObserver) PhaseStarted(phase load.Phase) {
	if phase.Warmup {
		o.warmUpBegan = time.Now()
		o.Doing(phase.Name + " (" + o.name + ")")
	}
}

func (o sideObserver) Progress(phase load.Phase, _ time.Duration, ops, _ int64) {
	if phase.Warmup && ops > 0 {
		o.showRate("warm-up", ops, time.Since(o.warmUpBegan))
	}
}

// showRate puts the side's name last, because a narrow terminal cuts off the end.
func (o sideObserver) showRate(activity string, ops int64, took time.Duration) {
	o.Doing(fmt.Sprintf("%s %s/s (%s)", activity, format.Number(float64(ops)/took.Seconds()), o.name))
}

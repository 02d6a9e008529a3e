package executor

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// StepScheduler is the Scheduler of a capacity search. Its method Needed lists the runs of each
// search together, starting with the one that must run next.
type StepScheduler interface {
	Scheduler
	// Forecast estimates a run from the smaller steps of its search.
	Forecast(ctx context.Context, experiment int64, run experiment.PlannedRun) (Forecast, error)
}

// Forecast is what a step is expected to need. Sizes are in bytes.
type Forecast struct {
	Took            time.Duration
	NodeMemory      float64
	NodeDisk        float64
	GeneratorMemory float64
	// NodeMemoryBefore is the peak of the previous step, which a grown cluster has already had.
	NodeMemoryBefore float64
}

// GrownEvent is the kind of event that says how many keys a step found in its cluster.
const GrownEvent = "cluster-grown"

// stopMargin is the part of a budget that is reserved for stopping a step that overruns.
const stopMargin = 0.02

var errBudget = errors.New("the time budget has ended")

// capacityStep is the state of a step of a capacity search.
type capacityStep struct {
	Forecast
	left    time.Duration // the part of the store's budget that the step may use
	stopped bool          // by a lack of time or room
}

// grown describes the keys that the earlier steps of a search have left in a cluster.
type grown struct {
	search string
	keys   int
	need   Forecast // of the latest step
}

// capacityScheduler chooses the steps of a capacity search.
type capacityScheduler struct {
	*execution
	steps     StepScheduler
	timeSpent map[string]time.Duration // by store
	began     time.Time                // of the current step, including the analysis that chose it
}

func (s *capacityScheduler) Start(ctx context.Context, q *queue) error {
	s.began = time.Now()
	return q.choose(ctx, s.steps)
}

func (s *capacityScheduler) next(ctx context.Context, q *queue) (scheduledRound, error) {
	run, step, err := s.nextStep(ctx, q)
	if err != nil {
		return scheduledRound{}, err
	}
	return scheduledRound{runs: []experiment.PlannedRun{run}, step: step}, s.deployments.keepGrown(s.plan.SearchOf(run), run)
}

// update ends the ascent of a search whose step was stopped.
func (s *capacityScheduler) update(ctx context.Context, q *queue, done scheduledRound) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	run := done.runs[0]
	s.timeSpent[run.Store] += time.Since(s.began) - done.wasted
	if done.step.stopped {
		q.pending = moreslices.Filter(q.pending, func(other experiment.PlannedRun) bool {
			return s.plan.SearchOf(other) != s.plan.SearchOf(run) || s.plan.SizeOf(other) < s.plan.SizeOf(run)
		})
	}
	if err := s.Start(ctx, q); err != nil {
		return err
	}
	s.executor.Observer.Looked(q.needed)
	return nil
}

// nextStep chooses among the searches. Each leaves an equal part of its store's budget for every
// later search, and may use the rest only after those have had their turn.
func (s *capacityScheduler) nextStep(ctx context.Context, q *queue) (experiment.PlannedRun, *capacityStep, error) {
	budget, searches := s.plan.Capacity.Budget, selection.Partition(q.needed, s.plan.SearchOf)
	countFor := func(searches [][]experiment.PlannedRun, store string) (n time.Duration) {
		for _, runs := range searches {
			if runs[0].Store == store {
				n++
			}
		}
		return n
	}
	steps, all := make([]*capacityStep, len(searches)), selection.Partition(s.plan.Runs, s.plan.SearchOf)
	for i, runs := range searches {
		run := runs[0]
		forecast, err := s.steps.Forecast(ctx, q.experiment, run)
		if err != nil {
			return run, nil, err
		}
		steps[i] = &capacityStep{Forecast: forecast, left: time.Duration(float64(budget)*(1-stopMargin)) - s.timeSpent[run.Store]}
		reserved := budget / countFor(all, run.Store) * countFor(searches[i+1:], run.Store)
		if budget == 0 || forecast.Took <= steps[i].left-reserved {
			steps[i].left -= reserved
			return run, steps[i], nil
		}
	}
	// No step fits beside the reserves. Take the first that fits without them, or else the first of all, which loadStep stops.
	i := max(0, slices.IndexFunc(steps, func(step *capacityStep) bool { return step.Took <= step.left }))
	return searches[i][0], steps[i], nil
}

// keepGrown closes the cluster of the previous step, unless a run can add its keys to it.
func (ds *deployments) keepGrown(search string, run experiment.PlannedRun) error {
	if d := ds.kept[run.Deployment()]; d != nil && d.grown.search == search && d.grown.keys < run.Load.Keys.Count {
		return nil
	}
	return ds.close()
}

// loadStep executes the load of a step, if there is enough time, memory and disk space for it.
func (r *running) loadStep(ctx context.Context, p prepared) error {
	plan, d := r.execution.plan, r.deployment
	stop := func(why string) error {
		err := r.execution.contact.confirm()
		if err != nil {
			return err
		}
		r.step.stopped = true
		w := warning.StepStopped.New(warning.Detail(why))
		r.warn(w)
		r.execution.executor.Observer.Left(r.run.String() + ": " + w.Message)
		return nil
	}
	if budget := plan.Capacity.Budget; budget > 0 {
		if r.step.Took > r.step.left {
			return stop("it would not have ended within the time budget of " + format.ExactDuration(budget))
		}
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, r.step.left, errBudget)
		defer cancel()
	}
	if lack := r.lacksRoom(ctx, p); lack != "" {
		return stop(lack)
	}
	keys := p.run.Load.Keys.Count
	if d.grown.keys > 0 {
		missing := *p.run.Load
		missing.Keys.Count -= d.grown.keys
		p.run.Load, r.run.Load = &missing, &missing
		detail := fmt.Sprintf("the cluster holds %s of earlier steps; this run adds, uses and verifies %s",
			format.Count(d.grown.keys, "key"), format.Integer(missing.Keys.Count))
		_ = r.writer.Event(record.Event{Kind: GrownEvent, Detail: detail}) // see RunWriter
	}
	err := r.load(ctx, p)
	if errors.Is(context.Cause(ctx), errBudget) && !errors.Is(err, experiment.ErrViolated) {
		_ = stop("it overran its part of the time budget of " + format.ExactDuration(plan.Capacity.Budget))
	}
	if plan.AxisOf(r.run).Grow && p.deployed() {
		d.grown = grown{plan.SearchOf(r.run), keys, r.step.Forecast}
	}
	return err
}

// lacksRoom returns why a step does not fit into the available memory, disk space or open files, or
// into the storage or connections of an existing cluster. It returns "" if the step fits.
func (r *running) lacksRoom(ctx context.Context, p prepared) string {
	tooLarge := cmp.Or(p.tooLarge, r.execution.plan.CheckOpenFiles(p.run, p.deployed(), p.guarantees))
	if tooLarge != nil {
		return tooLarge.Error()
	}
	type need struct {
		on           host.Host
		name, dir    string
		memory, disk float64
	}
	const here = "this machine"
	step, held := r.step.Forecast, r.deployment.grown.need
	if r.deployment.grown.keys > 0 {
		step.NodeMemory -= step.NodeMemoryBefore
	}
	needs := []*need{{on: host.This, name: here, dir: r.execution.dataDir}}
	if r.execution.plan.FirstRemoteHost() == "" {
		needs[0].memory = step.GeneratorMemory
	}
	for i := 0; p.deployed() && i < p.run.Nodes; i++ {
		n := needs[0]
		if hosts := p.site.hosts; len(hosts) > 0 && !hosts[i%len(hosts)].About().Here {
			at := i % len(hosts)
			known := slices.IndexFunc(needs, func(n *need) bool { return n.name == p.site.names[at] })
			if known < 0 {
				known = len(needs)
				needs = append(needs, &need{on: hosts[at], name: p.site.names[at], dir: p.site.dir})
			}
			n = needs[known]
		}
		n.memory += step.NodeMemory
		// A grown cluster already occupies disk space. Only half of the previous forecast is deducted, because it was generous.
		n.disk = n.disk + step.NodeDisk - held.NodeDisk/2
	}
	for _, n := range needs {
		m, err := n.on.Machine(ctx, n.dir)
		switch {
		case err != nil:
			return fmt.Sprintf("the available memory and disk space of %s are unknown: %v", n.name, err)
		case m.FreeMemory == 0 || m.FreeDisk == 0:
			return "no memory or disk space is known to be available on " + n.name
		case n.memory > float64(m.FreeMemory):
			return fmt.Sprintf("it may need %s of memory, and %s has %s available", format.Size(int64(min(n.memory, 1<<62))), n.name, format.Size(m.FreeMemory))
		case n.disk > float64(m.FreeDisk):
			return fmt.Sprintf("it may need %s of disk space, and %s has %s free", format.Size(int64(min(n.disk, 1<<62))), n.name, format.Size(m.FreeDisk))
		case n.disk <= 0 || p.run.LogDir == "":
			continue
		}
		m, err = n.on.Machine(ctx, p.run.LogDir) // the forecast does not say how much of the space the log takes
		switch {
		case err != nil:
			return fmt.Sprintf("the free space of the log directory on %s is unknown: %v", n.name, err)
		case n.disk > float64(m.FreeDisk):
			return fmt.Sprintf("it may need %s of disk space, and the log directory on %s has %s free",
				format.Size(int64(min(n.disk, 1<<62))), n.name, format.Size(m.FreeDisk))
		}
	}
	return ""
}

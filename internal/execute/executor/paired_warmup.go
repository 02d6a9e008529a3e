package executor

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/testbed"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file overlaps the work of a round that is not measured.

const (
	// deploymentsPerCore limits the clusters that start together. They mostly wait for an election.
	deploymentsPerCore = 3
	// coresPerProcess is what a node or a load generator can use to warm up at full speed.
	coresPerProcess = 2
	// minWarmUpForLatency is the shortest warm-up whose mean latency sets the length of the first slice.
	minWarmUpForLatency = 400 * time.Millisecond
)

func (r *round) cores() int { return max(1, int(testbed.UsableCores(r.execution.environment))) }

// deployTogether starts the round's local clusters. The others start with their sides.
func (r *round) deployTogether() {
	var starting errgroup.Group
	starting.SetLimit(deploymentsPerCore * r.cores())
	for _, s := range r.sides {
		if !r.execution.deploysHere || s.withdrawn() || s.isGuest() || !s.prepared.deployed() || !s.run.Here() {
			continue
		}
		starting.Go(func() error {
			sideObserver{s}.Doing("starting " + format.Count(s.run.Nodes, "node"))
			if err := s.startNodes(s.loading, s.prepared); err != nil && s.loading.Err() == nil {
				s.failure = err
				s.withdraw()
			}
			return nil
		})
	}
	_ = starting.Wait() // each failure is its side's
}

// fullSpeedBefore executes the warm-up at full speed on each side that has one directly before a stage.
func (sched *schedule) fullSpeedBefore(ctx context.Context, next load.Stage) error {
	var sides []*side
	var clusters [][]*side
	for _, s := range sched.sides {
		stages := s.run.Load.Stages()
		i := slices.IndexFunc(stages, func(own load.Stage) bool { return own.FullSpeed })
		if i >= 0 && stages[i+1].Name == next.Name {
			sides = append(sides, s)
			clusters = append(clusters, []*side{s})
		}
	}
	err := sched.together(ctx, load.Phase{Name: load.FullSpeedStage}, clusters, sched.clustersAtFullSpeed())
	if err != nil {
		return err
	}
	return sched.step(ctx, load.FullSpeedStage, sides) // each stage has a second turn, for its verification
}

// warmUp executes a warm-up phase, first for the owners of the clusters and then for their guests.
func (sched *schedule) warmUp(ctx context.Context, phase load.Phase) error {
	var owners, guests [][]*side
	for _, sides := range selection.Partition(ownersFirst(sched.shuffled()), func(s *side) string { return fmt.Sprint(s.owner().run.Position) }) {
		owners, guests = append(owners, sides[:1]), append(guests, sides[1:])
	}
	// A JIT compiler goes on working after its warm-up, and should finish before the measurement.
	slices.SortStableFunc(owners, func(a, b []*side) int { return cmp.Compare(b[0].compilation(), a[0].compilation()) })
	// On contended cores, a cluster would speed up whenever another ends, and not become steady.
	if err := sched.together(ctx, phase, owners, sched.clustersAtFullSpeed()); err != nil {
		return err
	}
	if phase.Auto != nil { // the guests only warm up their own processes
		return sched.together(ctx, phase, guests, max(sched.clustersAtFullSpeed(), min(len(guests), coresPerProcess*sched.cores())))
	}
	return sched.together(ctx, phase, guests, sched.clustersAtFullSpeed())
}

// compilation is a rough measure of the work that the JIT compilers of a side's nodes have to do.
func (s *side) compilation() time.Duration {
	return s.prepared.description.MinWarmUp.Time * time.Duration(s.run.Nodes)
}

// together gives each side a turn, on up to n clusters at a time.
func (sched *schedule) together(ctx context.Context, phase load.Phase, clusters [][]*side, n int) error {
	var turns errgroup.Group
	turns.SetLimit(max(n, 1))
	for _, sides := range clusters {
		turns.Go(func() error { return sched.warmUpInTurn(ctx, phase, sides) })
	}
	return turns.Wait()
}

// warmUpInTurn lets some sides execute a warm-up phase one after another, and notes their latencies.
func (sched *schedule) warmUpInTurn(ctx context.Context, phase load.Phase, sides []*side) error {
	paced := slices.ContainsFunc(phase.Each(), func(p load.Phase) bool { return p.Rate > 0 || p.Think > 0 || p.Active > 0 })
	for _, s := range sides {
		before := s.clock.Elapsed()
		result, err := s.takeUnsliced(ctx, phase.Name)
		if err != nil {
			return err
		}
		warmUp := tally{side: s, ops: result.Ops, took: result.At - before}
		if !paced && phase.For > 0 && warmUp.ops > 0 && warmUp.took >= minWarmUpForLatency {
			s.warmUpLatency = warmUp.latency()
		}
	}
	return nil
}

// clustersAtFullSpeed returns how many of the round's clusters can be under load without slowing
// each other down.
func (r *round) clustersAtFullSpeed() int {
	maxNodes := 0
	for _, s := range r.sides {
		if !s.prepared.deployed() || !s.run.Here() || s.run.NodeCores > 0 {
			return 1
		}
		maxNodes = max(maxNodes, s.run.Nodes)
	}
	return max(1, r.cores()/(coresPerProcess*(maxNodes+1))) // each cluster also has a load generator
}

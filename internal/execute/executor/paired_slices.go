package executor

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Limits on the length of a slice. Shorter slices cancel out more of a machine's noise.
// However, concurrency is reduced at the start and end of each slice, for about the
// latency of one operation. A slice must therefore be many times longer than that latency.
const (
	shortestSlice    = 50 * time.Millisecond
	longestSlice     = time.Second
	latenciesInSlice = 20

	// With a remote load generator, all sides idle for a few round trips between two slices. This
	// limit does not depend on the round trip, so that the method is the same at any distance.
	shortestRemoteSlice = 250 * time.Millisecond
)

// Limits on how long one group of sides keeps the clusters. Shorter cycles
// cancel out more noise between thread counts, but need more scrapes.
const (
	shortestCycle = 250 * time.Millisecond
	longestCycle  = time.Second
	fewestCycles  = 8 // before cycles grow beyond shortestCycle
)

const statusEvery = time.Second

// SlicesEvent is the kind of event that describes the slices of a phase of a paired run.
const SlicesEvent = "slices"

// schedule gives the sides of a round their turns, one side at a time except in warm-ups. All
// sides finish a step before any side starts the next step. The order of the sides is shuffled
// for every step and slice.
type schedule struct {
	*round
	order   *rand.Rand
	shown   time.Time // when the status was last updated
	updates int       // of the status
}

func newSchedule(r *round) *schedule {
	first := r.sides[0].run
	return &schedule{round: r, order: rand.New(rand.NewPCG(first.Seed, uint64(first.Position)+1))}
}

func (sched *schedule) run(ctx context.Context) error {
	if err := sched.step(ctx, "opening sessions", sched.shuffled()); err != nil {
		return err
	}
	for _, stage := range sched.sides[0].run.Load.Stages() {
		if stage.FullSpeed {
			continue
		}
		began := time.Now()
		err := sched.fullSpeedBefore(ctx, stage)
		sched.took.warmUp += time.Since(began)
		if err != nil {
			return err
		}
		began = time.Now()
		if stage.Warmup {
			err = sched.warmUp(ctx, stage.Phase)
			sched.took.warmUp += time.Since(began)
		} else {
			err = sched.measure(ctx, stage.Phase)
			sched.took.measurement += time.Since(began)
		}
		if err != nil {
			return err
		}
		if err := sched.step(ctx, "verifying "+stage.Name, sched.shuffled()); err != nil {
			return err
		}
	}
	for _, s := range sched.sides {
		s.closing.Store(true)
	}
	return sched.step(ctx, "closing sessions", sched.shuffled())
}

// shuffled returns the sides in a new random order.
func (sched *schedule) shuffled() []*side {
	return moreslices.Map(sched.order.Perm(len(sched.sides)), func(i int) *side { return sched.sides[i] })
}

// step gives every side one turn for work that is not divided into slices.
func (sched *schedule) step(ctx context.Context, what string, sides []*side) error {
	for _, s := range sides {
		_, err := s.takeUnsliced(ctx, what)
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *side) takeUnsliced(ctx context.Context, what string) (protocol.TurnResult, error) {
	sideObserver{s}.Doing(what + " (" + s.name + ")")
	return s.take(ctx, protocol.Turn{})
}

// measure executes a phase in cycles. Sides with a shorter phase have cycles of their own, which are spread
// over those of the others.
func (sched *schedule) measure(ctx context.Context, phase load.Phase) error {
	shared := &handover{latest: map[*side]*tally{}}
	var parts []*slicedPhase
	var tallies []*tally
	for _, sides := range selection.Partition(sched.sides, func(s *side) string { return s.run.MeasureFor.String() }) {
		part := sched.newSlicedPhase(phase, sides, shared)
		parts = append(parts, part)
		tallies = append(tallies, part.tallies...)
	}
	longest := slices.MaxFunc(parts, func(a, b *slicedPhase) int { return cmp.Compare(a.phase.For, b.phase.For) })
	for {
		parts = slices.DeleteFunc(parts, (*slicedPhase).isOver)
		if len(parts) == 0 {
			break
		}
		next := slices.MinFunc(parts, func(a, b *slicedPhase) int { return cmp.Compare(a.progress(), b.progress()) })
		err := next.runCycle(ctx)
		if err != nil {
			return err
		}
		sched.show(phase, longest.tallies)
	}
	for _, t := range tallies {
		if !t.withdrawn() {
			t.archive(phase)
		}
	}
	return nil
}

// slicedPhase is the state of a measured phase, for the sides in which it has the same duration.
type slicedPhase struct {
	*schedule
	*handover
	phase    load.Phase
	tallies  []*tally
	grouped  [][]*tally
	cycles   int           // executed so far
	shortest time.Duration // limit on the length of a slice
	granted  time.Duration // to each side, including the current cycle
	length   time.Duration // of the latest slice
	expected time.Duration // the highest latency of the warm-ups, or 0
}

// handover records which sides used the clusters last.
type handover struct {
	previous *tally           // had the latest slice
	latest   map[*side]*tally // by the cluster's owner
}

func (sched *schedule) newSlicedPhase(phase load.Phase, sides []*side, shared *handover) *slicedPhase {
	for _, stage := range sides[0].run.Load.Stages() {
		if stage.Name == phase.Name {
			phase.For = stage.For
		}
	}
	p := &slicedPhase{schedule: sched, handover: shared, phase: phase, shortest: shortestSlice}
	if !sched.execution.plan.LoadIsLocal() {
		p.shortest = shortestRemoteSlice
	}
	if slices.ContainsFunc(sides, func(s *side) bool { return s.run.NodeCPU != "" }) {
		p.shortest = experiment.ShortestQuotaSlice
	}
	for _, s := range sides {
		p.tallies = append(p.tallies, &tally{side: s, over: s.withdrawn()})
		// The sides of a gate have similar latencies, so short slices cost both the same.
		if !s.withdrawn() && sched.execution.plan.Gate == nil {
			p.expect(s.warmUpLatency)
		}
	}
	p.grouped = p.groups()
	return p
}

func (p *slicedPhase) isOver() bool {
	return !slices.ContainsFunc(p.tallies, func(t *tally) bool { return !t.over })
}

// progress returns the fraction of the phase that will have passed in the middle of the next cycle.
func (p *slicedPhase) progress() float64 {
	next := cycleEnd(p.phase.For, 0)
	return (p.granted + next/2).Seconds() / max(p.phase.For, next).Seconds()
}

// runCycle gives every side slices of the same lengths.
func (p *slicedPhase) runCycle(ctx context.Context) error {
	groups := p.grouped
	// Every second cycle mirrors the one before, so that a steady trend, such as growing
	// data, affects all groups equally.
	if p.cycles%2 == 0 {
		p.order.Shuffle(len(groups), func(i, j int) { groups[i], groups[j] = groups[j], groups[i] })
	} else {
		slices.Reverse(groups)
	}
	until := time.Duration(0)
	if len(groups) > 1 {
		until = cycleEnd(p.phase.For, p.cycles)
	}
	p.cycles++
	turns := p.nextTurns(until)
	for _, group := range groups {
		err := p.alternate(ctx, group, turns)
		if err != nil {
			return err
		}
	}
	return nil
}

// expect makes even the first slice long enough for a latency, but leaves time for a second.
func (p *slicedPhase) expect(latency time.Duration) {
	if p.phase.For > 0 {
		latency = min(latency, p.phase.For/2/latenciesInSlice)
	}
	p.expected = max(p.expected, latency)
	p.length = latenciesInSlice * p.expected
}

// groups returns the sets of sides that alternate slice by slice. Each combination of threads, connections and
// emulated latencies is a group, and keeps the clusters for several slices, in two cases. A shared cluster must be
// scraped whenever it passes to another side, which costs too much to do for every slice. And a headline
// compares sides with the same threads, so their slices should be close together.
func (p *slicedPhase) groups() [][]*tally {
	scraped := slices.ContainsFunc(p.sides, func(s *side) bool { return s.shared.scraped() })
	if !scraped && p.execution.plan.Precision == 0 && !p.execution.plan.StopAtVerdict {
		return [][]*tally{p.tallies}
	}
	return selection.Partition(p.tallies, func(t *tally) string { return fmt.Sprint(t.run.Threads, t.run.SharesConnections, t.run.Latencies()) })
}

// cycleEnd returns how long each side has been measured after a cycle with several groups.
// `length` is the phase's duration, or 0. A timed phase gets an even number of cycles.
func cycleEnd(length time.Duration, cycle int) time.Duration {
	each := min(max(length/fewestCycles, shortestCycle), longestCycle)
	if length > 0 {
		pairs := (length + 2*each - 1) / (2 * each)
		each = length / (2 * pairs)
	}
	return each * time.Duration(cycle+1)
}

// nextTurns returns the slices of a cycle: at least one, and as many as come closest to the time
// `until`.
func (p *slicedPhase) nextTurns(until time.Duration) (turns []protocol.Turn) {
	if p.endsEarly(p.tallies) {
		return []protocol.Turn{{Last: true}}
	}
	for {
		// While no latency is known, slices grow to fill the cycle, because many short slices
		// would understate the sides with the highest latency.
		latency := cmp.Or(slowest(p.tallies), p.expected, (until-p.granted)/latenciesInSlice)
		turn := nextSlice(p.shortest, latency, p.length, max(p.phase.For, p.phase.TimeLimit), p.granted)
		turns = append(turns, turn)
		p.length = turn.Slice
		p.granted += turn.Slice
		if turn.Last || p.granted+turn.Slice/2 >= until {
			return turns
		}
	}
}

// endsEarly reports whether one of the sides has run out of keys in a timed phase. Further
// slices of the others could not be compared with that side.
func (p *slicedPhase) endsEarly(sides []*tally) bool {
	return p.phase.For > 0 && slices.ContainsFunc(sides, func(t *tally) bool { return t.over && !t.withdrawn() })
}

// alternate gives each turn to every side of a group, in a new random order each time.
func (p *slicedPhase) alternate(ctx context.Context, group []*tally, turns []protocol.Turn) error {
	for _, turn := range turns {
		for _, i := range p.order.Perm(len(group)) {
			t := group[i]
			if t.over {
				continue
			}
			if turn.Slice > 0 {
				p.readClusters(ctx, t)
				p.previous, p.latest[t.owner()] = t, t
			}
			if err := t.slice(ctx, p.phase.Name, turn); err != nil {
				return err
			}
		}
		if p.endsEarly(group) {
			break
		}
	}
	return nil
}

// readClusters reads the CPU times of the clusters that pause or resume with the next slice. It does so
// concurrently, because each reading of remote hosts takes a round trip.
func (p *slicedPhase) readClusters(ctx context.Context, next *tally) {
	var reading sync.WaitGroup
	for owner, latest := range p.latest {
		switch {
		case owner != next.owner():
			reading.Go(func() { latest.cpu.Pause(ctx) })
		case latest == next: // otherwise the cluster is handed over first: see [side.useCluster]
			reading.Go(func() { next.cpu.Resume(ctx) })
		}
	}
	if p.previous != nil && p.previous.owner() != next.owner() {
		reading.Go(func() { p.previous.pause(ctx) })
		p.latest[next.owner()].resume(ctx)
	}
	reading.Wait()
}

// nextSlice chooses the length of the next slice from the slowest side's mean latency.
// `length` is the phase's duration (0 if the phase is not timed) and `granted` is the time
// used so far. A slice is at most twice as long as the previous slice, so that one early
// stall does not turn the rest of the phase into a few long slices.
func nextSlice(shortest, latency, previous, length, granted time.Duration) protocol.Turn {
	slice := max(min(latenciesInSlice*latency, 2*previous, longestSlice), shortest)
	if left := length - granted; length > 0 && left < slice*3/2 { // avoid a very short last slice
		return protocol.Turn{Slice: left, Last: true}
	}
	return protocol.Turn{Slice: slice}
}

func slowest(tallies []*tally) (latency time.Duration) {
	for _, t := range tallies {
		if !t.withdrawn() {
			latency = max(latency, t.latency())
		}
	}
	return latency
}

// show updates the status with the throughput of one side, because a line has no room for all. It
// alternates between the sides with the most threads.
func (sched *schedule) show(phase load.Phase, tallies []*tally) {
	measured := moreslices.Filter(tallies, func(t *tally) bool { return t.took > 0 && !t.withdrawn() })
	if len(measured) == 0 || time.Since(sched.shown) < statusEvery {
		return
	}
	maxThreads := slices.MaxFunc(measured, func(a, b *tally) int { return a.run.Threads - b.run.Threads }).run.Threads
	measured = slices.DeleteFunc(measured, func(t *tally) bool { return t.run.Threads < maxThreads })
	t := measured[sched.updates%len(measured)]
	sched.shown = time.Now()
	sched.updates++
	sideObserver{t.side}.showRate(phase.Name, t.ops, t.took)
}

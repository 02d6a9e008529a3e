package generators

import (
	"context"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/warning"
)

const (
	probes     = 8           // probes per clock between phases
	probeEvery = time.Second // probe interval during a phase, so that drift does not widen the bounds

	// The coordinator schedules a phase's start far enough ahead for every member to
	// receive the request and wake its threads.
	startsIn        = 50 * time.Millisecond
	startsInTrips   = 4 // round trips
	startsInThreads = 5 * time.Microsecond

	maxSpread = 0.01 // start or stop skew above this fraction of a phase triggers a warning
)

// coordinator coordinates the members through the phases.
type coordinator struct {
	*Load
	stages  []load.Stage
	threads int
	streams *streams
	clocks  []protocol.ClockComparison // by member
	zero    time.Duration              // run start, on the local clock
	unsure  []time.Duration            // maximum timestamp error so far, by member
	news    [][]protocol.Memory        // other members' writes still to be relayed, by member
}

// conduct runs all phases and returns when the members have finished the last one.
func (c *coordinator) conduct(ctx context.Context) error {
	c.unsure = make([]time.Duration, len(c.Members))
	if err := c.probe(ctx, 1); err != nil { // also checks that every member supports coordination
		return err
	}
	for phase := range len(c.stages) + 1 {
		if err := c.ready(ctx, phase); err != nil {
			return err
		}
		if phase < len(c.stages) && c.stages[phase].Watchers > 0 {
			if err := c.relay(ctx, phase, false); err != nil { // returns once all watches are established
				return err
			}
		}
		if err := c.probe(ctx, probes); err != nil {
			return err
		}
		if phase == len(c.stages) {
			return c.each(func(_ int, m Member) error {
				_, err := m.Begin(ctx, protocol.Beginning{Phase: phase})
				return err
			})
		}
		if err := c.execute(ctx, phase); err != nil {
			return err
		}
		if err := c.streams.await(ctx); err != nil {
			return err
		}
		c.warnClockUncertainty(phase)
	}
	return nil
}

// each calls the function `do` for all members concurrently.
func (c *coordinator) each(do func(i int, m Member) error) error {
	var group errgroup.Group
	for i, m := range c.Members {
		group.Go(func() error { return do(i, m) })
	}
	return group.Wait()
}

// probe probes each member's clock the given number of times.
func (c *coordinator) probe(ctx context.Context, times int) error {
	return c.each(func(i int, m Member) error {
		for range times {
			p, err := m.Clock(ctx)
			if err != nil {
				return err
			}
			c.clocks[i].Add(p)
		}
		return nil
	})
}

// ready waits until all members are ready for a phase. The first member receives the other
// members' verification state from the previous phase, and verifies the store on behalf of
// all members.
func (c *coordinator) ready(ctx context.Context, phase int) error {
	memories := make([]protocol.Memory, len(c.Members))
	err := c.each(func(i int, m Member) (err error) {
		if i > 0 {
			memories[i].Data, err = m.Ready(ctx, protocol.Readiness{Phase: phase})
			memories[i].Unsure = c.unsure[i] + c.unsure[0]
		}
		return err
	})
	if err != nil {
		return err
	}
	ask := protocol.Readiness{Phase: phase}
	for _, m := range memories[1:] {
		if len(m.Data) > 0 {
			ask.Memories = append(ask.Memories, m)
		}
	}
	_, err = c.Members[0].Ready(ctx, ask)
	return err
}

// execute runs a phase on all members.
func (c *coordinator) execute(ctx context.Context, phase int) error {
	now := protocol.ClockNow()
	if phase == 0 {
		c.zero = now
		c.streams.begin(protocol.ClockAt(now))
	}
	in := startsIn + time.Duration(c.threads)*startsInThreads
	offsets := make([]time.Duration, len(c.Members))
	for i := range c.clocks {
		bounds := c.clocks[i].At(now)
		if !bounds.Possible() {
			return fmt.Errorf("the clock of load generator %s jumped, stalled or drifted by more than %g ppm, so its timestamps are unreliable",
				c.Members[i].Name, protocol.ClockDrift*1e6)
		}
		offsets[i] = bounds.Middle()
		in = max(in, startsInTrips*c.clocks[i].RoundTrip())
	}
	at := now - c.zero + in

	on, done := context.WithCancel(ctx)
	defer done()
	var meanwhile errgroup.Group
	probeAgain, watched := probeEvery, c.stages[phase].Watchers > 0
	if watched { // watch delays are only as accurate as the clock offsets, so probe more often
		probeAgain = relayEvery
		meanwhile.Go(func() error { return every(on, relayEvery, func() error { return c.relay(ctx, phase, false) }) })
	}
	meanwhile.Go(func() error { return every(on, probeAgain, func() error { return c.probe(ctx, 1) }) })

	overs := make([]protocol.Over, len(c.Members))
	err := c.each(func(i int, m Member) (err error) {
		overs[i], err = m.Begin(ctx, protocol.Beginning{Phase: phase, Zero: c.zero + offsets[i], At: at})
		if err == nil && overs[i].Exhausted {
			err = c.end(ctx, phase, i)
		}
		return err
	})
	done()
	if other := meanwhile.Wait(); err == nil {
		err = other
	}
	if err == nil {
		err = c.probe(ctx, probes)
	}
	if err != nil {
		return err
	}
	c.account(now, offsets)
	c.compare(phase, overs)
	for range 2 {
		if watched && err == nil {
			err = c.relay(ctx, phase, true)
		}
	}
	return err
}

// end ends a phase on all members except the one that ran out of keys.
func (c *coordinator) end(ctx context.Context, phase, but int) error {
	return c.each(func(i int, m Member) error {
		if i == but {
			return nil
		}
		return m.End(ctx, phase)
	})
}

// every calls the function `do` at an interval until the context `on` is done. A call in
// progress is not interrupted.
func every(on context.Context, interval time.Duration, do func() error) error {
	tick := time.NewTicker(interval)
	defer tick.Stop()
	for {
		select {
		case <-on.Done():
			return nil
		case <-tick.C:
		}
		if err := do(); err != nil {
			return err
		}
	}
}

// account updates each member's maximum timestamp error after a phase. The phase started
// at the local time `from` and used the given clock offsets.
func (c *coordinator) account(from time.Duration, offsets []time.Duration) {
	now := protocol.ClockNow()
	for i := range c.clocks {
		bounds := c.clocks[i].Within(from, now)
		c.unsure[i] = max(c.unsure[i], bounds.Off(offsets[i]))
		if c.Clocks != nil {
			for _, at := range []time.Duration{from, now} {
				c.Clocks(Clock{Member: i, At: at - c.zero, Ahead: bounds, Counted: offsets[i], RoundTrip: c.clocks[i].RoundTrip()})
			}
		}
	}
}

// compare warns if the members started or stopped a phase at significantly different
// times.
func (c *coordinator) compare(phase int, overs []protocol.Over) {
	first, last := overs[0], overs[0]
	unsure, exhausted := time.Duration(0), false
	for i, o := range overs {
		first.Began, first.Ended = min(first.Began, o.Began), min(first.Ended, o.Ended)
		last.Began, last.Ended = max(last.Began, o.Began), max(last.Ended, o.Ended)
		unsure, exhausted = max(unsure, c.unsure[i]), exhausted || o.Exhausted
	}
	stage, took := c.stages[phase], last.Ended-first.Began
	if stage.Warmup {
		return
	}
	worth := func(d time.Duration) bool { return float64(d) > maxSpread*float64(took) }
	if spread := last.Began - first.Began + 2*unsure; worth(spread) {
		fraction := float64(spread) / float64(took)
		c.streams.warn(warning.GeneratorsStartSkew.New(warning.Phase(stage.Name), warning.Duration("skew_ns", spread), warning.Fraction(fraction)))
	}
	if spread := last.Ended - first.Ended; exhausted && worth(spread) {
		fraction := float64(spread) / float64(took)
		c.streams.warn(warning.GeneratorsStopSkew.New(warning.Phase(stage.Name), warning.Duration("skew_ns", spread), warning.Fraction(fraction)))
	}
}

package engine

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

// Lead lets benchctl coordinate a load generator with the others in its run. benchctl
// calls each exported method once per stage, except Acknowledged, which it calls
// repeatedly. The methods return when the engine responds or the run is over. No other
// coordination happens during a stage, unless the stage ends early.
type Lead struct {
	stages []led // one per stage, plus one for the end of the run
	over   chan struct{}
}

// led holds the channels between benchctl and the load generator for one stage.
type led struct {
	asked chan []protocol.Memory // benchctl asks whether the load generator is ready
	ready chan []byte            // the reply, with the threads' verification state
	begin chan Start
	end   chan struct{}
	ended chan protocol.Over
	watch chan struct{} // all load generators have finished the previous stage, so watches may start
	// watched holds the stage's relay once the watches are established.
	watched chan *relay
}

// Start is the time at which a stage begins.
type Start struct {
	Zero time.Time     // the run start
	At   time.Duration // offset from Zero
}

// NewLead returns a Lead for a run with the given number of stages.
func NewLead(stages int) *Lead {
	l := &Lead{stages: make([]led, stages+1), over: make(chan struct{})}
	for i := range l.stages {
		l.stages[i] = led{
			make(chan []protocol.Memory, 1), make(chan []byte, 1), make(chan Start, 1),
			make(chan struct{}, 1), make(chan protocol.Over, 1), make(chan struct{}, 1), make(chan *relay, 1),
		}
	}
	return l
}

var (
	errOver  = errors.New("the run is over")
	errTwice = errors.New("duplicate request")
)

// Ready waits until the load generator is ready to begin a stage, and returns its threads'
// verification state. For the load generator that runs thread 0, `memories` holds the
// verification state of the other generators.
func (l *Lead) Ready(ctx context.Context, stage int, memories []protocol.Memory) ([]byte, error) {
	led, err := l.stage(stage)
	if err != nil {
		return nil, err
	}
	return exchange(ctx, l, led.asked, memories, led.ready)
}

// Begin sets the start time of a stage, and waits until the stage is over.
func (l *Lead) Begin(ctx context.Context, stage int, start Start) (protocol.Over, error) {
	led, err := l.stage(stage)
	if err != nil {
		return protocol.Over{}, err
	}
	return exchange(ctx, l, led.begin, start, led.ended)
}

// End ends a stage early.
func (l *Lead) End(stage int) error {
	led, err := l.stage(stage)
	if err != nil {
		return err
	}
	select {
	case led.end <- struct{}{}:
	default: // already signalled
	}
	return nil
}

// Acknowledged exchanges the acknowledgement times of writes during a stage that has
// watchers. It receives the times from the other load generators, and returns this
// generator's new times. benchctl first calls it when all generators are ready for the
// stage. That first call returns once the watches are established.
func (l *Lead) Acknowledged(ctx context.Context, a protocol.Acknowledgements) ([]byte, error) {
	led, err := l.stage(a.Phase)
	if err != nil {
		return nil, err
	}
	select {
	case led.watch <- struct{}{}:
	default: // already signalled
	}
	select {
	case r := <-led.watched:
		led.watched <- r
		return r.pass(a)
	case <-l.over:
		return nil, errOver
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (l *Lead) stage(stage int) (*led, error) {
	if stage < 0 || stage >= len(l.stages) {
		return nil, fmt.Errorf("there is no phase %d", stage)
	}
	return &l.stages[stage], nil
}

func exchange[Question, Answer any](ctx context.Context, l *Lead, ask chan Question, question Question, answer chan Answer) (a Answer, err error) {
	select {
	case ask <- question:
	default:
		return a, errTwice
	}
	select {
	case a = <-answer:
		return a, nil
	default:
	}
	select {
	case a = <-answer:
		return a, nil
	case <-l.over:
		select { // the last response may have arrived at the same time
		case a = <-answer:
			return a, nil
		default:
			return a, errOver
		}
	case <-ctx.Done():
		return a, ctx.Err()
	}
}

// await waits for the start time of a stage. It returns nil if the run ends first.
func (l *Lead) await(ctx context.Context, stage int) *Start {
	select {
	case start := <-l.stages[stage].begin:
		return &start
	case <-ctx.Done():
		return nil
	}
}

// memories waits for the other load generators' verification state from before a stage.
func (l *Lead) memories(ctx context.Context, stage int) ([]protocol.Memory, error) {
	select {
	case memories := <-l.stages[stage].asked:
		return memories, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// listen sets the flag `stop` when benchctl ends the stage early. The returned function
// stops listening and reports whether the stage was ended early.
func (l *Lead) listen(stage int, stop *atomic.Bool) (told func() bool) {
	done, ended := make(chan struct{}), make(chan bool, 1)
	go func() {
		select {
		case <-l.stages[stage].end:
			stop.Store(true)
			ended <- true
		case <-done:
			ended <- false
		}
	}()
	return func() bool { close(done); return <-ended }
}

// meet waits for benchctl to begin a stage, if the run has several load generators. It
// returns false if the run ends first.
func (e *engine) meet(ctx context.Context, stage int) (begins bool, err error) {
	if e.Lead == nil {
		return true, nil
	}
	memory, err := e.encodeVerifyState()
	if err != nil {
		return false, err
	}
	start, err := e.named(ctx, stage, memory)
	switch {
	case err != nil:
		return false, err
	case start == nil && e.zero.IsZero():
		return false, ctx.Err()
	case start == nil:
		return false, nil // the run was stopped, and still reports its measurements
	case stage == len(e.Lead.stages)-1:
		e.Lead.stages[stage].ended <- protocol.Over{}
		return true, nil
	}
	e.began = start.At
	if e.zero.IsZero() {
		return true, e.start(start.Zero)
	}
	// benchctl sends the run start again for each stage, to correct for clock drift.
	e.countFrom(start.Zero)
	e.incidents.countFrom(start.Zero)
	return true, nil
}

// named returns the start time that benchctl sets for a stage once all load generators are
// ready, or nil if the run ends first.
func (e *engine) named(ctx context.Context, stage int, memory []byte) (*Start, error) {
	if stage > 0 { // the wait can be long, and benchctl treats a silent plugin as hung
		defer e.progress(stage - 1)() // the progress reporter reads e.zero, so it must stop before e.meet changes e.zero
	}
	e.Lead.stages[stage].ready <- memory
	if err := e.watchWithOthers(ctx, stage); err != nil {
		return nil, err
	}
	return e.Lead.await(ctx, stage), nil
}

// watchWithOthers starts the watches of a stage after all load generators have finished
// writing for the previous stage, and before any of them writes for this one.
func (e *engine) watchWithOthers(ctx context.Context, stage int) error {
	if stages := e.Load.Stages(); stage == len(stages) || stages[stage].Watchers == 0 {
		return nil
	}
	l := &e.Lead.stages[stage]
	select {
	case <-l.watch:
	case <-ctx.Done():
		return nil // the caller notices the end of the run when it waits for the start time
	}
	if err := e.setWatches(ctx, e.Load.Stages()[stage].Phase); err != nil {
		return err
	}
	l.watched <- e.relay
	return nil
}

// onTheMoment sleeps until the start time that benchctl has set for a stage. It returns
// immediately if there is only one load generator. Call the returned function when the
// stage is over, and say whether it ended because the threads had recovered from its faults.
func (e *engine) onTheMoment(ctx context.Context, stage int, stop *atomic.Bool, sleepUntil func(time.Duration)) (over func(at time.Duration, recovered bool)) {
	if e.Lead == nil {
		return func(time.Duration, bool) {}
	}
	for time.Since(e.zero) < e.began {
		sleepUntil(e.began)
	}
	began := time.Since(e.zero)
	told := e.Lead.listen(stage, stop)
	return func(at time.Duration, recovered bool) {
		exhausted := !told() && !recovered && stop.Load() && ctx.Err() == nil
		e.Lead.stages[stage].ended <- protocol.Over{Began: began, Ended: at, Exhausted: exhausted}
	}
}

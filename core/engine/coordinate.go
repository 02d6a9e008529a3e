package engine

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/core/protocol"
)

// Lead is how benchctl leads a load generator that is one of several. Its exported methods
// are benchctl's side; each is called once for a stage, but for Acknowledged, and returns when
// there is an answer or the run is over. While a stage is on nothing else passes between the
// two, unless it ends before its time.
type Lead struct {
	stages []led // and one more, for the end of the run
	over   chan struct{}
}

// led is what passes between benchctl and the load generator for one stage.
type led struct {
	asked chan []protocol.Memory // whether it is ready
	ready chan []byte            // with what its threads remember
	begin chan Start
	end   chan struct{}
	ended chan protocol.Over
	watch chan struct{} // the others have ended the stage before: watchers may begin
	// watched has what the load generators tell each other, once watchers are at it.
	watched chan *relay
}

// Start is the moment at which a stage begins.
type Start struct {
	Zero time.Time     // of the run
	At   time.Duration // from the zero
}

// NewLead returns the lead of a run of so many stages.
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
	errTwice = errors.New("it was asked for that before")
)

// Ready waits until the load generator could begin a stage, and returns what its threads
// remember. The load generator of thread 0 is given the memories of the others.
func (l *Lead) Ready(ctx context.Context, stage int, memories []protocol.Memory) ([]byte, error) {
	s, err := l.stage(stage)
	if err != nil {
		return nil, err
	}
	return exchange(ctx, l, s.asked, memories, s.ready)
}

// Begin names the start of a stage, and waits until it is over.
func (l *Lead) Begin(ctx context.Context, stage int, start Start) (protocol.Over, error) {
	s, err := l.stage(stage)
	if err != nil {
		return protocol.Over{}, err
	}
	return exchange(ctx, l, s.begin, start, s.ended)
}

// End ends a stage before its time.
func (l *Lead) End(stage int) error {
	s, err := l.stage(stage)
	if err != nil {
		return err
	}
	select {
	case s.end <- struct{}{}:
	default: // it was told before
	}
	return nil
}

// Acknowledged passes on when writes of the others were acknowledged in a stage with watchers,
// and returns what there is to tell of the own ones. It is called first when all could begin
// the stage, and returns when the watchers watch.
func (l *Lead) Acknowledged(ctx context.Context, a protocol.Acknowledgements) ([]byte, error) {
	s, err := l.stage(a.Phase)
	if err != nil {
		return nil, err
	}
	select {
	case s.watch <- struct{}{}:
	default: // it was told before
	}
	select {
	case x := <-s.watched:
		s.watched <- x
		return x.pass(a)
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
		select { // the last answer may have come at the same time
		case a = <-answer:
			return a, nil
		default:
			return a, errOver
		}
	case <-ctx.Done():
		return a, ctx.Err()
	}
}

// await waits for the start of a stage; nil: the run ends instead.
func (l *Lead) await(ctx context.Context, stage int) *Start {
	select {
	case start := <-l.stages[stage].begin:
		return &start
	case <-ctx.Done():
		return nil
	}
}

// memories waits for what the other load generators remember until a stage.
func (l *Lead) memories(ctx context.Context, stage int) ([]protocol.Memory, error) {
	select {
	case memories := <-l.stages[stage].asked:
		return memories, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// listen ends a stage when it is told to. What it returns ends the listening, and says
// whether it was.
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

// meet waits for benchctl to begin a stage where there are other load generators. It
// returns false if the run ends instead.
func (e *engine) meet(ctx context.Context, stage int) (begins bool, err error) {
	if e.Lead == nil {
		return true, nil
	}
	memory, err := e.recollect()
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
		return false, nil // the run was stopped, and says what was measured
	case stage == len(e.Lead.stages)-1:
		e.Lead.stages[stage].ended <- protocol.Over{}
		return true, nil
	}
	e.began = start.At
	if e.zero.IsZero() {
		return true, e.start(start.Zero)
	}
	// Clocks have drifted since the zero was named last.
	e.countFrom(start.Zero)
	e.incidents.countFrom(start.Zero)
	return true, nil
}

// named returns the start that benchctl names for a stage once all are ready, and nil if the run
// ends instead.
func (e *engine) named(ctx context.Context, stage int, memory []byte) (*Start, error) {
	if stage > 0 { // another load generator may have much left to do, and benchctl takes silence for death
		defer e.progress(stage - 1)() // which counts from the zero, so it ends before that is named again
	}
	e.Lead.stages[stage].ready <- memory
	if err := e.watchWithOthers(ctx, stage); err != nil {
		return nil, err
	}
	return e.Lead.await(ctx, stage), nil
}

// watchWithOthers has the watchers of a stage watch once no load generator writes for the one
// before, and before any writes for this one.
func (e *engine) watchWithOthers(ctx context.Context, stage int) error {
	if stages := e.Load.Stages(); stage == len(stages) || stages[stage].Watchers == 0 {
		return nil
	}
	s := &e.Lead.stages[stage]
	select {
	case <-s.watch:
	case <-ctx.Done():
		return nil // as whoever waits for the start sees
	}
	if err := e.setWatches(ctx, e.Load.Stages()[stage].Phase); err != nil {
		return err
	}
	s.watched <- e.relay
	return nil
}

// onTheMoment returns when benchctl wants a stage to begin, and at once where there is no
// other load generator. What it returns is called when the stage is over.
func (e *engine) onTheMoment(ctx context.Context, stage int, stop *atomic.Bool) (over func(at time.Duration)) {
	if e.Lead == nil {
		return func(time.Duration) {}
	}
	for time.Since(e.zero) < e.began {
		e.starter.sleepUntil(e.began)
	}
	began := time.Since(e.zero)
	told := e.Lead.listen(stage, stop)
	return func(at time.Duration) {
		exhausted := !told() && stop.Load() && ctx.Err() == nil
		e.Lead.stages[stage].ended <- protocol.Over{Began: began, Ended: at, Exhausted: exhausted}
	}
}

package engine

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
)

// Turns lets benchctl decide when a paired run advances: the engine waits before every
// step that protocol.Turn lists. The run's clock stops while the engine waits, so the
// run's timestamps and throughput cover only its own turns.
type Turns struct {
	grants  chan protocol.Turn
	results chan protocol.TurnResult
	over    chan struct{}
	clock   protocol.Stopwatch

	// Only the engine uses the fields below.
	current  *protocol.Turn // nil before the first turn
	executed int64          // operations before the current turn
}

// NewTurns returns the turns of one run.
func NewTurns() *Turns {
	return &Turns{grants: make(chan protocol.Turn), results: make(chan protocol.TurnResult, 1), over: make(chan struct{})}
}

// Take grants a turn and waits for its end.
func (t *Turns) Take(ctx context.Context, turn protocol.Turn) (protocol.TurnResult, error) {
	select {
	case t.grants <- turn:
	case <-t.over:
	case <-ctx.Done():
		return protocol.TurnResult{}, ctx.Err()
	}
	select {
	case result := <-t.results:
		return result, nil
	case <-t.over:
		return protocol.TurnResult{Finished: true}, nil
	case <-ctx.Done():
		return protocol.TurnResult{}, ctx.Err()
	}
}

// stopwatch returns the clock of a paired run, and nil for any other run.
func (t *Turns) stopwatch() *protocol.Stopwatch {
	if t == nil {
		return nil
	}
	return &t.clock
}

// now reads the run's clock. Between two slices, any goroutine may call this method, but
// reading e.zero directly is not safe.
func (e *engine) now() time.Duration {
	if e.Turns != nil {
		return e.Turns.clock.Elapsed()
	}
	return time.Since(e.zero)
}

// yield ends the current turn of a paired run and waits for the next. No thread may be
// executing an operation. It returns false if the run is stopped instead.
func (e *engine) yield(ctx context.Context, moreSlices bool) bool {
	t := e.Turns
	if t == nil {
		return true
	}
	if ctx.Err() != nil {
		return false
	}
	if t.current != nil {
		at := time.Since(e.zero)
		t.clock.StopAt(at)
		defer func() {
			e.countFrom(time.Now().Add(-at))
			t.clock.Start()
		}()
		before := t.executed
		t.executed = 0
		for _, w := range e.workers {
			t.executed += w.executed
		}
		select {
		case t.results <- protocol.TurnResult{At: at, Ops: t.executed - before, More: moreSlices}:
		case <-ctx.Done():
			return false
		}
	}
	select {
	case turn := <-t.grants:
		t.current = &turn
		return true
	case <-ctx.Done():
		return false
	}
}

// slicer executes a measured phase of a paired run in time slices. A slice ends when all
// operations started during that slice have ended. A nil *slicer executes a phase in one
// piece.
type slicer struct {
	*engine
	begin []chan time.Duration // by thread, the deadline of the next slice
	back  chan int             // threads that have ended the slice
	left  atomic.Int64         // threads that have operations left
}

func (e *engine) newSlicer(phase load.Phase) *slicer {
	if e.Turns == nil || phase.Warmup {
		return nil
	}
	s := &slicer{engine: e, begin: make([]chan time.Duration, len(e.workers)), back: make(chan int, len(e.workers))}
	for i := range s.begin {
		s.begin[i] = make(chan time.Duration, 1)
	}
	s.left.Store(int64(len(e.workers)))
	return s
}

// through runs thread i through the phase, slice by slice.
func (s *slicer) through(ctx context.Context, i int, w *worker, l *phaseLoop) {
	if s == nil {
		w.through(ctx, l)
		return
	}
	counted, done := l.ops > 0, false
	for l.deadline = range s.begin[i] {
		if !done {
			before := w.executed
			w.through(ctx, l)
			n := w.executed - before
			if counted {
				l.ops -= n
			}
			// A thread executes at least one operation in a slice, unless it has none left.
			done = n == 0 || counted && l.ops == 0
			if done {
				s.left.Add(-1)
			}
		}
		s.back <- i
	}
}

// await waits until the phase is over, and returns the threads that hang.
func (s *slicer) await(ctx context.Context, threads int, returned <-chan int, stop *atomic.Bool) (hung []int) {
	if s == nil {
		return await(ctx, threads, returned, stop)
	}
	defer func() {
		for _, begin := range s.begin {
			close(begin)
		}
	}()
	for {
		turn := *s.Turns.current
		if turn.Slice > 0 {
			deadline := time.Since(s.zero) + turn.Slice
			for _, begin := range s.begin {
				begin <- deadline
			}
			hung = await(ctx, threads, s.back, stop)
		}
		if turn.Last || stop.Load() || s.left.Load() == 0 || !s.yield(ctx, true) {
			return hung
		}
	}
}

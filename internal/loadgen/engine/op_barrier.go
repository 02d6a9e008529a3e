package engine

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

// lastRoundDone records that a thread has finished a barrier round, counted from 1, and
// reports whether that was the last round. The argument `over` is true if the phase's
// deadline has passed. Even then the thread cannot stop immediately, because other threads
// may already be waiting for it in the next round. No thread can be more than one round
// ahead, so the next round becomes the last.
func (m *meeting) lastRoundDone(round int64, over bool) bool {
	if over || m.ending.Load() {
		m.lastRound.CompareAndSwap(0, round+1)
	}
	last := m.lastRound.Load()
	return last != 0 && round >= last
}

// end ends a phase early. At a barrier all threads first agree on a last round, because a
// thread that stopped immediately would leave the others waiting.
func (m *meeting) end(p load.Phase, stop *atomic.Bool) {
	if p.HasBarrier() {
		m.ending.Store(true)
		return
	}
	stop.Store(true)
}

var errBrokenBarrier = driver.Classed(sample.Unavailable, errors.New("another thread has given up this barrier"))

// barrierRound ends a barrier for all threads once one has given it up. A thread that went on waiting would
// stay a round behind the others for the rest of the phase.
type barrierRound struct {
	intact context.Context
	giveUp context.CancelFunc
}

func (m *meeting) round(keyPrefix string) *barrierRound {
	fresh := new(barrierRound)
	fresh.intact, fresh.giveUp = context.WithCancel(context.Background())
	round, _ := m.rounds.LoadOrStore(keyPrefix, fresh)
	return round.(*barrierRound)
}

// enterAndLeave passes a double barrier (Hunt et al., 2010). Each thread waits until all
// threads have entered, and then waits again until all threads have left.
func (r *recipe) enterAndLeave(ctx context.Context, key []byte) {
	keyPrefix := string(key)
	round := r.meeting.round(keyPrefix)
	if round.intact.Err() != nil {
		r.part(sample.OpBarrierEnter, errBrokenBarrier)
		return
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	forget := context.AfterFunc(round.intact, func() { cancel(errBrokenBarrier) })
	defer forget()
	own := fmt.Appendf(nil, "%st%d", keyPrefix, r.thread)
	open := strings.TrimSuffix(keyPrefix, "/") + "-open"
	enter := func(again bool) error {
		err := r.able.ephemeral.CreateEphemeral(ctx, own, nil)
		if err != nil && (!again || driver.Classify(err) != sample.Exists) {
			return step("create the participant's key", err)
		}
		return r.awaitAll(ctx, keyPrefix, string(own), open)
	}
	leave := func(again bool) error {
		err := r.session.Delete(ctx, own)
		if err != nil && (!again || driver.Classify(err) != sample.NotFound) {
			return step("delete the participant's key", err)
		}
		return r.awaitNone(ctx, keyPrefix)
	}
	passed := r.pass(ctx, sample.OpBarrierEnter, enter) && r.pass(ctx, sample.OpBarrierLeave, leave)
	if !passed {
		round.giveUp()
		return
	}
	if r.thread == 0 {
		r.meeting.rounds.Delete(keyPrefix)
		_ = r.session.Delete(ctx, []byte(open)) // a later round uses a different key
	}
}

// pass executes one half of a barrier, and reports whether the thread got through. The other threads wait for it,
// so it begins again if a request gets no answer. The sample still has the first attempt's error.
func (r *recipe) pass(ctx context.Context, op sample.Op, half func(again bool) error) bool {
	first := half(false)
	if first != nil && errors.Is(context.Cause(ctx), errBrokenBarrier) {
		first = errBrokenBarrier
	}
	last := first
	if unanswered(first) && ctx.Err() == nil {
		last = untilAnswered(ctx, func() error { return half(true) })
	}
	r.part(op, first)
	return last == nil && !r.cut
}

// awaitAll returns once all threads have entered. A thread that sees that all have entered
// opens the barrier for the others.
func (r *recipe) awaitAll(ctx context.Context, keyPrefix, own, open string) error {
	entered, err := r.listAfterCreate(ctx, keyPrefix, own)
	if err != nil {
		return step("list the barrier's participants", err)
	}
	if len(entered) < r.meeting.threads {
		return step("wait for the other participants", r.able.awaiter.AwaitPresent(ctx, []byte(open)))
	}
	if err := r.session.Create(ctx, []byte(open), nil); err != nil && driver.Classify(err) != sample.Exists {
		return step("open the barrier", err)
	}
	return nil
}

// awaitNone returns once all threads have left.
func (r *recipe) awaitNone(ctx context.Context, keyPrefix string) error {
	for {
		left, err := r.session.List(ctx, []byte(keyPrefix))
		if err != nil || len(left) == 0 {
			return step("list the remaining participants", err)
		}
		if err := r.able.awaiter.AwaitAbsent(ctx, []byte(left[0])); err != nil {
			return step("wait for the other participants to leave", err)
		}
	}
}

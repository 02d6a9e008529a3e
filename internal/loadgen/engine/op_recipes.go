package engine

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
)

// meeting is the state that the threads of a phase share for locks, elections and
// barriers.
type meeting struct {
	threads   int          // number of participating threads
	resigned  atomic.Int64 // when the last leader began to resign, in nanoseconds since the run start
	lastRound atomic.Int64 // the barrier round after which all threads end the phase; 0 if not decided
	ending    atomic.Bool  // the phase must end early
	rounds    sync.Map     // by prefix, the *barrierRound of each barrier that is in progress or broken

	holds time.Duration // see load.Load.QueuedHolds
	// Rivals can overtake the waiter of an unordered lock for the whole phase. `overtaking` is the phase's
	// duration, and `overtakingEnds` is its end since the run start. Both are 0 for an ordered lock.
	overtaking, overtakingEnds time.Duration

	nativeLock, nativeElection bool       // use the store's native implementation
	exclusion                  *exclusion // nil if mutual exclusion is not verified
}

func (e *engine) newMeeting(phase load.Phase) *meeting {
	offered := e.offeredBy(e.Driver.Info().Session)
	m := &meeting{
		threads:        e.Threads,
		holds:          e.Load.QueuedHolds(phase, e.Threads),
		nativeLock:     protocol.UsesNativeLock(phase, sample.OpLock, offered),
		nativeElection: protocol.UsesNativeLock(phase, sample.OpElection, offered),
	}
	if _, unordered := e.Driver.Info().Session.(driver.UnorderedLocker); unordered && (m.nativeLock || m.nativeElection) {
		m.overtaking = phase.For
		m.overtakingEnds = time.Since(e.zero) + phase.For
	}
	verifies := !phase.Warmup && e.Verify != load.VerifyNone && e.own.First == 0 // only the first load generator does
	if (phase.Native || phase.LongestHold() > 0) && verifies {
		m.exclusion = newExclusion()
	}
	return m
}

// recipes are the operations that consist of several requests. They record their own
// samples, one per step.
var recipes = [sample.OpLimit]func(r *recipe, ctx context.Context, key []byte){
	sample.OpCompareAndSet: (*recipe).compareAndSet,
	sample.OpOpenSession:   (*recipe).openAndClose,
	sample.OpRegister:      (*recipe).register,
	sample.OpExpire:        (*recipe).expire,
	sample.OpLock:          (*recipe).lockAndUnlock,
	sample.OpElection:      (*recipe).elect,
	sample.OpBarrierEnter:  (*recipe).enterAndLeave,

	sample.OpCrashTakeover:   (*recipe).takeOverAfterCrash,
	sample.OpSilenceTakeover: (*recipe).takeOverAfterSilence,
}

// compose executes a recipe, and returns the end time and status of its last sample.
func (w *worker) compose(ctx context.Context, op sample.Op, intended, start time.Duration) (end time.Duration, status sample.Status, ok bool) {
	r := &recipe{worker: w, run: ctx, intended: intended, start: start}
	within, cancel := context.WithTimeout(ctx, w.recipeTimeout(op, max(0, w.meeting.overtakingEnds-start)))
	defer cancel()
	recipes[op](r, within, bytes.Clone(w.operations.Key()))
	return r.end, r.status, !r.cut
}

// recipeTimeout returns the time limit of a recipe. A wait that the threads' holds or their overtaking explain is no fault of the store.
func (w *worker) recipeTimeout(op sample.Op, overtaking time.Duration) time.Duration {
	limit := protocol.RecipeTimeouts * w.setup.Timeout
	if op.Locks() {
		limit += w.meeting.holds + overtaking
	}
	return limit
}

// recipe is the state of a multi-request operation in progress.
type recipe struct {
	*worker
	run             context.Context
	intended, start time.Duration
	end             time.Duration
	status          sample.Status
	cut             bool
}

// step prefixes an error with the name of the recipe step that failed.
func step(name string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", name, err)
}

// part records a sample for the step that has just ended. The next step starts at the same
// time.
func (r *recipe) part(op sample.Op, err error) (ok bool) {
	r.end = time.Since(r.zero)
	status, whole := r.record(r.run, op, r.intended, r.start, r.end, err)
	r.status, r.cut = status, !whole
	r.intended, r.start = r.end, r.end
	return whole && err == nil
}

// untilAnswered calls the function `try`, and repeats that while the store gives no answer and ctx has not ended.
func untilAnswered(ctx context.Context, try func() error) error {
	for {
		err := try()
		if !unanswered(err) {
			return err
		}
		time.Sleep(driver.ReconnectPause)
		if ctx.Err() != nil {
			return err
		}
	}
}

// listAfterCreate lists a prefix below which the thread has created the key `own`. A stale read may come from a
// replica that lacks that key, and so is repeated. A listing with the key also reflects all earlier writes.
func (r *recipe) listAfterCreate(ctx context.Context, keyPrefix, own string) ([]string, error) {
	const longestPause = 10 * time.Millisecond
	began := time.Now()
	for {
		keys, err := r.session.List(ctx, []byte(keyPrefix))
		if err != nil || r.setup.Reads != driver.Stale || slices.Contains(keys, own) {
			return keys, err
		}
		waited := time.Since(began)
		if waited >= r.setup.Timeout || ctx.Err() != nil {
			return nil, driver.Classed(sample.Unavailable, fmt.Errorf("stale reads do not show %s: the replica lags, or the session has expired", own))
		}
		time.Sleep(min(waited/4+time.Microsecond, longestPause))
	}
}

// compareAndSet reads a key's version, and then writes the key if the version is
// unchanged.
func (r *recipe) compareAndSet(ctx context.Context, key []byte) {
	intended, began := r.intended, r.start // the application's change begins with the read
	value, version, err := r.able.compareAndSetter.GetVersion(ctx, key)
	r.noteRead(value, err)
	ok := r.part(sample.OpGet, err)
	r.note(sample.OpGet, r.status, intended, began, r.end)
	if !ok {
		return
	}
	began = r.start
	_, err = r.able.compareAndSetter.CompareAndSet(ctx, key, r.operations.Value(), version)
	r.part(sample.OpCompareAndSet, err)
	r.note(sample.OpCompareAndSet, r.status, intended, began, r.end)
}

// openAndClose opens an extra session and closes it. The session counts as open once it
// has completed a request, because many clients connect lazily.
func (r *recipe) openAndClose(ctx context.Context, _ []byte) {
	r.inExtraSession(ctx, sample.OpOpenSession, func(opened driver.Session) error {
		_, err := opened.Get(ctx, slices.Concat(r.operations.Folder(), []byte("none")))
		if driver.Classify(err) == sample.NotFound {
			return nil
		}
		return err
	})
}

// register is like openAndClose, but the session creates an ephemeral key. Some stores
// create a lease only for that.
func (r *recipe) register(ctx context.Context, key []byte) {
	r.inExtraSession(ctx, sample.OpRegister, func(opened driver.Session) error {
		return opened.(driver.EphemeralCreator).CreateEphemeral(ctx, key, r.operations.Value())
	})
}

// inExtraSession measures the opening of a session with its first request as op, and then its closing.
func (r *recipe) inExtraSession(ctx context.Context, op sample.Op, firstRequest func(driver.Session) error) {
	opened, err := r.store.Session(ctx, r.number)
	if err != nil {
		r.part(op, err)
		return
	}
	if !r.part(op, firstRequest(opened)) {
		_ = opened.Close() // not measured
		return
	}
	r.part(sample.OpCloseSession, opened.Close())
}

// expire simulates the crash of a client that holds an ephemeral key. It measures the time
// from the crash until another session sees that the key is gone.
func (r *recipe) expire(ctx context.Context, key []byte) {
	mortal, err := r.store.Session(ctx, r.number)
	if err != nil {
		r.part(sample.OpExpire, step("open the session to be expired", err))
		return
	}
	defer mortal.Close()
	if err := mortal.(driver.EphemeralCreator).CreateEphemeral(ctx, key, r.operations.Value()); err != nil {
		r.part(sample.OpExpire, step("create the ephemeral key", err))
		return
	}
	r.start = time.Since(r.zero)
	r.intended = r.start
	if err := mortal.(driver.Abandoner).Abandon(); err != nil {
		r.part(sample.OpExpire, step("abandon the session", err))
		return
	}
	r.part(sample.OpExpire, step("wait for the ephemeral key to be deleted", r.able.awaiter.AwaitAbsent(ctx, key)))
}

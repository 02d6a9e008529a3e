package engine

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
)

var errHolderAlive = errors.New("the waiter got the lock before its holder had failed")

// death is the end of a lock's holder.
type death struct {
	at         time.Duration // since the run start
	disconnect func()        // closes the connections that the holder left open; may be nil
	err        error
}

func (r *recipe) takeOverAfterCrash(_ context.Context, lock []byte) {
	r.takeOver(sample.OpCrashTakeover, lock, func(holder driver.Session) (func(), error) {
		return nil, holder.(driver.Abandoner).Abandon()
	})
}

func (r *recipe) takeOverAfterSilence(_ context.Context, lock []byte) {
	r.takeOver(sample.OpSilenceTakeover, lock, func(holder driver.Session) (func(), error) {
		return holder.(driver.Silencer).Silence()
	})
}

// takeOver lets an extra session take a lock, waits for that lock, and meanwhile kills the holder.
// It measures the time from the holder's death until the thread has the lock.
func (r *recipe) takeOver(op sample.Op, lock []byte, kill func(driver.Session) (disconnect func(), err error)) {
	sessionTimeout := r.setup.Duration(driver.OptionSessionTimeout)
	schedule := r.operations.HolderLife(sessionTimeout)
	select {
	case <-time.After(schedule.Delay):
	case <-r.run.Done():
	}
	ctx, cancel := context.WithTimeout(r.run, protocol.RecipeTimeouts*r.setup.Timeout)
	defer cancel()
	session, err := r.store.Session(ctx, r.number)
	if err != nil {
		r.part(op, beforeLimit(step("open the holder's session", err)))
		return
	}
	defer session.Close()
	holder := r.on(session)
	held := holder.lockClaim(lock)
	err = holder.acquire(ctx, held)
	if err != nil {
		r.part(op, beforeLimit(step("give the lock to its holder", err)))
		return
	}

	limit := load.TakeoverLimit(sessionTimeout, r.setup.Duration(driver.OptionLockDelay))
	waiting, stopWaiting := context.WithCancel(r.run)
	defer stopWaiting()
	giveUp := time.AfterFunc(math.MaxInt64, stopWaiting)
	defer giveUp.Stop()
	died := make(chan death, 1)
	life := time.AfterFunc(schedule.Lifetime, func() {
		r.meeting.exclusion.releasing(held.prefix, r.thread)
		d := death{at: time.Since(r.zero)}
		giveUp.Reset(limit)
		d.disconnect, d.err = kill(session)
		if d.err != nil {
			stopWaiting()
		}
		died <- d
	})

	own := r.lockClaim(lock)
	waitErr := r.acquire(waiting, own)
	gaveUp := waiting.Err() != nil
	r.end = time.Since(r.zero)
	d := death{at: math.MaxInt64}
	if life.Stop() {
		holder.releaseUnmeasured(held) // its outcome tells the verification whether the holder's session had lasted
	} else {
		d = <-died
	}
	if d.disconnect != nil {
		defer d.disconnect()
	}
	if d.at < r.end {
		r.intended, r.start = d.at, d.at
	}
	switch {
	case d.err != nil:
		err = beforeLimit(step("end the holder's session", d.err))
	case waitErr != nil && gaveUp:
		err = driver.Classed(sample.Timeout, fmt.Errorf("the waiter did not get the lock within %s", format.ExactDuration(limit)))
	case waitErr != nil:
		err = beforeLimit(step("wait for the lock", waitErr))
	case d.at >= r.end:
		err = errHolderAlive
	}
	status, whole := r.record(r.run, op, r.intended, r.start, r.end, err)
	r.status, r.cut = status, !whole
	if waitErr != nil {
		leaving, cancel := context.WithTimeout(r.run, protocol.RecipeTimeouts*r.setup.Timeout)
		defer cancel()
		r.withdraw(leaving, own)
		return
	}
	r.releaseUnmeasured(own)
}

// on returns a recipe that sends its requests through another session. It cannot record samples.
func (r *recipe) on(session driver.Session) *recipe {
	w := &worker{setup: r.setup, session: session, able: abilitiesOf(session), zero: r.zero, meeting: r.meeting}
	w.thread = r.thread
	return &recipe{worker: w, run: r.run}
}

func (r *recipe) releaseUnmeasured(c claim) {
	ctx, cancel := context.WithTimeout(r.run, r.setup.Timeout)
	defer cancel()
	err := r.release(ctx, c)
	if err != nil {
		r.noteCleanup(step("release the lock", err)) // nobody else waits for this lock
	}
}

// beforeLimit turns the timeout of a request into another class of error, because the timeout of a
// takeover says that the store left the lock with its dead holder.
func beforeLimit(err error) error {
	if driver.Classify(err) == sample.Timeout {
		return driver.Classed(sample.Unavailable, err)
	}
	return err
}

// warnOfKeptLocks reports the takeovers that reached their limit. They are a result and no malfunction, so
// it returns their operations as bits of worker.worked.
func (e *engine) warnOfKeptLocks(phase string, failed failures) (ops uint64) {
	limit := load.TakeoverLimit(e.Setup.Duration(driver.OptionSessionTimeout), e.Setup.Duration(driver.OptionLockDelay))
	for _, f := range failed {
		if f.op.TakesOver() && f.status == sample.Timeout {
			ops |= 1 << f.op
			e.warn(warning.NotTakenOver.New(
				warning.Phase(phase), warning.Ops(f.op.String()), warning.Count("waiters", f.count, "waiter"), warning.Duration("limit_ns", limit)))
		}
	}
	return ops
}

package engine

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/text/format"
)

const (
	// bulkTimeouts is the number of operation timeouts for which a bulk fill repeats a create
	// that no node answers. That outlasts an election, which a saturated store may well hold.
	bulkTimeouts = 3

	// A bulk fill fails if a thread becomes crawlFactor times slower than its average so far, for
	// a whole crawlWindow. A server whose garbage collector thrashes would otherwise take hours,
	// without ever timing out.
	crawlFactor = 50
	crawlWindow = 20 * time.Second
)

// fillRetries is the incident kind that reports how many creates of a bulk fill were repeated.
const fillRetries driver.IncidentKind = "fill-retries"

// bulkFill is a thread's progress in a bulk fill. Its times are relative to the run start.
type bulkFill struct {
	created, retries int64
	began            time.Duration

	window       time.Duration // start of the current window
	beforeWindow int64         // keys created before it
}

// crawling returns an error if the window that ends now has seen almost no progress.
func (f *bulkFill) crawling(now time.Duration) error {
	length := now - f.window
	if length < crawlWindow {
		return nil
	}
	rate := float64(f.created-f.beforeWindow) / length.Seconds()
	earlier := f.window - f.began
	if earlier > 0 && rate*crawlFactor < float64(f.beforeWindow)/earlier.Seconds() {
		return fmt.Errorf("the store has been over %d times slower than before for %s, as when it runs out of memory", crawlFactor, format.Duration(length))
	}
	f.window, f.beforeWindow = now, f.created
	return nil
}

// runBulk executes a bulk fill, and ends it for all threads at the first key that cannot be created.
func (w *worker) runBulk(ctx context.Context, l *phaseLoop) {
	w.bulk = bulkFill{began: l.began, window: l.began}
	for !l.stop.Load() {
		op, ok := w.next(l.bounds)
		if !ok {
			return
		}
		start := time.Since(w.zero)
		if _, status, ok := w.execute(ctx, op, start, start); !ok || status != sample.OK {
			l.stop.Store(true)
			return
		}
		w.bulk.created++
	}
}

// createBulk creates a key of a bulk fill. Its retries belong to the same sample.
func (w *worker) createBulk(ctx context.Context, key []byte) error {
	now := time.Since(w.zero)
	if err := w.bulk.crawling(now); err != nil {
		return err
	}
	create := requests[sample.OpCreate]
	err := create(w, ctx, key)
	for unanswered(err) && ctx.Err() == nil && time.Since(w.zero) < now+bulkTimeouts*w.setup.Timeout {
		time.Sleep(unavailablePause)
		w.bulk.retries++
		err = create(w, ctx, key)
		if driver.Classify(err) == sample.Exists {
			return nil // only this thread creates the key, so an earlier attempt has succeeded
		}
	}
	return err
}

// filled returns the error of a bulk fill that has not created all keys of this load generator.
func (e *engine) filled(phase load.Phase, ended ending) error {
	if !phase.Bulk || len(e.hung) > 0 {
		return nil
	}
	var created, retries, keys int64
	for _, w := range e.workers {
		created, retries = created+w.bulk.created, retries+w.bulk.retries
		keys += int64((e.Load.Keys.Count - w.thread + e.Threads - 1) / e.Threads) // the thread's part of the keys
	}
	if retries > 0 {
		e.incidents.tell(driver.Incident{
			Kind: fillRetries, Detail: fmt.Sprintf("phase %s: repeated %s that no node had answered", phase.Name, format.Count(int(retries), "request")),
		})
	}
	f := ended.failed.first()
	if f == nil {
		return nil
	}
	cause := f.String()
	if f.status == sample.Other { // that class explains nothing
		cause = f.text
	}
	return fmt.Errorf("the fill failed after %s of %s: %s", format.Integer(created), format.Count(int(keys), "key"), cause)
}

// stopWhenFull makes the threads end the run if the store runs out of space after a bulk fill.
// The later phases would only wait for a write that cannot succeed.
func (e *engine) stopWhenFull(phase load.Phase) func(error) {
	if phase.Bulk || !e.Load.Bulk() {
		return nil
	}
	return func(err error) {
		if errors.Is(err, driver.ErrNoSpace) {
			e.cancel(fmt.Errorf("phase %s failed: %s", phase.Name, protocol.Line(saying(err))))
		}
	}
}

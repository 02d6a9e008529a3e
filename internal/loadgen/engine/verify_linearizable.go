package engine

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/verify/ophistory"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// Bounds of the histories that are checked for linearizability.
const (
	historyRoom    = 64 << 10 // most operations recorded across all threads
	minHistoryRoom = 64       // smallest capacity per thread
)

// historyWithin is the time limit of the check after each phase.
var historyWithin = 10 * time.Second

// recordsHistories reports whether operations are recorded with their results. A read that
// may be stale proves nothing. If reads may be stale, histories are therefore recorded
// only for a workload with conditional writes, because a conditional write reveals the
// value that it overwrote.
func (e *engine) recordsHistories() bool {
	return e.Verify == load.VerifyLinearizable && (!e.readsLate() || slices.ContainsFunc(e.Load.Ops(), sample.Op.Conditional))
}

func (e *engine) readsLate() bool { return e.guarantees.Reads != driver.Linearizable }

// noteRead saves the result of a read for verification.
func (w *worker) noteRead(value []byte, err error) {
	if w.history == nil && w.freshness == nil {
		return
	}
	w.read = ophistory.Nothing
	if err == nil {
		w.read = ophistory.ValueOf(value)
	}
}

// noteAnswer adds an operation to the history of its key. A transaction is recorded as one
// set operation for each of its keys.
func (w *worker) noteAnswer(op sample.Op, status sample.Status, start, end time.Duration) {
	o := ophistory.Operation{Op: op, Status: status, Call: int64(start), Return: int64(end)}
	if op.Several() {
		values := w.operations.Values()
		for i, key := range w.operations.Keys() {
			if op == sample.OpMulti {
				// A failed operation does not report which step failed, and a step that
				// only checks a key returns no value.
				o.Op = w.operations.Step(op, i)
				if !o.Op.Writes() || status != sample.OK && !uncertain(status) {
					continue
				}
			}
			o.Wrote = ophistory.Nothing
			if o.Op.TakesValue() {
				o.Wrote = ophistory.ValueOf(values[i])
			}
			w.history.Record(key, o)
		}
		return
	}
	if op.Reads() {
		o.Read = w.read
	}
	if op.TakesValue() {
		o.Wrote = ophistory.ValueOf(w.operations.Value())
	}
	w.history.Record(w.operations.Key(), o)
}

// linearizable checks the history recorded since the run start. It sends no requests to
// the store, and uses one CPU.
func (v *verifier) linearizable(ctx context.Context) record.Verdict {
	verdict := record.Verdict{Property: propertyLinearizable, Result: record.Undecided}
	switch {
	case !v.recordsHistories():
		verdict.Detail = fmt.Sprintf("the driver declares only %s reads, which may be stale, "+
			"and the workload has no read-modify-write operation that would reveal the order of writes", v.guarantees.Reads)
		return verdict
	case v.keysExpired():
		verdict.Detail = keysHaveExpired
		return verdict
	case v.leasesDue():
		verdict.Detail = "leased keys may have expired: raise `ttl` above the run's duration"
		return verdict
	}
	recorders := moreslices.Map(v.memories(), func(m *memory) *ophistory.Recorder { return m.history })
	found := ophistory.Check(ctx, recorders, historyWithin)
	verdict.Checked = int64(found.Operations)
	verdict.Detail = found.Detail
	verdict.History = found.History
	if v.readsLate() {
		verdict.Detail += fmt.Sprintf("; only writes were checked, as the driver declares only %s reads, which may be stale", v.guarantees.Reads)
	}
	switch {
	case found.Result == ophistory.Violated:
		verdict.Result = record.Violated
	case found.Result == ophistory.Held && found.Ends > v.began:
		verdict.Result = record.Held
	case found.Ends <= v.began:
		verdict.Detail += ": the phase began after the history was full, so spread the operations over more keys"
	}
	return verdict
}

package engine

import (
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/verify/freshness"
	"github.com/benchctl/benchctl/internal/loadgen/verify/journal"
	"github.com/benchctl/benchctl/internal/loadgen/verify/ledger"
	"github.com/benchctl/benchctl/internal/loadgen/verify/ophistory"
	"github.com/benchctl/benchctl/internal/model/load"
)

// Size limits of the ledgers. A ledger tracks the writes to a sample of keys. Verification
// checks that watchers received the last change of each sampled key.
const (
	ledgerRoom    = 8 << 10 // keys across all threads
	minLedgerRoom = 64      // smallest capacity per thread
	keyRoom       = 96      // longest key in a ledger or a history, in bytes, unless the workload sets a greater length
)

// memory is a thread's verification state.
type memory struct {
	thread   int                 // the thread's number in the run
	journal  *journal.Journal    // nil if the store is not read back
	written  *ledger.Ledger      // nil if the run has no watchers
	history  *ophistory.Recorder // nil if linearizability is not checked
	unfilled int64               // shared keys that the thread should have created, and that may be missing
	numbered string              // the key that create-sequential returned last

	freshness *freshness.Recorder // nil if stale reads are not measured
}

// journaled returns the description of the run that journals need.
func (e *engine) journaled() journal.Run {
	return journal.Run{Load: e.Load, Seed: e.Seed, Threads: e.Threads, Prefix: e.KeyPrefix, Limits: journal.DefaultLimits}
}

// remembering gives every thread its verification state.
func (e *engine) remembering() {
	longest := keyRoom
	for _, m := range e.Load.Members(e.Threads) {
		longest = max(longest, m.Keys.Length)
	}
	for _, w := range e.workers {
		if e.Verify != load.VerifyNone {
			w.journal = journal.New(e.journaled().Of(w.group.Group))
		}
		if e.Load.Watchers() > 0 {
			w.written = ledger.New(e.Seed, max(ledgerRoom/e.Threads, minLedgerRoom), longest)
		}
		if e.recordsHistories() {
			w.history = ophistory.New(e.Seed, max(historyRoom/e.Threads, minHistoryRoom), longest)
			w.history.WritesOnly = e.readsLate()
		}
	}
}

// remembers reports whether the writes of a phase are recorded for verification. A warm-up
// on per-thread keys leaves nothing behind for later phases, so it is not recorded.
func (e *engine) remembers(phase load.Phase, keys load.Keys) bool {
	return (e.Verify != load.VerifyNone || phase.Watchers > 0) && (!phase.Warmup || keys.Space == load.SpaceShared)
}

// account adds the generator's latest operation to the journal. Unlike [worker.note], it
// is called exactly once per operation, even for a recipe.
func (w *worker) account(op sample.Op, status sample.Status, start, end time.Duration) {
	if w.journal == nil {
		return
	}
	if w.freshness != nil {
		w.noteFreshness(op, status, start, end)
	}
	outcome := journal.Rejected
	switch {
	case status == sample.OK:
		outcome = journal.Acknowledged
	case uncertain(status):
		outcome = journal.Uncertain
	}
	w.journal.Record(w.operations, op, outcome, start, end, w.numbered)
}

// uncertain reports whether an operation with this status may have taken effect, or may
// still do so.
func uncertain(status sample.Status) bool {
	return status == sample.Timeout || status == sample.Unavailable || status == sample.Other
}

// remember records a write in the ledger. It also counts the shared keys that could not be
// created.
func (w *worker) remember(op sample.Op, status sample.Status, start, end time.Duration) {
	unfilled := op == sample.OpCreate && !w.operations.Adds() && status != sample.OK && status != sample.Exists
	if unfilled {
		w.unfilled++
	}
	effect, key := op.Effect(), w.operations.Key()
	switch {
	case w.written == nil || effect == sample.EffectNone || op.Numbered():
	case op.Several():
		w.rememberTransaction(op, status, start, end)
	case status == sample.OK && effect == sample.EffectDelete:
		w.written.Deleted(key)
	case status == sample.OK:
		w.written.Wrote(key, ledger.Write{Number: w.operations.LastWrite(), From: start, To: end})
	case unfilled || uncertain(status):
		w.written.Doubt(key)
	}
}

func (w *worker) rememberTransaction(op sample.Op, status sample.Status, start, end time.Duration) {
	keys := w.operations.Keys()
	first := w.operations.LastWrite() - int64(len(keys)) + 1
	for i, key := range keys {
		switch effect := w.operations.Step(op, i).Effect(); {
		case effect == sample.EffectNone:
		case status == sample.OK && effect == sample.EffectDelete:
			w.written.Deleted(key)
		case status == sample.OK:
			w.written.Wrote(key, ledger.Write{Number: first + int64(i), From: start, To: end})
		case uncertain(status):
			w.written.Doubt(key)
		}
	}
}

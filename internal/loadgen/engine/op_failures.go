package engine

import (
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// failures counts the failed operations of a phase by operation and error class. Each
// entry keeps only the text of its first error.
type failures []failure

type failure struct {
	op     sample.Op
	status sample.Status
	count  int64
	at     time.Duration // end time of the first failure
	text   string        // error text of the first failure
}

// note records a failed operation.
func (f *failures) note(op sample.Op, status sample.Status, at time.Duration, err error) {
	if known := f.of(op, status); known != nil {
		known.count++
		return
	}
	*f = append(*f, failure{op, status, 1, at, protocol.Line(saying(err))})
}

// saying returns an error's text without the class prefix, because the class is reported
// separately. If the error has no other text, saying returns the class.
func saying(err error) string {
	if e, ok := err.(*driver.Error); ok && e.Err != nil { //nolint:errorlint // a wrapped error must keep the text of its wrapper
		return e.Err.Error()
	}
	return err.Error()
}

func (f failures) of(op sample.Op, status sample.Status) *failure {
	for i := range f {
		if f[i].op == op && f[i].status == status {
			return &f[i]
		}
	}
	return nil
}

// add merges in the failures of another thread.
func (f *failures) add(more failures) {
	for _, other := range more {
		known := f.of(other.op, other.status)
		if known == nil {
			*f = append(*f, other)
			continue
		}
		known.count += other.count
		if other.at < known.at {
			known.at, known.text = other.at, other.text
		}
	}
}

func (f failures) count() (n int64) {
	for _, one := range f {
		n += one.count
	}
	return n
}

// first returns the earliest failure, or nil if there is none.
func (f failures) first() *failure {
	var first *failure
	for i := range f {
		if first == nil || f[i].at < first.at {
			first = &f[i]
		}
	}
	return first
}

// String returns the failure's class and error text.
func (f failure) String() string {
	return record.Failure{Status: f.status.String(), Error: f.text}.Said()
}

// failed sends the failures of a phase to the outbox and returns them. It skips hung
// threads, which may still be writing their failures.
func (e *engine) failed(index int, phase string) (failures, error) {
	var all, cleanups failures
	var worked uint64
	for thread, w := range e.workers {
		if !slices.Contains(e.hung, thread) {
			all.add(w.failed)
			cleanups.add(w.failedCleanups)
			w.failedCleanups = nil
			worked |= w.worked
		}
	}
	for _, w := range e.watchers {
		all.add(w.failed)
		w.failed = nil
		if worked != 0 && w.told.Load() > 0 {
			worked |= 1 << sample.OpWatch
		}
	}
	slices.SortFunc(all, func(a, b failure) int { return int(a.at - b.at) })
	for _, f := range all {
		if err := e.outbox.Put(protocol.Failure(index, f.op, f.status, record.Failure{Count: f.count, First: f.at, Error: f.text})); err != nil {
			return all, err
		}
	}
	if first := cleanups.first(); first != nil {
		e.warn(warning.CleanupFailed.New(warning.Phase(phase), warning.Count("times", int(cleanups.count()), "time"), warning.Detail(first.String())))
	}
	worked |= e.warnOfKeptLocks(phase, all)
	if worked != 0 { // if nothing succeeded, benchctl itself reports that the whole phase failed
		e.warn(neverWorked(phase, all, worked)...)
	}
	return all, nil
}

// neverWorked returns a warning for each kind of operation that never succeeded in a
// phase.
func neverWorked(phase string, failed failures, worked uint64) []record.Warning {
	counts := map[sample.Op]int64{}
	for _, f := range failed {
		counts[f.op] += f.count
	}
	var warnings []record.Warning
	for _, f := range failed { // sorted by time, so each operation's earliest error is used
		n := counts[f.op]
		delete(counts, f.op)
		if n > 0 && worked&(1<<f.op) == 0 {
			warnings = append(warnings, warning.OperationNeverSucceeded.New(
				warning.Phase(phase), warning.Ops(f.op.String()), warning.Int("failed", n), warning.Detail(f.String())))
		}
	}
	return warnings
}

// Compile-time check that worker.worked has a bit for every operation.
const _ = uint(64 - sample.OpLimit)

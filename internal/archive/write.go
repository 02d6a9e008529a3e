package archive

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/archive/evidence"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/secret"
)

// RunWriter writes one run to the archive. It is safe for concurrent use.
//
// All methods except Finish enqueue their data and block only while the queue is full. If
// one of these methods returns an error, the writer accepts no more data, and Finish saves
// the run with the data committed so far. While another process has the archive locked,
// data stays in the queue. If the queue fills up during that time, further data is
// rejected but the queued data is kept.
type RunWriter struct {
	archive *Archive
	id      int64
	pooled  bool // see [evidence.Pooled]
	wake    chan struct{}
	stop    chan struct{}
	done    chan struct{}
	waiting context.Context // cancelled to stop waiting for a locked archive
	giveUp  context.CancelFunc

	// Until the channel `done` is closed, only the worker goroutine uses these fields.
	totals   *aggregate
	executed map[int]int64 // sample count that PhaseEnded reported for each phase

	mu     sync.Mutex
	room   *sync.Cond
	queue  []entry
	held   int // bytes in the queue and in the worker's batch
	closed bool
	locked bool      // another process has locked the archive
	full   bool      // the queue filled up while the archive was locked
	lost   int64     // samples that were accepted but not committed
	began  time.Time // includes a monotonic clock reading if available
	err    error
	warned record.Run // only the warning fields are set
}

func (a *Archive) newRunWriter(r record.Run, phases []record.Phase) *RunWriter {
	w := &RunWriter{
		archive:  a,
		id:       r.ID,
		pooled:   evidence.Pooled(&r),
		totals:   newAggregate(r, phases),
		wake:     make(chan struct{}, 1),
		stop:     make(chan struct{}),
		done:     make(chan struct{}),
		warned:   record.Run{ID: r.ID, Warnings: slices.Clone(r.Warnings), WarningDetails: slices.Clone(r.WarningDetails)},
		executed: map[int]int64{},
		began:    r.StartedAt,
	}
	w.room = sync.NewCond(&w.mu)
	w.waiting, w.giveUp = context.WithCancel(context.Background())
	a.mu.Lock()
	a.open[w] = struct{}{}
	a.mu.Unlock()
	go w.work()
	return w
}

// ID returns the run's number.
func (w *RunWriter) ID() int64 { return w.id }

// Started records the run's start time. All other times in the run are relative to this
// time.
func (w *RunWriter) Started(zero time.Time, storeVersion string) error {
	w.mu.Lock()
	w.began = zero
	w.mu.Unlock()
	return w.put(entry{change: func(ctx context.Context, tx *sql.Tx) error {
		_, err := tx.ExecContext(ctx, `
			update runs set started_at = ?, zero_unix_ns = ?, store_version = coalesce(nullif(?, ''), store_version) where id = ?`,
			stamp(zero), zero.UnixNano(), storeVersion, w.id)
		return err
	}})
}

// PhaseStarted records the start of a phase.
func (w *RunWriter) PhaseStarted(phase int, at time.Duration) error {
	if err := w.checkPhase(phase); err != nil {
		return err
	}
	return w.put(entry{change: func(ctx context.Context, tx *sql.Tx) error {
		p := w.totals.phases[phase]
		p.Begun, p.Started = true, at
		_, err := tx.ExecContext(ctx, "update phases set started_ns = ? where run_id = ? and phase = ?", at.Nanoseconds(), w.id, phase)
		return err
	}})
}

// Offered records the offered load of a phase.
func (w *RunWriter) Offered(phase int, o record.Offered) error {
	if err := w.checkPhase(phase); err != nil {
		return err
	}
	return w.put(entry{change: func(ctx context.Context, tx *sql.Tx) error {
		_, err := tx.ExecContext(ctx, "update phases set offered_rate = ?, bound = nullif(?, '') where run_id = ? and phase = ?", o.Rate, o.Bound, w.id, phase)
		return err
	}})
}

// Chunk stores a chunk. It retains data, so the caller must not modify it afterwards.
func (w *RunWriter) Chunk(h sample.Header, data []byte) error {
	return w.put(entry{header: h, data: data})
}

// PhaseEnded records the end of a phase. Call it after the phase's last chunk. `samples`
// is the number of operations executed, and `unstarted` is the number of operations that
// were due but never started.
func (w *RunWriter) PhaseEnded(phase int, at time.Duration, samples, unstarted int64) error {
	if err := w.checkPhase(phase); err != nil {
		return err
	}
	return w.put(entry{header: sample.Header{Phase: phase}, ended: true, change: func(ctx context.Context, tx *sql.Tx) error {
		w.executed[phase] = samples
		_, err := tx.ExecContext(ctx, "update phases set ended_ns = ?, unstarted = ? where run_id = ? and phase = ?", at.Nanoseconds(), unstarted, w.id, phase)
		return err
	}})
}

// Surroundings records the interference on the local host during a phase.
func (w *RunWriter) Surroundings(phase int, s record.Surroundings) error {
	if err := w.checkPhase(phase); err != nil {
		return err
	}
	return w.put(entry{change: func(ctx context.Context, tx *sql.Tx) error {
		_, err := tx.ExecContext(ctx, `
			update phases set foreign_cpu_seconds = ?, stolen_cpu_seconds = ?, throttled_ns = ?, pressure_ns = ?
			where run_id = ? and phase = ?`,
			s.ForeignCPUSeconds, s.StolenCPUSeconds, s.Throttled.Nanoseconds(), s.Pressure.Nanoseconds(), w.id, phase)
		return err
	}})
}

// OtherHosts records the interference on remote hosts during a phase, by host name.
func (w *RunWriter) OtherHosts(phase int, did map[string]record.Surroundings) error {
	if err := w.checkPhase(phase); err != nil {
		return err
	}
	return w.put(entry{change: func(ctx context.Context, tx *sql.Tx) error {
		_, err := tx.ExecContext(ctx, "update phases set hosts = ? where run_id = ? and phase = ?",
			encodedIf[map[string]record.Surroundings]{&did}, w.id, phase)
		return err
	}})
}

func (w *RunWriter) checkPhase(phase int) error {
	if phase < 0 || phase >= len(w.totals.phases) {
		return fmt.Errorf("archive run %d: there is no phase %d; the run has %d", w.id, phase, len(w.totals.phases))
	}
	return nil
}

// Event records an event.
func (w *RunWriter) Event(e record.Event) error {
	e.RunID, e.Detail = w.id, secret.Input.Hide(e.Detail)
	return w.put(entry{change: func(ctx context.Context, tx *sql.Tx) error {
		_, err := eventTable.insert(ctx, tx, e)
		return err
	}})
}

// Fault records an injected fault. It replaces any earlier record with the same number, so
// a fault can be recorded when it starts and again when it ends.
func (w *RunWriter) Fault(f record.Fault) error {
	f.RunID = w.id
	return w.put(entry{change: func(ctx context.Context, tx *sql.Tx) error {
		return faultTable.insertAll(ctx, tx, []record.Fault{f})
	}})
}

// Host records the host of one of the run's processes.
func (w *RunWriter) Host(h record.Host) error {
	h.RunID = w.id
	return w.put(entry{change: func(ctx context.Context, tx *sql.Tx) error {
		return hostTable.insertAll(ctx, tx, []record.Host{h})
	}})
}

// Clock records the bounds on a load generator's clock offset.
func (w *RunWriter) Clock(c record.Clock) error {
	c.RunID = w.id
	return w.put(entry{change: func(ctx context.Context, tx *sql.Tx) error {
		return clockTable.insertAll(ctx, tx, []record.Clock{c})
	}})
}

// LostNodes records how many nodes have exited unexpectedly so far.
func (w *RunWriter) LostNodes(n int) error {
	return w.put(entry{change: func(ctx context.Context, tx *sql.Tx) error {
		_, err := tx.ExecContext(ctx, "update runs set lost_nodes = ? where id = ?", n, w.id)
		return err
	}})
}

// ReplaceGuarantees corrects the guarantees with which the run began.
func (w *RunWriter) ReplaceGuarantees(document json.RawMessage) error {
	masked := newMasker(secret.Input).document(document)
	return w.put(entry{change: func(ctx context.Context, tx *sql.Tx) error {
		_, err := tx.ExecContext(ctx, "update runs set guarantees = ? where id = ?", string(masked), w.id)
		return err
	}})
}

// NodeSecond records a process's resource usage during one second.
func (w *RunWriter) NodeSecond(s record.NodeSecond) error {
	s.RunID = w.id
	return w.put(entry{change: func(ctx context.Context, tx *sql.Tx) error {
		return insertSealed(ctx, tx, nodeSecondTable, []record.NodeSecond{s}, w.totals.sealed)
	}})
}

// Verdict records the result of a verification check.
func (w *RunWriter) Verdict(v record.Verdict) error {
	v.RunID, v.Detail = w.id, secret.Input.Hide(v.Detail)
	return w.put(entry{change: func(ctx context.Context, tx *sql.Tx) error {
		_, err := verdictTable.insert(ctx, tx, v)
		return err
	}})
}

// Client records the load generator's own statistics.
func (w *RunWriter) Client(c record.Client) error {
	return w.put(entry{change: func(ctx context.Context, tx *sql.Tx) error {
		_, err := tx.ExecContext(ctx, "update runs set client_cpu_seconds = ?, client_stalls = ?, client_stalled_ns = ?, "+
			"client_spilled_bytes = ?, client_hop_ns = nullif(?, 0) where id = ?",
			c.CPUSeconds, c.Stalls, c.Stalled.Nanoseconds(), c.SpilledBytes, c.Hop.Nanoseconds(), w.id)
		return err
	}})
}

// Finish stores the run's final state and its aggregated results. `failure` is the reason
// for a failed run. If the writer had stopped accepting samples, or received fewer samples
// than there were operations, Finish marks the run as failed and returns the error. If
// another process has locked the archive, Finish waits for the lock until ctx ends.
// Further calls do nothing.
func (w *RunWriter) Finish(ctx context.Context, state record.State, failure string) error {
	w.mu.Lock()
	if w.closed {
		w.mu.Unlock()
		return nil
	}
	w.closed = true
	w.mu.Unlock()
	w.room.Broadcast()
	failure = secret.Input.Hide(failure)
	defer w.giveUp()
	defer context.AfterFunc(ctx, w.giveUp)()
	close(w.stop)
	<-w.done
	defer w.archive.forget(w)

	err := w.failure()
	if err == nil {
		err = w.missing(state)
		if w.full {
			err = w.lockedTooLong()
		}
		if err != nil {
			state, failure = record.Failed, err.Error()
		}
		e := ending{state: state, at: w.now(), failure: failure}
		doing := fmt.Sprintf("finish run %d", w.id)
		var writeErr error
		w.totals.faults, writeErr = w.archive.costs(ctx, w.id)
		if writeErr == nil {
			writeErr = w.archive.commitDurably(ctx, doing, func(tx *sql.Tx) error {
				if err := claim(ctx, tx, w.id); err != nil {
					return err
				}
				return e.write(ctx, tx, w.totals)
			})
		}
		if errors.Is(writeErr, errSettled) { // another process presumed this one dead and stored partial results
			writeErr = w.archive.settle(ctx, w.id, e)
		}
		if writeErr == nil && err == nil && w.pooled {
			return w.archive.addEvidence(ctx, w.id)
		}
		if writeErr == nil {
			return err
		}
		err = writeErr
	}
	if w.lost > 0 {
		err = fmt.Errorf("%w; %d measured samples are lost", err, w.lost)
	}
	if failure == "" || state == record.Complete {
		state, failure = record.Failed, err.Error()
	}
	settleErr := w.archive.settle(ctx, w.id, ending{state: state, at: w.now(), failure: failure})
	if settleErr != nil {
		return fmt.Errorf("%w (run %d could not be finished: it will be shown as interrupted)", err, w.id)
	}
	return err
}

// now returns the wall-clock time, ignoring any clock adjustments since the run started.
func (w *RunWriter) now() time.Time {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.began.Add(time.Since(w.began))
}

// missing returns an error if a complete run is missing samples.
func (w *RunWriter) missing(state record.State) error {
	if state != record.Complete {
		return nil
	}
	for index, phase := range w.totals.phases {
		executed, ended := w.executed[index]
		switch {
		case !ended:
			return fmt.Errorf("run %d: phase %s has not ended, so the run is not complete", w.id, phase.Name)
		case executed != phase.Samples:
			return fmt.Errorf("run %d: %d operations were executed in phase %s, but %d samples arrived; the plugin lost some",
				w.id, executed, phase.Name, phase.Samples)
		}
	}
	return nil
}

func (a *Archive) forget(w *RunWriter) {
	a.mu.Lock()
	defer a.mu.Unlock()
	delete(a.open, w)
}

package archive

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// ending is how a run ended.
type ending struct {
	state   record.State
	at      time.Time
	failure string
}

// write stores the final state and the aggregated results, and seals the run.
func (e ending) write(ctx context.Context, tx *sql.Tx, totals *aggregate) error {
	summaries, err := totals.summaries()
	if err != nil {
		return err
	}
	if err := insertSealed(ctx, tx, threadSecondTable, totals.takeRows(), totals.sealed); err != nil {
		return err
	}
	if err := replaceSummaries(ctx, tx, summaryTable, totals.runID, summaries); err != nil {
		return err
	}
	if summaries, err = totals.groupSummaries(); err != nil {
		return err
	}
	if err := replaceSummaries(ctx, tx, groupSummaryTable, totals.runID, summaries); err != nil {
		return err
	}
	if err := replaceFailures(ctx, tx, totals.runID, totals.failures()); err != nil {
		return err
	}
	if err := faultTable.insertAll(ctx, tx, totals.faults); err != nil {
		return err
	}
	for _, p := range totals.phases {
		_, err := tx.ExecContext(ctx, "update phases set samples = ?, idle_ns = nullif(?, 0) where run_id = ? and phase = ?",
			p.Samples, p.present.idle(p.Started).Nanoseconds(), totals.runID, p.Index)
		if err != nil {
			return err
		}
	}
	_, err = tx.ExecContext(ctx, "update runs set state = ?, ended_at = ?, error = nullif(?, '') where id = ?",
		e.state, stamp(e.at), e.failure, totals.runID)
	if err != nil {
		return err
	}
	return seal(ctx, tx, totals.runID, totals.sealed)
}

// settle finishes a run, recomputing its results from the committed chunks.
func (a *Archive) settle(ctx context.Context, runID int64, e ending) error {
	run, err := a.Run(ctx, runID)
	if err != nil {
		return err
	}
	totals, damage, err := a.recount(ctx, run)
	if err != nil {
		return err
	}
	return a.commitDurably(ctx, fmt.Sprintf("finish run %d", runID), func(tx *sql.Tx) error {
		return e.replace(ctx, tx, run, totals, damage)
	})
}

// replace is like [ending.write], but overwrites any results already stored for the run.
func (e ending) replace(ctx context.Context, tx *sql.Tx, run record.Run, totals *aggregate, damage error) error {
	if _, err := tx.ExecContext(ctx, "delete from thread_seconds where run_id = ?", run.ID); err != nil {
		return err
	}
	if _, err := tx.ExecContext(ctx, "delete from evidence where run_id = ?", run.ID); err != nil {
		return err
	}
	if damage != nil {
		warning.Add(&run, warning.SamplesCorrupt.New(warning.Detail(damage.Error())))
		nothing := newAggregate(run, nil)
		nothing.sealed["chunks"] = totals.sealed["chunks"]
		totals = nothing
	}
	if err := updateWarnings(ctx, tx, run); err != nil {
		return err
	}
	return e.write(ctx, tx, totals)
}

// recount computes a run's totals from its chunks. `damage` is the error from the first
// corrupt chunk. If `damage` is not nil, only totals.sealed is valid.
func (a *Archive) recount(ctx context.Context, run record.Run) (totals *aggregate, damage, err error) {
	phases, err := a.Phases(ctx, run.ID)
	if err != nil {
		return nil, nil, err
	}
	for i := range phases {
		phases[i].Samples = 0
	}
	totals = newAggregate(run, phases)
	err = a.chunks(ctx, run.ID, func(_ int64, h sample.Header, data []byte) error {
		if err := totals.add(h, data); damage == nil {
			damage = err
		}
		return nil
	})
	if damage == nil && err == nil {
		totals.faults, err = a.costs(ctx, run.ID)
	}
	if damage == nil && errors.Is(err, ErrDamaged) {
		damage = err
	}
	if damage != nil {
		return totals, damage, nil
	}
	return totals, nil, err
}

// errSettled means that another process has already finished the run.
var errSettled = errors.New("another process has already finished the run")

// claim gives tx the exclusive right to finish a run, or returns errSettled.
func claim(ctx context.Context, tx *sql.Tx, runID int64) error {
	result, err := tx.ExecContext(ctx, "update runs set state = ? where id = ? and state = ?", record.Interrupted, runID, record.Running)
	if err != nil {
		return err
	}
	if n, err := result.RowsAffected(); err != nil || n == 0 {
		return errors.Join(err, errSettled)
	}
	return nil
}

func replaceSummaries(ctx context.Context, tx *sql.Tx, in table[record.Summary], runID int64, summaries []record.Summary) error {
	if _, err := tx.ExecContext(ctx, "delete from "+in.name+" where run_id = ?", runID); err != nil {
		return err
	}
	return in.insertAll(ctx, tx, summaries)
}

package archive

import (
	"cmp"
	"context"
	"database/sql"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/secret"
)

// failureKind is the operation and the class of error of a failed sample.
type failureKind struct {
	op     sample.Op
	status sample.Status
}

// failureTotals aggregates the failed samples of one kind.
type failureTotals struct {
	count int64
	first int64 // end time of the first failure
}

func (p *phaseTotals) countFailure(s *sample.Sample) {
	of := failureKind{s.Op, s.Status}
	known := p.failures[of]
	if known == nil {
		known = &failureTotals{first: s.End()}
		if p.failures == nil {
			p.failures = map[failureKind]*failureTotals{}
		}
		p.failures[of] = known
	}
	known.count++
	known.first = min(known.first, s.End())
}

// failures returns the run's failure counts. The error texts are empty, because samples do
// not contain them.
func (a *aggregate) failures() []record.Failure {
	var all []record.Failure
	for _, p := range a.phases {
		from := len(all)
		for of, totals := range p.failures {
			all = append(all, record.Failure{
				RunID: a.runID, Phase: p.Name, Warmup: p.Warmup, Op: of.op.String(), Status: of.status.String(),
				Count: totals.count, First: time.Duration(totals.first),
			})
		}
		slices.SortFunc(all[from:], func(a, b record.Failure) int {
			return cmp.Or(cmp.Compare(a.First, b.First), cmp.Compare(a.Op, b.Op), cmp.Compare(a.Status, b.Status))
		})
	}
	return all
}

// failureName returns a key that is unique among a run's failures.
func failureName(f record.Failure) string { return f.Phase + ", " + f.Op + ", " + f.Status }

// Failure records the error text that the plugin reported for one kind of failure in a
// phase. The count and the time of the first failure are computed from the samples when
// the run ends.
func (w *RunWriter) Failure(phase int, f record.Failure) error {
	if err := w.checkPhase(phase); err != nil {
		return err
	}
	f.RunID = w.id
	f.Phase = w.totals.phases[phase].Name
	f.Warmup = w.totals.phases[phase].Warmup
	f.Error = secret.Input.Hide(f.Error)
	return w.put(entry{change: func(ctx context.Context, tx *sql.Tx) error {
		return failureTable.insertAll(ctx, tx, []record.Failure{f})
	}})
}

// replaceFailures stores the failure counts from the samples, keeping the error texts
// already recorded.
func replaceFailures(ctx context.Context, tx *sql.Tx, runID int64, failures []record.Failure) error {
	said := map[string]string{}
	err := failureTable.each(ctx, tx, "where run_id = ?", []any{runID}, func(f *record.Failure) error {
		said[failureName(*f)] = f.Error
		return nil
	})
	if err != nil {
		return err
	}
	if _, err := tx.ExecContext(ctx, "delete from failures where run_id = ?", runID); err != nil {
		return err
	}
	for i := range failures {
		failures[i].Error = said[failureName(failures[i])]
	}
	return failureTable.insertAll(ctx, tx, failures)
}

// Failures returns the failures of the given runs, or of all runs, in chronological order.
// Runs that ended before schema 5 have none.
func (a *Archive) Failures(ctx context.Context, ids ...int64) ([]record.Failure, error) {
	const doing = "read failures"
	found, err := read(ctx, a, doing, failureTable, whereIn("run_id", ids)+" order by run_id, first_ns, op, status", ids)
	if err == nil {
		err = hideIn(ctx, a, found, func(f *record.Failure) (int64, *string) { return f.RunID, &f.Error })
	}
	if err != nil {
		return nil, err
	}
	return found, a.soundIfSmall(ctx, doing, "failures")
}

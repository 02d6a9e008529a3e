package archive

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
)

// orphaned is the error text of a run whose process died.
const orphaned = "benchctl ended without finishing the run"

// orphans returns the runs that are marked as running but whose process has died.
func (a *Archive) orphans(ctx context.Context) ([]int64, error) {
	rows, err := a.reader.QueryContext(ctx, "select id, owner from runs where state = 'running' order by id")
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	var found []int64
	for rows.Next() {
		var id int64
		var owner string
		if err := readRow(rows, &id, &owner); err != nil {
			return nil, err
		}
		dead, err := a.gone(ctx, owner)
		var damaged *unreadable
		if err != nil && !errors.As(err, &damaged) { // corruption is reported when the run is read
			return nil, fmt.Errorf("run %d: %w", id, err)
		}
		if dead {
			found = append(found, id)
		}
	}
	return found, rows.Err()
}

// settleOrphans marks orphaned runs as interrupted. It skips corrupt runs, so that they do
// not block the others.
func (a *Archive) settleOrphans(ctx context.Context) error {
	orphans, err := a.orphans(ctx)
	if err != nil {
		return explain(a.path, "find orphaned runs", err)
	}
	for _, id := range orphans {
		err := a.settleOrphan(ctx, id)
		if errors.Is(err, ErrDamaged) {
			continue
		}
		if err != nil {
			return err
		}
		a.changes.Settled = append(a.changes.Settled, id)
	}
	return nil
}

func (a *Archive) settleOrphan(ctx context.Context, id int64) error {
	run, err := a.Run(ctx, id)
	if err != nil {
		return err
	}
	totals, damage, err := a.recount(ctx, run)
	if err != nil {
		return err
	}
	e := ending{state: record.Interrupted, at: lastSign(run, totals), failure: orphaned}
	err = a.commitDurably(ctx, fmt.Sprintf("finish run %d", run.ID), func(tx *sql.Tx) error {
		if err := claim(ctx, tx, run.ID); err != nil {
			return err
		}
		return e.replace(ctx, tx, run, totals, damage)
	})
	if errors.Is(err, errSettled) {
		return nil
	}
	return err
}

// lastSign returns the last time at which a run is known to have been alive.
func lastSign(run record.Run, totals *aggregate) time.Time {
	last := int64(math.MinInt64)
	for _, p := range totals.phases {
		last = max(last, p.last)
	}
	if last == math.MinInt64 || run.Zero.IsZero() {
		return run.StartedAt
	}
	return run.Zero.Add(time.Duration(last))
}

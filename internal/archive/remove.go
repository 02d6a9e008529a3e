package archive

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"

	"github.com/mattn/go-sqlite3"

	"github.com/benchctl/benchctl/internal/model/record"
)

// Removal describes the removal of whole experiments.
type Removal struct {
	Runs []int64
	// Withdrawn holds the acceptances of these runs, which go with them.
	Withdrawn []record.Acceptance
	// Kept holds the other acceptances that apply. If an accepted level includes removed results, the caller
	// lowers its Results, so that the level does not reach back to results that nobody accepted.
	Kept []record.Acceptance

	experiments []int64
	keptRows    []archivedAcceptance // by the index in Kept
	state       []string
}

// removalState lists everything that a user's consent to a removal depends on.
const removalState = `select id || ' ' || uid from experiments where id in ` + chosenExperiments + `
	union select id || ' ' || uid` + fromChosenRuns + `
	union select json_array(id, run_uid, metric, part, results) from acceptances where withdrawn_at is null
	order by 1`

// PlanRemoval describes the removal of experiments, and changes nothing. It returns ErrUnderWay if one of
// them is in progress.
func (a *Archive) PlanRemoval(ctx context.Context, experiments []int64) (*Removal, error) {
	r := &Removal{experiments: slices.Clone(experiments)}
	err := r.read(ctx, a)
	if err != nil {
		return nil, explain(a.path, "read the experiments to remove", err)
	}
	return r, nil
}

func (r *Removal) read(ctx context.Context, a *Archive) error {
	err := a.checkEnded(ctx, a.reader, r.experiments)
	if err != nil {
		return err
	}
	// The state comes first, so that Remove also notices a change during the other reads.
	r.state, err = readTexts(ctx, a.reader, removalState, values(r.experiments)...)
	if err != nil {
		return err
	}
	r.Runs, err = readIDs(ctx, a.reader, "select id"+fromChosenRuns+" order by id", values(r.experiments)...)
	if err != nil {
		return err
	}
	rows, err := readAcceptances(ctx, a.reader)
	if err != nil {
		return err
	}
	acceptances, err := a.resolveAcceptances(ctx, rows)
	for i, one := range acceptances {
		switch {
		case !one.WithdrawnAt.IsZero():
		case slices.Contains(r.Runs, one.Run):
			r.Withdrawn = append(r.Withdrawn, one)
		default:
			r.Kept = append(r.Kept, one)
			r.keptRows = append(r.keptRows, rows[i])
		}
	}
	return err
}

// Remove deletes experiments in one transaction, with the workloads and environments that only they use.
// Their numbers are never used again, and a later merge recognizes them. It returns ErrBusy if the experiments
// or the acceptances have changed since PlanRemoval. A Prune of no runs then returns the space to the
// filesystem.
func (a *Archive) Remove(ctx context.Context, r *Removal) error {
	err := a.commitDurably(ctx, "remove experiments", func(tx *sql.Tx) error {
		err := a.checkEnded(ctx, tx, r.experiments)
		if err != nil {
			return err
		}
		state, err := readTexts(ctx, tx, removalState, values(r.experiments)...)
		if err != nil {
			return err
		}
		if !slices.Equal(state, r.state) {
			return archiveErrorf(ErrBusy,
				"archive %s has changed in the meantime, so nothing was removed: run the command again", a.path)
		}
		err = a.recordDigests(ctx, tx, r)
		if err != nil {
			return err
		}
		return r.apply(ctx, tx)
	})
	a.noticeRemoval()
	return a.blameUserObjects(err)
}

// removedRows returns the rows that a removal deletes, in that order, apart from the environments.
func removedRows() []rowSet {
	neededBy := func(experiments string) string {
		return "(" + workloadUsedBy(experiments) + " or " + workloadAwaitedBy(experiments) + ")"
	}
	ofRuns := runRows()
	slices.Reverse(ofRuns)
	sets := []rowSet{
		// Withdrawn acceptances stay, so that a merge with an older copy does not restore them.
		{acceptanceTable.name, chosenAcceptances + " and withdrawn_at is null"},
		{workloadTable.name, neededBy(chosenExperiments) + " and not " + neededBy(otherExperiments)},
		{leadTable.name, "experiment in " + chosenExperiments},
		{sizingTable.name, "experiment in " + chosenExperiments},
		{noteTable.name, "experiment in " + chosenExperiments},
		{"derivations", "experiment in " + chosenExperiments},
	}
	return append(append(sets, ofRuns...), rowSet{experimentTable.name, "id in " + chosenExperiments})
}

func (r *Removal) apply(ctx context.Context, tx *sql.Tx) error {
	// The workloads go before their runs, by which they are found.
	_, err := tx.ExecContext(ctx, "pragma defer_foreign_keys = on; pragma secure_delete = fast")
	if err != nil {
		return err
	}
	environments, err := readIDs(ctx, tx, "select environment"+fromChosenRuns+
		" except select environment from runs where experiment not in "+chosenExperiments, values(r.experiments)...)
	if err != nil {
		return err
	}
	for _, rows := range removedRows() {
		err = rows.delete(ctx, tx, r.experiments)
		if err != nil {
			return err
		}
	}
	err = rowSet{environmentTable.name, "id in (select value from json_each(?1))"}.delete(ctx, tx, environments)
	if err != nil {
		return err
	}
	removed := map[string][]int64{"experiments": r.experiments, "runs": r.Runs, "environments": environments}
	for _, name := range numberedTables {
		err = recordRemoved(ctx, tx, name, causeRemove, removed[name])
		if err != nil {
			return err
		}
	}
	for i, row := range r.keptRows {
		_, err = tx.ExecContext(ctx,
			"update acceptances set results = ?1 where results > ?1 and (id, run_uid, metric, part) = (?2, ?3, ?4, ?5)",
			r.Kept[i].Results, row.ID, row.runUID, row.Metric, row.Part)
		if err != nil {
			return err
		}
	}
	return nil
}

// delete fails if any of the rows remain, because a user's trigger can skip a deletion without an error.
func (s rowSet) delete(ctx context.Context, tx *sql.Tx, ids []int64) error {
	if len(ids) == 0 {
		return nil
	}
	rows := " from " + s.table + " where " + s.where
	_, err := tx.ExecContext(ctx, "delete"+rows, values(ids)...)
	if isStatementError(err) {
		return &userObjectError{err.Error()}
	}
	if err != nil {
		return err
	}
	var remain bool
	err = tx.QueryRowContext(ctx, "select exists (select 1"+rows+")", values(ids)...).Scan(&remain)
	if remain {
		return &userObjectError{fmt.Sprintf("rows of table %s remain", s.table)}
	}
	return err
}

// blameUserObjects explains the errors of a removal that benchctl's own schema cannot cause.
func (a *Archive) blameUserObjects(err error) error {
	var cause error
	if lite, ok := errors.AsType[sqlite3.Error](err); ok && lite.Code == sqlite3.ErrConstraint {
		cause = lite
	} else if own, ok := errors.AsType[*userObjectError](err); ok {
		cause = own
	} else {
		return err
	}
	return archiveErrorf(ErrArchive, "nothing was removed, because a trigger or foreign key that you added to "+
		"archive %s prevents it (%v): change that object or its rows, then try again", a.path, cause)
}

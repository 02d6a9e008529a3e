package archive

import (
	"context"
	"crypto/rand"
	"database/sql"
	"encoding/hex"
	"errors"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
)

// archivedAcceptance is an acceptance that names its run as every archive does.
type archivedAcceptance struct {
	record.Acceptance
	runUID string
}

var acceptanceTable = table[archivedAcceptance]{"acceptances", []column[archivedAcceptance]{
	{"id", func(a *archivedAcceptance) any { return &a.ID }},
	{"run_uid", func(a *archivedAcceptance) any { return &a.runUID }},
	{"metric", func(a *archivedAcceptance) any { return &a.Metric }},
	{"part", func(a *archivedAcceptance) any { return &a.Part }},
	{"results", func(a *archivedAcceptance) any { return &a.Results }},
	{"reason", func(a *archivedAcceptance) any { return &a.Reason }},
	{"created_at", func(a *archivedAcceptance) any { return moment{&a.CreatedAt} }},
	{"withdrawn_at", func(a *archivedAcceptance) any { return moment{&a.WithdrawnAt} }},
}}

// Accept stores acceptances under a new ID, which it returns.
func (a *Archive) Accept(ctx context.Context, reason string, all []record.Acceptance) (string, error) {
	var random [4]byte
	if _, err := rand.Read(random[:]); err != nil {
		return "", err
	}
	id, now := hex.EncodeToString(random[:]), time.Now()
	return id, a.commitDurably(ctx, "store the acceptance", func(tx *sql.Tx) error {
		rows := make([]archivedAcceptance, len(all))
		for i, one := range all {
			one.ID = id
			one.Reason = reason
			one.CreatedAt = now
			rows[i].Acceptance = one
			if err := tx.QueryRowContext(ctx, "select uid from runs where id = ?", one.Run).Scan(&rows[i].runUID); err != nil {
				return err
			}
		}
		return acceptanceTable.insertAll(ctx, tx, rows)
	})
}

// Withdraw withdraws the acceptances with an ID. Their rows stay, so that a merge with an older
// copy of the archive does not restore them.
func (a *Archive) Withdraw(ctx context.Context, id string) error {
	return a.commitDurably(ctx, "withdraw the acceptance", func(tx *sql.Tx) error {
		_, err := tx.ExecContext(ctx, "update acceptances set withdrawn_at = coalesce(withdrawn_at, ?) where id = ?", stamp(time.Now()), id)
		return err
	})
}

// Acceptances returns all acceptances, the oldest first. Run is 0 if the archive lacks the run.
func (a *Archive) Acceptances(ctx context.Context) ([]record.Acceptance, error) {
	rows, err := readAcceptances(ctx, a.reader)
	if err != nil {
		return nil, explain(a.path, "read acceptances", err)
	}
	return a.resolveAcceptances(ctx, rows)
}

// resolveAcceptances gives the rows their runs' numbers, and their parts' current names.
func (a *Archive) resolveAcceptances(ctx context.Context, rows []archivedAcceptance) ([]record.Acceptance, error) {
	all := make([]record.Acceptance, len(rows))
	for i, row := range rows {
		all[i] = row.Acceptance
		err := a.reader.QueryRowContext(ctx, "select id from runs where uid = ?", row.runUID).Scan(&all[i].Run)
		if err != nil && !errors.Is(err, sql.ErrNoRows) {
			return nil, explain(a.path, "read acceptances", err)
		}
		renamed, err := a.readRenamings(ctx, all[i].Run)
		if err != nil {
			return nil, err
		}
		renamed.applyToAcceptance(&all[i])
	}
	return all, nil
}

func readAcceptances(ctx context.Context, from queryer) (rows []archivedAcceptance, err error) {
	err = acceptanceTable.each(ctx, from, "order by created_at, id", nil, func(row *archivedAcceptance) error {
		rows = append(rows, *row)
		return nil
	})
	return rows, err
}

// addAcceptances adds the rows that an archive lacks. A withdrawal in either archive counts.
func addAcceptances(ctx context.Context, tx *sql.Tx, rows []archivedAcceptance) error {
	upsert := acceptanceTable.insertion("insert") + " on conflict do update set withdrawn_at = coalesce(withdrawn_at, excluded.withdrawn_at)"
	for i := range rows {
		if _, err := tx.ExecContext(ctx, upsert, acceptanceTable.fields(&rows[i])...); err != nil {
			return err
		}
	}
	return nil
}

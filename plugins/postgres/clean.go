package postgres

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/benchctl/benchctl/core/driver"
)

// maintenanceSettings begins the transactions that create or remove the driver's data. They do not wait for
// standbys, so that a lost standby cannot prevent a cleanup, nor for long behind another client's lock.
const maintenanceSettings = "SET LOCAL synchronous_commit = local; SET LOCAL lock_timeout = '10s';"

// releaseTimeout exceeds that lock_timeout.
const releaseTimeout = 15 * time.Second

// deletions remove a batch of the rows from $1 up to $2. A batch bounds the time for which rows stay locked.
var deletions = []string{
	"DELETE FROM {schema}.keys WHERE key = ANY (ARRAY (SELECT key FROM {schema}.keys WHERE key >= $1 AND key < $2 LIMIT 5000))",
	"DELETE FROM {schema}.sequences WHERE prefix >= $1 AND prefix < $2",
	"DELETE FROM {schema}.watches WHERE target >= $1 AND target < $2",
}

// Clean removes the keys below a prefix, with their counters and the registrations of their watches. Close then
// drops the schema on an existing server, but cannot report a failure to the user, so Clean does that.
func (s *store) Clean(ctx context.Context, prefix []byte) error {
	if s.setup.Inspecting { // no run has keys: see driver.Info.CleansWithoutKeys
		return s.claim.drop(ctx, s.primary())
	}
	end := string(prefix[:len(prefix)-1]) + "0" // which follows the slash
	err := visit(ctx, s.setup, s.primary(), func(conn *pgx.Conn) error {
		for _, deletion := range deletions {
			for deleted := true; deleted; driver.ReportProgress(ctx) {
				err := maintain(ctx, conn, func() error {
					tag, err := conn.Exec(ctx, expand(s.setup, deletion), string(prefix), end)
					deleted = tag.RowsAffected() > 0
					return err
				})
				if err != nil {
					return err
				}
			}
		}
		return nil
	})
	if err != nil {
		return classify(err)
	}
	return s.claim.checkDroppable(ctx)
}

// maintain calls a function in a transaction with maintenanceSettings. The connection keeps ownSettings.
func maintain(ctx context.Context, conn *pgx.Conn, apply func() error) error {
	_, err := conn.Exec(ctx, ownSettings)
	if err != nil {
		return err
	}
	begin := pgx.TxOptions{BeginQuery: "BEGIN ISOLATION LEVEL READ COMMITTED;" + maintenanceSettings}
	return pgx.BeginTxFunc(ctx, conn, begin, func(pgx.Tx) error { return apply() })
}

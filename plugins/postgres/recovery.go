package postgres

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/benchctl/benchctl/core/driver"
)

// Leader returns the primary. It asks all servers concurrently, because some may be silent.
func (postgres) Leader(ctx context.Context, setup driver.Setup) (int, error) {
	ctx, cancel := context.WithTimeout(ctx, driver.AskWithin)
	defer cancel()
	type answer struct {
		index int
		err   error
	}
	answers := make(chan answer, len(setup.Endpoints))
	for i, endpoint := range setup.Endpoints {
		go func() {
			answers <- answer{i, visit(ctx, setup, endpoint, func(conn *pgx.Conn) error {
				return expectTrue(ctx, conn, endpoint+" is a standby", "SELECT NOT pg_is_in_recovery()")
			})}
		}()
	}
	var failures []error
	for range setup.Endpoints {
		a := <-answers
		if a.err == nil {
			return a.index, nil
		}
		failures = append(failures, a.err)
	}
	return 0, fmt.Errorf("no server is the primary: %w", errors.Join(failures...))
}

// expectTrue runs a query for one Boolean, and fails with the text `otherwise` if it is false.
func expectTrue(ctx context.Context, conn *pgx.Conn, otherwise, query string, args ...any) error {
	var holds bool
	err := conn.QueryRow(ctx, query, args...).Scan(&holds)
	if err == nil && !holds {
		return errors.New(otherwise)
	}
	return err
}

// visitPrimary calls the function `use` with a new connection to the primary of a deployed cluster. The primary is always
// the first node, and it also comes first in endpoints that are ordered by role.
func visitPrimary(ctx context.Context, setup driver.Setup, use func(*pgx.Conn) error) error {
	return visit(ctx, setup, setup.Endpoints[0], use)
}

// AwaitWrite commits a message to the log, which waits for the standbys as a row would, but leaves no data.
func (postgres) AwaitWrite(ctx context.Context, setup driver.Setup, _ string) error {
	return driver.PollRecovery(ctx, func(ctx context.Context) error {
		return visitPrimary(ctx, setup, func(conn *pgx.Conn) error {
			_, err := conn.Exec(ctx, "SELECT pg_logical_emit_message(true, 'benchctl', '')")
			return err
		})
	})
}

// ReplaceMember has nothing to prepare for a standby: the primary holds every write, and keeps the standby's slot.
func (postgres) ReplaceMember(_ context.Context, setup driver.Setup, endpoint string) error {
	if slices.Index(setup.Endpoints, endpoint) == 0 {
		return errors.New("the primary cannot be replaced, because no standby is promoted: replace a follower")
	}
	return nil
}

// AwaitCatchUp waits until a standby has replayed the log that the primary has synced by now.
func (postgres) AwaitCatchUp(ctx context.Context, setup driver.Setup, endpoint string) error {
	var position string
	err := driver.PollRecovery(ctx, func(ctx context.Context) error {
		return visitPrimary(ctx, setup, func(conn *pgx.Conn) error {
			return conn.QueryRow(ctx, "SELECT pg_current_wal_flush_lsn()::text").Scan(&position)
		})
	})
	if err != nil {
		return err
	}
	return driver.PollRecovery(ctx, func(ctx context.Context) error {
		return visit(ctx, setup, endpoint, func(conn *pgx.Conn) error {
			return expectTrue(ctx, conn, endpoint+" has not caught up",
				"SELECT NOT pg_is_in_recovery() OR pg_last_wal_replay_lsn() >= $1::text::pg_lsn", position)
		})
	})
}

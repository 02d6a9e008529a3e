package postgres

import (
	"context"
	_ "embed"
	"fmt"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/benchctl/benchctl/core/driver"
)

//go:embed schema.sql
var schemaSQL string

// Advisory locks belong to the whole database. The driver takes only locks with two keys, of which the
// first is one of these. Locks with a single key are a separate space.
const (
	lockSpace   = 0x62636c00 + iota // native locks and elections
	gateSpace                       // the start of a watch: see schema.sql
	schemaSpace                     // with the second key 0, held while the schema is changed
)

// expand fills in the placeholders of a statement, such as {schema}.
func expand(setup driver.Setup, sql string) string {
	return strings.NewReplacer(
		"{schema}", pgx.Identifier{schemaName(setup)}.Sanitize(),
		"{lockSpace}", strconv.Itoa(lockSpace),
		"{gateSpace}", strconv.Itoa(gateSpace),
		"{schemaSpace}", strconv.Itoa(schemaSpace),
	).Replace(sql)
}

// createSchema creates the schema and its contents, unless they exist. An administrator may have
// created the empty schema for a role that cannot.
func createSchema(ctx context.Context, setup driver.Setup, conn *pgx.Conn) error {
	err := pgx.BeginTxFunc(ctx, conn, pgx.TxOptions{IsoLevel: pgx.ReadCommitted}, func(tx pgx.Tx) error {
		_, err := tx.Exec(ctx, expand(setup, "SELECT pg_advisory_xact_lock({schemaSpace}, 0)"))
		if err != nil {
			return err
		}
		var hasSchema, hasTables bool
		err = tx.QueryRow(ctx, `SELECT EXISTS (SELECT FROM pg_namespace WHERE nspname = $1),
			EXISTS (SELECT FROM pg_tables WHERE schemaname = $1 AND tablename = 'keys')`, schemaName(setup)).Scan(&hasSchema, &hasTables)
		if err != nil || hasTables {
			return err
		}
		script := schemaSQL
		if !hasSchema {
			script = "CREATE SCHEMA {schema};\n" + script
		}
		_, err = tx.Exec(ctx, expand(setup, script))
		return err
	})
	if err != nil {
		return fmt.Errorf("create schema %s: %w", schemaName(setup), err)
	}
	return nil
}

package postgres

import (
	"context"
	"crypto/sha256"
	_ "embed"
	"fmt"
	"slices"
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

var schemaOption = driver.Option{
	Name: "schema", Type: driver.String,
	Help: "existing schema of the role for benchctl's tables; empty: a new schema, or else the first that the role owns",
}

// schemaName returns the name of the driver's own schema. On an existing server each key prefix has
// its own, so that teams with different roles can share a database.
func schemaName(setup driver.Setup) string {
	if !setup.External {
		return "benchctl"
	}
	digest := sha256.Sum256([]byte(setup.Root()))
	return fmt.Sprintf("benchctl_%x", digest[:6])
}

// placeOf returns the schema of the driver's objects, and the prefix of their names. The prefix is empty in the driver's own schema.
func placeOf(setup driver.Setup) (schema, prefix string) {
	given := setup.Option(schemaOption.Name)
	if given == "" {
		return schemaName(setup), ""
	}
	return given, schemaName(setup) + "_"
}

// describePlace names the driver's objects for a message.
func describePlace(setup driver.Setup) string {
	schema, prefix := placeOf(setup)
	if prefix == "" {
		return "the schema " + schema
	}
	return "the set of tables " + schema + "." + prefix + "*"
}

// ownedSchemasQuery returns whether the role may create a schema, and those that it owns, in the order of its
// search_path. It omits the names that would need escaping within the strings and functions of schema.sql.
const ownedSchemasQuery = `SELECT has_database_privilege(current_database(), 'CREATE'), ARRAY (SELECT nspname::text FROM pg_namespace
	WHERE pg_has_role(nspowner, 'USAGE') AND nspname ~ '^[[:alnum:]_ .-]+$' AND nspname !~ '^(pg_|information_schema$)'
	ORDER BY array_position(current_schemas(false), nspname), nspname)`

// chooseSchema checks the option `schema` for an existing server, and fills it in for a role that cannot create a schema.
func chooseSchema(ctx context.Context, setup driver.Setup, conn *pgx.Conn) (driver.Setup, error) {
	var mayCreate bool
	var owned []string
	err := conn.QueryRow(ctx, ownedSchemasQuery).Scan(&mayCreate, &owned)
	given := setup.Option(schemaOption.Name)
	switch {
	case err != nil:
		return setup, fmt.Errorf("list the role's schemas: %w", err)
	case given != "" && !slices.Contains(owned, given):
		return setup, driver.Refused(fmt.Errorf("invalid postgres.schema %q: want a schema that the role owns, with a name of letters, digits, _ and -", given))
	case given == "" && !mayCreate && len(owned) > 0:
		return withOption(setup, schemaOption.Name, owned[0]), nil
	}
	return setup, nil
}

// expand fills in the placeholders of a statement, such as {schema}.
func expand(setup driver.Setup, sql string) string {
	schema, prefix := placeOf(setup)
	quoted := pgx.Identifier{schema}.Sanitize()
	return strings.NewReplacer(
		"{schema}.", quoted+"."+prefix,
		"{schema}", quoted,
		"{prefix}", prefix,
		"{lockSpace}", strconv.Itoa(lockSpace),
		"{gateSpace}", strconv.Itoa(gateSpace),
		"{schemaSpace}", strconv.Itoa(schemaSpace),
	).Replace(sql)
}

// createSchema creates the schema of a deployed server and its contents, unless they exist.
func createSchema(ctx context.Context, setup driver.Setup, conn *pgx.Conn) error {
	err := pgx.BeginTxFunc(ctx, conn, pgx.TxOptions{IsoLevel: pgx.ReadCommitted}, func(tx pgx.Tx) error {
		_, err := tx.Exec(ctx, expand(setup, "SELECT pg_advisory_xact_lock({schemaSpace}, 0)"))
		if err != nil {
			return err
		}
		var exists bool
		err = tx.QueryRow(ctx, "SELECT EXISTS (SELECT FROM pg_namespace WHERE nspname = $1)", schemaName(setup)).Scan(&exists)
		if err != nil || exists {
			return err
		}
		_, err = tx.Exec(ctx, expand(setup, "CREATE SCHEMA {schema};\n"+schemaSQL))
		return err
	})
	if err != nil {
		return fmt.Errorf("create schema %s: %w", schemaName(setup), err)
	}
	return nil
}

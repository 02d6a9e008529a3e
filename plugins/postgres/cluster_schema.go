package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"sync"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/benchctl/benchctl/core/driver"
)

// createdMark is the comment on the schema, tables and functions that the driver creates on an
// existing server. It never uses or drops an object without this mark.
const createdMark = "created by benchctl, which drops it after its last run"

// schemaClaim is a store's use of the schema on an existing server. Each open store holds a shared
// advisory lock, and the last one drops the schema if no run has keys in it.
type schemaClaim struct {
	setup driver.Setup

	mu   sync.Mutex
	conn *pgx.Conn // holds the lock; nil if the store has no claim
}

// prepareSchema creates the schema, unless the setup is only inspected.
func (s *store) prepareSchema(ctx context.Context) error {
	err := visit(ctx, s.setup, s.primary(), func(conn *pgx.Conn) (err error) {
		if s.setup.External {
			s.setup, err = chooseSchema(ctx, s.setup, conn)
		} else if !s.setup.Inspecting {
			err = createSchema(ctx, s.setup, conn)
		}
		if err == nil && s.setup.External && s.setup.Inspecting {
			_, err = checkSchema(ctx, s.setup, conn)
		}
		return err
	})
	s.claim.setup = s.setup
	if err != nil || !s.setup.External || s.setup.Inspecting {
		return err
	}
	return s.claim.acquire(ctx, s.primary())
}

// useKey returns the second key of the shared lock. It is never 0, the key of the lock for changes.
func (c *schemaClaim) useKey() int32 {
	schema, prefix := placeOf(c.setup)
	return int32(crc32.ChecksumIEEE([]byte(schema+prefix)) | 1)
}

// acquire creates the schema unless it exists, and keeps other stores from dropping it.
func (c *schemaClaim) acquire(ctx context.Context, primary string) error {
	conn, err := dial(ctx, c.setup, primary)
	if err != nil {
		return err
	}
	err = c.change(ctx, conn, func() error {
		exists, err := checkSchema(ctx, c.setup, conn)
		if err == nil && !exists {
			err = createMarked(ctx, c.setup, conn)
		}
		if err != nil {
			return err
		}
		// The lock comes last, because a rollback would not release it.
		_, err = conn.Exec(ctx, "SELECT pg_advisory_lock_shared($1, $2)", schemaSpace, c.useKey())
		return err
	})
	if err != nil {
		_ = conn.Close(ctx) // the first error is the cause
		return fmt.Errorf("claim %s: %w", describePlace(c.setup), err)
	}
	c.conn = conn
	return nil
}

// change calls a function in a transaction that excludes other changes of the driver's schemas.
func (c *schemaClaim) change(ctx context.Context, conn *pgx.Conn, apply func() error) error {
	return maintain(ctx, conn, func() error {
		_, err := conn.Exec(ctx, expand(c.setup, "SELECT pg_advisory_xact_lock({schemaSpace}, 0)"))
		if err != nil {
			return err
		}
		return apply()
	})
}

func createMarked(ctx context.Context, setup driver.Setup, conn *pgx.Conn) error {
	err := checkWritable(ctx, setup, conn)
	if err != nil {
		return err
	}
	script := schemaSQL
	if setup.Option(schemaOption.Name) == "" {
		script = "CREATE SCHEMA {schema};\n" + script
	}
	_, err = conn.Exec(ctx, expand(setup, script))
	if err != nil {
		return err
	}
	objects, err := schemaObjects(ctx, setup, conn)
	if err != nil {
		return err
	}
	var owner string
	err = conn.QueryRow(ctx, "SELECT datdba::regrole::text FROM pg_database WHERE datname = current_database()").Scan(&owner)
	if err != nil {
		return err
	}
	// Without these privileges, the owner's pg_dump of the database fails. The tables hold only generated data.
	privileges := map[string]string{"SCHEMA": "USAGE", "TABLE": "SELECT"}
	script = ""
	for _, o := range objects {
		if !o.used() {
			continue
		}
		script += fmt.Sprintf("COMMENT ON %s %s IS '%s';", o.Kind, o.Identity, createdMark)
		if privileges[o.Kind] != "" {
			script += fmt.Sprintf("GRANT %s ON %s %s TO %s;", privileges[o.Kind], o.Kind, o.Identity, owner)
		}
	}
	_, err = conn.Exec(ctx, script)
	return err
}

// schemaObject is the schema itself, or a table or a function in it.
type schemaObject struct {
	Kind     string // as in DROP
	Name     string // without the prefix of placeOf
	Identity string // quoted and qualified
	Owner    string // empty if it is the current role
	Marked   bool
}

// used reports whether the driver creates an object of this name.
func (o schemaObject) used() bool {
	return o.Kind == "SCHEMA" || strings.Contains(schemaSQL, "{schema}."+o.Name+" ") || strings.Contains(schemaSQL, "{schema}."+o.Name+"(")
}

// schemaObjects returns nothing if the schema does not exist. Of the user's schema, it returns only the objects with the prefix.
func schemaObjects(ctx context.Context, setup driver.Setup, conn *pgx.Conn) ([]schemaObject, error) {
	schema, prefix := placeOf(setup)
	rows, _ := conn.Query(ctx, `WITH s AS (SELECT * FROM pg_namespace WHERE nspname = $1)
		SELECT kind, substr(name, length($3::text) + 1), identity, coalesce(nullif(pg_get_userbyid(owner), current_user), '')::text,
			comment IS NOT DISTINCT FROM $2 FROM (
			SELECT 'SCHEMA', nspname, quote_ident(nspname), nspowner, obj_description(oid, 'pg_namespace') FROM s WHERE $3 = ''
			UNION ALL SELECT 'TABLE', relname, c.oid::regclass::text, relowner, obj_description(c.oid, 'pg_class')
				FROM pg_class c JOIN s ON s.oid = relnamespace WHERE relkind IN ('r', 'p', 'v', 'f')
			UNION ALL SELECT 'FUNCTION', proname, p.oid::regprocedure::text, proowner, obj_description(p.oid, 'pg_proc')
				FROM pg_proc p JOIN s ON s.oid = pronamespace
		) o (kind, name, identity, owner, comment) WHERE starts_with(name, $3)`, schema, createdMark, prefix)
	return pgx.CollectRows(rows, pgx.RowToStructByPos[schemaObject])
}

// checkSchema reports whether the schema exists. It rejects one in which the driver would use an object that it
// did not create. Another role's objects are rejected too, because their code would run with this role's privileges.
func checkSchema(ctx context.Context, setup driver.Setup, conn *pgx.Conn) (exists bool, err error) {
	objects, err := schemaObjects(ctx, setup, conn)
	if err != nil {
		return false, err
	}
	for _, o := range objects {
		what := strings.ToLower(o.Kind) + " " + o.Identity
		switch {
		case !o.used():
		case !o.Marked:
			return true, driver.Refused(fmt.Errorf("benchctl did not create the %s, and leaves it alone: choose another --key-prefix", what))
		case o.Owner != "":
			return true, driver.Refused(fmt.Errorf("the %s belongs to the role %s: use that role, or choose another --key-prefix", what, o.Owner))
		}
	}
	return slices.ContainsFunc(objects, schemaObject.used), nil
}

// errRehearsed rolls back a drop that was only tried.
var errRehearsed = errors.New("the drop was only tried")

// checkDroppable returns the error that release would return now. The store's sessions may still need the schema.
func (c *schemaClaim) checkDroppable(ctx context.Context) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.conn == nil || c.conn.IsClosed() {
		return nil
	}
	err := c.change(ctx, c.conn, func() error { return cmp.Or(c.dropUnused(ctx, c.conn), errRehearsed) })
	if errors.Is(err, errRehearsed) {
		return nil
	}
	return c.leftBehind(err)
}

// release gives up the claim, and drops the schema if it is unused. It may be called twice.
func (c *schemaClaim) release(primary string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.conn == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), releaseTimeout)
	defer cancel()
	// The server would free the lock only some time after Close. If these calls fail, the lock has ended with the connection.
	_, _ = c.conn.Exec(ctx, "SELECT pg_advisory_unlock_all()")
	_ = c.conn.Close(ctx)
	c.conn = nil
	return c.drop(ctx, primary)
}

// drop drops the schema if it is unused, on a connection that has no claim.
func (c *schemaClaim) drop(ctx context.Context, primary string) error {
	return c.leftBehind(visit(ctx, c.setup, primary, func(conn *pgx.Conn) error {
		return c.change(ctx, conn, func() error { return c.dropUnused(ctx, conn) })
	}))
}

// dropUnused drops the marked objects, unless a store uses them or a run has left keys. Without
// CASCADE, it fails if another object depends on them or is in the schema.
func (c *schemaClaim) dropUnused(ctx context.Context, conn *pgx.Conn) error {
	exists, err := checkSchema(ctx, c.setup, conn)
	if err != nil || !exists {
		return err
	}
	var unused bool
	err = conn.QueryRow(ctx, expand(c.setup, "SELECT pg_try_advisory_xact_lock({schemaSpace}, $1) AND NOT EXISTS (SELECT FROM {schema}.keys)"),
		c.useKey()).Scan(&unused)
	if err != nil || !unused {
		return err
	}
	objects, err := schemaObjects(ctx, c.setup, conn)
	if err != nil {
		return err
	}
	marked := map[string][]string{}
	for _, o := range objects {
		if o.Marked {
			marked[o.Kind] = append(marked[o.Kind], o.Identity)
		}
	}
	var script strings.Builder
	for _, kind := range []string{"TABLE", "FUNCTION", "SCHEMA"} {
		if len(marked[kind]) > 0 {
			script.WriteString("DROP " + kind + " " + strings.Join(marked[kind], ", ") + ";")
		}
	}
	_, err = conn.Exec(ctx, script.String())
	return err
}

func (c *schemaClaim) leftBehind(err error) error {
	if err == nil {
		return nil
	}
	if refusal, ok := errors.AsType[*pgconn.PgError](err); ok && refusal.Detail != "" {
		err = errors.New(strings.ReplaceAll(refusal.Detail, "\n", "; ")) // it names the dependent objects
	}
	return driver.LeftBehind(fmt.Errorf("%s, which benchctl created, is left behind: %w; "+
		"once that is resolved, `benchctl clean --remove` drops it", describePlace(c.setup), err))
}

package postgres

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// configure changes a setting of a running node, and waits until new sessions have it.
func (e *existingServer) configure(node int, setting, value string) {
	e.t.Helper()
	conn := e.connect(node, "app")
	for _, sql := range []string{"ALTER SYSTEM SET " + setting + " = '" + value + "'", "SELECT pg_reload_conf()"} {
		_, err := conn.Exec(e.t.Context(), sql)
		e.must(err)
	}
	for now := ""; now != value; time.Sleep(time.Millisecond) {
		e.must(conn.QueryRow(e.t.Context(), "SELECT current_setting($1)", setting).Scan(&now))
	}
}

func TestExistingOwnerMayOnlyRead(t *testing.T) {
	e := startExisting(t, Driver(), 1)
	e.exec(`CREATE ROLE "App's owner"; ALTER DATABASE app OWNER TO "App's owner"; CREATE ROLE other`)
	setup := e.setup(e.endpoints)
	e.open(setup)
	for role, want := range map[string]string{"App's owner": "t f t f", "other": "f f f f"} {
		got := e.text(`SELECT concat_ws(' ', bool_and(has_schema_privilege(r, relnamespace, 'USAGE')),
			bool_or(has_schema_privilege(r, relnamespace, 'CREATE')), bool_and(has_table_privilege(r, oid, 'SELECT')),
			bool_or(has_table_privilege(r, oid, 'INSERT, UPDATE, DELETE, TRUNCATE, TRIGGER, REFERENCES')))
			FROM pg_class, CAST($$` + role + `$$ AS name) r WHERE relkind = 'r' AND relnamespace = '` + schemaName(setup) + `'::regnamespace`)
		if got != want {
			t.Errorf("%s may use, create, read and write: %s, want %s", role, got, want)
		}
	}
}

func TestExistingCleanWithoutKeys(t *testing.T) {
	e := startExisting(t, Driver(), 1)
	setup := e.setup(e.endpoints)
	before := e.state()
	clean := func(wantSchema bool) {
		t.Helper()
		inspecting := setup
		inspecting.Inspecting = true
		opened, _ := e.open(inspecting)
		e.must(errors.Join(opened.Clean(t.Context(), []byte("/benchctl/0-00000000/")), opened.Close()))
		if hasSchema := e.state() != before; hasSchema != wantSchema {
			t.Errorf("the schema exists: %t, want %t", hasSchema, wantSchema)
		}
	}
	clean(false)
	e.open(setup)
	clean(true)
	e.exec("SELECT pg_terminate_backend(pid, 60000) FROM pg_locks WHERE locktype = 'advisory'") // as if the run were killed
	clean(false)
}

func TestExistingSessionSettings(t *testing.T) {
	e := startExisting(t, Driver(), 1)
	setup := e.setup(e.endpoints)
	timeouts := []string{"statement_timeout", "lock_timeout", "idle_session_timeout", "idle_in_transaction_session_timeout"}
	for _, timeout := range timeouts {
		e.exec("ALTER ROLE bench SET " + timeout + " = '1h'")
	}
	e.exec("ALTER ROLE bench SET standard_conforming_strings = off; ALTER ROLE bench SET client_encoding = latin1")
	g, err := Driver().Guarantees(t.Context(), setup)
	if err != nil || g.Durability != driver.DurableFsync {
		t.Errorf("%+v, %v", g, err)
	}
	e.exec("ALTER ROLE bench SET session_replication_role = replica")
	e.refuses(setup, "session_replication_role")

	e.exec("ALTER ROLE bench SUPERUSER")
	opened, session := e.open(setup)
	pg, err := opened.current.Load().login(t.Context(), true, sessionSettings(setup))
	e.must(err)
	defer pg.Close(t.Context())
	for _, timeout := range timeouts {
		results, err := pg.Exec(t.Context(), "SHOW "+timeout).ReadAll()
		e.must(err)
		var claimed string
		e.must(opened.claim.conn.QueryRow(t.Context(), "SHOW "+timeout).Scan(&claimed))
		if got := string(results[0].Rows[0][0]); got != "0" || claimed != "0" {
			t.Errorf("%s is %s for a session, and %s for the claim", timeout, got, claimed)
		}
	}
	_, watcher := e.open(setup)
	events, err := watcher.(driver.Watcher).Watch(t.Context(), []byte("/benchctl/1/"))
	e.must(err)
	e.must(session.(driver.EphemeralCreator).CreateEphemeral(t.Context(), []byte("/benchctl/1/a"), nil))
	e.must(session.Close())
	rig := sessionRig{t: t}
	rig.expect(events, driver.Created, "/benchctl/1/a", nil)
	rig.expect(events, driver.Deleted, "/benchctl/1/a", nil)
}

func TestExistingSynchronousStandbys(t *testing.T) {
	e := startExisting(t, Driver(), 3)
	setup := e.setup(e.endpoints)
	e.configure(2, "fsync", off)
	expect := func(names string, want driver.Durability) {
		t.Helper()
		e.configure(0, standbyNames, names)
		g, err := Driver().Guarantees(t.Context(), setup)
		if err != nil || g.Durability != want {
			t.Errorf("%s: %s, %v, want %s", names, g.Durability, err, want)
		}
		opened, _ := e.open(setup)
		e.must(errors.Join(opened.CheckAccess(t.Context()), opened.Close()))
	}
	expect(standbyName(1), driver.NotKnown) // the role cannot see the names in primary_conninfo
	e.configure(0, standbyNames, "ANY 2 ("+standbyName(1)+", gone)")
	e.refuses(setup, standbyNames)
	e.configure(0, standbyNames, "ANY 2 (*)")
	e.exec("GRANT pg_read_all_stats TO bench")
	expect(standbyName(1), driver.DurableFsync)
	expect(standbyName(2), driver.DurableMemory)
	expect("ANY 1 (*)", driver.DurableMemory)
}

func TestListedStandbys(t *testing.T) {
	connected := []string{"s1", "any", `a, "b"`, "2"}
	for names, want := range map[string][]string{
		"":                    nil,
		"gone":                nil,
		"S1":                  {"s1"},
		"ANY 2 (s1,gone)":     {"s1"},
		`2("a, ""b""", "S1")`: {"s1", `a, "b"`},
		`"any", 2`:            {"any", "2"},
		"first 1 (*)":         connected,
	} {
		if got := listedStandbys(names, connected); !slices.Equal(got, want) {
			t.Errorf("%s lists %q, want %q", names, got, want)
		}
	}
}

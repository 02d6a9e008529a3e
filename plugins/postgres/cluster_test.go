package postgres

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
)

const benchPassword = `it's: a "pass\word`

// existingServer is a deployed cluster that a test treats as a user's own. Its database `app` has another
// client's table, and the role `bench` may only create a schema there.
type existingServer struct {
	t         *testing.T
	deployed  *drivertest.Deployment
	endpoints []string
	admin     *pgx.Conn
}

func startExisting(t *testing.T, d driver.Driver, nodes int) *existingServer {
	t.Helper()
	t.Parallel()
	drivertest.Needs(t, Driver())
	deployed := drivertest.Deploy(t, d, driver.Setup{Nodes: nodes})
	e := &existingServer{t: t, deployed: deployed, endpoints: deployed.Setup.Endpoints}
	e.admin = e.connect(0, initialName)
	e.exec("CREATE DATABASE app")
	e.admin = e.connect(0, "app")
	e.exec(`SET synchronous_commit = remote_apply; CREATE ROLE bench LOGIN PASSWORD $$` + benchPassword + `$$;
		GRANT CREATE ON DATABASE app TO bench; CREATE SCHEMA benchctl; CREATE TABLE benchctl.keys AS SELECT '/benchctl/1/a' AS key`)
	// The commit has waited only for a majority.
	rig := sessionRig{Deployment: deployed, t: t, admin: e.admin}
	rig.await(fmt.Sprintf("count(*) = %d FROM pg_stat_replication WHERE replay_lsn >= '%s'", nodes-1, e.text("pg_current_wal_lsn()")))
	return e
}

// connect logs in as the superuser.
func (e *existingServer) connect(node int, database string) *pgx.Conn {
	e.t.Helper()
	config, err := connConfig(e.deployed.Setup, e.endpoints[node])
	e.must(err)
	config.Database = database
	conn, err := pgx.ConnectConfig(e.t.Context(), config)
	e.must(err)
	e.t.Cleanup(func() { conn.Close(context.Background()) })
	return conn
}

func (e *existingServer) must(err error) {
	e.t.Helper()
	if err != nil {
		e.t.Fatal(err)
	}
}

func (e *existingServer) exec(sql string) {
	e.t.Helper()
	_, err := e.admin.Exec(e.t.Context(), sql)
	e.must(err)
}

func (e *existingServer) text(query string) (result string) {
	e.t.Helper()
	e.must(e.admin.QueryRow(e.t.Context(), "SELECT coalesce(("+query+")::text, '')").Scan(&result))
	return result
}

// state describes the database's objects, the other client's data, and the advisory locks.
func (e *existingServer) state() string {
	e.t.Helper()
	return e.text(`concat_ws(' ', (SELECT array_agg(nspname ORDER BY 1) FROM pg_namespace), (SELECT count(*) FROM pg_class),
		(SELECT count(*) FROM pg_proc), (SELECT array_agg(key) FROM benchctl.keys), (SELECT array_agg(objid) FROM pg_locks WHERE locktype = 'advisory'))`)
}

func (e *existingServer) credentials(text string) string {
	path := filepath.Join(e.t.TempDir(), "credentials")
	e.must(os.WriteFile(path, []byte(text), 0o600))
	return path
}

// setup returns the setup of the role `bench`. The options are pairs of a name and a value.
func (e *existingServer) setup(endpoints []string, options ...string) driver.Setup {
	e.t.Helper()
	given := map[string]string{"database": "app", "credentials": e.credentials("bench:" + benchPassword)}
	for i := 0; i < len(options); i += 2 {
		given[options[i]] = options[i+1]
	}
	filled, err := driver.FillOptions(name, Driver().Info().Options, given)
	e.must(err)
	return driver.Setup{Nodes: len(endpoints), Reads: driver.Linearizable, Endpoints: endpoints, External: true, Options: filled, Timeout: time.Minute}
}

func (e *existingServer) open(setup driver.Setup) (*store, driver.Session) {
	e.t.Helper()
	opened, err := Driver().Open(e.t.Context(), setup)
	e.must(err)
	e.t.Cleanup(func() { opened.Close() })
	session, err := opened.Session(e.t.Context(), 0)
	e.must(err)
	e.t.Cleanup(func() { session.Close() })
	return opened.(*store), session
}

// refuses checks that neither an inspection nor a run accepts a setup, and that they name the cause.
func (e *existingServer) refuses(setup driver.Setup, cause string) {
	e.t.Helper()
	before := e.state()
	for _, setup.Inspecting = range []bool{true, false} {
		var opened driver.Store
		_, err := Driver().Guarantees(e.t.Context(), setup)
		if err == nil {
			opened, err = Driver().Open(e.t.Context(), setup)
		}
		if err == nil {
			err = errors.Join(opened.(*store).CheckAccess(e.t.Context()), opened.Close())
		}
		if err == nil || !strings.Contains(err.Error(), cause) || strings.Contains(err.Error(), benchPassword) {
			e.t.Errorf("inspecting %t: error %v, want %q", setup.Inspecting, err, cause)
		}
	}
	if after := e.state(); after != before {
		e.t.Errorf("the database changed from %s to %s", before, after)
	}
}

func TestExistingServerKeepsNoTrace(t *testing.T) {
	e := startExisting(t, Driver(), 1)
	e.exec("SELECT pg_advisory_lock(0), pg_advisory_lock(0, 0), pg_advisory_lock(1, 1)")
	setup, before := e.setup(e.endpoints), e.state()

	inspecting := setup
	inspecting.Inspecting = true
	inspected, reader := e.open(inspecting)
	keys, err := reader.List(t.Context(), []byte("/benchctl/"))
	e.must(errors.Join(err, inspected.CheckAccess(t.Context())))
	if during := e.state(); len(keys) > 0 || during != before {
		t.Errorf("an inspection lists %q, and changed the database from %s to %s", keys, before, during)
	}

	var runs sync.WaitGroup
	for i := range 6 {
		runs.Go(func() {
			own := setup
			own.KeyPrefix = []string{"", "/team/bench"}[i%2]
			for range 5 {
				prefix := fmt.Appendf(nil, "%s/%d/", own.Root(), i)
				opened, session := e.open(own)
				_, err := session.(driver.EphemeralSequentialCreator).CreateEphemeralSequential(t.Context(), append(prefix, 'n'), nil)
				err = errors.Join(err, session.Create(t.Context(), append(prefix, 'a'), nil), opened.Clean(t.Context(), prefix))
				err = errors.Join(err, session.Create(t.Context(), append(prefix, 'a'), nil), opened.Clean(t.Context(), prefix))
				err = errors.Join(err, session.Close(), opened.Close())
				if err != nil {
					t.Error(err)
				}
			}
		})
	}
	runs.Wait()
	if after := e.state(); after != before {
		t.Errorf("the database changed from %s to %s", before, after)
	}
}

func TestExistingCleanSparesALiveRun(t *testing.T) {
	e := startExisting(t, Driver(), 1)
	e.exec("CREATE ROLE team ROLE bench; GRANT CREATE ON DATABASE app TO team; ALTER ROLE bench SET role = team")
	setup, before := e.setup(e.endpoints), e.state()
	live, session := e.open(setup)
	dead, _ := e.open(setup)
	e.exec(expand(setup, "INSERT INTO {schema}.keys SELECT '/benchctl/1/' || i, '' FROM generate_series(1, 12000) i"))
	e.must(session.Create(t.Context(), []byte("/benchctl/10/a"), nil))
	e.must(errors.Join(dead.Clean(t.Context(), []byte("/benchctl/1/")), dead.Close()))
	keys, err := session.List(t.Context(), []byte("/benchctl/"))
	if err != nil || len(keys) != 1 {
		t.Errorf("%d keys, %v", len(keys), err)
	}
	e.must(live.Close())
	if e.state() == before {
		t.Error("the schema was dropped with a run's key")
	}
	last, _ := e.open(setup)
	e.must(errors.Join(last.Clean(t.Context(), []byte("/benchctl/10/")), last.Close()))
	if after := e.state(); after != before {
		t.Errorf("the database changed from %s to %s", before, after)
	}
}

func TestExistingObjectsOfOthersStay(t *testing.T) {
	e := startExisting(t, Driver(), 1)
	setup := e.setup(e.endpoints)
	e.exec(expand(setup, "CREATE SCHEMA {schema} AUTHORIZATION bench"))
	e.refuses(setup, "--key-prefix")
	e.exec(expand(setup, "DROP SCHEMA {schema}"))

	for _, object := range []struct{ create, name string }{
		{"VIEW public.report AS SELECT key FROM {schema}.keys", "VIEW public.report"},
		{"TABLE {schema}.notes ()", "TABLE {schema}.notes"},
	} {
		opened, _ := e.open(setup)
		e.exec(expand(setup, "CREATE "+object.create))
		for _, err := range []error{opened.Clean(t.Context(), []byte("/benchctl/1/")), opened.Close()} {
			if _, left := driver.AsLeftBehind(err); !left {
				t.Errorf("with the %s: %v", object.name, err)
			}
		}
		e.exec(expand(setup, "DROP "+object.name))
	}
	e.refuses(e.setup(e.endpoints, "credentials", e.credentials(deployedRole+":"+e.deployed.Setup.Secret)), "role bench")
	e.exec(expand(setup, "DROP TABLE {schema}.sequences; CREATE TABLE {schema}.sequences (); ALTER TABLE {schema}.sequences OWNER TO bench"))
	e.refuses(setup, "sequences")
}

func TestExistingSchemaOfTheRole(t *testing.T) {
	e := startExisting(t, Driver(), 1)
	e.exec(`REVOKE CREATE ON DATABASE app FROM bench; CREATE SCHEMA "A team" AUTHORIZATION bench; CREATE SCHEMA jobs AUTHORIZATION bench;
		CREATE TABLE jobs.keys (); ALTER TABLE jobs.keys OWNER TO bench; ALTER ROLE bench SET search_path = public, jobs`)
	before := e.state()
	for given, want := range map[string]string{"": "jobs", "A team": "A team"} {
		opened, session := e.open(e.setup(e.endpoints, "schema", given))
		events, err := session.(driver.Watcher).Watch(t.Context(), []byte("/benchctl/1/"))
		e.must(err)
		e.must(session.(driver.EphemeralCreator).CreateEphemeral(t.Context(), []byte("/benchctl/1/a"), nil))
		(&sessionRig{t: t}).expect(events, driver.Created, "/benchctl/1/a", nil)
		got := e.text(`SELECT string_agg(DISTINCT schemaname, ',') FROM pg_tables WHERE tablename LIKE 'benchctl\_%'`)
		e.must(errors.Join(session.Close(), opened.Clean(t.Context(), []byte("/benchctl/1/")), opened.Close()))
		if after := e.state(); got != want || after != before {
			t.Errorf("the tables were in %q, want %q; the database changed from %s to %s", got, want, before, after)
		}
	}
	touched := e.text("SELECT relacl IS NOT NULL OR obj_description(oid, 'pg_class') IS NOT NULL FROM pg_class WHERE oid = 'jobs.keys'::regclass")
	if touched != "false" {
		t.Error("the role's own table got a privilege or a comment")
	}
	e.refuses(e.setup(e.endpoints, "schema", "benchctl"), "postgres.schema")
	e.exec("CREATE PUBLICATION feed FOR TABLES IN SCHEMA jobs")
	e.refuses(e.setup(e.endpoints), "feed")
}

func TestExistingServersWithoutTheWALReceiverView(t *testing.T) {
	e := startExisting(t, Driver(), 2)
	e.exec("REVOKE SELECT ON pg_stat_wal_receiver FROM PUBLIC")
	opened, _ := e.open(e.setup(e.endpoints))
	members, err := opened.Members(t.Context())
	e.must(errors.Join(err, opened.CheckAccess(t.Context())))
	if len(members) != 2 {
		t.Errorf("members %v", members)
	}
}

func TestExistingAccess(t *testing.T) {
	e := startExisting(t, Driver(), 1)
	e.refuses(e.setup(e.endpoints, "credentials", e.credentials("bench:"+benchPassword+"x")), "28P01")
	e.refuses(e.setup(e.endpoints, "database", "absent"), "absent")
	e.refuses(e.setup(e.endpoints, "database", "postgres"), "GRANT CREATE ON DATABASE postgres TO bench")
	e.refuses(e.setup(e.endpoints, "tls-skip-verify", "true"), "TLS")
	e.exec("CREATE PUBLICATION everything FOR ALL TABLES")
	e.refuses(e.setup(e.endpoints), "everything")
	e.exec("ALTER ROLE bench SET default_transaction_read_only = on")
	e.refuses(e.setup(e.endpoints), "default_transaction_read_only")
}

func TestExistingGuarantees(t *testing.T) {
	e := startExisting(t, Driver(), 3)
	reversed := []string{e.endpoints[2], e.endpoints[1], e.endpoints[0]}
	for _, c := range []struct {
		change     string // these add up
		endpoints  []string
		durability driver.Durability
		heldBy     driver.Holders
		members    int
	}{
		{"", reversed, driver.DurableFsync, driver.Majority, 3},
		{"", reversed[1:], driver.DurableFsync, driver.NotKnown, 0},
		{"GRANT pg_read_all_stats TO bench", reversed[2:], driver.NotKnown, driver.Majority, 3},
		{"ALTER DATABASE app SET synchronous_commit = local", reversed, driver.DurableFsync, driver.Primary, 3},
		{"ALTER ROLE bench SET synchronous_commit = off", reversed, driver.DurableInterval, driver.Primary, 3},
	} {
		e.exec(c.change)
		setup := e.setup(c.endpoints)
		g, err := Driver().Guarantees(t.Context(), setup)
		if err != nil || g.Durability != c.durability || g.HeldBy != c.heldBy || g.Reads != driver.Sequential || g.NoFailover {
			t.Errorf("%q with %d endpoints: %+v, %v", c.change, len(c.endpoints), g, err)
		}
		opened, _ := e.open(setup)
		members, err := opened.Members(t.Context())
		if len(members) != c.members || (err != nil) != (c.members == 0) {
			t.Errorf("%q with %d endpoints: members %v, %v", c.change, len(c.endpoints), members, err)
		}
	}
	other := drivertest.Deploy(t, Driver(), driver.Setup{})
	e.must(visit(t.Context(), other.Setup, other.Setup.Endpoints[0], func(conn *pgx.Conn) error {
		_, err := conn.Exec(t.Context(), "CREATE ROLE bench LOGIN PASSWORD $$"+benchPassword+"$$")
		return err
	}))
	for cause, endpoints := range map[string][]string{
		"add the primary":     reversed[:2],
		"both primaries":      {e.endpoints[0], other.Setup.Endpoints[0]},
		"is not a standby of": {e.endpoints[1], other.Setup.Endpoints[0]},
	} {
		_, err := Driver().Guarantees(t.Context(), e.setup(endpoints, "database", "postgres"))
		if !driver.IsRefused(err) || !strings.Contains(err.Error(), cause) {
			t.Errorf("%v, want %q", err, cause)
		}
	}

	e.exec("ALTER ROLE bench SET synchronous_commit = on")
	for _, standby := range e.deployed.Names()[1:] {
		e.must(e.deployed.KillNode(t.Context(), standby))
	}
	e.exec("SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_replication")
	e.refuses(e.setup(e.endpoints[:1]), standbyNames)
}

func TestExistingServerThatDoesNotRespond(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	var g driver.Guarantees
	err = declareExisting(ctx, &g, driver.Setup{External: true, Endpoints: []string{listener.Addr().String()}})
	if err != nil || g.Durability != driver.NotKnown || g.HeldBy != driver.NotKnown || !g.Provisional {
		t.Errorf("%+v, %v", g, err)
	}
}

func TestExistingConnectionLimit(t *testing.T) {
	e := startExisting(t, Driver(), 1)
	setup := e.setup(e.endpoints)
	opened, _ := e.open(setup)
	for range 20 {
		e.connect(0, "app")
	}
	for _, c := range []struct {
		change, max string
		minInUse    int
	}{
		{"", "current_setting('max_connections')::int - 3", 23},
		{"ALTER ROLE bench CONNECTION LIMIT 30", "30", 2},
		{"ALTER DATABASE app CONNECTION LIMIT 40", "40", 23},
	} {
		e.exec(c.change)
		limit, err := opened.ConnectionLimit(t.Context())
		if err != nil || fmt.Sprint(limit.Max) != e.text(c.max) || limit.InUse < c.minInUse || limit.InUse > c.minInUse+10 {
			t.Errorf("%q: %+v, %v", c.change, limit, err)
		}
	}
}

// TestExistingWriteCost compares the declared cost with the growth of the tables, the WAL and the
// notification queue, which a listener in a transaction holds. The checkpoints make each pass write images of its pages.
func TestExistingWriteCost(t *testing.T) {
	e := startExisting(t, Driver(), 1)
	const keys = 300
	const usage = "pg_current_wal_insert_lsn() - '0/0' + pg_database_size('app') + pg_notification_queue_usage() * 2 ^ 33"
	holder := e.connect(0, "app")
	for _, sql := range []string{"LISTEN other", "BEGIN"} {
		_, err := holder.Exec(t.Context(), sql)
		e.must(err)
	}
	for _, size := range []int{0, 1024, 2100, 3000, 100_000} {
		opened, session := e.open(e.setup(e.endpoints))
		events, err := session.(driver.Watcher).Watch(t.Context(), []byte("/benchctl/"))
		e.must(err)
		before := e.text(usage)
		value, declared := make([]byte, size), 0.0
		for _, write := range []func(context.Context, []byte, []byte) error{session.Create, session.Set} {
			for i := range keys {
				rand.Read(value)
				key := fmt.Appendf(nil, "/benchctl/1-0123456789abcdef/%08d", i)
				e.must(write(t.Context(), key, value))
				<-events
				declared += opened.WriteCost().Copies*float64(len(key)+size) + float64(opened.WriteCost().Overhead)
			}
			e.exec("CHECKPOINT")
		}
		e.must(opened.Clean(t.Context(), []byte("/benchctl/")))
		used, err := strconv.ParseFloat(e.text(usage+" - "+before), 64)
		t.Logf("values of %d bytes use %.2f of the declared space", size, used/declared)
		if err != nil || used > declared {
			t.Errorf("values of %d bytes: %.0f bytes used, %.0f declared, %v", size, used, declared, err)
		}
		e.must(errors.Join(session.Close(), opened.Close()))
	}
}

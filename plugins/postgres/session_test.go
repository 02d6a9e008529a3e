package postgres

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
)

// sessionRig is a deployed cluster, with a connection to its primary that stands for another application.
type sessionRig struct {
	*drivertest.Deployment
	t     *testing.T
	admin *pgx.Conn
}

func newSessionRig(t *testing.T, setup driver.Setup) *sessionRig {
	t.Helper()
	drivertest.Needs(t, Driver())
	r := &sessionRig{Deployment: drivertest.Deploy(t, Driver(), setup), t: t}
	r.admin = r.connect(0)
	return r
}

// sub returns the rig for a subtest.
func (r sessionRig) sub(t *testing.T) *sessionRig {
	r.t = t
	return &r
}

func (r *sessionRig) must(err error) {
	r.t.Helper()
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *sessionRig) connect(node int) *pgx.Conn {
	r.t.Helper()
	config, err := connConfig(r.Setup, r.Setup.Endpoints[node])
	r.must(err)
	conn, err := pgx.ConnectConfig(r.t.Context(), config)
	r.must(err)
	r.t.Cleanup(func() { _ = conn.Close(context.Background()) })
	return conn
}

// open opens a store, as each load generator does.
func (r *sessionRig) open(timeout time.Duration) *store {
	r.t.Helper()
	setup := r.Setup
	setup.Timeout = timeout
	opened, err := Driver().Open(r.t.Context(), setup)
	r.must(err)
	r.t.Cleanup(func() { _ = opened.Close() })
	return opened.(*store)
}

func (r *sessionRig) session(s *store, number int) *session {
	r.t.Helper()
	opened, err := s.Session(r.t.Context(), number)
	r.must(err)
	r.t.Cleanup(func() { _ = opened.Close() })
	return opened.(*session)
}

// client returns a session on a store of its own.
func (r *sessionRig) client() *session {
	r.t.Helper()
	return r.session(r.open(time.Minute), 0)
}

func (r *sessionRig) exec(conn *pgx.Conn, sql string) {
	r.t.Helper()
	_, err := conn.Exec(r.t.Context(), expand(r.Setup, sql))
	r.must(err)
}

// await polls until a query of the primary returns true.
func (r *sessionRig) await(condition string) {
	r.t.Helper()
	ctx, cancel := context.WithTimeout(r.t.Context(), time.Minute)
	defer cancel()
	for holds := false; !holds; time.Sleep(5 * time.Millisecond) {
		err := r.admin.QueryRow(ctx, expand(r.Setup, "SELECT "+condition)).Scan(&holds)
		if err != nil {
			r.t.Fatalf("wait for %s: %v", condition, err)
		}
	}
}

func waitingFor(event string) string {
	return "EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = '" + event + "')"
}

func inBackground(operation func() error) <-chan error {
	result := make(chan error, 1)
	go func() { result <- operation() }()
	return result
}

func TestConformance(t *testing.T) {
	for label, setup := range map[string]driver.Setup{
		"one node":     {Nodes: 1},
		"three nodes":  {Nodes: 3},
		"stale pooled": {Nodes: 3, Reads: driver.Stale, Options: map[string]string{driver.OptionConnections: "3"}},
	} {
		t.Run(label, func(t *testing.T) {
			drivertest.Needs(t, Driver())
			drivertest.Run(t, Driver(), setup)
		})
	}
}

func TestErrorClasses(t *testing.T) {
	reported := func(severity, code string) error { return &pgconn.PgError{SeverityUnlocalized: severity, Code: code} }
	for _, c := range []struct {
		err     error
		class   driver.Class
		noSpace bool
	}{
		{reported("ERROR", uniqueViolation), driver.Exists, false},
		{reported("ERROR", noDataFound), driver.NotFound, false},
		{reported("ERROR", queryCanceled), driver.Timeout, false},
		{reported("ERROR", readOnlyTransaction), driver.Unavailable, false},
		{reported("ERROR", insufficientPrivilege), driver.Other, false},
		{reported("ERROR", diskFull), driver.Other, true},
		{reported("PANIC", diskFull), driver.Unavailable, true},
		{reported("FATAL", "57P01"), driver.Unavailable, false},
		{io.ErrUnexpectedEOF, driver.Unavailable, false},
		{errNotReplicated, driver.Unavailable, false},
	} {
		got := classify(c.err)
		if driver.Classify(got) != c.class || errors.Is(got, driver.ErrNoSpace) != c.noSpace {
			t.Errorf("%v became %v, want the class %v", c.err, got, c.class)
		}
	}
}

func TestStatementsFitTheirSet(t *testing.T) {
	if len(statements) > 64 {
		t.Errorf("%d statements do not fit into a uint64", len(statements))
	}
}

func TestCommitWithoutItsStandby(t *testing.T) {
	r := newSessionRig(t, driver.Setup{Nodes: 2})
	ctx := t.Context()
	s := r.client()
	hasty := r.session(r.open(time.Second), 0)
	r.must(s.Put(ctx, []byte("/a"), nil))
	r.must(r.KillNode(ctx, r.Names()[1]))
	for _, signal := range []string{"pg_cancel_backend", "pg_terminate_backend"} {
		written := inBackground(func() error { return s.Put(ctx, []byte("/a"), nil) })
		r.await(waitingFor("SyncRep"))
		r.exec(r.admin, "SELECT "+signal+"(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'")
		if err := <-written; !errors.Is(err, errNotReplicated) {
			t.Errorf("after %s: got %v, want an unknown outcome", signal, err)
		}
	}
	if err := hasty.Put(ctx, []byte("/a"), nil); !errors.Is(err, driver.ErrTimeout) {
		t.Errorf("got %v, want a timeout", err)
	}
	r.await("NOT " + waitingFor("SyncRep"))
	r.must(r.StartNode(ctx, r.Names()[1]))
	r.must(s.Put(ctx, []byte("/a"), nil))
}

func TestStatements(t *testing.T) {
	rig := newSessionRig(t, driver.Setup{})
	t.Run("a timed-out statement is cancelled", func(t *testing.T) {
		r := rig.sub(t)
		s := r.session(r.open(time.Second), 0)
		r.must(s.Create(t.Context(), []byte("/blocked"), []byte("old")))
		blocker := r.connect(0)
		r.exec(blocker, "BEGIN; SELECT FROM {schema}.keys FOR UPDATE")
		if err := s.Set(t.Context(), []byte("/blocked"), []byte("new")); !errors.Is(err, driver.ErrTimeout) {
			t.Fatalf("got %v, want a timeout", err)
		}
		r.await("NOT " + waitingFor("transactionid"))
		r.exec(blocker, "COMMIT")
		if value, err := s.Get(t.Context(), []byte("/blocked")); string(value) != "old" {
			t.Errorf("got %q, %v", value, err)
		}
	})
	t.Run("a conflict reports the concurrent version", func(t *testing.T) {
		r := rig.sub(t)
		s := r.client()
		r.must(s.Create(t.Context(), []byte("/raced"), nil))
		rival := r.connect(0)
		r.exec(rival, "BEGIN; UPDATE {schema}.keys SET version = 7 WHERE key = '/raced'")
		var version int64
		updated := inBackground(func() (err error) {
			version, err = s.Update(t.Context(), []byte("/raced"), nil, firstVersion)
			return err
		})
		r.await(waitingFor("transactionid"))
		r.exec(rival, "COMMIT")
		if err := <-updated; !errors.Is(err, driver.ErrConflict) || version != 7 {
			t.Errorf("got version %d, %v", version, err)
		}
	})
	t.Run("reads and writes do not allocate", func(t *testing.T) {
		r := rig.sub(t)
		s := r.client()
		ctx := t.Context()
		key := []byte("/lean")
		allocations := testing.AllocsPerRun(200, func() {
			r.must(s.Put(ctx, key, key))
			_, err := s.Get(ctx, key)
			r.must(err)
		})
		if allocations > 0 {
			t.Errorf("%v allocations for a put and a get", allocations)
		}
	})
}

func TestPoolUsesAnyFreeConnection(t *testing.T) {
	r := newSessionRig(t, driver.Setup{Options: map[string]string{driver.OptionConnections: "2"}})
	opened := r.open(time.Minute)
	var sessions []*session
	for i := range 4 {
		sessions = append(sessions, r.session(opened, i))
	}
	r.must(sessions[0].Create(t.Context(), []byte("/a"), nil))
	blocker := r.connect(0)
	r.exec(blocker, "BEGIN; SELECT FROM {schema}.keys FOR UPDATE")
	blocked := inBackground(func() error { return sessions[0].Set(t.Context(), []byte("/a"), nil) })
	r.await(waitingFor("transactionid"))
	for _, s := range sessions[1:] {
		r.must(s.Put(t.Context(), []byte("/b"), nil))
	}
	r.exec(blocker, "COMMIT")
	r.must(<-blocked)
	if len(opened.writers) != 2 {
		t.Errorf("the pool has %d connections", len(opened.writers))
	}
	if _, err := sessions[0].Lock(t.Context(), []byte("/lock/")); !errors.Is(err, errSharedLock) {
		t.Errorf("a lock on a shared connection: got %v", err)
	}
}

func TestStaleReadsUseTheStandbys(t *testing.T) {
	r := newSessionRig(t, driver.Setup{Nodes: 3, Reads: driver.Stale})
	ctx := t.Context()
	endpoints := r.Setup.Endpoints
	opened := r.open(time.Minute)
	serverOf := func(p pool) string {
		c := <-p
		defer func() { p <- c }()
		return c.server.endpoint
	}
	s := r.session(opened, 0)
	if serverOf(s.writer) != endpoints[0] || serverOf(s.reader) != endpoints[1] || serverOf(r.session(opened, 1).reader) != endpoints[2] {
		t.Error("sessions do not write to the primary and read from one standby each")
	}
	r.must(s.Create(ctx, []byte("/a"), nil))
	r.must(r.KillNode(ctx, r.Names()[1]))
	if _, err := s.Get(ctx, []byte("/a")); !errors.Is(err, driver.ErrUnavailable) {
		t.Errorf("a read from a killed standby: got %v", err)
	}
	r.must(s.Sync(ctx))
	r.must(r.KillNode(ctx, r.Names()[0]))
	if _, err := s.Get(ctx, []byte("/a")); err != nil || serverOf(s.reader) != endpoints[2] {
		t.Errorf("a read without the primary: got %v", err)
	}
}

func TestOutageOfThePrimary(t *testing.T) {
	r := newSessionRig(t, driver.Setup{Nodes: 2})
	ctx := t.Context()
	opened := r.open(time.Minute)
	var sessions []*session
	for i := range 8 {
		sessions = append(sessions, r.session(opened, i))
	}
	waiter := r.session(opened, 0)
	awaited := inBackground(func() error { return waiter.AwaitPresent(ctx, []byte("/back")) })
	r.await("EXISTS (SELECT FROM {schema}.watches)")
	r.must(r.KillNode(ctx, r.Names()[0]))

	const attempts = 10
	var failures sync.Map
	var writing sync.WaitGroup
	began := time.Now()
	for _, s := range sessions {
		writing.Go(func() {
			for range attempts {
				err := s.Put(ctx, []byte("/a"), nil)
				if !errors.Is(err, driver.ErrUnavailable) {
					t.Errorf("got %v during the outage", err)
				}
				if refusal, ok := errors.AsType[*pgconn.ConnectError](err); ok {
					failures.Store(refusal, fmt.Sprintf("%s:%d", refusal.Config.Host, refusal.Config.Port))
				}
			}
		})
	}
	writing.Wait()
	allowed := len(sessions) + 1 + int(time.Since(began)/driver.ReconnectPause)
	for _, endpoint := range failures.Range {
		allowed--
		if endpoint != r.Setup.Endpoints[0] || allowed < 0 {
			t.Fatalf("an attempt to connect to %s, with %d more allowed", endpoint, allowed)
		}
	}

	r.must(r.StartNode(ctx, r.Names()[0]))
	r.must(r.client().Create(ctx, []byte("/back"), nil))
	r.must(<-awaited)
	for _, s := range sessions {
		r.must(s.Put(ctx, []byte("/a"), nil))
	}
}

func TestPromotedStandbyIsFollowed(t *testing.T) {
	e := startExisting(t, Driver(), 2)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	_, s := e.open(e.setup([]string{e.endpoints[1], e.endpoints[0]}))
	e.must(s.Create(ctx, []byte("/a"), nil))
	e.must(e.deployed.KillNode(ctx, e.deployed.Names()[0]))
	for range 3 {
		if _, err := s.Get(ctx, []byte("/a")); !errors.Is(err, driver.ErrUnavailable) {
			t.Errorf("a linearizable read without a primary: got %v", err)
		}
	}
	e.admin = e.connect(1, initialName)
	e.exec("ALTER SYSTEM SET synchronous_standby_names = ''")
	e.exec("SELECT pg_reload_conf(), pg_promote()")
	e.must(s.(driver.Awaiter).AwaitPresent(ctx, []byte("/a")))
	_, err := s.Get(ctx, []byte("/a"))
	e.must(err)
}

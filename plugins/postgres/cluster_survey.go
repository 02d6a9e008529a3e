package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/benchctl/benchctl/core/driver"
)

// surveyTimeout keeps a dead endpoint from using up the time for an inspection.
const surveyTimeout = 5 * time.Second

const clusterName = "cluster_name"

// serverState is what an existing server shows to the run's role.
type serverState struct {
	endpoint string
	systemID string // shared by a primary and its standbys; empty if it is hidden
	standby  bool
	settings map[string]string // of a session, so with those of the role and the database
	name     string            // a standby's application_name; without pg_read_all_stats, only its default
	senders  []string          // the application_name of each replication connection

	// These count the server's replication connections. Most of their details need pg_read_all_stats.
	confirming int // may confirm a commit
	replaying  int // are standbys
	hidden     int // may be standbys, backups or WAL archivers
}

func describeServer(ctx context.Context, conn *pgx.Conn) (s serverState, err error) {
	err = conn.QueryRow(ctx, `SELECT pg_is_in_recovery(),
			(SELECT json_object_agg(name, setting) FROM pg_settings WHERE name = ANY ($1)),
			count(*) FILTER (WHERE r.sync_state IS NULL OR r.sync_state IN ('sync', 'quorum')),
			count(*) FILTER (WHERE a.datid IS NULL AND r.replay_lsn IS NOT NULL),
			count(*) FILTER (WHERE a.datid IS NULL AND r.state IS NULL),
			array_agg(coalesce(r.application_name, '')),
			coalesce(nullif(current_setting('cluster_name'), ''), 'walreceiver')
		FROM pg_stat_replication r JOIN pg_stat_activity a USING (pid)`,
		[]string{"fsync", synchronousCommit, standbyNames, fullPageWrites, walWriterDelay, clusterName},
	).Scan(&s.standby, &s.settings, &s.confirming, &s.replaying, &s.hidden, &s.senders, &s.name)
	if err != nil {
		return s, fmt.Errorf("read the server's settings: %w", err)
	}
	// A provider may forbid these queries, or lack their views.
	_ = conn.QueryRow(ctx, "SELECT system_identifier::text FROM pg_control_system()").Scan(&s.systemID)
	if s.standby {
		_ = conn.QueryRow(ctx, "SELECT coalesce(substring(conninfo FROM ' application_name=([^ ]+)'), $1) FROM pg_stat_wal_receiver", s.name).Scan(&s.name)
	}
	return s, nil
}

// topology holds the servers at the endpoints that responded.
type topology struct {
	primary  serverState
	standbys []serverState

	encrypted, plain []string // the endpoints that accepted a login with and without TLS
}

// survey examines all endpoints. It rejects any but one primary with its own standbys.
func survey(ctx context.Context, setup driver.Setup) (t topology, err error) {
	ctx, cancel := context.WithTimeout(ctx, surveyTimeout)
	defer cancel()
	servers := make([]serverState, len(setup.Endpoints))
	failures := make([]error, len(servers))
	var asking sync.WaitGroup
	var noting sync.Mutex
	for i, endpoint := range setup.Endpoints {
		asking.Go(func() {
			failures[i] = visit(ctx, setup, endpoint, func(conn *pgx.Conn) (err error) {
				noting.Lock()
				t.noteTransport(endpoint, conn)
				noting.Unlock()
				err = rejectPooler(ctx, conn)
				if err == nil {
					servers[i], err = describeServer(ctx, conn)
				}
				return err
			})
			failures[i] = explainLogin(failures[i])
			servers[i].endpoint = endpoint
		})
	}
	asking.Wait()
	for i, server := range servers {
		switch {
		case driver.IsRefused(failures[i]):
			return t, failures[i]
		case failures[i] != nil:
		case server.standby:
			t.standbys = append(t.standbys, server)
		case t.primary.endpoint != "":
			return t, driver.Refused(fmt.Errorf("%s and %s are both primaries: name one primary and its standbys", t.primary.endpoint, server.endpoint))
		default:
			t.primary = server
		}
	}
	if t.primary.endpoint == "" {
		if failure := cmp.Or(failures...); failure != nil {
			return t, failure
		}
		return t, driver.Refused(errors.New("every endpoint is a standby, which accepts no writes: add the primary"))
	}
	for _, standby := range t.standbys {
		if standby.systemID != "" && t.primary.systemID != "" && standby.systemID != t.primary.systemID {
			return t, driver.Refused(fmt.Errorf("%s is not a standby of %s: name one primary and its standbys", standby.endpoint, t.primary.endpoint))
		}
	}
	return t, nil
}

// nodes counts the primary and the standbys that are, or stream from, an endpoint. It returns 0 if that is unknown.
func (t topology) nodes() int {
	minStandbys, maxStandbys := t.primary.replaying, t.primary.replaying+t.primary.hidden
	for _, standby := range t.standbys {
		minStandbys += standby.replaying
		maxStandbys += standby.replaying + standby.hidden
	}
	minStandbys = max(minStandbys, len(t.standbys))
	if minStandbys < maxStandbys {
		return 0
	}
	return 1 + minStandbys
}

// standbyDurability returns the weakest durability of the standbys that may confirm a commit.
func (t topology) standbyDurability() driver.Durability {
	listed := listedStandbys(t.primary.settings[standbyNames], t.primary.senders)
	connected := slices.Clone(t.primary.senders)
	for _, standby := range t.standbys {
		connected = append(connected, standby.senders...)
	}
	unseen := len(listed)
	doubtful := false
	for _, standby := range t.standbys {
		syncs := standby.settings["fsync"] != off
		switch {
		case !slices.Contains(listed, standby.name): // it is asynchronous, unless it connects under another name
			doubtful = doubtful || !syncs && !slices.Contains(connected, standby.name)
		case syncs:
			unseen--
		default:
			return driver.DurableMemory
		}
	}
	if doubtful || unseen > 0 && len(t.standbys) < t.nodes()-1 {
		return driver.NotKnown
	}
	return driver.DurableFsync
}

// declareExisting declares the guarantees that an existing server gives to the run's sessions.
func declareExisting(ctx context.Context, g *driver.Guarantees, setup driver.Setup) error {
	for _, endpoint := range setup.Endpoints {
		_, err := connConfig(setup, endpoint)
		if err != nil {
			return err
		}
	}
	t, err := survey(ctx, setup)
	if driver.IsRefused(err) {
		return fmt.Errorf("%s at %s: %w", name, strings.Join(setup.Endpoints, ", "), err)
	}
	mixed := t.declareTransport(g, setup)
	if mixed != nil {
		return mixed
	}
	nodes := 0
	if err == nil {
		nodes = t.nodes()
	} else { // Open waits for servers that do not respond yet
		g.Notes = append(g.Notes, "cannot determine whether the servers fsync their logs: "+strings.Join(strings.Fields(err.Error()), " "))
	}
	writes := durabilityOf(t.primary.settings, nodes)
	g.Durability, g.Window = writes.Durability, writes.Window
	g.HeldBy = writes.HeldBy
	g.Notes = append(g.Notes, writes.Notes...)
	switch {
	case nodes == 1 && g.HeldBy == driver.Primary:
		g.HeldBy = driver.Majority // as for a single deployed node
	case g.HeldBy == driver.Majority && g.Durability == driver.DurableFsync:
		g.Durability = t.standbyDurability()
		if g.Durability == driver.NotKnown {
			g.Notes = append(g.Notes, "cannot determine whether the synchronous standbys fsync their logs: "+
				"list them as endpoints, and grant pg_read_all_stats to the role")
		}
	}
	if nodes != 1 && g.Reads == driver.Linearizable {
		g.Reads = driver.Sequential
		g.Notes = append(g.Notes, "after a failover a deposed primary may serve stale reads")
	}
	return nil
}

// rejectPooler detects a proxy that lends its server connections for one transaction at a time. Such a proxy invents the
// process ID that it announces, and a connection's backend changes when a second client takes it.
func rejectPooler(ctx context.Context, conn *pgx.Conn) error {
	backend := func(conn *pgx.Conn) (pid uint32, err error) {
		err = conn.QueryRow(ctx, "SELECT pg_backend_pid()", pgx.QueryExecModeExec).Scan(&pid)
		return pid, err
	}
	first, err := backend(conn)
	if err != nil || first == conn.PgConn().PID() {
		return err
	}
	other, err := pgx.ConnectConfig(ctx, conn.Config())
	if err != nil {
		return err
	}
	defer other.Close(ctx)
	for range 4 {
		others, err := backend(other)
		if err != nil {
			return err
		}
		own, err := backend(conn)
		if err != nil {
			return err
		}
		if others == first || own != first {
			return driver.Refused(errors.New("an endpoint is a transaction pooler, such as PgBouncer, which breaks LISTEN, " +
				"advisory locks and prepared statements: name the server itself"))
		}
	}
	return nil
}

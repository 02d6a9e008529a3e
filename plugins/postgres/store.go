package postgres

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/jackc/pgx/v5"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clusterversion"
	"github.com/benchctl/benchctl/plugins/internal/sharedconn"
)

// store is a client of a primary and its standbys.
type store struct {
	driver.Incidents
	setup      driver.Setup
	statements []string
	settings   string // see sessionSettings
	servers    []*server
	current    atomic.Pointer[server] // the primary

	members sharedconn.Pool[*member]
	writers pool   // the shared connections to the primary
	readers []pool // the shared connections for stale reads, by preferred standby
	spare   pool   // the connection for the housekeeping
	leases  leases
	claim   schemaClaim

	lifetime     context.Context // cancelled when the store is closed
	leave        context.CancelFunc
	housekeeping sync.WaitGroup
	cancelling   sync.RWMutex // read-locked by each cancel request in flight
}

// Open returns once there is a primary. It creates the schema, unless the setup is only inspected.
func (postgres) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	setup, err := withURLOptions(setup)
	if err != nil {
		return nil, err
	}
	s := &store{setup: setup, settings: sessionSettings(setup)}
	s.spare = poolOf(&conn{store: s, standby: toPrimary})
	shared := max(setup.Int(driver.OptionConnections), 0)
	s.writers = make(pool, shared)
	for _, endpoint := range setup.Endpoints {
		server, err := newServer(setup, endpoint)
		if err != nil {
			return nil, err
		}
		s.servers = append(s.servers, server)
		s.readers = append(s.readers, make(pool, shared))
	}
	candidates := s.servers
	err = setup.Await(ctx, name, "PostgreSQL primary", func(ctx context.Context) error {
		others, err := s.findPrimary(ctx, candidates)
		if !setup.External && len(others) > 0 { // nothing promotes a deployed standby, so it is not asked again
			candidates = others
		}
		if err != nil {
			return err
		}
		return markRefusal(s.prepareSchema(ctx))
	})
	if err != nil {
		return nil, err
	}
	s.statements = expandStatements(s.setup)
	s.settleTransport()
	s.lifetime, s.leave = context.WithCancel(context.Background())
	if !setup.Inspecting {
		s.housekeeping.Go(s.keepHouse)
	}
	return s, nil
}

// settleTransport gives all later connections to any server the transport of the primary, which the run records.
func (s *store) settleTransport() {
	encrypted := s.current.Load().encrypted.Load()
	for _, server := range s.servers {
		server.prefersTLS = false
		if !encrypted && server.config.TLSConfig != nil {
			server.config = withoutTLS(server.config)
		}
	}
}

// findPrimary asks servers concurrently, so that a silent one causes no delay, and follows the first
// that is a primary. If there is none, it returns those that did not answer as standbys.
func (s *store) findPrimary(ctx context.Context, servers []*server) (others []*server, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	failures := make([]error, len(servers))
	var asking sync.WaitGroup
	var found atomic.Pointer[server]
	for i, server := range servers {
		asking.Go(func() {
			pg, err := server.login(ctx, true, ownSettings)
			failures[i] = markRefusal(err)
			if err == nil {
				_ = pg.Close(ctx)
				found.CompareAndSwap(nil, server)
				cancel()
			}
		})
	}
	asking.Wait()
	if primary := found.Load(); primary != nil {
		s.current.Store(primary)
		return nil, nil
	}
	err = errors.New("every endpoint is a standby")
	for i, failure := range failures {
		if !errors.Is(failure, errStandby) {
			others = append(others, servers[i])
			err = failure
		}
		if driver.IsRefused(failure) {
			break
		}
	}
	return others, err
}

// primary returns the endpoint that was last known to be the primary.
func (s *store) primary() string { return s.current.Load().endpoint }

// candidates returns the servers that a connection tries, in order. The primary serves stale reads
// only after every standby has failed.
func (s *store) candidates(standby int) []*server {
	primary := s.current.Load()
	if standby == toPrimary {
		return []*server{primary}
	}
	standbys := slices.DeleteFunc(slices.Clone(s.servers), func(other *server) bool { return other == primary })
	return slices.Concat(standbys[standby:], standbys[:standby], []*server{primary})
}

// visit calls the function `use` with a new connection to one server.
func visit(ctx context.Context, setup driver.Setup, endpoint string, use func(*pgx.Conn) error) error {
	conn, err := dial(ctx, setup, endpoint)
	if err != nil {
		return markRefusal(err)
	}
	defer conn.Close(ctx)
	return use(conn)
}

// Version asks every server.
func (s *store) Version(ctx context.Context) (string, error) {
	return clusterversion.Ask(ctx, len(s.servers), func(ctx context.Context, i int) (version string, err error) {
		err = visit(ctx, s.setup, s.servers[i].endpoint, func(conn *pgx.Conn) error {
			release, _, _ := strings.Cut(conn.PgConn().ParameterStatus("server_version"), " ") // a packager's text may follow
			version = fmt.Sprint("PostgreSQL ", release)
			return nil
		})
		return version, err
	})
}

// Close ends the housekeeping, and waits for the cancel requests in flight.
func (s *store) Close() error {
	s.leave()
	s.housekeeping.Wait()
	s.cancelling.Lock()
	defer s.cancelling.Unlock()
	return s.claim.release(s.primary())
}

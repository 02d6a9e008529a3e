package redis

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"strings"
	"sync"
	"sync/atomic"

	"golang.org/x/sync/singleflight"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clusterversion"
	"github.com/benchctl/benchctl/plugins/internal/connlimit"
	"github.com/benchctl/benchctl/plugins/internal/sharedconn"
)

// store is a client of a primary and its replicas.
type store struct {
	driver.Incidents
	setup          driver.Setup
	tls            *tls.Config
	user, password string
	copies         int64  // replicas that a write waits for
	owners         string // prefix of the owner keys, which hold the session ID of each ephemeral key
	counters       string // prefix of the sequence counters

	connections sharedconn.Pool[links]
	servers     connlimit.Servers

	version  string
	shared   *link           // connection to the primary, for keep-alives, subscriptions and cleaning
	memory   *memoryBudget   // nil unless an external primary has a known maxmemory
	lifetime context.Context // cancelled when the store is closed
	leave    context.CancelFunc

	replicaLimit memoryLimit // the lowest maxmemory of the replicas when the store was opened

	current atomic.Pointer[string] // the primary's endpoint
	search  singleflight.Group     // deduplicates searches for the next primary

	enabling    sync.Mutex
	notifies    atomic.Bool // keyspace notifications are known to be on
	rootPattern atomic.Bool // the user may subscribe only to the pattern of all keys below the root
}

func newStore(setup driver.Setup) (*store, error) {
	s := &store{setup: setup, copies: copies(setup)}
	s.owners, s.counters = s.private("owner"), s.private("sequence")
	var err error
	if s.tls, err = setup.TLS(); err != nil {
		return nil, err
	}
	s.user, s.password, err = setup.Credentials(name)
	return s, err
}

// private returns the prefix for one kind of the driver's own keys or channels. It is
// below the root, and its colon prevents collisions with workload keys.
func (s *store) private(kind string) string { return s.setup.Root() + "/:" + kind }

// isBookkeeping reports whether a key is one of the driver's own.
func isBookkeeping(key string) bool { return strings.Contains(key, "/:") }

// Open returns once there is a primary. For a deployed cluster, it also waits for the
// replicas that must acknowledge writes. For an external cluster, the replicas are checked
// in Guarantees and not here, so that Clean still works after replicas have failed.
func (redis) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	s, err := newStore(setup)
	if err != nil {
		return nil, err
	}
	if err := setup.Await(ctx, name, "Redis primary", s.open); err != nil {
		return nil, err
	}
	return s, nil
}

func (s *store) open(ctx context.Context) error {
	primary, others, err := s.survey(ctx)
	if err != nil {
		return err
	}
	if !s.setup.External {
		if err := s.checkReplicas(primary.replicas()); err != nil {
			return err
		}
	}
	s.current.Store(&primary.endpoint)
	versions := []string{primary.version}
	for _, replica := range others {
		if replica.err == nil {
			versions = append(versions, replica.version)
		}
	}
	s.version = clusterversion.Join(versions)
	s.replicaLimit, _ = lowestLimit(others)
	if space, err := primary.space(s.replicaLimit); s.setup.External && err == nil && space.Limit > 0 {
		s.memory = &memoryBudget{store: s}
	}
	s.shared, err = s.connect(ctx, primary.endpoint, smallBuffers, func(context.Context, string) string {
		if !s.setup.External {
			s.notifies.Store(false) // a restarted server has forgotten CONFIG SET
		}
		return s.primary()
	})
	if err != nil {
		return err
	}
	s.lifetime, s.leave = context.WithCancel(background)
	s.shared.setContext(s.lifetime)
	return nil
}

// Session opens a session on its own connections, or on shared ones.
func (s *store) Session(ctx context.Context, number int) (driver.Session, error) {
	joined, release, err := s.connections.Join(ctx, s.setup, number, func(index int) (links, error) { return s.openLinks(ctx, index) })
	if err != nil {
		return nil, classify(err)
	}
	opened := &session{store: s, client: joined.client, reader: joined.reader, release: release}
	opened.guard = driver.NewGuard(s.setup.Timeout, func(bool) { opened.active.Load().cut() })
	opened.ephemeral = ephemeral{session: opened, id: newID(), timeout: s.setup.Duration(driver.OptionSessionTimeout)}
	opened.lifetime, opened.leave = context.WithCancel(background)
	return opened, nil
}

// newID returns a unique name.
func newID() string { return rand.Text() }

// Version returns the versions that the servers reported when the store was opened.
func (s *store) Version(context.Context) (string, error) { return s.version, nil }

// Close closes the connections that sessions share.
func (s *store) Close() error {
	s.leave()
	s.shared.Close()
	return nil
}

package nats

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clusterversion"
	"github.com/benchctl/benchctl/plugins/internal/connlimit"
	"github.com/benchctl/benchctl/plugins/internal/sharedconn"
)

// controlTimeout is the timeout of connections that inspect or clean a cluster. It is
// independent of the timeout of measured operations, which may be very short.
const controlTimeout = 3 * time.Second

// These are values of jetstream.APIError.Code, which follow HTTP.
const (
	statusBadRequest  = 400
	statusUnavailable = 503
)

// store holds the client settings for one cluster.
type store struct {
	driver.Incidents
	setup          driver.Setup
	tls            *tls.Config
	user, password string
	connections    sharedconn.Pool[*session]
	servers        connlimit.Servers

	layout  layout   // set by Open
	version string   // set by Open
	created []string // the streams that Open has created on an external cluster

	mu    sync.Mutex
	gauge *session // connection used by ask; nil until it is first needed
	usage usageMeter
}

func newStore(setup driver.Setup) (*store, error) {
	s := &store{setup: setup}
	var err error
	if s.tls, err = setup.TLS(); err != nil {
		return nil, err
	}
	s.user, s.password, err = setup.Credentials(name)
	return s, err
}

// Open creates any missing streams, and returns once every reachable server accepts writes to them.
// For an inspection it only checks the streams and the user's permissions.
func (natsDriver) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	s, err := newStore(setup)
	if err != nil {
		return nil, err
	}
	if err := setup.Await(ctx, name, "NATS server with JetStream", s.checkReady); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

func (s *store) checkReady(ctx context.Context) error {
	servers, endpoints, err := s.reachEach()
	if err != nil {
		return err
	}
	defer closeAll(servers)
	var versions []string
	for _, server := range servers {
		versions = append(versions, "nats-server "+server.conn.ConnectedServerVersion())
	}
	s.version = clusterversion.Join(versions)
	if s.setup.External {
		err = s.adopt(ctx, servers[0])
	} else {
		err = s.provide(ctx, servers[0])
	}
	if err != nil || s.setup.Inspecting {
		return err
	}
	for i, server := range servers {
		err = server.do(ctx, server.takesWrites)
		if errors.Is(err, driver.ErrNoSpace) {
			err = driver.Refused(err)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", endpoints[i], err)
		}
	}
	return nil
}

// provide creates the streams of a cluster that benchctl has deployed. It leaves existing ones as they are,
// because other clients may be using them.
func (s *store) provide(ctx context.Context, server *session) error {
	s.layout = newLayout(s.setup)
	for _, config := range []jetstream.StreamConfig{s.layout.bucket, *s.layout.counters} {
		_, err := server.js.Stream(ctx, config.Name)
		if errors.Is(err, jetstream.ErrStreamNotFound) {
			_, err = server.js.CreateStream(ctx, config)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// adopt uses the streams of an external cluster as they are, and creates the missing ones.
func (s *store) adopt(ctx context.Context, server *session) (err error) {
	if s.layout, err = server.inspect(ctx); err != nil || s.setup.Inspecting {
		return err
	}
	for _, config := range s.layout.missing {
		if !slices.Contains(s.created, config.Name) {
			s.created = append(s.created, config.Name) // record it first, because the response may be lost
		}
		_, err := server.js.CreateStream(ctx, config)
		var rejected *jetstream.APIError
		if errors.As(err, &rejected) && (rejected.Code != statusUnavailable || outOfSpace(err)) && !errors.Is(err, jetstream.ErrStreamNameAlreadyInUse) {
			err = driver.Refused(err)
		}
		if err != nil {
			return fmt.Errorf("create stream %s with %d replicas: %w", config.Name, config.Replicas, err)
		}
	}
	return nil
}

// takesWrites checks that writes reach each stream, by sending a write that the stream
// must reject. The check is needed because a server that has just joined its cluster does
// not yet know where to route writes.
func (s *session) takesWrites(ctx context.Context) error {
	probes := []*nats.Msg{s.store.impossibleWrite()}
	if s.store.layout.counters != nil {
		probes = append(probes, s.store.impossibleCount())
	}
	for _, probe := range probes {
		_, err := s.write(ctx, probe)
		var rejected *jetstream.APIError
		reachedStream := errors.Is(err, errChanged) || (errors.As(err, &rejected) && rejected.Code == statusBadRequest)
		if !reachedStream {
			return err
		}
	}
	return nil
}

// probeKey returns a key that is below the root and is never written. The key cannot
// collide with workload keys, because they contain no equals sign.
func (s *store) probeKey() []byte { return []byte(s.setup.Root() + "/=probe") }

func (s *store) impossibleWrite() *nats.Msg {
	return onRevision(&nats.Msg{Subject: subject(s.probeKey())}, 1<<60)
}

func (s *store) impossibleCount() *nats.Msg {
	return &nats.Msg{Subject: counterSubject(s.probeKey()), Header: nats.Header{increment: {"nothing"}}}
}

// Session opens a session. Sessions are spread round-robin over the servers. A session
// fails over to the next server if its server fails or stops responding.
func (s *store) Session(ctx context.Context, number int) (driver.Session, error) {
	owner, release, err := s.connections.Join(ctx, s.setup, number, func(index int) (*session, error) {
		first := index % len(s.setup.Endpoints)
		return s.session(slices.Concat(s.setup.Endpoints[first:], s.setup.Endpoints[:first]), s.setup.Timeout)
	})
	if err != nil {
		return nil, classify(err)
	}
	return s.sessionOn(owner.js, owner.link, release), nil
}

// session opens a session that owns its connection.
func (s *store) session(servers []string, timeout time.Duration) (*session, error) {
	conn, link, err := s.connect(servers, timeout)
	if err != nil {
		return nil, err
	}
	js, err := jetstream.New(conn, jetstream.WithDefaultTimeout(timeout))
	if err != nil {
		conn.Close()
		return nil, err
	}
	return s.sessionOn(js, link, conn.Close), nil
}

// sessionOn returns a session on an open connection.
func (s *store) sessionOn(js jetstream.JetStream, l *link, release func()) *session {
	opened := &session{
		store: s, conn: js.Conn(), link: l, js: js, release: release,
		guard: driver.NewGuard(l.timeout, l.unblock), consumers: map[string]bool{},
	}
	opened.lifetime, opened.leave = context.WithCancel(context.Background())
	return opened
}

// control opens a connection for requests that are not measured.
func (s *store) control() (*session, error) {
	return s.session(s.setup.Endpoints, max(controlTimeout, s.setup.Timeout))
}

// Version returns the versions that the servers reported when the store was opened.
func (s *store) Version(context.Context) (string, error) { return s.version, nil }

// Close removes any stream that Open created, if nothing was written to it. This is needed
// because Clean is not called for a run that fails before it begins.
func (s *store) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.gauge != nil {
		_ = s.gauge.Close() // Close cannot fail
		s.gauge = nil
	}
	created := s.created
	s.created = nil
	return s.removeUnused(created)
}

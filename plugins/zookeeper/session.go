package zookeeper

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"path"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/benchctl/benchctl/core/driver"
)

// session executes one operation at a time on a [link]. The handles that Share returns use
// the same link.
type session struct {
	*link
	handle bool   // the session does not own the link
	leave  func() // gives up a link of the store's pool; nil otherwise
	guard  *driver.Guard
	queued atomic.Bool     // the operation in flight waits in the client library's queue
	made   map[string]bool // parents known to exist
}

// link is one ZooKeeper session on one connection.
type link struct {
	store  *store
	number int // index among the store's sessions
	hosts  *hostProvider
	synced bool // each read is preceded by a sync

	conn   atomic.Pointer[zk.Conn]
	online atomic.Bool  // a request would be sent now, not queued
	stuck  atomic.Int32 // number of operations that wait in the client library's queue

	granted atomic.Int64 // the session timeout that the server chose, in nanoseconds
	owning  sync.Mutex   // guards `owned` of this link and of the extra sessions
	owned   ephemerals
	extra   []*session // sessions that own the ephemeral znodes that do not fit in this one; appends need mu and owning

	life    context.Context // context of dials and probes; cancelled only after the close request was sent
	release context.CancelFunc

	mu          sync.Mutex
	socket      *connection // the network connection that conn uses
	server      string
	cancelDial  context.CancelFunc
	established chan struct{} // closed when conn first has a session
	changed     chan struct{} // closed when the session connects, or a round of endpoints has failed
	reached     bool
	lost        bool
	closed      bool
	abandoned   bool
	dialed      error // why the last dial failed
	hungUp      bool  // a server closed the connection before the first session was opened
	watches     map[*watch]struct{}
	done        chan struct{}
}

func newSession(s *store, first int) *session {
	opened := &session{made: map[string]bool{}}
	opened.link = &link{
		store: s, number: first, synced: s.setup.Reads == driver.Linearizable,
		watches:     map[*watch]struct{}{},
		owned:       ephemerals{paths: map[string]struct{}{}},
		established: make(chan struct{}), changed: make(chan struct{}), done: make(chan struct{}),
	}
	opened.hosts = &hostProvider{session: opened, next: first % len(s.setup.Endpoints)}
	opened.life, opened.release = context.WithCancel(context.Background())
	opened.guard = driver.NewGuard(s.setup.Timeout, opened.abort)
	return opened
}

// zk returns the client library's connection, which is nil before connect.
func (s *session) zk() *zk.Conn { return s.conn.Load() }

var silent = log.New(io.Discard, "", 0)

// connect starts a connection and waits until it has a session. From then on, the client
// library reconnects automatically.
func (s *session) connect(ctx context.Context) error {
	conn, _, err := zk.Connect(s.store.setup.Endpoints, s.store.setup.Duration(driver.OptionSessionTimeout),
		zk.WithHostProvider(s.hosts), zk.WithDialer(s.dial), zk.WithEventCallback(s.event),
		zk.WithLogger(silent), zk.WithLogInfo(false))
	if err != nil {
		return err
	}
	s.mu.Lock()
	s.conn.Store(conn)
	closed := s.closed
	s.mu.Unlock()
	if closed { // a concurrent Close or Abandon found no connection to close
		conn.Close()
		return net.ErrClosed
	}
	failed := time.NewTicker(pollInterval)
	defer failed.Stop()
	slow := time.NewTicker(diagnoseEvery)
	defer slow.Stop()
	for {
		select {
		case <-s.established:
			if s.store.user == "" {
				return nil
			}
			defer context.AfterFunc(ctx, conn.Close)()
			return classify(conn.AddAuth("digest", []byte(s.store.user+":"+s.store.password)))
		case <-s.done:
			return net.ErrClosed
		case <-ctx.Done():
			return s.noSession()
		case <-slow.C:
			if !s.store.setup.External {
				continue
			}
			if err := s.diagnose(ctx); err != nil && !s.online.Load() {
				return err
			}
		case <-failed.C:
			if err := s.dialError(); driver.IsRefused(err) {
				return err
			}
		}
	}
}

func (s *session) dialError() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.dialed
}

// event handles the client library's connection and watch events.
func (s *session) event(e zk.Event) {
	switch {
	case e.Type == zk.EventSession:
		s.stateChanged(e.State)
	case e.Path != "":
		s.mu.Lock()
		defer s.mu.Unlock()
		for w := range s.watches {
			w.touched(e)
		}
	}
}

func (s *session) stateChanged(state zk.State) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return
	}
	switch state {
	case zk.StateHasSession:
		s.store.servers.Answered(s.server)
		s.online.Store(true)
		s.wakeWaiters()
		if !s.reached {
			s.reached = true
			close(s.established)
		}
		if s.lost {
			s.lost = false
			s.store.Tell(driver.SessionResumed, s.server, "")
		}
	case zk.StateDisconnected:
		s.online.Store(false)
		if s.reached && !s.lost {
			s.lost = true
			s.store.Tell(driver.SessionLost, s.server, "")
		}
	case zk.StateExpired:
		s.store.Tell(driver.SessionExpired, s.server, "the session's ephemeral keys were deleted")
	}
}

// pause waits briefly before a retry.
func (s *session) pause(ctx context.Context) {
	select {
	case <-ctx.Done():
	case <-s.done:
	case <-time.After(pollInterval):
	}
}

// errOffline marks an operation that was never sent.
var errOffline = errors.New("no server accepts the session")

// begin is called before every operation, and [session.end] is called after it.
func (s *session) begin(ctx context.Context) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	ctx = s.guard.Begin(ctx)
	if s.online.Load() {
		return nil
	}
	if s.awaitConnection(ctx) {
		return nil
	}
	over := s.guard.End()
	s.dequeue()
	if over != nil {
		return fmt.Errorf("%w: %w", over, errOffline)
	}
	return driver.Classed(driver.Unavailable, errOffline)
}

func (s *session) end(err error) error {
	over := s.guard.End()
	s.dequeue()
	switch {
	case err == nil:
		return nil
	case over != nil && errors.Is(classify(err), driver.ErrUnavailable):
		return over
	}
	return classify(err)
}

// dequeue records that the operation has left the client library's queue.
func (s *session) dequeue() {
	if s.queued.Swap(false) {
		s.stuck.Add(-1)
	}
}

// Create creates a znode, and its parents if they are missing.
func (s *session) Create(ctx context.Context, key, value []byte) error {
	_, err := s.create(ctx, string(key), value, zk.FlagPersistent)
	return err
}

// CreateSequential creates a persistent sequential znode.
func (s *session) CreateSequential(ctx context.Context, prefix, value []byte) (string, error) {
	return s.create(ctx, string(prefix), value, zk.FlagSequence)
}

func (s *session) create(ctx context.Context, key string, value []byte, flags int32) (string, error) {
	if err := s.begin(ctx); err != nil {
		return "", err
	}
	created, err := s.zk().Create(key, value, flags, s.store.acl)
	if errors.Is(err, zk.ErrNoNode) {
		if err = s.makeParent(path.Dir(key)); err == nil {
			created, err = s.zk().Create(key, value, flags, s.store.acl)
		}
	}
	return created, s.end(err)
}

// Set writes an existing znode, regardless of its version.
func (s *session) Set(ctx context.Context, key, value []byte) error {
	if err := s.begin(ctx); err != nil {
		return err
	}
	_, err := s.zk().Set(string(key), value, -1)
	return s.end(err)
}

// SetAll writes all znodes in one multi request, regardless of their versions.
func (s *session) SetAll(ctx context.Context, keys, values [][]byte) error {
	requests := make([]any, len(keys))
	for i, key := range keys {
		requests[i] = &zk.SetDataRequest{Path: string(key), Data: values[i], Version: -1}
	}
	return s.multi(ctx, requests...)
}

// Get reads a znode from the session's server. It syncs first if the setup asks for
// linearizable reads.
func (s *session) Get(ctx context.Context, key []byte) ([]byte, error) {
	value, _, err := s.GetVersion(ctx, key)
	return value, err
}

// GetVersion returns the znode's value and data version, which starts at 0.
func (s *session) GetVersion(ctx context.Context, key []byte) ([]byte, int64, error) {
	if err := s.begin(ctx); err != nil {
		return nil, 0, err
	}
	var value []byte
	var stat *zk.Stat
	err := s.sync(string(key))
	if err == nil {
		value, stat, err = s.zk().Get(string(key))
	}
	if err := s.end(err); err != nil {
		return nil, 0, err
	}
	return value, int64(stat.Version), nil
}

// sync makes the server catch up with the leader, if the setup asks for linearizable
// reads.
func (s *session) sync(znode string) error {
	if !s.synced {
		return nil
	}
	_, err := s.zk().Sync(znode)
	if err == nil && !s.online.Load() { // the read would be queued
		return zk.ErrConnectionClosed
	}
	return err
}

// CompareAndSet writes a znode if it still has the given data version.
func (s *session) CompareAndSet(ctx context.Context, key, value []byte, version int64) (int64, error) {
	if err := s.begin(ctx); err != nil {
		return 0, err
	}
	stat, err := s.zk().Set(string(key), value, int32(version))
	if err := s.end(err); err != nil {
		return 0, err
	}
	return int64(stat.Version), nil
}

// Delete deletes a znode. It fails with a conflict if the znode has children.
func (s *session) Delete(ctx context.Context, key []byte) error {
	if err := s.begin(ctx); err != nil {
		return err
	}
	znode := string(key)
	err := s.zk().Delete(znode, -1)
	if err == nil {
		s.disown(znode)
	}
	return s.end(err)
}

// Sync returns once the session's server has applied all previously acknowledged writes.
// It sends a transaction that contains only a check. ZooKeeper's own sync is not enough:
// on the leader, it does not wait for writes that a follower has acknowledged.
func (s *session) Sync(ctx context.Context) error {
	if err := s.begin(ctx); err != nil {
		return err
	}
	_, err := s.zk().Multi(&zk.CheckVersionRequest{Path: s.store.setup.Root(), Version: -1})
	if errors.Is(err, zk.ErrNoNode) { // a check that fails is a transaction too
		err = nil
	}
	return s.end(err)
}

// Close ends the session, which deletes its ephemeral keys.
func (s *session) Close() error {
	if s.handle {
		s.guard.Release()
		if s.leave != nil {
			s.leave()
		}
		return nil
	}
	s.mu.Lock()
	closed := s.closed
	s.closed = true
	s.mu.Unlock()
	conn := s.zk()
	if closed {
		return nil
	}
	close(s.done)
	s.guard.Release()
	if conn != nil {
		conn.Close()
	}
	s.disconnect()
	s.endExtra((*session).Close)
	return nil
}

// disconnect aborts any connection attempt. Closing the client library does not abort such
// attempts.
func (s *session) disconnect() {
	s.release()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.socket != nil {
		s.socket.Close()
	}
}

// quotaExceeded is how the client library reports the code QUOTAEXCEEDED of ZooKeeper 3.7, for
// which it has no error value.
const quotaExceeded = "unknown error: -125"

// authenticationRequired is how the client library reports the code SESSIONCLOSEDREQUIRESASLAUTH.
const authenticationRequired = "unknown error: -124"

var errNeedsSASL = errors.New("the server requires SASL, which benchctl does not support, " +
	"or another login (see the options zookeeper.credentials and zookeeper.tls-cert): " +
	"if it accepts only SASL, leave its authentication as it is, and omit --endpoints to measure a cluster that benchctl deploys")

// classify converts an error of the client library to a driver error.
func classify(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, zk.ErrNodeExists):
		return driver.ErrExists
	case errors.Is(err, zk.ErrNoNode):
		return driver.ErrNotFound
	case errors.Is(err, zk.ErrBadVersion), errors.Is(err, zk.ErrNotEmpty):
		return driver.Classed(driver.Conflict, err)
	case errors.Is(err, zk.ErrConnectionClosed), errors.Is(err, zk.ErrNoServer), errors.Is(err, zk.ErrSessionExpired),
		errors.Is(err, zk.ErrClosing), errors.Is(err, zk.ErrSessionMoved):
		return driver.Classed(driver.Unavailable, err)
	case isNetwork(err):
		return driver.Classed(driver.Unavailable, err)
	case err.Error() == authenticationRequired:
		return driver.Classed(driver.Other, errNeedsSASL)
	case err.Error() == quotaExceeded:
		return driver.Classed(driver.Other, fmt.Errorf("%w: a hard quota of ZooKeeper is exceeded", driver.ErrNoSpace))
	}
	return driver.Classed(driver.Other, fmt.Errorf("zookeeper: %w", err))
}

func isNetwork(err error) bool {
	var network net.Error
	return errors.As(err, &network) || errors.Is(err, io.EOF)
}

package etcd

import (
	"context"
	"errors"
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/benchctl/benchctl/core/driver"
)

// lease owns a session's ephemeral keys. It is granted on first use.
type lease struct {
	session *session

	mu            sync.Mutex
	id            clientv3.LeaseID
	stopKeepAlive context.CancelFunc // stops the keep-alives
	keeping       sync.WaitGroup
}

// CreateEphemeral creates a key that is attached to the session's lease.
func (s *session) CreateEphemeral(ctx context.Context, key, value []byte) error {
	id, err := s.lease.acquire(ctx, s)
	if err != nil {
		return err
	}
	return s.create(ctx, key, value, int64(id))
}

// CreateEphemeralSequential creates a sequential key that is attached to the session's
// lease.
func (s *session) CreateEphemeralSequential(ctx context.Context, prefix, value []byte) (string, error) {
	id, err := s.lease.acquire(ctx, s)
	if err != nil {
		return "", err
	}
	return s.createSequential(ctx, prefix, value, int64(id))
}

// leaseSeconds returns the TTL that sessions request.
func leaseSeconds(setup driver.Setup) int64 {
	return ceilSeconds(setup.Duration(driver.OptionSessionTimeout))
}

func ceilSeconds(d time.Duration) int64 { return int64((d + time.Second - 1) / time.Second) }

// acquire returns the lease ID, requesting a lease first if the session has none. It
// sends the request through s, which may be a handle of the session.
func (l *lease) acquire(ctx context.Context, s *session) (clientv3.LeaseID, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.id != 0 {
		return l.id, nil
	}
	request := &pb.LeaseGrantRequest{TTL: leaseSeconds(s.store.setup)}
	if s.store.setup.External { // an interrupted request may still be granted
		request.ID = newLeaseID()
	}
	granted, err := pb.NewLeaseClient(s.client.ActiveConnection()).LeaseGrant(s.begin(ctx), request)
	if err := s.end(err); err != nil {
		s.store.abandoned.add(clientv3.LeaseID(request.ID))
		return 0, err
	}
	id := clientv3.LeaseID(granted.ID)
	lifetime, stopKeepAlive := context.WithCancel(context.Background())
	alive, err := s.client.KeepAlive(lifetime, id)
	if err != nil {
		stopKeepAlive()
		return 0, classify(err)
	}
	l.id, l.stopKeepAlive = id, stopKeepAlive
	l.keeping.Go(func() { l.keep(lifetime, id, alive) })
	return id, nil
}

// keep consumes keep-alive responses until the lease expires. clientv3 also stops renewing
// after one TTL without a response, but the lease may still be alive then, because a new
// leader extends all leases. The lease is therefore treated as expired only when a server
// confirms the expiry.
func (l *lease) keep(ctx context.Context, id clientv3.LeaseID, alive <-chan *clientv3.LeaseKeepAliveResponse) {
	for err := error(nil); err == nil; alive, err = l.session.client.KeepAlive(ctx, id) {
		for range alive {
		}
		if !l.renew(ctx, id) {
			break
		}
	}
	if ctx.Err() != nil {
		return
	}
	l.mu.Lock()
	l.id = 0
	l.mu.Unlock()
	l.session.store.Tell(driver.SessionExpired, l.session.at.String(), "")
}

// renew renews the lease once, at whichever endpoint answers. It returns false if the lease
// has expired or ctx has ended.
func (l *lease) renew(ctx context.Context, id clientv3.LeaseID) bool {
	s := l.session
	for ctx.Err() == nil {
		moves := s.connection.moves.Load()
		attempt, cancel := context.WithTimeout(ctx, s.store.setup.Timeout)
		_, err := s.client.KeepAliveOnce(attempt, id)
		cancel()
		switch {
		case err == nil, errors.Is(err, rpctypes.ErrLeaseNotFound):
			return err == nil
		case errors.Is(err, context.DeadlineExceeded):
			s.connection.move(moves)
		default:
			time.Sleep(driver.ReconnectPause)
		}
	}
	return false
}

// leave stops the keep-alives and returns the lease ID, or 0 if there was no lease.
func (l *lease) leave() clientv3.LeaseID {
	l.mu.Lock()
	id, stopKeepAlive := l.id, l.stopKeepAlive
	l.id = 0
	l.mu.Unlock()
	if id != 0 {
		stopKeepAlive()
		l.keeping.Wait()
	}
	return id
}

// revoke revokes the lease and waits until its keys are deleted.
func (l *lease) revoke() error {
	id := l.leave()
	if id == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), l.session.store.setup.Timeout)
	defer cancel()
	if _, err := l.session.client.Revoke(ctx, id); err != nil && !errors.Is(err, rpctypes.ErrLeaseNotFound) {
		l.session.store.abandoned.add(id)
		return classify(err)
	}
	return nil
}

// current returns the lease ID, or 0 if there is no lease.
func (l *lease) current() clientv3.LeaseID {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.id
}

// newLeaseID returns a random lease ID, which is positive like the IDs that etcd chooses.
func newLeaseID() int64 { return 1 + rand.Int64N(math.MaxInt64) }

// abandonedLeases collects the session leases that may still exist, although no session
// renews them.
type abandonedLeases struct {
	mu  sync.Mutex
	ids []clientv3.LeaseID
}

func (a *abandonedLeases) add(id clientv3.LeaseID) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if id != 0 {
		a.ids = append(a.ids, id)
	}
}

func (a *abandonedLeases) take() []clientv3.LeaseID {
	a.mu.Lock()
	defer a.mu.Unlock()
	ids := a.ids
	a.ids = nil
	return ids
}

// revokeAbandoned revokes the abandoned leases, newest first, for at most one operation
// timeout. Any that remain expire within the session timeout.
func (s *store) revokeAbandoned() {
	ids := s.abandoned.take()
	if len(ids) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), s.setup.Timeout)
	defer cancel()
	client, err := s.connect(ctx, 0)
	if err != nil {
		return
	}
	defer client.Close()
	for _, id := range slices.Backward(ids) {
		if _, err := client.Revoke(ctx, id); err != nil && !errors.Is(err, rpctypes.ErrLeaseNotFound) {
			return
		}
	}
}

package etcd

import (
	"context"
	"errors"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/benchctl/benchctl/core/driver"
)

// lease is what a session's ephemeral keys hang on. A session that has none
// needs no lease.
type lease struct {
	session *session

	mu      sync.Mutex
	id      clientv3.LeaseID
	silence context.CancelFunc // ends the signs of life
	kept    sync.WaitGroup
}

// CreateEphemeral creates a key that vanishes with the session's lease.
func (s *session) CreateEphemeral(ctx context.Context, key, value []byte) error {
	id, err := s.lease.hold(ctx)
	if err != nil {
		return err
	}
	return s.create(ctx, key, value, int64(id))
}

// CreateEphemeralSequential numbers a key that vanishes with the session's lease.
func (s *session) CreateEphemeralSequential(ctx context.Context, prefix, value []byte) (string, error) {
	id, err := s.lease.hold(ctx)
	if err != nil {
		return "", err
	}
	return s.number(ctx, prefix, value, int64(id))
}

// leaseSeconds is the TTL that sessions ask for.
func leaseSeconds(setup driver.Setup) int64 {
	return ceilSeconds(setup.Duration(driver.OptionSessionTimeout))
}

func ceilSeconds(d time.Duration) int64 { return int64((d + time.Second - 1) / time.Second) }

// hold returns the lease, which it takes first if there is none.
func (l *lease) hold(ctx context.Context) (clientv3.LeaseID, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.id != 0 {
		return l.id, nil
	}
	s := l.session
	granted, err := pb.NewLeaseClient(s.client.ActiveConnection()).LeaseGrant(s.begin(ctx), &pb.LeaseGrantRequest{TTL: leaseSeconds(s.store.setup)})
	if err := s.end(err); err != nil {
		return 0, err
	}
	id := clientv3.LeaseID(granted.ID)
	living, silence := context.WithCancel(context.Background())
	alive, err := s.client.KeepAlive(living, id)
	if err != nil {
		silence()
		return 0, classify(err)
	}
	l.id, l.silence = id, silence
	l.kept.Go(func() { l.keep(living, id, alive) })
	return id, nil
}

// keep consumes the keep-alive responses until the lease has expired. clientv3 also gives
// up when it has had no response for the lease's TTL, although a new leader extends all
// leases, so only the server's word counts.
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
		moves := s.line.moves.Load()
		attempt, cancel := context.WithTimeout(ctx, s.store.setup.Timeout)
		_, err := s.client.KeepAliveOnce(attempt, id)
		cancel()
		switch {
		case err == nil, errors.Is(err, rpctypes.ErrLeaseNotFound):
			return err == nil
		case errors.Is(err, context.DeadlineExceeded):
			s.line.move(moves)
		default:
			time.Sleep(driver.ReconnectPause)
		}
	}
	return false
}

// leave ends the signs of life, and returns the lease that they were for, 0 if
// there was none.
func (l *lease) leave() clientv3.LeaseID {
	l.mu.Lock()
	id, silence := l.id, l.silence
	l.id = 0
	l.mu.Unlock()
	if id != 0 {
		silence()
		l.kept.Wait()
	}
	return id
}

// revoke gives the lease back, and waits until its keys are gone.
func (l *lease) revoke() error {
	id := l.leave()
	if id == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), l.session.store.setup.Timeout)
	defer cancel()
	if _, err := l.session.client.Revoke(ctx, id); err != nil && !errors.Is(err, rpctypes.ErrLeaseNotFound) {
		return classify(err)
	}
	return nil
}

// current returns the lease, 0 if there is none.
func (l *lease) current() clientv3.LeaseID {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.id
}

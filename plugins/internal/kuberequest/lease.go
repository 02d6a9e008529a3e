package kuberequest

import (
	"context"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
)

// kube-apiserver's limits on the reuse of a lease.
const (
	maxLeaseKeys = 1000
	maxReuse     = time.Minute
	reuseDivisor = 20 // 5 % of the lifetime
)

// Leases holds the leases that new keys are attached to. They are never renewed.
// The zero value is ready for concurrent use.
type Leases struct {
	mu      sync.Mutex
	current map[time.Duration]*lease // by the keys' lifetime
}

type lease struct {
	id    int64
	until time.Time // a key attached later would expire too early
	keys  int
}

// take returns an existing lease that can hold one more key, or 0 if a new lease is
// needed.
func (l *Leases) take(ttl time.Duration, now time.Time) int64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	current := l.current[ttl]
	if current == nil || current.keys >= maxLeaseKeys || now.After(current.until) {
		return 0
	}
	current.keys++
	return current.id
}

// add records a new lease with its first key.
func (l *Leases) add(ttl time.Duration, id int64, until time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.current == nil {
		l.current = map[time.Duration]*lease{}
	}
	l.current[ttl] = &lease{id: id, until: until, keys: 1}
}

// CreateLeased creates a key that is attached to the current lease. It first requests a
// new lease if the current lease is full or too old. If several sessions need a new lease
// at the same time, each requests its own, so that no session waits for another session's
// unresponsive node.
func (r *Requests) CreateLeased(ctx context.Context, key, value []byte, ttl time.Duration) (int64, error) {
	id, err := r.lease(ctx, key, ttl)
	if err != nil {
		return 0, err
	}
	return r.create(ctx, key, value, id)
}

// UpdateLeased implements driver.LeasedUpdater.
func (r *Requests) UpdateLeased(ctx context.Context, key, value []byte, version int64, ttl time.Duration) (int64, error) {
	id, err := r.lease(ctx, key, ttl)
	if err != nil {
		return 0, err
	}
	r.put.Key = key
	r.put.Value = value
	r.put.Lease = id
	return r.change(ctx, key, version, r.puts)
}

// lease returns a lease for one more key, and requests a new lease if necessary.
func (r *Requests) lease(ctx context.Context, key []byte, ttl time.Duration) (int64, error) {
	now := time.Now()
	id := r.config.Leases.take(ttl, now)
	if id == 0 {
		reuse := min(maxReuse, ttl/reuseDivisor)
		seconds := int64((ttl + reuse + time.Second - 1) / time.Second) // rounded up
		if r.config.LeaseID != nil {
			var err error
			if id, err = r.config.LeaseID(ctx, key); err != nil {
				return 0, err
			}
		}
		granted, err := r.config.Lease.LeaseGrant(r.config.Begin(ctx), &pb.LeaseGrantRequest{TTL: seconds, ID: id})
		if err := r.config.End(err); err != nil {
			return 0, err
		}
		id = granted.ID
		r.config.Leases.add(ttl, id, now.Add(reuse))
	}
	return id, nil
}

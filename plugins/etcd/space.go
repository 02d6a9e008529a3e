package etcd

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/benchctl/benchctl/core/driver"
)

const (
	// memberTimeout limits a request to a single member.
	memberTimeout = 3 * time.Second
	// stragglerWait is how long Space waits for more responses after the first response.
	// It is short because the database keeps growing while Space waits for an unresponsive
	// member.
	stragglerWait = 250 * time.Millisecond
)

// connectTo opens a connection to one endpoint, without failover.
func (s *store) connectTo(ctx context.Context, endpoint string) (*clientv3.Client, error) {
	alone := &store{setup: s.setup, endpoints: []string{endpoint}, tls: s.tls, user: s.user, password: s.password}
	alone.setup.Timeout = memberTimeout
	return alone.connect(ctx, 0)
}

// Space returns the database size and quota of the endpoint with the least free space,
// because one member over its quota stops writes in the whole cluster. It skips endpoints
// that do not respond, and fails only if no endpoint responds.
func (s *store) Space(ctx context.Context) (driver.Space, error) {
	ctx, cancel := context.WithTimeout(ctx, memberTimeout)
	defer cancel()
	type reading struct {
		driver.Space
		err error
	}
	readings := make(chan reading, len(s.gauges))
	for i := range s.gauges {
		go func() {
			space, err := s.gauges[i].read(ctx, s, s.endpoints[i])
			readings <- reading{space, err}
		}()
	}
	var (
		fullest *driver.Space
		failure error
		enough  <-chan time.Time
	)
	for pending := len(s.gauges); pending > 0; pending-- {
		select {
		case <-enough:
			pending = 0
		case r := <-readings:
			switch {
			case r.err != nil:
				failure = r.err
			case fullest == nil:
				fullest, enough = &r.Space, time.After(stragglerWait)
			case fuller(r.Space, *fullest):
				fullest = &r.Space
			}
		}
	}
	if fullest == nil {
		return driver.Space{}, fmt.Errorf("get the database size: %w", failure)
	}
	fullest.Setting = "quota-backend-bytes"
	fullest.Reclaim = "etcd keeps deleted keys until `etcdctl compact REVISION` and `etcdctl defrag --cluster`"
	return *fullest, nil
}

// fuller reports whether a has less free space than b.
func fuller(a, b driver.Space) bool {
	return a.Limit > 0 && (b.Limit == 0 || a.Limit-a.Used < b.Limit-b.Used)
}

// gauge reads one member's database size over a persistent connection.
type gauge struct {
	mu     sync.Mutex
	client *clientv3.Client
	quota  int64 // from the member's metrics; 0: not read yet
}

// read returns the size of the database file including free pages, which is the size that
// etcd compares with the quota.
func (g *gauge) read(ctx context.Context, s *store, endpoint string) (driver.Space, error) {
	if !g.mu.TryLock() {
		return driver.Space{}, errors.New("the previous status request to the member is still pending")
	}
	defer g.mu.Unlock()
	if err := ctx.Err(); err != nil { // Space has returned, and the store may be closed
		return driver.Space{}, err
	}
	if g.client == nil {
		client, err := s.connectTo(ctx, endpoint)
		if err != nil {
			return driver.Space{}, simplify(err)
		}
		g.client = client
	}
	status, err := pb.NewMaintenanceClient(g.client.ActiveConnection()).Status(ctx, &pb.StatusRequest{})
	switch {
	case needsUser(err): // some etcd versions allow Status only for the root user
		published, err := s.metrics(ctx, endpoint)
		return driver.Space{Used: int64(published.size), Limit: max(0, int64(published.quota))}, err
	case err != nil:
		return driver.Space{}, simplify(err)
	case status.DbSizeQuota != 0: // a negative quota means that there is none
		return driver.Space{Used: status.DbSize, Limit: max(0, status.DbSizeQuota)}, nil
	case g.quota == 0: // Status includes the quota only since etcd 3.6
		published, err := s.metrics(ctx, endpoint)
		if err != nil {
			return driver.Space{}, fmt.Errorf("read the quota from /metrics: %w", err)
		}
		g.quota = int64(published.quota)
	}
	return driver.Space{Used: status.DbSize, Limit: max(0, g.quota)}, nil
}

func (g *gauge) close() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.client != nil {
		_ = g.client.Close() // the error only reports that the client is closed
		g.client = nil
	}
}

package etcd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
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
	// assumedFree is the free space that ranks a member with an unknown quota. It exceeds
	// what a run may write without a limit, so such a member never hides one that the run
	// could fill.
	assumedFree = 32 << 20
)

// connectTo opens a connection to one endpoint, without failover.
func (s *store) connectTo(ctx context.Context, endpoint string) (*clientv3.Client, error) {
	alone := &store{setup: s.setup, endpoints: []string{endpoint}, tls: s.tls, user: s.user, password: s.password}
	alone.setup.Timeout = memberTimeout
	return alone.connect(ctx, 0)
}

// Space returns the database size and quota of the endpoint with the least free space,
// because one member over its quota stops writes in the whole cluster. It skips endpoints
// that do not respond, and fails only if no endpoint responds. The first call waits for all
// endpoints, so that a run does not start with the quota of the fastest.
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
	first := !s.polled.Swap(true)
	for pending := len(s.gauges); pending > 0; pending-- {
		select {
		case <-enough:
			pending = 0
		case r := <-readings:
			switch {
			case r.err != nil:
				failure = r.err
			case fullest == nil && !first:
				fullest, enough = &r.Space, time.After(stragglerWait)
			case fullest == nil || isFuller(r.Space, *fullest):
				fullest = &r.Space
			}
		}
	}
	if fullest == nil {
		return driver.Space{}, fmt.Errorf("get the database size: %w", failure)
	}
	fullest.Setting = "quota-backend-bytes"
	fullest.Reclaim = "etcd keeps deleted keys until `etcdctl compact REVISION`, which cancels other clients' watches that are behind REVISION, " +
		"and `etcdctl defrag`, which blocks the member while it runs"
	fullest.Recover = "the cluster rejects all writes until `etcdctl alarm disarm`: " +
		"run that once the database is below its quota, and only if `etcdctl alarm list` shows nothing but NOSPACE"
	return *fullest, nil
}

// isFuller reports whether a has less free space than b. If both have the same, the larger database is fuller.
func isFuller(a, b driver.Space) bool {
	return cmp.Or(cmp.Compare(free(b), free(a)), cmp.Compare(a.Used, b.Used)) > 0
}

// free returns the free space by which members are ranked.
func free(s driver.Space) int64 {
	switch {
	case s.Unlimited:
		return math.MaxInt64
	case s.Limit == 0:
		return assumedFree
	}
	return s.Limit - s.Used
}

// WriteCost allows for the partly filled pages of etcd's database, for a key's tombstone, and
// for the pages that a commit copies, which hold up to four neighbouring values.
func (*store) WriteCost() driver.WriteCost {
	return driver.WriteCost{Copies: 2.5, Overhead: 256, History: true, Recent: 4, RecentCopies: 2}
}

// gauge reads one member's database size over a persistent connection.
type gauge struct {
	mu     sync.Mutex
	client *clientv3.Client
	// The result of reading the quota from /metrics. It is read only once, because a port
	// without metrics may let each request time out.
	quota    int64
	quotaErr error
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
		page, err := g.metrics(ctx, s, endpoint)
		if err != nil {
			return driver.Space{}, fmt.Errorf("the user is not permitted to ask for the status, and %w", err)
		}
		return page.space()
	case err != nil:
		return driver.Space{}, simplify(err)
	case status.DbSize <= 0:
		return driver.Space{}, errors.New("the status has no database size")
	case status.DbSizeQuota != 0: // since etcd 3.6
		return spaceOf(status.DbSize, status.DbSizeQuota, nil), nil
	case g.quota == 0 && g.quotaErr == nil:
		var page metrics
		page, g.quotaErr = g.metrics(ctx, s, endpoint)
		if g.quotaErr == nil {
			g.quota, g.quotaErr = page.bytes(quotaMetric)
		}
	}
	space := spaceOf(status.DbSize, g.quota, g.quotaErr)
	if errors.Is(ctx.Err(), context.Canceled) { // Space has returned, which is no verdict on /metrics
		g.quotaErr = nil
	}
	return space, nil
}

// metrics fetches an endpoint's metrics, and rejects those of another cluster, to which a
// reverse proxy may route HTTP requests.
func (g *gauge) metrics(ctx context.Context, s *store, endpoint string) (metrics, error) {
	page, err := s.metrics(ctx, endpoint)
	if err != nil {
		return "", err
	}
	id, labelErr := page.label("server_id")
	members, listErr := listMembers(ctx, g.client)
	if labelErr == nil && listErr == nil && !slices.ContainsFunc(members, func(m *pb.Member) bool { return memberID(m) == id }) {
		return "", errOtherMetrics
	}
	return page, nil
}

var errOtherMetrics = errors.New("/metrics belongs to another etcd cluster")

const quotaMetric = "etcd_server_quota_backend_bytes"

// space returns the database size and the quota that a member publishes.
func (m metrics) space() (driver.Space, error) {
	size, err := m.bytes("etcd_mvcc_db_total_size_in_bytes")
	if err != nil {
		return driver.Space{}, err
	}
	if size < 0 {
		return driver.Space{}, errors.New("/metrics has a negative database size")
	}
	quota, err := m.bytes(quotaMetric)
	return spaceOf(size, quota, err), nil
}

// spaceOf interprets the result of reading a quota. A negative quota means that there is none.
func spaceOf(size, quota int64, err error) driver.Space {
	if err != nil {
		return driver.Space{Used: size, Unknown: "etcd before 3.6 publishes its quota only as a metric; " + err.Error()}
	}
	return driver.Space{Used: size, Limit: max(0, quota), Unlimited: quota < 0}
}

func (g *gauge) close() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.client != nil {
		_ = g.client.Close() // the error only reports that the client is closed
		g.client = nil
	}
}

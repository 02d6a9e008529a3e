package zookeeper

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clustertls"
	"github.com/benchctl/benchctl/plugins/internal/clusterversion"
	"github.com/benchctl/benchctl/plugins/internal/connlimit"
	"github.com/benchctl/benchctl/plugins/internal/sharedconn"
)

const pollInterval = 50 * time.Millisecond

// store holds the client settings for one ensemble.
type store struct {
	driver.Incidents
	setup          driver.Setup
	tls            *tls.Config
	user, password string
	acl            []zk.ACL // ACL of the znodes that sessions create
	adminPort      int
	connections    sharedconn.Pool[*session]
	servers        connlimit.Servers
	silent         sync.Map // the set of endpoints that sessions skip: see suspect
	// transactionLimit is the maximum total size of the paths in one transaction, in
	// bytes.
	transactionLimit int
	heap             serverHeap
	keeper           atomic.Pointer[bool] // see isKeeper
	sizeKnown        atomic.Bool          // the data size has been read at least once
	sizeSource       atomic.Uint32        // index of the endpoint that reports the data size, modulo their number
}

// newStore returns a store without connecting to the ensemble.
func newStore(setup driver.Setup) (*store, error) {
	s := &store{setup: setup, acl: zk.WorldACL(zk.PermAll), adminPort: adminPort}
	s.transactionLimit = min(largestValue(setup), defaultMaxRequest-requestOverhead)
	var err error
	if s.tls, err = clustertls.Client(setup); err != nil {
		return nil, err
	}
	if s.user, s.password, err = setup.Credentials(name); err != nil {
		return nil, err
	}
	if s.user != "" {
		s.acl = zk.AuthACL(zk.PermAll)
	}
	return s, nil
}

// Open returns once the ensemble accepts writes.
func (zookeeper) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	s, err := newStore(setup)
	if err != nil {
		return nil, err
	}
	if err := setup.Await(ctx, name, "ZooKeeper server", s.CheckAccess); err != nil {
		return nil, err
	}
	return s, nil
}

// Session opens a session. Sessions are spread round-robin over the servers, and fail over
// to the next server. If they share connections, each is a handle on a session of the pool.
func (s *store) Session(ctx context.Context, thread int) (driver.Session, error) {
	if s.setup.Int(driver.OptionConnections) == 0 {
		return s.session(ctx, thread)
	}
	owner, leave, err := s.connections.Join(ctx, s.setup, thread, func(index int) (*session, error) { return s.session(ctx, index) })
	if err != nil {
		return nil, err
	}
	handle := owner.newHandle()
	handle.leave = leave
	return handle, nil
}

func (s *store) session(ctx context.Context, first int) (*session, error) {
	opened := newSession(s, first)
	if err := opened.connect(ctx); err != nil {
		opened.Close()
		return nil, err
	}
	return opened, nil
}

// explainTLS marks a TLS error with driver.Refused and names the relevant options. It
// returns other errors unchanged.
func explainTLS(err error) error {
	if err != nil && (strings.Contains(err.Error(), "tls: ") || strings.Contains(err.Error(), "x509: ")) {
		text, _, _ := strings.Cut(err.Error(), " (possibly because of ") // the rest adds no information
		return driver.Refused(fmt.Errorf("%s: %s", text, clustertls.Advice(name, text)))
	}
	return err
}

// Version returns the product name and the versions of the servers that respond to srvr.
func (s *store) Version(ctx context.Context) (string, error) {
	version, err := clusterversion.Ask(ctx, len(s.setup.Endpoints), s.memberVersion)
	if err != nil && !s.setup.External { // an external ensemble may have disabled four-letter commands
		return "", fmt.Errorf("get the server version: %w", err)
	}
	return version, nil
}

func (s *store) memberVersion(ctx context.Context, index int) (string, error) {
	endpoint := s.setup.Endpoints[index]
	if _, silent := s.silent.Load(endpoint); silent {
		return "", fmt.Errorf("%s is not ready", endpoint)
	}
	ctx, cancel := context.WithTimeout(ctx, driver.AskWithin/time.Duration(len(s.setup.Endpoints)))
	defer cancel()
	resp, err := s.ask(ctx, endpoint, "srvr")
	first, _, _ := strings.Cut(resp, "\n")
	product, version, found := strings.Cut(first, " version: ")
	if !found {
		return "", cmp.Or(err, fmt.Errorf("unexpected response to srvr: %.60q", first))
	}
	version, _, _ = strings.Cut(version, ",")
	version, _, _ = strings.Cut(version, "-")
	return strings.Replace(product, "Zookeeper", "ZooKeeper", 1) + " " + strings.TrimPrefix(version, "v"), nil
}

// Close does nothing, because the sessions own all connections.
func (s *store) Close() error { return nil }

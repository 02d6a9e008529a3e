package etcd

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/benchctl/benchctl/core/driver"
)

// connecting replaces gRPC's exponential backoff with the pause that all drivers use.
var connecting = grpc.ConnectParams{
	Backoff:           backoff.Config{BaseDelay: driver.ReconnectPause, Multiplier: 1, MaxDelay: driver.ReconnectPause},
	MinConnectTimeout: 2 * time.Second,
}

// store is a cluster.
type store struct {
	driver.Incidents
	setup          driver.Setup
	endpoints      []string // with their scheme
	tls            *tls.Config
	user, password string
	shared         []line  // by all sessions; none: each has its own
	gauges         []gauge // one for each endpoint
}

// newStore is not connected yet.
func newStore(setup driver.Setup) (*store, error) {
	s := &store{setup: setup, shared: make([]line, setup.Int(optionConnections)), gauges: make([]gauge, len(setup.Endpoints))}
	var err error
	if s.tls, err = setup.TLS(); err != nil {
		return nil, err
	}
	if s.user, s.password, err = setup.Credentials(name); err != nil {
		return nil, err
	}
	for _, endpoint := range setup.Endpoints {
		s.endpoints = append(s.endpoints, s.url(endpoint))
	}
	return s, nil
}

// Open returns once the cluster has a leader.
func (etcd) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	s, err := newStore(setup)
	if err != nil {
		return nil, err
	}
	try := -1
	err = setup.Await(ctx, name, "etcd server", func(ctx context.Context) error {
		try++
		return s.knock(ctx, try)
	})
	if err != nil {
		return nil, err
	}
	return s, nil
}

// url adds the scheme, which endpoints may leave out.
func (s *store) url(endpoint string) string {
	switch {
	case strings.Contains(endpoint, "://"):
		return endpoint
	case s.tls != nil:
		return "https://" + endpoint
	}
	return "http://" + endpoint
}

// probeKey is a key below the root that is never written.
func (s *store) probeKey() []byte { return []byte(s.setup.Root() + "/open") }

// knock asks one endpoint for its leader, and whether we may write. It comes
// without credentials first: with them the client library says only that time
// was up, whatever the reason is.
func (s *store) knock(ctx context.Context, index int) error {
	stranger, err := s.dial(ctx, index, "", "")
	if err != nil {
		return plain(err)
	}
	defer stranger.Close()
	answer, err := pb.NewMaintenanceClient(stranger.ActiveConnection()).Status(ctx, &pb.StatusRequest{})
	switch {
	case needsUser(err):
	case err != nil:
		return s.diagnose(ctx, index, err)
	case answer.Leader == 0:
		return errors.New("it knows no leader")
	}
	client, err := s.connect(ctx, index)
	if err != nil {
		return plain(err)
	}
	defer client.Close()
	if _, err := pb.NewKVClient(client.ActiveConnection()).Txn(ctx, s.writesNothing()); err != nil {
		return s.explain(err)
	}
	return nil
}

// writesNothing is a request that writes if a condition holds which never does.
// The server answers it only to a user who may read and write.
func (s *store) writesNothing() *pb.TxnRequest {
	key := s.probeKey()
	return &pb.TxnRequest{
		Compare: []*pb.Compare{{
			Key: key, Target: pb.Compare_CREATE, Result: pb.Compare_LESS, TargetUnion: &pb.Compare_CreateRevision{},
		}},
		Success: []*pb.RequestOp{{Request: &pb.RequestOp_RequestPut{RequestPut: &pb.PutRequest{Key: key}}}},
	}
}

// window is the HTTP/2 flow-control window of a connection. With one that is
// set, the client does not measure the connection with a ping for every answer.
const window = 1 << 20

// pickFirst keeps a client to one connection, where clientv3's own balancer has
// one to each endpoint: serializable reads that go from one node to the next
// could go back in time.
const pickFirst = `{"loadBalancingPolicy": "pick_first"}`

// connect opens a connection, as the user if there is one, to the first endpoint
// that serves, beginning at an index.
func (s *store) connect(ctx context.Context, index int) (*clientv3.Client, error) {
	return s.dial(ctx, index, s.user, s.password)
}

func (s *store) dial(ctx context.Context, index int, user, password string, more ...grpc.DialOption) (*clientv3.Client, error) {
	client, err := clientv3.New(clientv3.Config{
		Endpoints: s.from(index),
		TLS:       s.tls,
		Username:  user,
		Password:  password,
		Logger:    zap.NewNop(),
		// A session's life does not end with the call that opens it.
		Context:     context.WithoutCancel(ctx),
		DialTimeout: s.setup.Timeout,
		DialOptions: append([]grpc.DialOption{
			grpc.WithConnectParams(connecting),
			grpc.WithNoProxy(), // the load goes straight to the servers
			grpc.WithDisableServiceConfig(), grpc.WithDefaultServiceConfig(pickFirst),
			// clientv3 raises gRPC's limit of 4 MiB only for its own calls.
			grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(math.MaxInt32)),
			grpc.WithInitialWindowSize(window), grpc.WithInitialConnWindowSize(window),
		}, more...),
	})
	if err != nil && ctx.Err() == nil && status.Code(err) == codes.DeadlineExceeded {
		err = fmt.Errorf("no answer within %v", s.setup.Timeout)
	}
	return client, err
}

// from returns the endpoints, beginning with the one at an index modulo their
// number.
func (s *store) from(index int) []string {
	first := index % len(s.endpoints)
	return slices.Concat(s.endpoints[first:], s.endpoints[:first])
}

// Session connects to one endpoint: connections go to them in turn, and to the
// next one that serves when theirs is lost.
func (s *store) Session(ctx context.Context, thread int) (driver.Session, error) {
	l, index := s.line(thread)
	if err := l.join(ctx, s, index); err != nil {
		return nil, err
	}
	return newSession(s, l), nil
}

// Version asks the servers for their version.
func (s *store) Version(ctx context.Context) (string, error) {
	client, err := s.connect(ctx, 0)
	if err != nil {
		return "", plain(err)
	}
	defer client.Close()
	answer, err := pb.NewMaintenanceClient(client.ActiveConnection()).Status(ctx, &pb.StatusRequest{})
	if needsUser(err) { // some versions answer Status only to root
		published, err := s.metrics(ctx, s.endpoints[0])
		if err != nil {
			return "etcd", nil //nolint:nilerr // a run does not need the version
		}
		return "etcd " + published.version.String(), nil
	}
	if err != nil {
		return "", plain(err)
	}
	return "etcd " + answer.Version, nil
}

// Close closes the connections of Space. The others belong to the sessions.
func (s *store) Close() error {
	for i := range s.gauges {
		s.gauges[i].close()
	}
	return nil
}

package etcd

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clustertls"
	"github.com/benchctl/benchctl/plugins/internal/clusterversion"
	"github.com/benchctl/benchctl/plugins/internal/kuberequest"
	"github.com/benchctl/benchctl/plugins/internal/sharedconn"
)

// store holds the client settings for one cluster.
type store struct {
	driver.Incidents
	setup          driver.Setup
	endpoints      []string // URLs including the scheme
	tls            *tls.Config
	user, password string
	connections    sharedconn.Pool[*connection]
	gauges         []gauge     // one for each endpoint
	polled         atomic.Bool // Space has been called
	leases         kuberequest.Leases
	abandoned      abandonedLeases
}

// newStore returns a store without connecting to the cluster.
func newStore(setup driver.Setup) (*store, error) {
	s := &store{setup: setup, gauges: make([]gauge, len(setup.Endpoints))}
	var err error
	if s.tls, err = clustertls.Client(setup); err != nil {
		return nil, err
	}
	if s.user, s.password, err = setup.Credentials(name); err != nil {
		return nil, err
	}
	for _, endpoint := range setup.Endpoints {
		s.endpoints = append(s.endpoints, kuberequest.URL(endpoint, s.tls))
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
		return s.checkReady(ctx, try)
	})
	if err != nil {
		return nil, err
	}
	return s, nil
}

// probeKey returns a key that is below the root and is never written.
func (s *store) probeKey() []byte { return []byte(s.setup.Root() + "/open") }

// checkReady checks that one endpoint has a leader and permits writes. It connects without
// credentials first, because with credentials clientv3 reports every connection failure as
// a timeout.
func (s *store) checkReady(ctx context.Context, index int) error {
	anonymous, err := s.dial(ctx, index, "", "")
	if err != nil {
		return simplify(err)
	}
	defer anonymous.Close()
	resp, err := pb.NewMaintenanceClient(anonymous.ActiveConnection()).Status(ctx, &pb.StatusRequest{})
	switch {
	case needsUser(err):
	case err != nil:
		return s.diagnose(ctx, index, err)
	case resp.Leader == 0 && resp.GetHeader().GetMemberId() == 0: // a member has an ID even without a leader
		return driver.Refused(describeEmulation(ctx, anonymous.ActiveConnection()))
	case resp.Leader == 0:
		return errors.New("the member has no leader")
	}
	client, err := s.connect(ctx, index)
	if err != nil {
		return simplify(err)
	}
	defer client.Close()
	_, err = pb.NewKVClient(client.ActiveConnection()).Txn(ctx, s.noopWrite())
	if err == nil || (s.setup.External && errors.Is(rpctypes.Error(err), rpctypes.ErrNoSpace)) { // see CheckAccess
		return nil
	}
	return s.explain(err)
}

// describeEmulation returns the error for a server that offers etcd's API but is not a Raft member.
func describeEmulation(ctx context.Context, conn *grpc.ClientConn) error {
	list, err := pb.NewClusterClient(conn).MemberList(ctx, &pb.MemberListRequest{})
	if err == nil && len(list.Members) == 1 && list.Members[0].Name == "kine" {
		return errors.New("the server is kine, not etcd: use --store kine")
	}
	return errors.New("the server has no member ID, so it only emulates etcd: if it is kine, use --store kine")
}

// noopWrite returns a conditional write whose condition is never true. It changes nothing,
// but succeeds only for a user with read and write permission.
func (s *store) noopWrite() *pb.TxnRequest {
	key := s.probeKey()
	return &pb.TxnRequest{
		Compare: []*pb.Compare{{
			Key: key, Target: pb.Compare_CREATE, Result: pb.Compare_LESS, TargetUnion: &pb.Compare_CreateRevision{},
		}},
		Success: []*pb.RequestOp{{Request: &pb.RequestOp_RequestPut{RequestPut: &pb.PutRequest{Key: key}}}},
	}
}

// connect connects to the first available endpoint, starting at index. It authenticates if
// a user is configured.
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
		// The client must outlive the context of the call that opens it.
		Context:     context.WithoutCancel(ctx),
		DialTimeout: s.setup.Timeout,
		DialOptions: append(kuberequest.DialOptions(s.tls), more...),
	})
	if err != nil && ctx.Err() == nil && status.Code(err) == codes.DeadlineExceeded {
		err = fmt.Errorf("no answer within %v", s.setup.Timeout)
	}
	return client, err
}

// from returns the endpoints, rotated to start at index.
func (s *store) from(index int) []string {
	first := index % len(s.endpoints)
	return slices.Concat(s.endpoints[first:], s.endpoints[:first])
}

// Session opens a session. Connections are spread round-robin over the endpoints, and fail
// over to the next available endpoint.
func (s *store) Session(ctx context.Context, thread int) (driver.Session, error) {
	c, release, err := s.connections.Join(ctx, s.setup, thread, func(index int) (*connection, error) { return s.newConnection(ctx, index) })
	if err != nil {
		return nil, err
	}
	opened := newSession(s, c)
	opened.release = release
	return opened, nil
}

// Version returns the versions of the members at the endpoints.
func (s *store) Version(ctx context.Context) (string, error) {
	version, err := clusterversion.Ask(ctx, len(s.endpoints), s.memberVersion)
	return cmp.Or(version, "etcd"), err // a run does not need the version
}

// memberVersion returns the version at one endpoint, or "" if the user may not read it.
func (s *store) memberVersion(ctx context.Context, index int) (string, error) {
	client, err := s.connectTo(ctx, s.endpoints[index])
	if err != nil {
		return "", simplify(err)
	}
	defer client.Close()
	resp, err := pb.NewMaintenanceClient(client.ActiveConnection()).Status(ctx, &pb.StatusRequest{})
	if needsUser(err) { // some etcd versions allow Status only for the root user
		if published, err := s.metrics(ctx, s.endpoints[index]); err == nil {
			if version, err := published.version(); err == nil {
				return "etcd " + version.String(), nil
			}
		}
		return "", nil
	}
	if err != nil {
		return "", simplify(err)
	}
	return "etcd " + resp.Version, nil
}

// Close closes the connections that Space opened. Sessions close their own. On an external
// cluster it also revokes the leases that sessions left behind.
func (s *store) Close() error {
	for i := range s.gauges {
		s.gauges[i].close()
	}
	if s.setup.External {
		s.revokeAbandoned()
	}
	return nil
}

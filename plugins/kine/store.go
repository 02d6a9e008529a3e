package kine

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/status"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clustertls"
	"github.com/benchctl/benchctl/plugins/internal/clusterversion"
	"github.com/benchctl/benchctl/plugins/internal/kuberequest"
	"github.com/benchctl/benchctl/plugins/internal/sharedconn"
)

// store holds the client settings for the kine servers of one database.
type store struct {
	driver.Incidents
	setup       driver.Setup
	endpoints   []string // URLs including the scheme
	tls         *tls.Config
	leases      kuberequest.Leases
	connections sharedconn.Pool[*session]

	mu        sync.Mutex
	inspector *clientv3.Client // see inspection
}

// Open returns once a server can read from its database.
func (kine) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	config, err := setup.TLS()
	if err != nil {
		return nil, err
	}
	s := &store{setup: setup, tls: config}
	for _, endpoint := range setup.Endpoints {
		s.endpoints = append(s.endpoints, kuberequest.URL(endpoint, config))
	}
	if err := setup.Await(ctx, name, "kine server", s.checkReady); err != nil {
		return nil, err
	}
	return s, nil
}

func (s *store) checkReady(ctx context.Context) error {
	client, err := s.dial(ctx, 0)
	if err != nil {
		return err
	}
	defer client.Close()
	if _, err = pb.NewKVClient(client.ActiveConnection()).Range(ctx, s.probe()); err == nil {
		return nil
	}
	text := status.Convert(err).Message()
	if strings.Contains(text, "x509:") || strings.Contains(text, "tls: ") {
		return driver.Refused(fmt.Errorf("%s: %s", text, clustertls.Advice(name, text)))
	}
	return errors.New(text)
}

// probe returns a read of a key that is never written. The response has the current
// revision.
func (s *store) probe() *pb.RangeRequest {
	return &pb.RangeRequest{Key: []byte(s.setup.Root() + "/open")}
}

// dial connects to the first available endpoint, starting at index.
func (s *store) dial(ctx context.Context, index int) (*clientv3.Client, error) {
	first := index % len(s.endpoints)
	return clientv3.New(clientv3.Config{
		Endpoints:   slices.Concat(s.endpoints[first:], s.endpoints[:first]),
		TLS:         s.tls,
		Logger:      zap.NewNop(),
		Context:     context.WithoutCancel(ctx), // the client outlives the call that opens it
		DialOptions: append(kuberequest.DialOptions(s.tls), grpc.WithContextDialer(kuberequest.DialSocket)),
	})
}

// Session returns a handle on a session of the pool, which owns the connection.
func (s *store) Session(ctx context.Context, number int) (driver.Session, error) {
	owner, release, err := s.connections.Join(ctx, s.setup, number, func(index int) (*session, error) { return s.open(ctx, index) })
	if err != nil {
		return nil, err
	}
	return s.newHandle(owner.lifetime, owner.client, release), nil
}

// Version returns the version and backend of a deployed server. An existing server reports
// only the etcd version that it emulates.
func (s *store) Version(ctx context.Context) (string, error) {
	if !s.setup.External {
		version, err := deployedVersion(ctx, s.setup)
		if s.setup.Option(optionBackend) == backendPostgres {
			return "kine " + version + " on PostgreSQL", err
		}
		return "kine " + version + " on SQLite", err
	}
	return clusterversion.Ask(ctx, len(s.endpoints), s.emulatedVersion)
}

func (s *store) emulatedVersion(ctx context.Context, index int) (string, error) {
	client, err := s.dial(ctx, index)
	if err != nil {
		return "", err
	}
	defer client.Close()
	resp, err := pb.NewMaintenanceClient(client.ActiveConnection()).Status(ctx, &pb.StatusRequest{})
	if err != nil {
		return "", classify(err)
	}
	return "kine, emulating etcd " + resp.Version, nil
}

// Close closes the connection for inspections. Sessions close their own.
func (s *store) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.inspector != nil {
		_ = s.inspector.Close() // the error only reports that the client is closed
		s.inspector = nil
	}
	return nil
}

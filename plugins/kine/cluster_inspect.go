package kine

import (
	"context"
	"errors"
	"fmt"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/kuberequest"
)

// healthKey is a key that every kine server creates when it starts.
const healthKey = "/registry/health"

// The bounds of a scan. kine has no open-ended range with a limit, and PostgreSQL accepts
// only UTF-8 without NUL.
const firstKey, endOfKeys = "\x01", "\U0010FFFF"

// inspection returns the connection for Space and the other inspections.
func (s *store) inspection(ctx context.Context) (*grpc.ClientConn, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.inspector == nil {
		client, err := s.dial(ctx, 0)
		if err != nil {
			return nil, err
		}
		s.inspector = client
	}
	return s.inspector.ActiveConnection(), nil
}

// Members always fails. Every kine server lists only itself, however many servers share the
// database and the endpoint.
func (*store) Members(context.Context) ([]driver.Member, error) {
	return nil, errors.New("kine does not report how many servers share its database")
}

// HoldsOtherData looks for the keys of other clients. kine stores no leases.
func (s *store) HoldsOtherData(ctx context.Context) (bool, error) {
	conn, err := s.inspection(ctx)
	if err != nil {
		return false, err
	}
	other, err := holdsOtherKeys(ctx, pb.NewKVClient(conn), s.setup)
	if err != nil {
		return false, fmt.Errorf("list all keys: %w", err)
	}
	return other, nil
}

func holdsOtherKeys(ctx context.Context, kv pb.KVClient, setup driver.Setup) (bool, error) {
	other, err := kuberequest.Scan{
		KV: kv, Setup: setup, First: firstKey, End: endOfKeys,
		Own: []string{healthKey, kuberequest.CompactKey, setup.Root() + compactionDirectory + "/"},
	}.FindsOtherKeys(ctx)
	if err != nil || other {
		return other, err
	}
	scanned, err := kv.Range(ctx, &pb.RangeRequest{Key: []byte(firstKey), RangeEnd: []byte(endOfKeys), CountOnly: true})
	if err != nil {
		return false, err
	}
	if scanned.Count == 0 { // the range includes healthKey
		return false, errors.New("the server lists keys only by prefix")
	}
	all, err := kv.Range(ctx, &pb.RangeRequest{Key: []byte{0}, RangeEnd: []byte{0}, CountOnly: true, Revision: scanned.GetHeader().GetRevision()})
	return all.GetCount() > scanned.Count, err
}

func (s *store) status(ctx context.Context) (*pb.StatusResponse, error) {
	conn, err := s.inspection(ctx)
	if err != nil {
		return nil, err
	}
	return pb.NewMaintenanceClient(conn).Status(ctx, &pb.StatusRequest{})
}

// ClusterIDs identifies an etcd cluster as the etcd driver does. kine itself reports no identity.
func (s *store) ClusterIDs(ctx context.Context) ([]string, error) {
	status, err := s.status(ctx)
	id := status.GetHeader().GetClusterId()
	if id == 0 {
		return nil, err
	}
	return []string{fmt.Sprintf("etcd/%x", id)}, nil
}

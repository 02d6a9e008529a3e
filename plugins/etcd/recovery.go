package etcd

import (
	"context"
	"errors"
	"fmt"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/benchctl/benchctl/core/driver"
)

// pollKV connects to the endpoints and calls `ask` until it succeeds. It bypasses clientv3's
// retries, whose backoff would be part of the measurement.
func pollKV(ctx context.Context, setup driver.Setup, endpoints []string, ask func(context.Context, *store, pb.KVClient) error) error {
	setup.Endpoints = endpoints
	s, err := newStore(setup)
	if err != nil {
		return err
	}
	try := -1
	return driver.PollRecovery(ctx, func(ctx context.Context) error {
		try++
		client, err := s.connect(ctx, try)
		if err != nil {
			return simplify(err)
		}
		defer client.Close()
		return driver.PollRecovery(ctx, func(ctx context.Context) error {
			ctx, cancel := context.WithTimeout(ctx, setup.Timeout)
			defer cancel()
			err := ask(ctx, s, pb.NewKVClient(client.ActiveConnection()))
			if needsUser(err) || errors.Is(rpctypes.Error(err), rpctypes.ErrNoSpace) {
				return driver.Refused(simplify(err))
			}
			return simplify(err)
		})
	})
}

// AwaitWrite sends a transaction that goes through the Raft log, but changes no key.
func (etcd) AwaitWrite(ctx context.Context, setup driver.Setup, endpoint string) error {
	return pollKV(ctx, setup, []string{endpoint}, func(ctx context.Context, s *store, kv pb.KVClient) error {
		_, err := kv.Txn(ctx, s.noopWrite())
		return err
	})
}

// AwaitCatchUp reads the cluster's revision from the other members, and waits until the member at
// endpoint answers a serializable read at that revision or a later one.
func (etcd) AwaitCatchUp(ctx context.Context, setup driver.Setup, endpoint string) error {
	others := slices.DeleteFunc(slices.Clone(setup.Endpoints), func(other string) bool { return other == endpoint })
	if len(others) == 0 {
		return errors.New("the cluster has no other member")
	}
	var committed int64
	if err := pollKV(ctx, setup, others, func(ctx context.Context, s *store, kv pb.KVClient) error {
		got, err := kv.Range(ctx, &pb.RangeRequest{Key: s.probeKey()})
		committed = got.GetHeader().GetRevision()
		return err
	}); err != nil {
		return fmt.Errorf("read the cluster's revision: %w", err)
	}
	return pollKV(ctx, setup, []string{endpoint}, func(ctx context.Context, s *store, kv pb.KVClient) error {
		got, err := kv.Range(ctx, &pb.RangeRequest{Key: s.probeKey(), Serializable: true})
		if applied := got.GetHeader().GetRevision(); err == nil && applied < committed {
			return fmt.Errorf("the member is at revision %d of %d", applied, committed)
		}
		return err
	})
}

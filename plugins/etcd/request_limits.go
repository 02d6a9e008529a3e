package etcd

import (
	"context"
	"errors"
	"slices"
	"sort"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/benchctl/benchctl/core/driver"
)

// requestOverhead is the number of bytes reserved in a request for everything but the
// value.
const requestOverhead = 1 << 10

// defaultRequestBytes is the default of etcd's --max-request-bytes, 1.5 MiB.
const defaultRequestBytes = 3 << 19

// defaultTxnOps is the default of etcd's --max-txn-ops. No workload needs more.
const defaultTxnOps = 128

// limits are the server settings that restrict a workload.
type limits struct {
	transaction int   // maximum number of keys per transaction
	lease       int64 // server's minimum TTL in seconds, if above the session timeout; 0 if unknown
}

func deployedLimits(setup driver.Setup) limits {
	return limits{transaction: defaultTxnOps, lease: ceilSeconds(setup.Duration("election") * 3 / 2)} // etcd's shortest lease is 1.5 election timeouts
}

// largestTransaction finds the server's --max-txn-ops setting by trying read-only
// transactions. It does not try sizes above the default.
func (s *store) largestTransaction(ctx context.Context, client *clientv3.Client) int {
	tooMany := func(keys int) bool {
		_, err := pb.NewKVClient(client.ActiveConnection()).Txn(ctx, &pb.TxnRequest{Compare: slices.Repeat(createdAt(s.probeKey(), 0), keys)})
		return errors.Is(rpctypes.Error(err), rpctypes.ErrTooManyOps)
	}
	if !tooMany(defaultTxnOps) {
		return defaultTxnOps
	}
	return max(1, sort.Search(defaultTxnOps, func(keys int) bool { return tooMany(keys + 1) }))
}

// grantedLease returns the TTL that the member would grant to a session, or 0 if the
// request fails.
func (s *store) grantedLease(ctx context.Context, client *clientv3.Client) int64 {
	leases := pb.NewLeaseClient(client.ActiveConnection())
	id := newLeaseID()
	granted, err := leases.LeaseGrant(ctx, &pb.LeaseGrantRequest{TTL: leaseSeconds(s.setup), ID: id})
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), memberTimeout)
	defer cancel()
	_, _ = leases.LeaseRevoke(ctx, &pb.LeaseRevokeRequest{ID: id}) // on failure, the lease just expires
	if err != nil {
		return 0
	}
	return granted.TTL
}

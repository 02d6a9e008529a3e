package etcd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/kuberequest"
)

var errProxy = errors.New("the endpoint is a proxy, such as etcd grpc-proxy, that hides the cluster")

// listMembers returns the members of the cluster. It rejects the answer of etcd grpc-proxy,
// which lists the proxies, without IDs.
func listMembers(ctx context.Context, client *clientv3.Client) ([]*pb.Member, error) {
	list, err := pb.NewClusterClient(client.ActiveConnection()).MemberList(ctx, &pb.MemberListRequest{})
	if err != nil {
		return nil, fmt.Errorf("list members: %w", simplify(err))
	}
	if len(list.Members) == 0 || slices.ContainsFunc(list.Members, func(m *pb.Member) bool { return m.ID == 0 }) {
		return nil, errProxy
	}
	return list.Members, nil
}

// memberID formats an ID as etcdctl and the metrics do.
func memberID(m *pb.Member) string { return strconv.FormatUint(m.ID, 16) }

// Members implements driver.MemberLister. A member that has not started yet has no name, and
// is listed under its ID.
func (s *store) Members(ctx context.Context) ([]driver.Member, error) {
	client, err := s.connect(ctx, 0)
	if err != nil {
		return nil, simplify(err)
	}
	defer client.Close()
	listed, err := listMembers(ctx, client)
	var members []driver.Member
	for _, m := range listed {
		members = append(members, driver.Member{Name: cmp.Or(m.Name, memberID(m)), NonVoting: m.IsLearner})
	}
	return members, err
}

// ClusterIDs returns the cluster's ID. All servers with the default peer URL have the same one, so
// the members' client URLs are added, unless a proxy hides them.
func (s *store) ClusterIDs(ctx context.Context) ([]string, error) {
	client, err := s.connect(ctx, 0)
	if err != nil {
		return nil, simplify(err)
	}
	defer client.Close()
	reply, err := pb.NewKVClient(client.ActiveConnection()).Range(ctx, &pb.RangeRequest{Key: s.probeKey(), CountOnly: true})
	if err != nil {
		return nil, simplify(err)
	}
	cluster := fmt.Sprintf("etcd/%x", reply.GetHeader().GetClusterId())
	members, err := listMembers(ctx, client)
	if err != nil {
		return []string{cluster}, nil
	}
	var ids []string
	for _, m := range members {
		ids = append(ids, fmt.Sprint(cluster, "/", m.ClientURLs))
	}
	return ids, nil
}

// HoldsOtherData looks for the keys and the leases of other clients.
func (s *store) HoldsOtherData(ctx context.Context) (bool, error) {
	client, err := s.connect(ctx, 0)
	if err != nil {
		return false, simplify(err)
	}
	defer client.Close()
	root := s.setup.Root()
	other, err := kuberequest.Scan{
		KV: pb.NewKVClient(client.ActiveConnection()), Setup: s.setup, First: "\x00", End: "\x00", // all keys
		Own: []string{root + counterDirectory + "/", root + leaseDirectory + "/"},
	}.FindsOtherKeys(ctx)
	if err == nil && !other {
		other, err = s.holdsOtherLeases(ctx, client)
	}
	switch {
	case needsUser(err):
		return false, errors.New("the user is not permitted to read all keys")
	case err != nil:
		return false, simplify(err)
	case other:
		return true, nil
	}
	_, err = listMembers(ctx, client) // a proxy with --namespace shows only some keys
	return false, err
}

// holdsOtherLeases reports whether there is a lease that no run has recorded and that has no
// keys. The caller has established that all keys, and thus their leases, belong to runs.
func (s *store) holdsOtherLeases(ctx context.Context, client *clientv3.Client) (bool, error) {
	leases := pb.NewLeaseClient(client.ActiveConnection())
	all, err := leases.LeaseLeases(ctx, &pb.LeaseLeasesRequest{})
	if err != nil || len(all.Leases) == 0 {
		return false, err
	}
	records, err := client.Get(ctx, s.setup.Root()+leaseDirectory+"/", clientv3.WithPrefix(), clientv3.WithKeysOnly())
	if err != nil {
		return false, err
	}
	recorded := map[int64]bool{}
	for _, kv := range records.Kvs {
		if id, ok := recordedLease(kv.Key); ok {
			recorded[id] = true
		}
	}
	for _, l := range all.Leases {
		if recorded[l.ID] {
			continue
		}
		found, err := leases.LeaseTimeToLive(ctx, &pb.LeaseTimeToLiveRequest{ID: l.ID, Keys: true})
		switch {
		case errors.Is(rpctypes.Error(err), rpctypes.ErrLeaseNotFound): // it has expired meanwhile
		case err != nil:
			return false, err
		case found.GrantedTTL > 0 && len(found.Keys) == 0:
			return true, nil
		}
	}
	return false, nil
}

package etcd

import (
	"context"
	"fmt"
	"slices"
	"sync"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/benchctl/benchctl/core/driver"
)

// member is the result of inspecting one endpoint.
type member struct {
	limits
	cluster uint64 // 0 behind etcd grpc-proxy
	err     error
}

// inspect checks that the endpoints of an external cluster are voting members of one
// cluster, and returns their strictest limits. It skips endpoints that are unreachable or
// deny access, because Open reports those.
func inspect(ctx context.Context, setup driver.Setup) (limits, error) {
	strictest := limits{transaction: defaultTxnOps}
	s, err := newStore(setup)
	if err != nil {
		return strictest, err
	}
	members := make([]member, len(s.endpoints))
	var asking sync.WaitGroup
	for i, endpoint := range s.endpoints {
		asking.Go(func() { members[i] = s.inspectMember(ctx, endpoint) })
	}
	asking.Wait()
	first := slices.IndexFunc(members, func(m member) bool { return m.err == nil && m.cluster != 0 })
	for i, m := range members {
		switch {
		case isLearner(m.err):
			return strictest, fmt.Errorf("etcd at %s: %w", setup.Endpoints[i], simplify(m.err))
		case m.err != nil:
		case m.cluster != 0 && m.cluster != members[first].cluster:
			return strictest, fmt.Errorf("endpoints %s and %s belong to different etcd clusters", setup.Endpoints[first], setup.Endpoints[i])
		default:
			strictest = limits{min(strictest.transaction, m.transaction), max(strictest.lease, m.lease)}
		}
	}
	return strictest, nil
}

func (s *store) inspectMember(ctx context.Context, endpoint string) member {
	client, err := s.connectTo(ctx, endpoint)
	if err != nil {
		return member{err: err}
	}
	defer client.Close()
	ctx, cancel := context.WithTimeout(ctx, memberTimeout)
	defer cancel()
	list, err := pb.NewClusterClient(client.ActiveConnection()).MemberList(ctx, &pb.MemberListRequest{})
	if err != nil {
		return member{err: err}
	}
	return member{cluster: list.GetHeader().GetClusterId(), limits: limits{s.largestTransaction(ctx, client), s.grantedLease(ctx, client)}}
}

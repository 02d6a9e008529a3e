package etcd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
)

// activePeersMetric is 1 for each peer to which a member is connected. A peer that has been down
// since the member started has no sample.
const activePeersMetric = "etcd_network_active_peers"

// LostMembers returns the members to which the first endpoint with metrics has no connection. It
// dials no advertised address, which may be unreachable from here or lead to another server.
func (s *store) LostMembers(ctx context.Context) ([]string, error) {
	client, err := s.connect(ctx, 0)
	if err != nil {
		return nil, simplify(err)
	}
	defer client.Close()
	members, err := listMembers(ctx, client)
	if err != nil || len(members) == 1 {
		return nil, err
	}
	var lost []string
	for _, endpoint := range s.endpoints {
		lost, err = s.lostAt(ctx, endpoint, members)
		if err == nil {
			break
		}
	}
	return lost, err
}

func (s *store) lostAt(ctx context.Context, endpoint string, members []*pb.Member) ([]string, error) {
	ctx, cancel := context.WithTimeout(ctx, memberTimeout)
	defer cancel()
	page, err := s.metrics(ctx, endpoint)
	if err != nil {
		return nil, err
	}
	return page.lostPeers(members)
}

// lostPeers returns the members to which the page's server has no connection.
func (m metrics) lostPeers(members []*pb.Member) (lost []string, err error) {
	own, err := m.label("server_id")
	if err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(members, func(member *pb.Member) bool { return memberID(member) == own }) {
		return nil, errOtherMetrics
	}
	if !strings.Contains(string(m), "\n"+activePeersMetric+"{") { // a member with a leader has a peer
		return nil, errors.New("/metrics has no " + activePeersMetric)
	}
	for _, member := range members {
		id := memberID(member)
		_, connections, err := m.sample(fmt.Sprintf("%s{Local=%q,Remote=%q}", activePeersMetric, own, id))
		if id != own && (err != nil || connections < 1) {
			lost = append(lost, cmp.Or(member.Name, id))
		}
	}
	return lost, nil
}

package consul

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
)

// gossipMember is an agent in the LAN gossip pool.
type gossipMember struct {
	Name   string
	Addr   string
	Status int
	Tags   struct{ Role, Port, Expect string } // Port is that of Raft, and Expect is bootstrap_expect
}

const (
	gossipAlive  = 1
	gossipFailed = 4
)

func (m gossipMember) isServer(peer raftPeer) bool {
	return m.Tags.Role == "consul" && net.JoinHostPort(m.Addr, m.Tags.Port) == peer.Address
}

// LostMembers compares the Raft peers with the gossip pool.
func (s *store) LostMembers(ctx context.Context) ([]string, error) {
	peers, err := s.raftPeers(ctx)
	if err != nil {
		return nil, err
	}
	var pool []gossipMember
	if err := s.get(ctx, "/v1/agent/members", &pool); err != nil {
		return nil, fmt.Errorf("list the agents: %w", err)
	}
	return lostServers(peers, pool)
}

// lostServers also counts former peers, because autopilot soon removes a dead server from the peers.
func lostServers(peers []raftPeer, pool []gossipMember) (lost []string, err error) {
	expected := 0
	for _, peer := range peers {
		alive := slices.IndexFunc(pool, func(m gossipMember) bool { return m.isServer(peer) && m.Status == gossipAlive })
		switch {
		case alive >= 0:
			expect, _ := strconv.Atoi(pool[alive].Tags.Expect) // the tag is optional
			expected = max(expected, expect)
		case slices.ContainsFunc(pool, func(m gossipMember) bool { return m.isServer(peer) }):
			lost = append(lost, peer.Address)
		case len(peers) > 1: // a single server is the leader that has just answered
			err = errors.New("the agent does not list every server: grant the token node:read")
		}
	}
	if expected > len(peers) {
		return append(lost, fmt.Sprintf("%d of the %d servers in bootstrap_expect", expected-len(peers), expected)), err
	}
	return append(lost, lostFormerPeers(peers, pool)...), err
}

// lostFormerPeers returns the servers that the pool still lists, and that the cluster misses. Autopilot marks a dead
// server as having left, exactly like one that left gracefully. A cluster that was shrunk on purpose, or that has
// replaced the server, has an odd number of voters.
func lostFormerPeers(peers []raftPeer, pool []gossipMember) (lost []string) {
	voters := 0
	for _, peer := range peers {
		if peer.Voter {
			voters++
		}
	}
	for _, m := range pool {
		isPeer := slices.ContainsFunc(peers, m.isServer)
		seemsDead := m.Status == gossipFailed || m.Status != gossipAlive && voters%2 == 0
		if m.Tags.Role == "consul" && !isPeer && seemsDead {
			lost = append(lost, fmt.Sprintf("the server %s (if you have retired it, run `consul force-leave -prune %[1]s`)", m.Name))
		}
	}
	return lost
}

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
	Addr   string
	Status int
	Tags   struct{ Role, Port, Expect string } // Port is that of Raft, and Expect is bootstrap_expect
}

const gossipAlive = 1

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

// lostServers also counts the servers that are missing from bootstrap_expect, because autopilot
// soon removes a dead server from the peers.
func lostServers(peers []raftPeer, pool []gossipMember) (lost []string, err error) {
	expected := 0
	for _, peer := range peers {
		agents := slices.DeleteFunc(slices.Clone(pool), func(m gossipMember) bool {
			return m.Tags.Role != "consul" || net.JoinHostPort(m.Addr, m.Tags.Port) != peer.Address
		})
		alive := slices.IndexFunc(agents, func(m gossipMember) bool { return m.Status == gossipAlive })
		switch {
		case alive >= 0:
			expect, _ := strconv.Atoi(agents[alive].Tags.Expect) // the tag is optional
			expected = max(expected, expect)
		case len(agents) > 0:
			lost = append(lost, peer.Address)
		case len(peers) > 1: // a single server is the leader that has just answered
			err = errors.New("the agent does not list every server: grant the token node:read")
		}
	}
	if expected > len(peers) {
		lost = append(lost, fmt.Sprintf("%d of the %d servers in bootstrap_expect", expected-len(peers), expected))
	}
	return lost, err
}

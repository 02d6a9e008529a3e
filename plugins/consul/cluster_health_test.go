package consul

import (
	"fmt"
	"testing"
)

func TestLostServers(t *testing.T) {
	const left = 3
	for name, c := range map[string]struct {
		voters int
		others []int // the status of each server that is no peer
		expect string
		lost   int
	}{
		"healthy":               {voters: 3},
		"always two":            {voters: 2},
		"one of three died":     {voters: 2, others: []int{left}, lost: 1},
		"one of five died":      {voters: 4, others: []int{left}, lost: 1},
		"failed and removed":    {voters: 3, others: []int{gossipFailed}, lost: 1},
		"a fourth has left":     {voters: 3, others: []int{left}},
		"shrunk to one":         {voters: 1, others: []int{left, left}},
		"all were replaced":     {voters: 3, others: []int{left, left, left}, expect: "3"},
		"a third is joining":    {voters: 2, others: []int{gossipAlive}},
		"forgotten by the pool": {voters: 2, expect: "3", lost: 1},
	} {
		var peers []raftPeer
		pool := []gossipMember{{Name: "a client", Status: gossipFailed}}
		add := func(status int) string {
			m := gossipMember{Addr: "127.0.0.1", Status: status}
			m.Tags.Role = "consul"
			m.Tags.Port = fmt.Sprint(len(pool))
			m.Tags.Expect = c.expect
			pool = append(pool, m)
			return m.Addr + ":" + m.Tags.Port
		}
		for range c.voters {
			peers = append(peers, raftPeer{Address: add(gossipAlive), Voter: true})
		}
		for _, status := range c.others {
			add(status)
		}
		if lost, err := lostServers(peers, pool); err != nil || len(lost) != c.lost {
			t.Errorf("%s: lost %q, %v; want %d", name, lost, err, c.lost)
		}
	}
}

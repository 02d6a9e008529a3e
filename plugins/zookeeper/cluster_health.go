package zookeeper

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
)

// LostMembers counts the voting servers that are down. If some voter does not answer at any of the
// endpoints, it asks the leader how many servers follow it.
func (s *store) LostMembers(ctx context.Context) ([]string, error) {
	all, err := s.Members(ctx)
	if err != nil || len(all) == 1 {
		return nil, err
	}
	endpoints := s.members(ctx)
	voters, unseen := 0, 0
	for _, m := range all {
		if m.NonVoting {
			continue
		}
		voters++
		if !slices.ContainsFunc(endpoints, func(e member) bool { return e.name() == m.Name }) {
			unseen++
		}
	}
	if unseen == 0 {
		return nil, nil
	}
	leader := slices.IndexFunc(endpoints, func(m member) bool { return m.mode == "leader" })
	if leader < 0 {
		return nil, errors.New("no endpoint is the leader")
	}
	metrics, err := s.metrics(ctx, endpoints[leader].endpoint)
	if err != nil {
		return nil, err
	}
	followers, err := strconv.Atoi(metrics["synced_followers"])
	if err != nil {
		return nil, errors.New("the leader does not report synced_followers")
	}
	nonVoting, _ := strconv.Atoi(metrics["synced_non_voting_followers"]) // older servers have none
	serving := 1 + followers - nonVoting                                 // the leader and its voting followers
	if lost := voters - serving; lost > 0 {
		return []string{fmt.Sprintf("%d of its %d voting servers", lost, voters)}, nil
	}
	return nil, nil
}

// name returns the server's name in the ensemble's configuration, or "" if it is unknown. The
// top byte of a ZooKeeper session's ID is the server's ID.
func (m member) name() string {
	if m.sessionID == 0 || m.keeper {
		return ""
	}
	return fmt.Sprint("server.", m.sessionID>>56&0xff)
}

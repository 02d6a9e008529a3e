package raftembed

import (
	"context"
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/core/driver"
)

// Members numbers the members, because a node reports only how many there are.
func (s *store) Members(ctx context.Context) ([]driver.Member, error) {
	size, err := s.client.Size(ctx)
	members := make([]driver.Member, size)
	for i := range members {
		members[i].Name = "member " + strconv.Itoa(i+1)
	}
	return members, err
}

// HoldsOtherData lists all keys at the leader.
func (s *store) HoldsOtherData(ctx context.Context) (bool, error) {
	client := s.client
	client.Local, client.Timeout = false, driver.AskWithin
	lister := &session{client.Session(0)}
	defer lister.Close()
	keys, err := lister.List(ctx, nil)
	return slices.ContainsFunc(keys, func(key string) bool {
		_, ours := s.setup.RunPrefix(key)
		return !ours
	}), err
}

package doozer

import (
	"context"
	"errors"

	"github.com/benchctl/benchctl/core/driver"
)

// Members returns the servers that hold a slot in /ctl/cal. A slot's value is its server's
// ID, or empty while the slot is free.
func (s *store) Members(ctx context.Context) (members []driver.Member, err error) {
	err = s.withConnection(ctx, 0, func(c *connection) error {
		slots, rev, err := c.files("/ctl/cal")
		if err != nil {
			return err
		}
		for _, slot := range slots {
			holder, err := c.call(request{verb: verbGet, path: []byte(slot), rev: rev})
			if err != nil {
				return err
			}
			if len(holder.value) > 0 {
				members = append(members, driver.Member{Name: string(holder.value)})
			}
		}
		if len(members) == 0 {
			return errors.New("/ctl/cal names no server")
		}
		return nil
	})
	return members, err
}

// ClusterIDs returns the IDs of the members, which each server chooses at random.
func (s *store) ClusterIDs(ctx context.Context) (ids []string, err error) {
	members, err := s.Members(ctx)
	for _, m := range members {
		ids = append(ids, "doozer/"+m.Name)
	}
	return ids, err
}

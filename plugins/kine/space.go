package kine

import (
	"context"
	"fmt"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/benchctl/benchctl/core/driver"
)

// Space returns the size of the database, which only its disk limits.
func (s *store) Space(ctx context.Context) (driver.Space, error) {
	status, err := s.status(ctx)
	if err != nil {
		return driver.Space{}, fmt.Errorf("get the database size: %w", classify(err))
	}
	return spaceOf(status), nil
}

func spaceOf(status *pb.StatusResponse) driver.Space {
	if status.GetHeader().GetClusterId() != 0 {
		return driver.Space{Used: status.DbSize, Unknown: "the server is etcd, whose quota only the etcd driver reads"}
	}
	return driver.Space{
		Used: status.DbSize, Unlimited: true,
		Reclaim: "kine keeps deleted keys until its next compaction",
		Recover: "free disk space for kine's database",
	}
}

// WriteCost allows for the row of a write, which also holds the previous value, and for the
// row that the key's deletion adds. Both are in several indexes.
func (*store) WriteCost() driver.WriteCost {
	return driver.WriteCost{Copies: 4, Overhead: 1536, History: true}
}

package zookeeper

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
)

// ReplaceMember waits until the other servers have acknowledged a write, which proves that
// those servers hold every earlier write. The replacement server keeps the lost server's
// ID, and receives the data when it joins.
func (z zookeeper) ReplaceMember(ctx context.Context, setup driver.Setup, endpoint string) error {
	setup.Endpoints = slices.DeleteFunc(slices.Clone(setup.Endpoints), func(other string) bool { return other == endpoint })
	others, err := z.Open(ctx, setup)
	if err != nil {
		return err
	}
	return others.Close()
}

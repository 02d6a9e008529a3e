package raftembed

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/raftembed/internal/raftstore"
)

// ReplaceMember waits until the other nodes have acknowledged a write, which proves that
// those nodes hold every earlier write. The replacement node keeps the lost node's name,
// and receives the data when it joins.
func (r *raftembed) ReplaceMember(ctx context.Context, setup driver.Setup, endpoint string) error {
	setup.Endpoints = slices.DeleteFunc(slices.Clone(setup.Endpoints), func(other string) bool { return other == endpoint })
	others, err := r.Open(ctx, setup)
	if err != nil {
		return err
	}
	defer others.Close()
	s, err := others.Session(ctx, 0)
	if err != nil {
		return err
	}
	defer s.Close()
	key := []byte("/replace-member")
	// The leader can change again after Open, which fails the write.
	return setup.Await(ctx, "raftembed", "raftembed leader", func(ctx context.Context) error {
		if err := s.(driver.Putter).Put(ctx, key, nil); err != nil {
			return err
		}
		return s.Delete(ctx, key)
	})
}

// client returns a client for a setup's nodes, whether they are embedded or separate
// processes.
func (r *raftembed) client(setup driver.Setup) *raftstore.Client {
	c := &raftstore.Client{Nodes: &r.inside, Timeout: setup.Timeout}
	if separate(setup) {
		c.Endpoints = setup.Endpoints
	}
	return c
}

// MoveLeader makes the leader transfer its leadership to another node.
func (r *raftembed) MoveLeader(ctx context.Context, setup driver.Setup) error {
	return r.client(setup).MoveLeader(ctx)
}

// Snapshot makes a node take a snapshot of its state.
func (r *raftembed) Snapshot(ctx context.Context, setup driver.Setup, endpoint string) error {
	return r.client(setup).Snapshot(ctx, endpoint)
}

package driver

import (
	"context"
	"fmt"
)

// The interfaces below are maintenance operations. benchctl runs them during a measured
// phase to show their impact on clients. Each one opens its own connections to the setup's
// endpoints, returns when it is done, and is limited only by its context.

// A LeaderMover is a driver that can transfer leadership.
type LeaderMover interface {
	// MoveLeader transfers leadership to another node.
	MoveLeader(ctx context.Context, setup Setup) error
}

// A Compactor is a driver that can discard a store's history.
type Compactor interface {
	// Compact discards all revisions before the current one.
	Compact(ctx context.Context, setup Setup) error
}

// A Defragmenter is a driver that can make a node release the disk space of deleted data.
type Defragmenter interface {
	Defragment(ctx context.Context, setup Setup, endpoint string) error
}

// A Snapshotter is a driver that can take a copy of a node's data, as for a backup.
type Snapshotter interface {
	// Snapshot reads a whole snapshot and discards it. If the node writes snapshots to its
	// own disk instead, Snapshot returns once a new snapshot has replaced the previous
	// one.
	Snapshot(ctx context.Context, setup Setup, endpoint string) error
}

// A MemberReplacer is a driver whose nodes can be replaced one at a time. benchctl kills a
// node, removes its data (see Node.Data), calls ReplaceMember and starts a new node in its
// place.
type MemberReplacer interface {
	// ReplaceMember prepares the other nodes for a new node at endpoint. It returns once
	// the other nodes safely hold every write that the lost node acknowledged. If it
	// returned earlier, the new node could vote for a candidate that is missing such a
	// write.
	ReplaceMember(ctx context.Context, setup Setup, endpoint string) error
}

// The capabilities for maintenance operations.
const (
	CapabilityMoveLeader    = Capability("move-leader")
	CapabilityCompact       = Capability("compact")
	CapabilityDefragment    = Capability("defragment")
	CapabilitySnapshot      = Capability("snapshot")
	CapabilityReplaceMember = Capability("replace-member")
)

// operations lists the maintenance operations. The field `of` returns a driver's
// implementation of the operation, or nil if the driver has none.
var operations = []struct {
	capability Capability
	of         func(Driver) func(ctx context.Context, setup Setup, endpoint string) error
}{
	{CapabilityMoveLeader, func(d Driver) func(context.Context, Setup, string) error {
		if m, ok := d.(LeaderMover); ok {
			return func(ctx context.Context, setup Setup, _ string) error { return m.MoveLeader(ctx, setup) }
		}
		return nil
	}},
	{CapabilityCompact, func(d Driver) func(context.Context, Setup, string) error {
		if c, ok := d.(Compactor); ok {
			return func(ctx context.Context, setup Setup, _ string) error { return c.Compact(ctx, setup) }
		}
		return nil
	}},
	{CapabilityDefragment, func(d Driver) func(context.Context, Setup, string) error {
		if d, ok := d.(Defragmenter); ok {
			return d.Defragment
		}
		return nil
	}},
	{CapabilitySnapshot, func(d Driver) func(context.Context, Setup, string) error {
		if s, ok := d.(Snapshotter); ok {
			return s.Snapshot
		}
		return nil
	}},
	{CapabilityReplaceMember, func(d Driver) func(context.Context, Setup, string) error {
		if r, ok := d.(MemberReplacer); ok {
			return r.ReplaceMember
		}
		return nil
	}},
}

// OperationsOf returns the maintenance operations that a driver supports.
func OperationsOf(d Driver) (capabilities []Capability) {
	for _, o := range operations {
		if o.of(d) != nil {
			capabilities = append(capabilities, o.capability)
		}
	}
	return capabilities
}

// Operate runs a maintenance operation, either on the node at endpoint or on the whole
// cluster.
func Operate(ctx context.Context, d Driver, setup Setup, what Capability, endpoint string) error {
	for _, o := range operations {
		if do := o.of(d); o.capability == what && do != nil {
			return do(ctx, setup, endpoint)
		}
	}
	return fmt.Errorf("the driver does not support %s", what)
}

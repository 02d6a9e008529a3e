package published

import (
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
)

// NativeLocks returns where a run's store keeps its native locks, or "" if that is unknown. Up to release
// 0.13.0, the only bundled driver with such locks did not declare it.
func NativeLocks(r *record.Run, g *driver.Guarantees) driver.LockStorage {
	if g.NativeLocks == "" && r.Origin == nil && storename.Driver(r.Store) == "etcd" {
		return driver.LocksStored
	}
	return g.NativeLocks
}

// LockTimer returns the period of the timer that limits the native locks of a run's store, or 0. Up to release
// 0.15.0, the driver for etcd could not declare it.
func LockTimer(r *record.Run, g *driver.Guarantees) time.Duration {
	if g.LockTimer == 0 && r.Origin == nil && storename.Driver(r.Store) == "etcd" {
		return 100 * time.Millisecond
	}
	return g.LockTimer
}

// FeatureOf returns the plural name of the feature that an operation measures, and who provides it. Both are
// empty for a plain read or write. They are empty for a lock too, because a store that has locks may still be
// measured with the recipe.
func FeatureOf(op sample.Op, f driver.Features) (string, driver.Support) {
	needs := func(some ...sample.Capability) bool {
		return slices.ContainsFunc(op.Needs(), func(c sample.Capability) bool { return slices.Contains(some, c) })
	}
	switch {
	case op.OpensSession(), op == sample.OpCloseSession:
		return "sessions", f.Sessions
	case needs(sample.CapabilityCreateEphemeral, sample.CapabilityCreateLeased):
		return "ephemeral keys", f.EphemeralKeys
	case needs(sample.CapabilityCreateSequential):
		return "sequential keys", f.SequentialKeys
	case needs(sample.CapabilityWatch):
		return "watches", f.Watches
	case needs(sample.CapabilityCompareAndSet, sample.CapabilityVersionedWrite):
		return "conditional writes", f.CompareAndSet
	case needs(sample.CapabilityTransaction, sample.CapabilityMulti):
		return "transactions", f.Transactions
	}
	return "", ""
}

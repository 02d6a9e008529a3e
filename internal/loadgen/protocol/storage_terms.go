package protocol

import (
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
)

// StorageTerms bound the storage that a run may use on an existing cluster.
type StorageTerms struct {
	// Space is the reading from which benchctl derived the policy that it stated to the user.
	// It is nil if the usage was unknown, or if Limit is a budget.
	Space *driver.Space `json:"space,omitempty"`
	Limit int64         `json:"limit,omitempty"` // the user's limit or the budget in bytes, or 0
	Spent int64         `json:"spent,omitempty"` // bytes of a budget that belong to other runs
	// Free is the free space that the user stated, or 0. If it is set, Limit is the budget that
	// follows from it and Space is nil, which has the same effect in an earlier engine.
	Free int64 `json:"free,omitempty"`
	// Allowance, unless it is 0, is the bytes that the run's timed closed loops and automatic
	// warm-ups may use together. Each of these phases ends early when it has used its part.
	Allowance int64 `json:"allowance,omitempty"`
	// Heartbeat makes the run keep writing the key [HeartbeatKey].
	Heartbeat bool `json:"heartbeat,omitempty"`
}

// A run on an existing cluster changes the value of HeartbeatKey, which is below its key prefix,
// every HeartbeatInterval. That shows other machines that the run is alive.
const (
	HeartbeatKey      = "/heartbeat"
	HeartbeatInterval = 2 * time.Second
)

// SpaceStop is the kind of the incident that says that the storage guard stopped the run.
const SpaceStop driver.IncidentKind = "space-stop"

// StorageUse is a load generator's account of its writes to an existing cluster.
type StorageUse struct {
	Bytes    int64 // the estimated space that the writes hold
	AtBudget bool  // the run was stopped by a budget or by the user's limit
}

// StorageSink is a Sink that receives the StorageUse of each load generator, even if the run
// fails.
type StorageSink interface {
	StorageUsed(use StorageUse)
}

// StorageUsed returns the event for [StorageSink].
func StorageUsed(use StorageUse) *driverpb.RunEvent {
	return &driverpb.RunEvent{Event: &driverpb.RunEvent_StorageUse{StorageUse: &driverpb.StorageUse{Bytes: use.Bytes, AtBudget: use.AtBudget}}}
}

// Package quota decides how much storage benchctl may use on an existing cluster. benchctl
// states this policy to the user, and the load generators enforce it.
package quota

import (
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/text/format"
)

// The budgets that apply unless the user gives a limit.
const (
	// HiddenBudget applies if the limit or the usage is unknown. It holds a thousand values of
	// 1 KiB in every store, as in the workload read-write.
	HiddenBudget = 16 << 20
	// UnknownBudget is the part of HiddenBudget for phases that can be shortened. It is also the
	// budget of a load generator that was told nothing about the cluster.
	UnknownBudget = 4 << 20
	// MachineBudget applies if only the servers' memory or disk limits a store that [ResourceOf]
	// knows. It holds six repeats of read-write.
	MachineBudget = 48 << 20
	// UnlimitedBudget applies if another store reports that it has no limit.
	UnlimitedBudget = 256 << 20
)

// Fractions of a limit.
const (
	RefuseAt = 0.8 // a run does not start if this much is already in use
	StopAt   = 0.9 // a run is stopped before this much is in use
)

// FreeShare is the part of the free space that benchctl plans to use. The rest is left to other
// clients.
const FreeShare = 0.5

// Policy bounds the storage of a run. Exactly one of Limit and Budget is set.
type Policy struct {
	Limit  int64 // on the cluster's usage, which includes the data of other clients
	Budget int64 // on benchctl's own writes
	Given  bool  // the bound is the user's
	Free   int64 // the free space that the user stated, if the budget follows from it

	// MemoryUnknown means that the budget replaces a limit whose memory may not exist.
	MemoryUnknown bool

	maxSpare int64 // bounds the result of Spare, unless it is 0
	shared   bool  // the budget has replaced a limit, whose room other clients need too
}

// Decide returns the policy that a load generator enforces. `space` is nil if the usage is
// unknown, and `given` is the bound from [Plan] or 0. Released plugins contain this function,
// so its results are part of the protocol.
func Decide(space *driver.Space, given int64) Policy {
	switch {
	case space != nil && space.Limit > 0 && (given <= 0 || space.Limit <= given):
		return Policy{Limit: space.Limit}
	case given > 0 && (space == nil || space.Unlimited && space.Used == 0):
		return Policy{Budget: given, Given: true}
	case given > 0:
		return Policy{Limit: given, Given: true}
	case space != nil && space.Unlimited:
		return Policy{Budget: UnlimitedBudget}
	}
	return Policy{Budget: UnknownBudget}
}

// Full reports whether too little of the limit is free to start a run. An estimate already has
// a margin.
func (p Policy) Full(space *driver.Space) bool {
	if p.Limit == 0 {
		return false
	}
	if space.Estimated {
		return float64(space.Used) >= StopAt*float64(p.Limit)
	}
	return float64(space.Used) >= RefuseAt*float64(p.Limit)
}

// Room returns the most that benchctl may write.
func (p Policy) Room(space *driver.Space) int64 {
	switch {
	case p.Limit == 0:
		return p.Budget
	case p.Full(space):
		return 0
	}
	return int64(StopAt*float64(p.Limit)) - space.Used
}

// Spare returns the space for the phases that can be shortened, if the others need `fixed` bytes.
func (p Policy) Spare(space *driver.Space, fixed float64) float64 {
	spare := float64(p.Room(space)) - fixed
	if p.Limit > 0 || p.shared { // any other budget already leaves room for other clients
		spare *= FreeShare
	}
	if p.maxSpare > 0 {
		return min(spare, float64(p.maxSpare))
	}
	return spare
}

// DescribeBudget names the budget.
func (p Policy) DescribeBudget() string { return "the storage budget of " + format.Size(p.Budget) }

// Usage describes a reading, with the limit of the policy.
func (p Policy) Usage(space driver.Space) string {
	text := format.Size(space.Used)
	switch {
	case p.Limit == 0:
	case p.Given:
		text += " of " + format.Size(p.Limit) + " (from the limit that you gave)"
	case space.Setting != "":
		text += " of " + format.Size(p.Limit) + " (" + space.Setting + ")"
	default:
		text += " of " + format.Size(p.Limit)
	}
	return text + " in use"
}

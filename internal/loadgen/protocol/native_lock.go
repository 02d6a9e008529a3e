package protocol

import (
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

// This file decides whether a lock or an election uses the store's own primitive or the
// generic recipe. The engine, the checks before a run and the run's notes must agree on that.

// NativeLockCapability returns the capability that can replace the recipe of an operation, or "".
func NativeLockCapability(op sample.Op) driver.Capability {
	switch op.Primitive() {
	case sample.OpLock:
		return driver.CapabilityNativeLock
	case sample.OpElection:
		return driver.CapabilityNativeElection
	}
	return ""
}

// UsesNativeLock reports whether a phase executes an operation natively. `offered` holds the driver's
// capabilities, without those that the setup lacks.
func UsesNativeLock(phase load.Phase, op sample.Op, offered []driver.Capability) bool {
	native := NativeLockCapability(op)
	return phase.Native && native != "" && slices.Contains(offered, native)
}

// NativeLocksThroughout reports whether every phase with the operation executes it natively, so that the load
// does not need [sample.Op.Needs].
func NativeLocksThroughout(l *load.Load, op sample.Op, offered []driver.Capability) bool {
	usesRecipe := func(p load.Phase) bool { return p.Has(op) && !UsesNativeLock(p, op, offered) }
	return NativeLockCapability(op) != "" && !slices.ContainsFunc(l.Phases, usesRecipe)
}

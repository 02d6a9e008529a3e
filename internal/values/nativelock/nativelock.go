// Package nativelock decides whether a lock or an election uses the store's own primitive or the
// generic recipe. The engine, the checks before a run and the run's notes must agree on that.
package nativelock

import (
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/sample"
)

// Capability returns the capability that can replace the recipe of an operation, or "".
func Capability(op sample.Op) driver.Capability {
	switch op {
	case sample.OpLock, sample.OpUnlock:
		return driver.CapabilityNativeLock
	case sample.OpElection:
		return driver.CapabilityNativeElection
	}
	return ""
}

// Used reports whether a phase executes an operation natively. `offered` holds the driver's
// capabilities, without those that the setup lacks.
func Used(phase load.Phase, op sample.Op, offered []driver.Capability) bool {
	native := Capability(op)
	return phase.Native && native != "" && slices.Contains(offered, native)
}

// Throughout reports whether every phase with the operation executes it natively, so that the load
// does not need [sample.Op.Needs].
func Throughout(l *load.Load, op sample.Op, offered []driver.Capability) bool {
	usesRecipe := func(p load.Phase) bool { return p.Has(op) && !Used(p, op, offered) }
	return Capability(op) != "" && !slices.ContainsFunc(l.Phases, usesRecipe)
}

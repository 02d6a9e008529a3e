package driver

import (
	"slices"

	"github.com/benchctl/benchctl/core/sample"
)

// Capability is an optional driver feature. Each capability corresponds to an optional
// interface.
type Capability = sample.Capability

// The capabilities. CapabilityProvision belongs to drivers, and the others to sessions.
const (
	CapabilityPut                 = sample.CapabilityPut
	CapabilityCreateEphemeral     = sample.CapabilityCreateEphemeral
	CapabilityCreateSequential    = sample.CapabilityCreateSequential
	CapabilityCompareAndSet       = sample.CapabilityCompareAndSet
	CapabilityWatch               = sample.CapabilityWatch
	CapabilitySync                = Capability("sync")
	CapabilityEphemeralSequential = sample.CapabilityEphemeralSequential
	CapabilityTransaction         = sample.CapabilityTransaction
	CapabilityAwait               = sample.CapabilityAwait
	CapabilityAbandon             = sample.CapabilityAbandon
	CapabilitySilence             = sample.CapabilitySilence
	CapabilityRange               = sample.CapabilityRange
	CapabilityVersionedWrite      = sample.CapabilityVersionedWrite
	CapabilityCreateLeased        = sample.CapabilityCreateLeased
	CapabilityMulti               = sample.CapabilityMulti
	CapabilityCompactHistory      = Capability("compact-history")
	CapabilityShare               = Capability("share")
	CapabilityProvision           = Capability("provision")
)

// ofSessions pairs each session capability with the test for it.
var ofSessions = []struct {
	capability Capability
	has        func(Session) bool
}{
	{CapabilityPut, is[Putter]},
	{CapabilityCreateEphemeral, is[EphemeralCreator]},
	{CapabilityCreateSequential, is[SequentialCreator]},
	{CapabilityCompareAndSet, is[CompareAndSetter]},
	{CapabilityWatch, is[Watcher]},
	{CapabilitySync, is[Syncer]},
	{CapabilityEphemeralSequential, is[EphemeralSequentialCreator]},
	{CapabilityTransaction, is[Transactor]},
	{CapabilityAwait, is[Awaiter]},
	{CapabilityAbandon, is[Abandoner]},
	{CapabilitySilence, is[Silencer]},
	{CapabilityNativeLock, is[Locker]},
	{CapabilityNativeElection, is[Elector]},
	{CapabilityRange, is[RangeReader]},
	{CapabilityVersionedWrite, is[VersionedWriter]},
	{CapabilityCreateLeased, is[LeasedCreator]},
	{CapabilityMulti, is[MultiWriter]},
	{CapabilityCompactHistory, is[HistoryCompactor]},
	{CapabilityShare, is[Sharer]},
}

func is[Optional any](s Session) bool {
	_, ok := s.(Optional)
	return ok
}

// limited is a session that has the methods of every capability and reports which of those
// methods work. It represents a driver in another process, whose capabilities are known
// only at run time.
type limited interface{ Has(Capability) bool }

// CapabilitiesOf returns the optional capabilities of a session. A nil pointer of the
// session's type is enough.
func CapabilitiesOf(s Session) []Capability {
	var capabilities []Capability
	limited, _ := s.(limited)
	for _, of := range ofSessions {
		if of.has(s) && (limited == nil || limited.Has(of.capability)) {
			capabilities = append(capabilities, of.capability)
		}
	}
	return capabilities
}

// Can reports whether a session can execute an operation.
func Can(s Session, op sample.Op) bool {
	has := CapabilitiesOf(s)
	return !slices.ContainsFunc(op.Needs(), func(c Capability) bool { return !slices.Contains(has, c) })
}

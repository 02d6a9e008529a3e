package warning

import (
	"slices"

	"github.com/benchctl/benchctl/internal/model/record"
)

// accountedFor lists the cautions that a finding already includes.
var accountedFor = []*Kind{
	// Variation between runs, which the confidence intervals include.
	Drift,
	FewRepeats,
	// Behaviour of the store, which is part of the result.
	StoreStalled,
	RateNotReached,
	TargetNeverMet,
	SessionsExpired,
	ConnectionsLost,
	LeasesLost,
	// Properties of the machine, which a chart names in its conditions.
	MachineSaturated,
	DataInMemory,
}

// disturbances lists the cautions whose number `fraction` is the part of the cores, or of the time,
// that a measurement lost.
var disturbances = []*Kind{
	BackgroundLoad,
	BackgroundOrStoreLoad,
	CPUSteal,
	CPUThrottled,
	EncoderBacklog,
	GeneratorStalled,
	GeneratorsStartSkew,
	GeneratorsStopSkew,
	PairingDeferredWork,
}

// Threatens reports whether a warning about the results of a finding could change that finding. `lead` is
// the smallest factor by which the finding puts one side ahead, with confidence. It is at most 1 if no
// side is ahead, and infinite if the finding only describes measured values.
func Threatens(w record.Warning, lead float64) bool {
	kind := Lookup(w.Code)
	fraction, measured := w.Numbers["fraction"]
	switch {
	case w.Severity == note:
		return false
	case w.Severity != caution:
		return true
	case slices.Contains(accountedFor, kind):
		return false
	case slices.Contains(disturbances, kind) && measured:
		return fraction >= 1-1/lead
	}
	return true
}

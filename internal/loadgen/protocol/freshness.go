package protocol

import (
	"time"

	"github.com/benchctl/benchctl/core/protocol/driverpb"
)

// FreshnessReport describes the stale reads of a measured phase. The load generator of thread 0
// sends it for all load generators.
type FreshnessReport struct {
	Reads                           int64         // successful gets whose value identifies its write
	Checked, Stale, Backward        int64         // among a sample of those
	StaleFraction, BackwardFraction float64       // of all reads
	P99, Max                        time.Duration // of the age of the stale reads
	Unmeasured                      string        // if set, why the numbers do not describe the phase
}

// FreshnessSink is a Sink that receives a FreshnessReport.
type FreshnessSink interface {
	Freshness(phase int, r FreshnessReport) error
}

// Freshness returns the event for [FreshnessSink].
func Freshness(phase int, r FreshnessReport) *driverpb.RunEvent {
	return &driverpb.RunEvent{Event: &driverpb.RunEvent_Freshness{Freshness: &driverpb.Freshness{
		Phase: int32(phase), Reads: r.Reads, Checked: r.Checked, Stale: r.Stale, Backward: r.Backward,
		StaleFraction: r.StaleFraction, BackwardFraction: r.BackwardFraction, P99Ns: int64(r.P99), MaxNs: int64(r.Max), Unmeasured: Line(r.Unmeasured),
	}}}
}

func readFreshness(m *driverpb.Freshness) FreshnessReport {
	return FreshnessReport{
		Reads: m.Reads, Checked: m.Checked, Stale: m.Stale, Backward: m.Backward,
		StaleFraction: m.StaleFraction, BackwardFraction: m.BackwardFraction,
		P99: time.Duration(m.P99Ns), Max: time.Duration(m.MaxNs), Unmeasured: Line(m.Unmeasured),
	}
}

package client

import "github.com/benchctl/benchctl/core/protocol/driverpb"

// freshness validates a report on stale reads.
func (i *inspector) freshness(e *driverpb.Freshness) error {
	phase := int(e.Phase)
	if i.on || phase < i.freshnessReported || phase != i.next-1 || i.stages[phase].Warmup {
		return violationf("Freshness of phase %d arrived twice, or not after that measured phase", phase)
	}
	i.freshnessReported = phase + 1
	agree := func(count int64, fraction float64) bool {
		if count == 0 {
			return fraction == 0
		}
		return count > 0 && count <= e.Checked && fraction > 0 && fraction <= 1
	}
	validChecked := (e.Checked > 0 || e.Unmeasured != "") && e.Checked <= e.Reads
	validFractions := agree(e.Stale, e.StaleFraction) && agree(e.Backward, e.BackwardFraction)
	validAges := 0 <= e.P99Ns && e.P99Ns <= e.MaxNs && (e.Stale > 0) == (e.MaxNs > 0)
	if !validChecked || !validFractions || !validAges {
		return violationf("Freshness of phase %s has impossible counts or ages", i.stages[phase].Name)
	}
	return within("Freshness", "text", e.Unmeasured, maxText)
}

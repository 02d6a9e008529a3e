package load

import (
	"cmp"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/sample"
)

// minCompactEvery keeps scheduled compaction from becoming a busy loop.
const minCompactEvery = 10 * time.Millisecond

// validateRequests checks the request settings of a phase that has no groups.
func (p Phase) validateRequests() *Breach {
	ranges := p.Has(sample.OpRange)
	return cmp.Or(
		within("limit", p.Limit, Limits.Count),
		within("page-size", p.PageSize, Limits.Count),
		within("in-flight", p.InFlight, Limits.InFlight),
		rule(ranges || p.Limit == 0, "limit", "`limit` needs range in the mix: add the operation, or remove the field"),
		rule(ranges || p.PageSize == 0, "page-size", "`page-size` needs range in the mix: add the operation, or remove the field"),
		p.validateTTL(),
		p.validateHold(),
		rule(p.CompactEvery == 0 || p.CompactEvery >= minCompactEvery, "compact-every",
			"compact-every: %v is below the minimum of %v", p.CompactEvery, minCompactEvery),
	)
}

// Compacts reports whether any phase compacts the store's history on a schedule.
func (l *Load) Compacts() bool {
	return slices.ContainsFunc(l.Phases, func(p Phase) bool { return p.CompactEvery > 0 })
}

// Versioned reports whether the load's threads remember the versions of the keys that they
// write, as kube-apiserver does.
func (l *Load) Versioned() bool {
	return l.has(sample.OpUpdate, sample.OpConditionalDelete, sample.OpCreateLeased)
}

package load

import (
	"slices"

	"github.com/benchctl/benchctl/core/sample"
)

// Feature is a behaviour of the engine that a workload may need. The engine runs inside the plugin,
// so a plugin lists the features that it implements, and benchctl rejects a workload that needs
// another. Declare one for each change without which a plugin would give a wrong result.
type Feature string

// The features.
const (
	FeatureGroups         Feature = "groups"
	FeatureKeyLength      Feature = "keys.length"
	FeatureConnection     Feature = "connection"
	FeatureInFlight       Feature = "in-flight"
	FeatureCompactEvery   Feature = "compact-every"
	FeatureLiveClients    Feature = "live-clients"
	FeatureBulk           Feature = "bulk"
	FeatureTimeLimit      Feature = "time-limit"
	FeatureUntilRecovered Feature = "until-recovered"
	FeatureFailover       Feature = "failover"
	// FeatureProductionOps covers range, update, conditional-delete, create-leased and multi.
	FeatureProductionOps Feature = "production-operations"
	FeaturePools         Feature = "pools"
	FeatureNativeLocks   Feature = "native-locks"
	FeatureHold          Feature = "hold"
	FeatureTakeover      Feature = "takeover"
	// FeatureAutoThreads is [Load.Pool]. FeaturePools covers only groups.
	FeatureAutoThreads Feature = "auto-threads"
	// FeatureStrictRateSearch means that a rate search counts a timeout as too slow for its target,
	// and judges an operation that ends another, such as an unlock, apart from the others.
	FeatureStrictRateSearch Feature = "strict-rate-search"
	// FeatureFullSpeed is [Load.FullSpeed].
	FeatureFullSpeed Feature = "full-speed"
)

// Features lists the features that this version implements.
var Features = []Feature{
	FeatureGroups,
	FeatureKeyLength,
	FeatureInFlight,
	FeatureCompactEvery,
	FeatureProductionOps,
	FeatureTimeLimit,
	FeatureBulk,
	FeatureLiveClients,
	FeatureConnection,
	FeatureUntilRecovered,
	FeatureFailover,
	FeaturePools,
	FeatureNativeLocks,
	FeatureHold,
	FeatureTakeover,
	FeatureAutoThreads,
	FeatureStrictRateSearch,
	FeatureFullSpeed,
}

// Features returns the features that the load uses. It omits FeatureFailover, FeaturePools and
// FeatureNativeLocks, which every supported plugin must implement.
func (l *Load) Features() (used []Feature) {
	if len(l.Groups) > 0 {
		used = append(used, FeatureGroups)
	}
	if slices.ContainsFunc(l.Each(), func(own *Load) bool { return own.Keys.Length > 0 }) {
		used = append(used, FeatureKeyLength)
	}
	if l.SharesSessions() {
		used = append(used, FeatureInFlight)
	}
	if len(l.Connections()) > 0 {
		used = append(used, FeatureConnection)
	}
	if l.Compacts() {
		used = append(used, FeatureCompactEvery)
	}
	if l.Versioned() || l.has(sample.OpRange, sample.OpMulti) {
		used = append(used, FeatureProductionOps)
	}
	if slices.ContainsFunc(l.Phases, func(p Phase) bool { return p.TimeLimit > 0 }) {
		used = append(used, FeatureTimeLimit)
	}
	if slices.ContainsFunc(l.Phases, func(p Phase) bool { return p.LongestHold() > 0 }) {
		used = append(used, FeatureHold)
	}
	if slices.ContainsFunc(l.Ops(), sample.Op.TakesOver) {
		used = append(used, FeatureTakeover)
	}
	if l.Pool > 0 {
		used = append(used, FeatureAutoThreads)
	}
	if l.LiveClients() > 0 {
		used = append(used, FeatureLiveClients)
	}
	if l.Bulk() {
		used = append(used, FeatureBulk)
	}
	if slices.ContainsFunc(l.Phases, func(p Phase) bool { return p.UntilRecovered > 0 && !p.Failover }) {
		used = append(used, FeatureUntilRecovered)
	}
	if slices.ContainsFunc(l.Phases, Phase.Searches) {
		used = append(used, FeatureStrictRateSearch)
	}
	if l.FullSpeed != nil {
		used = append(used, FeatureFullSpeed)
	}
	return used
}

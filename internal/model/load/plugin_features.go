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
	uses := []struct {
		feature Feature
		isUsed  bool
	}{
		{FeatureGroups, len(l.Groups) > 0},
		{FeatureKeyLength, slices.ContainsFunc(l.Each(), func(own *Load) bool { return own.Keys.Length > 0 })},
		{FeatureInFlight, l.SharesSessions()},
		{FeatureConnection, len(l.Connections()) > 0},
		{FeatureCompactEvery, l.Compacts()},
		{FeatureProductionOps, l.Versioned() || l.has(sample.OpRange, sample.OpMulti)},
		{FeatureTimeLimit, slices.ContainsFunc(l.Phases, func(p Phase) bool { return p.TimeLimit > 0 })},
		{FeatureHold, slices.ContainsFunc(l.Phases, func(p Phase) bool { return p.LongestHold() > 0 })},
		{FeatureTakeover, slices.ContainsFunc(l.Ops(), sample.Op.TakesOver)},
		{FeatureAutoThreads, l.Pool > 0},
		{FeatureLiveClients, l.LiveClients() > 0},
		{FeatureBulk, l.Bulk()},
		{FeatureUntilRecovered, slices.ContainsFunc(l.Phases, func(p Phase) bool { return p.UntilRecovered > 0 && !p.Failover })},
		{FeatureStrictRateSearch, slices.ContainsFunc(l.Phases, Phase.Searches)},
		{FeatureFullSpeed, l.FullSpeed != nil},
	}
	for _, use := range uses {
		if use.isUsed {
			used = append(used, use.feature)
		}
	}
	return used
}

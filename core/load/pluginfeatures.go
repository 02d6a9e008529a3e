package load

import (
	"slices"

	"github.com/benchctl/benchctl/core/sample"
)

// Feature is a part of the workload language that the engine of an older plugin would
// silently ignore. A plugin lists the features that it implements.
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
	// FeatureProductionOps covers five operations. It is a feature because a plugin may
	// report that its driver supports these operations although the plugin's engine cannot
	// execute them.
	FeatureProductionOps Feature = "production-operations"
	// FeaturePools covers [Group.Pooled] and [Load.Clients]. [Load.Features] omits it, because a
	// plugin without it still offers the same rates and operations.
	FeaturePools Feature = "pools"
	// FeatureNativeLocks means that native locks and elections need none of the recipe's capabilities,
	// and that the conformance suite can call them. [Load.Features] omits it, because older plugins
	// execute them too if they also support the recipe.
	FeatureNativeLocks Feature = "native-locks"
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
}

// Features returns the features that the load uses.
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
	if l.LiveClients() > 0 {
		used = append(used, FeatureLiveClients)
	}
	if l.Bulk() {
		used = append(used, FeatureBulk)
	}
	// A failover phase is omitted for a plugin without FeatureFailover, so it requires nothing.
	if slices.ContainsFunc(l.Phases, func(p Phase) bool { return p.UntilRecovered > 0 && !p.Failover }) {
		used = append(used, FeatureUntilRecovered)
	}
	return used
}

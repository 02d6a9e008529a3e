package load

import "slices"

// Feature is a part of the workload language that the engine of an older plugin would
// silently ignore. A plugin lists the features that it implements.
type Feature string

// The features.
const (
	FeatureGroups    Feature = "groups"
	FeatureKeyLength Feature = "keys.length"
)

// Features lists the features that this version implements.
var Features = []Feature{FeatureGroups, FeatureKeyLength}

// Features returns the features that the load uses.
func (l *Load) Features() (used []Feature) {
	if len(l.Groups) > 0 {
		used = append(used, FeatureGroups)
	}
	if slices.ContainsFunc(l.Each(), func(own *Load) bool { return own.Keys.Length > 0 }) {
		used = append(used, FeatureKeyLength)
	}
	return used
}

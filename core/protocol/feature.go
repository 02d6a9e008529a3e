package protocol

import "slices"

// Feature is a group of calls that was added to version 1 of the protocol after the first
// release. A plugin's version numbers do not show whether it implements a feature, so
// benchctl probes for each feature: see Description.Unsupported.
type Feature string

// The features.
const (
	// FeatureFaults is the call Proceed, which a run with faults needs.
	FeatureFaults Feature = "faults"
	// FeatureHosts is Clock and the other coordination calls, which a run needs if it has
	// several load generators or a remote load generator.
	FeatureHosts Feature = "hosts"
	// FeaturePaired is the call Turn, which a paired run needs.
	FeaturePaired Feature = "paired"
)

// Supports reports whether the plugin implements a feature.
func (d Description) Supports(f Feature) bool { return !slices.Contains(d.Unsupported, f) }

// Legacy reports whether the plugin speaks the protocol of the first release.
// Such a plugin implements no Feature. It also sends no Failure events, does not
// know the verb CLEAN, and ignores the host of a node's place.
func (d Description) Legacy() bool { return !d.Supports(FeatureFaults) && !d.Supports(FeatureHosts) }

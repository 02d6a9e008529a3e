package experiment

// This file lowers a suite's defaults until the guards of existing clusters accept them. The guards
// still check every run, and reject whatever does not fit.

// allowsOtherSizes reports whether existing clusters may differ from the sizes in the setup, which
// then apply only to the deployed stores.
func (s Spec) allowsOtherSizes() bool {
	return s.Adaptable != nil && (s.Adaptable.Nodes || !s.usesOnlyExistingClusters())
}

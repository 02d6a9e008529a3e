// Package safety protects existing clusters, which other clients may use. It decides which effects of a
// run need the user's consent, and whether the runs fit into the cluster's storage and connections.
//
// Start at [Admission], which holds the decision on one run. [CheckResources] checks the admissions on one
// cluster together, [ReviewOf] describes them to the user, and [AdaptToExisting] lowers a suite's defaults
// until they fit. The package contacts no cluster: the executor inspects it, and enforces the limits.
package safety

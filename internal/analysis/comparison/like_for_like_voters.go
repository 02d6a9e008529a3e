package comparison

import "github.com/benchctl/benchctl/internal/model/testbed"

// HasNonVoters reports whether the cluster has members that the node count omits, such as observers.
func (r *Run) HasNonVoters() bool {
	return r.Guarantees != nil && testbed.NonVoters(r.Run, r.Guarantees) != ""
}

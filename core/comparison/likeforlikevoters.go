package comparison

import (
	"slices"

	"github.com/benchctl/benchctl/internal/execution/members"
)

// hasNonVoters reports whether the cluster has members that the node count omits, such as observers.
func (r *Run) hasNonVoters() bool {
	return r.Guarantees != nil && members.NonVoters(r.Run, r.Guarantees) != ""
}

func (row *setupRow) hasNonVoters() bool {
	return slices.ContainsFunc(row.series, func(s *Series) bool { return s != nil && s.Rows[0].hasNonVoters() })
}

package imported

import "github.com/benchctl/benchctl/internal/model/record"

// This file maps the stored names of imported results to their names in the workload.

// Name names a summary within its run.
type Name struct{ Phase, Op string }

// Renamings maps the stored names of a run's summaries to their names in the workload, where they differ.
type Renamings map[Name]Name

// Apply gives a summary its name in the workload.
func (r Renamings) Apply(s *record.Summary) {
	name, renamed := r[Name{s.Phase, s.Op}]
	if renamed {
		s.Phase, s.Op = name.Phase, name.Op
	}
}

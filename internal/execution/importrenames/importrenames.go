// Package importrenames lets the archive rename imported results without linking the YAML parser, which
// is needed to read their workloads.
package importrenames

import "github.com/benchctl/benchctl/core/record"

// Complete is the function of that name in package importphases, which registers it. It is nil in a program
// that neither imports nor compares results, and such a program reads the stored names.
var Complete func(w record.Workload, params map[string]string, summaries []record.Summary) map[int]error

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

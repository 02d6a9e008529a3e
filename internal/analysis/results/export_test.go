package results

import "github.com/benchctl/benchctl/internal/analysis/conclusion"

// ReviewOfWorkload returns the review of a comparison that has one workload, and no archive.
func ReviewOfWorkload(c *conclusion.Comparison) *conclusion.Review {
	p := &reviewPart{ReviewSource: &conclusion.ReviewSource{Experiment: 1, Workload: c.Workloads[0]}, columns: map[string]int{}}
	p.of = &reviewedExperiment{own: &Result{Comparison: c}}
	b := reviewBuilder{Review: &conclusion.Review{}, parts: []*reviewPart{p}}
	b.addComparedColumns(p)
	b.addRows(p)
	return b.Review
}

package workloadchoice

import "github.com/benchctl/benchctl/core/results"

// OmitUnused removes the runs that a conclusion leaves out from its tables of differences.
func OmitUnused(r *results.Result) {
	for i, d := range r.Differences {
		s := d.Summarize() // that of a gate uses all runs
		if s.Differences != nil && len(s.Differences.Workload.Runs) < len(d.Workload.Runs) {
			r.Differences[i] = s.Differences
		}
	}
}

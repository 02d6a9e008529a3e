package comparison

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/basis"
	"github.com/benchctl/benchctl/internal/analysis/finding"
)

// Overall returns one sentence that counts the workloads by their conclusion. A side leads
// in a workload only if it is significantly ahead in every case, or overall in a matrix without a
// reversed order, and the results are valid. It covers the workload with the largest
// comparison, and the workloads that were measured with it or compare the same sides.
func (c *Comparison) Overall() string {
	var all []finding.Standing
	var counted []*Summary
	main := c.mainSummary()
	for _, l := range c.Workloads {
		s := l.Summarize()
		if main != nil && !main.sharesExperiment(cmp.Or(s.of, l).Runs) && !main.hasSameSides(s) {
			continue
		}
		counted = append(counted, s)
		if len(s.Invalid) > 0 {
			all = append(all, finding.Standing{State: finding.StateInvalid})
		} else {
			all = append(all, finding.Of(s).Standing(plainCases(s.Ranking)))
		}
	}
	for _, runs := range c.failed {
		if main == nil || main.sharesExperiment(runs) {
			all = append(all, finding.Standing{State: finding.StateFailed})
		}
	}
	others := len(c.Workloads) + len(c.failed) - len(all)
	if len(all) == 1 && others > 0 && len(counted[0].Invalid) == 0 {
		return finding.WithOthers(main.Workload+": "+main.Headline+".", others)
	}
	return finding.WithOthers(finding.Overall(all), others)
}

// mainSummary returns the summary whose basis takes precedence. It returns nil
// if no summary ranks anything.
func (c *Comparison) mainSummary() (main *Summary) {
	var best basis.Weight
	for _, l := range c.Workloads {
		s := l.Summarize()
		if len(s.Ranking) == 0 || s.of == nil {
			continue
		}
		if weight := s.of.weight(); main == nil || weight.Compare(best) > 0 {
			main, best = s, weight
		}
	}
	return main
}

// sharesExperiment reports whether one of the runs belongs to an experiment of the summary's basis.
func (s *Summary) sharesExperiment(runs []*Run) bool {
	own := experimentsOf(s.of.Runs)
	return slices.ContainsFunc(runs, func(r *Run) bool {
		_, shared := slices.BinarySearch(own, r.Experiment)
		return shared
	})
}

// hasSameSides reports whether another summary compares the same sides.
func (s *Summary) hasSameSides(other *Summary) bool {
	names := func(d *Differences) (all []string) {
		for _, side := range d.Sides {
			all = append(all, side.Name+"\x00"+side.runs[0].Store)
		}
		slices.Sort(all)
		return all
	}
	return other.Differences != nil && slices.Equal(s.Differences.By, other.Differences.By) && slices.Equal(names(s.Differences), names(other.Differences))
}

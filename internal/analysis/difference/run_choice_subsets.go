package difference

import (
	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/runchoice"
)

// Reconciled returns the comparison without the runs that a newer experiment has superseded. It returns
// c itself if there are none, or if one of the keys to compare by, such as the experiment, is not a setting.
// If c was read for thresholds, only a repeat on the same side and under the same conditions supersedes a run.
func Reconciled(c *comparison.Comparison, by ...string) *comparison.Comparison {
	if c.GateInput != nil {
		return ForGate(c, by, nil)
	}
	var all *comparison.Measured
	runs := c.SelectedIDs()
	for _, l := range c.Workloads {
		if l.Experiments == nil || l.Source != nil || !runchoice.AreSettings(by) {
			continue
		}
		current := l.Experiments.Survey().Current(by...).Runs()
		for _, r := range l.Runs {
			runs[r.ID] = current[r.ID]
		}
		if len(current) < len(l.Runs) {
			all = l.Experiments.Input
		}
	}
	if all == nil {
		return c
	}
	return c.Restricted(all, runs)
}

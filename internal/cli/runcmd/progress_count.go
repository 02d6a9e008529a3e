package runcmd

import "github.com/benchctl/benchctl/internal/plan/experiment"

// runCount numbers runs in the order in which they end, which need not be that of the plan.
type runCount struct {
	earlier   int // complete before the experiment was resumed
	started   int
	ended     int
	positions map[int]bool // of the started runs
}

func (c *runCount) start(runs ...experiment.PlannedRun) {
	if c.positions == nil {
		c.positions = map[int]bool{}
	}
	for _, run := range runs {
		c.positions[run.Position] = true
	}
	c.started += len(runs)
}

// number returns the number of the run that ended last.
func (c *runCount) number() int { return c.earlier + c.ended }

// total returns the planned runs, and those that have been added or repeated.
func (c *runCount) total(plan *experiment.Plan) int {
	repeated := c.started - len(c.positions)
	return max(len(plan.Runs)+repeated, c.earlier+c.started)
}

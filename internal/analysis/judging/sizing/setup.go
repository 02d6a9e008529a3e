package sizing

import (
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// noteSetup notes what a run's cluster has declared.
func (c *Candidate) noteSetup(r *targetcheck.CheckedRun) {
	c.Nodes = r.Nodes // an existing cluster may have more members than endpoints
	if r.NoFailover() {
		c.noFailover = true
		c.Survives = new(0)
		return
	}
	singleNode := r.Nodes == 1 && !r.Setup.External
	knownMajority := r.Guarantees.HeldBy == driver.Majority && r.Warned(warning.ClusterSizeUnknown.Code).Code == ""
	if singleNode || knownMajority {
		survives := (r.Nodes - 1) / 2
		if r.Bed != nil && len(r.Bed.Nodes) > 0 {
			survives = r.Bed.SpareMachines(survives)
		}
		if c.Survives == nil || survives < *c.Survives {
			c.Survives = &survives
		}
	}
}

// sharedHosts returns a clause on nodes that shared their hosts, or "" if none did.
func (c *Candidate) sharedHosts() string {
	for _, r := range c.Runs {
		if r.Bed != nil && c.Survives != nil && !r.NoFailover() && len(r.Bed.NodesPerMachine()) < len(r.Bed.Nodes) {
			return finding.StateSharedHosts(len(r.Bed.Nodes), len(r.Bed.NodesPerMachine()), *c.Survives)
		}
	}
	return ""
}

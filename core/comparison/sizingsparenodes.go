package comparison

import (
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// noteSetup notes what a run's cluster has declared.
func (c *Candidate) noteSetup(r *targetRun) {
	c.Nodes = r.Nodes // an existing cluster may have more members than endpoints
	if r.noFailover() {
		c.noFailover = true
		c.Survives = new(0)
		return
	}
	if r.Nodes == 1 && !r.Setup.External || r.Guarantees.HeldBy == driver.Majority && r.warned(warning.ClusterSizeUnknown.Code).Code == "" {
		survives := (r.Nodes - 1) / 2
		if r.bed != nil && len(r.bed.Nodes) > 0 {
			survives = r.bed.SpareMachines(survives)
		}
		if c.Survives == nil || survives < *c.Survives {
			c.Survives = &survives
		}
	}
}

// sharedHosts returns a clause on nodes that shared their hosts, or "" if none did.
func (c *Candidate) sharedHosts() string {
	for _, r := range c.runs {
		if r.bed != nil && c.Survives != nil && !r.noFailover() && len(r.bed.NodesPerMachine()) < len(r.bed.Nodes) {
			return finding.StateSharedHosts(len(r.bed.Nodes), len(r.bed.NodesPerMachine()), *c.Survives)
		}
	}
	return ""
}

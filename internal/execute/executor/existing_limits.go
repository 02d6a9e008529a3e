package executor

import (
	"slices"

	"github.com/benchctl/benchctl/internal/plan/safety"
)

// admitResources sets the allowance of a run. Before the first run on a cluster, it checks all of
// the experiment's runs there. They all get the same allowance, so that they stay comparable.
func (e *execution) admitResources(p *prepared, a safety.Admission) error {
	key := a.ClusterKey()
	own, err := safety.Allowance([]safety.Admission{a})
	if e.plan.Capacity != nil { // a step is never shortened
		p.tooLarge = err
		return nil
	}
	if planned, known := e.allowances.Load(key); known {
		p.allowance = min(own, planned.(int64))
		return err
	}
	var admitted []safety.Admission
	names := a.ClusterNames()
	for _, run := range e.earlier.Missing(e.plan) {
		if !slices.Contains(names, run.Where()) {
			continue
		}
		other := a
		other.Paired = e.plan.IsPaired(run)
		if found, inspected := e.plan.Clusters.Found[run.Where()]; inspected {
			other.Cluster = found
		}
		other.Run = safety.WithoutForbiddenPhases(e.plan, run.WithSessionsOf(p.description.Of(p.guarantees)), a)
		_, optional := other.Run.Load.Effects()
		other.Run.Load = other.Run.Load.Without(a.Cluster.Forbidden(optional, e.plan.Allow))
		admitted = append(admitted, other)
	}
	if len(admitted) == 0 {
		admitted = []safety.Admission{a}
	}
	planned, refused := safety.Allowance(admitted)
	if refused != nil {
		return refused
	}
	e.allowances.Store(key, planned)
	p.allowance = min(own, planned)
	return err
}

package experiment

import "slices"

// WithWorkloadNodes replaces benchctl's default cluster sizes with the sizes that the workloads ask for. It changes
// no size that the user or a suite has chosen.
func (s Spec) WithWorkloadNodes() Spec {
	wanted := func(w Workload) int {
		if w.Definition == nil { // an invalid workload has its own error
			return 0
		}
		return w.Definition.Nodes
	}
	if len(s.Workloads) == 0 {
		return s
	}
	nodes := wanted(s.Workloads[0])
	agreed := !slices.ContainsFunc(s.Workloads, func(w Workload) bool { return wanted(w) != nodes })
	switch {
	case agreed && nodes > 0: // the sizes remain defaults, so they still adapt to the stores
		s.Setups = slices.Clone(s.Setups)
		for i, setup := range s.Setups {
			if !s.choosesNodes(setup) {
				s.Setups[i].Nodes = []int{nodes}
			}
		}
	case !agreed && !slices.ContainsFunc(s.Setups, s.choosesNodes):
		s.Workloads = slices.Clone(s.Workloads)
		for i, w := range s.Workloads {
			if wanted(w) > 0 && len(w.Nodes) == 0 {
				s.Workloads[i].Nodes = []int{wanted(w)}
			}
		}
	}
	return s
}

// choosesNodes reports whether the user or a suite has chosen the cluster sizes of a setup.
func (s Spec) choosesNodes(setup Setup) bool {
	isDefault := s.DefaultNodes || setup.DefaultNodes
	return !isDefault || !slices.Equal(setup.Nodes, Defaults().Setups[0].Nodes)
}

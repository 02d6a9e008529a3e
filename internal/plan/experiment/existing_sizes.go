package experiment

import (
	"cmp"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// This file plans with the sizes that existing clusters report, because one endpoint may lead to many nodes.

// LacksClusterSizes reports whether the spec has existing clusters, and still needs [Spec.WithClusterSizes].
func (s Spec) LacksClusterSizes() bool {
	return slices.ContainsFunc(s.Setups, func(setup Setup) bool { return len(setup.Endpoints) > 0 && setup.ClusterSizes == nil })
}

// WithClusterSizes gives each existing cluster its size, and deploys the other stores with as many nodes as the largest has,
// unless the user chose their size. `ask` returns the size that a cluster reports, or 0. It is called only if the plan depends on it.
func (s Spec) WithClusterSizes(ask func(store string, endpoints []string) int) (Spec, error) {
	s.Setups = slices.Clone(s.Setups)
	for i := range s.Setups {
		setup := &s.Setups[i]
		if len(setup.Endpoints) == 0 {
			continue
		}
		setup.ClusterSizes = map[string]int{}
		stated := s.statedNodes(*setup)
		for _, store := range slices.Sorted(maps.Keys(setup.Endpoints)) {
			endpoints := setup.Endpoints[store]
			size := len(endpoints)
			differs := func(nodes int) bool { return nodes != len(endpoints) && nodes != size }
			isCompared := len(s.Stores)+len(s.Setups) > 2 // there is a second store or setup
			if isCompared || slices.ContainsFunc(stated, differs) {
				size = cmp.Or(ask(store, endpoints), size)
			}
			onlyForOthers := s.Adapts() && !s.usesOnlyExistingClusters()
			if slices.ContainsFunc(stated, differs) && !onlyForOthers {
				invalid := usererr.Errorf(ErrEndpoints, "store %s has %s, so the number of nodes must be %d", store, format.Count(size, "node"), size)
				return s, usererr.With(usererr.ChangeNodes, invalid)
			}
			setup.ClusterSizes[store] = size
		}
		if s.hasDefaultNodes(*setup) {
			setup.Nodes = []int{slices.Max(slices.Collect(maps.Values(setup.ClusterSizes)))}
		}
	}
	return s, nil
}

func (s Spec) hasDefaultNodes(setup Setup) bool {
	return s.DefaultNodes || setup.DefaultNodes || s.Origins.Nodes == Default
}

// statedNodes returns the sizes that the user chose for a setup, or for a workload.
func (s Spec) statedNodes(setup Setup) (sizes []int) {
	for _, w := range s.Workloads {
		switch {
		case len(w.Nodes) > 0:
			sizes = append(sizes, w.Nodes...)
		case !s.hasDefaultNodes(setup):
			sizes = append(sizes, setup.Nodes...)
		}
	}
	return sizes
}

// clusterSize returns the size of a store's existing cluster, or 0 if the store is deployed. A cluster that has not been asked
// yet has the size of its setup, so that no plan is rejected for sizes that only seem to differ.
func (s Setup) clusterSize(store string) int {
	if len(s.Endpoints[store]) == 0 {
		return 0
	}
	return cmp.Or(s.ClusterSizes[store], slices.Max(s.Nodes))
}

// driverNodes returns the value of [driver.Setup.Nodes], which counts the endpoints of an existing cluster.
func (r PlannedRun) driverNodes() int { return cmp.Or(len(r.Endpoints), r.Nodes) }

package design

import "cmp"

// Size describes a setup by what is known before it runs.
type Size struct {
	Nodes, Threads int
	Stores         int  // the number of stores for which the setup was planned
	Once           bool // see [RunTerms.Once]
}

// MainFirst orders setups by their claim to the headline. Among those that the most stores share,
// those that their plan repeats come first, and then the one most like production: three nodes or else
// the nearest replicated size, with the most threads.
func MainFirst(a, b Size) int {
	const usual = 3
	replicas := func(s Size) int { return min(s.Nodes, 2) } // equal for all replicated clusters
	distance := func(s Size) int { return max(s.Nodes-usual, usual-s.Nodes) }
	runsOnce := func(s Size) int {
		if s.Once {
			return 1
		}
		return 0
	}
	return cmp.Or(
		b.Stores-a.Stores,
		runsOnce(a)-runsOnce(b),
		replicas(b)-replicas(a),
		distance(a)-distance(b),
		b.Nodes-a.Nodes,
		b.Threads-a.Threads,
	)
}

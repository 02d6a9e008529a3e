package difference

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// ClustersOf returns the IDs of the runs' clusters. It includes 0 if a run had a cluster to itself.
func ClustersOf(runs []*comparison.ComparedRun) map[int64]bool {
	clusters := map[int64]bool{}
	for _, r := range runs {
		clusters[r.Cluster] = true
	}
	return clusters
}

// independentValues returns the values by which two sides are compared, and whether any runs
// were merged. A cluster on which both sides ran affects both alike, so its runs stay apart.
func independentValues(a, b Sampled) (values [2][]stats.Value, merged bool) {
	sides := [2]Sampled{a, b}
	for i, s := range sides {
		values[i] = s.Values
		if s.reusing != nil && len(s.Values) > 0 {
			values[i] = comparison.PerCluster(s.Values, s.reusing, ClustersOf(sides[1-i].reusing))
			merged = merged || len(values[i]) < len(s.Values)
		}
	}
	if merged && min(len(values[0]), len(values[1])) == 1 {
		// A rank test would find one cluster significant if the other side had enough runs.
		for i, of := range values {
			values[i] = []stats.Value{{Value: stats.Summarize(comparison.NumbersOf(of)).Value}}
		}
	}
	return values, merged
}

// onDifferentClusters reports whether comparing two groups of runs would merge some of them.
func onDifferentClusters(a, b []*comparison.ComparedRun) bool {
	of := func(runs []*comparison.ComparedRun) Sampled {
		return Sampled{Values: slices.Repeat([]stats.Value{{Value: 1}}, len(runs)), reusing: runs}
	}
	_, merged := independentValues(of(a), of(b))
	return merged
}

// tooFewClusters warns of the sides that get no verdict because clusters were reused.
func (d *Differences) tooFewClusters() []comparison.Caveat {
	return d.warnOfSides(warning.FewClusters, func(c Compared) bool { return c.Merged && !c.Difference.Enough })
}

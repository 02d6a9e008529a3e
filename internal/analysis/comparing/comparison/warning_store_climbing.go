package comparison

import (
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file judges whether a store is steady on all its runs together, which shows a climb that the
// noise of each single run hides.

const (
	minClimb   = 0.05 // from the first half of a phase to the second
	climbLevel = 0.01 // the significance level, which is strict because every store and phase is tested
	climbRuns  = 4    // the fewest runs
)

// warnClimbing warns of each store whose throughput rose during a phase, with some number of nodes.
func warnClimbing(wl *Workload) (caveats []Caveat) {
	if !wl.HasEvidence() {
		return nil
	}
	for _, cluster := range selection.GroupBy(wl.Runs, "store", "nodes") {
		for _, phase := range wl.Phases {
			rise, climbs := climbOf(cluster.Rows, wl.Runs, phase)
			if !climbs {
				continue
			}
			var affects []Affected
			for _, r := range cluster.Rows {
				if a := (Affected{Series: r.Series, Phase: phase}); !slices.Contains(affects, a) {
					affects = append(affects, a)
				}
			}
			w := warning.StoreClimbing.New(
				mentionStore(wl.Names, cluster.Values[0]).before(" on "+format.Count(cluster.Rows[0].Nodes, "node")).as("store"),
				warning.Fraction(rise),
				warning.String("during", phase))
			caveats = append(caveats, NewCaveat(w, affects...)...)
		}
	}
	return caveats
}

// climbOf returns the average rise of some runs of one store in a phase, and whether it is clear. A rise
// does not count as far as the other stores shared it in the same slices, because the machine then became faster.
func climbOf(runs, all []*ComparedRun, phase string) (rise float64, climbs bool) {
	var own, relative []float64
	byExperiment := map[int64][]*ComparedRun{}
	for _, r := range all {
		byExperiment[r.Experiment] = append(byExperiment[r.Experiment], r)
	}
	for _, r := range runs {
		log := r.logRise(phase)
		if !math.IsNaN(log) {
			own = append(own, log)
			relative = append(relative, log-r.sharedRise(byExperiment[r.Experiment], phase))
		}
	}
	if len(own) < climbRuns {
		return 0, false
	}
	estimates := stats.PooledEstimates([][]float64{own, relative}, len(own)-1)
	unclear := func(e stats.PooledEstimate) bool { return e.Mean <= math.Log1p(minClimb) || e.P() > climbLevel }
	return math.Expm1(estimates[0].Mean), !slices.ContainsFunc(estimates, unclear)
}

// logRise returns the logarithm of the ratio of a phase's second half to its first, or NaN.
func (r *ComparedRun) logRise(phase string) float64 {
	return math.Log1p(r.evidenceOf(phase, metric.ThroughputRise))
}

// sharedRise returns the smallest logRise of the other stores' runs that took turns with the run in
// the same setup, or 0 if there are none.
func (r *ComparedRun) sharedRise(all []*ComparedRun, phase string) float64 {
	var rises []float64
	for _, other := range all {
		sameRound := other.Experiment == r.Experiment && other.Repeat == r.Repeat && other.Setup.Paired
		if !sameRound || other.Store == r.Store || other.Nodes != r.Nodes || other.Threads != r.Threads {
			continue
		}
		if log := other.logRise(phase); !math.IsNaN(log) {
			rises = append(rises, log)
		}
	}
	if len(rises) == 0 {
		return 0
	}
	return slices.Min(rises)
}

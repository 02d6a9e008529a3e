package comparison

import (
	"slices"

	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// Runs on one cluster have the same leader, data and process history, so they are not
// independent repeats of its setup. They count as one repeat, whose value is their median.

// onReusedCluster reports whether the row's run belongs to an experiment that reused its cluster.
func onReusedCluster(r *Row) bool { return r.ComparedRun != nil && r.Cluster != 0 }

// PerCluster merges the values of each reused cluster into one, except for the clusters in
// `shared`. runs holds the run of each value.
func PerCluster(values []stats.Value, runs []*ComparedRun, shared map[int64]bool) []stats.Value {
	var merged []stats.Value
	at, members := map[int64]int{}, map[int64][]float64{}
	for i, v := range values {
		cluster := runs[i].Cluster
		if cluster == 0 || shared[cluster] {
			merged = append(merged, v)
			continue
		}
		if members[cluster] == nil {
			at[cluster], merged = len(merged), append(merged, v)
		}
		members[cluster] = append(members[cluster], v.Value)
	}
	for cluster, of := range members {
		if len(of) > 1 {
			merged[at[cluster]].Value = stats.Summarize(of).Value
		}
	}
	return merged
}

// IndependentValues returns one value for each independent repeat. runs holds the run of each value.
func IndependentValues(values []float64, runs []*ComparedRun) []float64 {
	if len(values) == 0 || !slices.ContainsFunc(runs, func(r *ComparedRun) bool { return r.Cluster != 0 }) {
		return values
	}
	all := make([]stats.Value, len(values))
	for i, v := range values {
		all[i].Value = v
	}
	return NumbersOf(PerCluster(all, runs, nil))
}

// countRepeats counts the independent repeats among rows of different runs.
func countRepeats(rows []*Row) int {
	if !slices.ContainsFunc(rows, onReusedCluster) {
		return len(rows)
	}
	runs := RunsOf(rows)
	return len(IndependentValues(make([]float64, len(runs)), runs))
}

// Estimate returns the average of the metric's [RunMetric.Values] with its interval: see [Estimate]. Runs that
// share a reused cluster count as one repeat. The value of a maximum is the largest.
func (m RunMetric) Estimate(rows []*Row) stats.Estimate {
	return m.Combine(m.Values(rows), m.ReusingRuns(rows), rows)
}

// ReusingRuns returns the run of each of the metric's values, or nil if no cluster was reused.
func (m RunMetric) ReusingRuns(rows []*Row) (runs []*ComparedRun) {
	if slices.ContainsFunc(rows, onReusedCluster) {
		m.Repeats(rows, func(r *ComparedRun) int {
			runs = append(runs, r)
			return 0
		})
	}
	return runs
}

// reusedClusters notes the series whose medians have fewer repeats than runs.
func reusedClusters(w *Workload) []Caveat {
	var names []mention
	var affects []Affected
	for _, s := range w.Series {
		if slices.ContainsFunc(s.Rows, onReusedCluster) && countRepeats(s.Rows) < s.Runs {
			names, affects = append(names, s.mention()), append(affects, Affected{Series: s.Name})
		}
	}
	if len(names) == 0 {
		return nil
	}
	return NewCaveat(warning.ReusedClusters.New(joinFewMentions(names).as("series")), affects...)
}

// Repeats groups the indexes of the operation's rows by independent repeat. A repeat is one
// run, or all runs on one reused cluster.
func (o *Operation) Repeats() [][]int {
	var repeats [][]int
	at := map[int64]int{}
	for i, r := range o.Rows {
		if onReusedCluster(r) {
			if first, seen := at[r.Cluster]; seen {
				repeats[first] = append(repeats[first], i)
				continue
			}
			at[r.Cluster] = len(repeats)
		}
		repeats = append(repeats, []int{i})
	}
	return repeats
}

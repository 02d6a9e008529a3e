package comparison

import (
	"maps"
	"slices"

	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// Runs on one cluster have the same leader, data and process history, so they are not
// independent repeats of its setup. They count as one repeat, whose value is their median.

func reusedCluster(r *Row) bool { return r.Run != nil && r.cluster != 0 }

// perCluster merges the values of each reused cluster into one, except for the clusters in
// `shared`. runs holds the run of each value.
func perCluster(values []stats.Value, runs []*Run, shared map[int64]bool) []stats.Value {
	var merged []stats.Value
	at, members := map[int64]int{}, map[int64][]float64{}
	for i, v := range values {
		cluster := runs[i].cluster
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

// independent returns one value for each independent repeat. runs holds the run of each value.
func independent(values []float64, runs []*Run) []float64 {
	if len(values) == 0 || !slices.ContainsFunc(runs, func(r *Run) bool { return r.cluster != 0 }) {
		return values
	}
	all := make([]stats.Value, len(values))
	for i, v := range values {
		all[i].Value = v
	}
	return numbers(perCluster(all, runs, nil))
}

// countRepeats counts the independent repeats among rows of different runs.
func countRepeats(rows []*Row) int {
	if !slices.ContainsFunc(rows, reusedCluster) {
		return len(rows)
	}
	runs := runsOf(rows)
	return len(independent(make([]float64, len(runs)), runs))
}

// Repeats groups the indexes of the operation's rows by independent repeat. A repeat is one
// run, or all runs on one reused cluster.
func (o *Operation) Repeats() [][]int {
	var repeats [][]int
	at := map[int64]int{}
	for i, r := range o.Rows {
		if reusedCluster(r) {
			if first, seen := at[r.cluster]; seen {
				repeats[first] = append(repeats[first], i)
				continue
			}
			at[r.cluster] = len(repeats)
		}
		repeats = append(repeats, []int{i})
	}
	return repeats
}

// Estimate returns the average of the metric's [Metric.Values] with its interval: see [Estimate]. Runs that
// share a reused cluster count as one repeat. The value of a maximum is the largest.
func (m Metric) Estimate(rows []*Row) stats.Estimate {
	return m.combine(m.Values(rows), m.reusingRuns(rows), rows)
}

// reusingRuns returns the run of each of the metric's values, or nil if no cluster was reused.
func (m Metric) reusingRuns(rows []*Row) (runs []*Run) {
	if slices.ContainsFunc(rows, reusedCluster) {
		m.repeats(rows, func(r *Run) int {
			runs = append(runs, r)
			return 0
		})
	}
	return runs
}

func clustersOf(runs []*Run) map[int64]bool {
	clusters := map[int64]bool{}
	for _, r := range runs {
		clusters[r.cluster] = true
	}
	return clusters
}

// independentValues returns the values by which two sides are compared, and whether any runs
// were merged. A cluster on which both sides ran affects both alike, so its runs stay apart.
func independentValues(a, b sampled) (values [2][]stats.Value, merged bool) {
	sides := [2]sampled{a, b}
	for i, s := range sides {
		if values[i] = s.values; s.reusing != nil && len(s.values) > 0 {
			values[i] = perCluster(s.values, s.reusing, clustersOf(sides[1-i].reusing))
			merged = merged || len(values[i]) < len(s.values)
		}
	}
	if merged && min(len(values[0]), len(values[1])) == 1 {
		// A rank test would find one cluster significant if the other side had enough runs.
		for i, of := range values {
			values[i] = []stats.Value{{Value: stats.Summarize(numbers(of)).Value}}
		}
	}
	return values, merged
}

// onDifferentClusters reports whether comparing two groups of runs would merge some of them.
func onDifferentClusters(a, b []*Run) bool {
	of := func(runs []*Run) sampled {
		return sampled{values: slices.Repeat([]stats.Value{{Value: 1}}, len(runs)), reusing: runs}
	}
	_, merged := independentValues(of(a), of(b))
	return merged
}

// reusedClusters notes the series whose medians have fewer repeats than runs.
func reusedClusters(l *Workload) []Caveat {
	var names []string
	var affects []Affected
	for _, s := range l.Series {
		if slices.ContainsFunc(s.Rows, reusedCluster) && countRepeats(s.Rows) < s.Runs {
			names, affects = append(names, s.Name), append(affects, Affected{Series: s.Name})
		}
	}
	if len(names) == 0 {
		return nil
	}
	return caveat(warning.ReusedClusters.New(warning.String("series", joinFew(names, "; "))), affects...)
}

// tooFewClusters warns of the sides that get no verdict because clusters were reused.
func (d *Differences) tooFewClusters() []Caveat {
	var names []string
	for _, c := range d.Compared() {
		if c.merged && !c.Difference.Enough && !slices.Contains(names, d.Label(c.Side)) {
			names = append(names, d.Label(c.Side))
		}
	}
	if len(names) == 0 {
		return nil
	}
	return caveat(warning.FewClusters.New(warning.String("baseline", d.Label(0)), warning.String("sides", joinFew(names, ", "))), everything)
}

// lacksClusters reports whether reused clusters leave some result of the summary without a verdict.
func (s *Summary) lacksClusters() bool {
	return s.Differences != nil && slices.ContainsFunc(s.Differences.Caveats, func(c Caveat) bool { return c.Code == warning.FewClusters.Code })
}

// comparesReusedClusters reports whether the sides ran on different reused clusters. More runs on those add no repeats.
func (s *Summary) comparesReusedClusters() bool {
	if s.Differences == nil {
		return false
	}
	return slices.ContainsFunc(s.Differences.Compared(), func(c Compared) bool {
		baseline := c.RowsOf(0)
		side := c.RowsOf(c.Side)
		return len(baseline) > 0 && len(side) > 0 && !maps.Equal(clustersOf(runsOf(baseline)), clustersOf(runsOf(side)))
	})
}

package history

import (
	"cmp"
	"slices"
	"time"
)

// sessionGap is the pause after which imported runs belong to another session. Most tools give
// each repeat its own timestamp.
const sessionGap = time.Hour

// StartsSession reports whether an imported run belongs to another session than the run before it.
func StartsSession(previous, started time.Time) bool { return started.Sub(previous) >= sessionGap }

// OccasionsOf numbers the times at which some series were measured. The points of an experiment share an occasion, and
// so do those of different series in a session of an import. It returns each point's occasion, and each occasion's start.
func OccasionsOf(all []*Series) (occasions map[*Series][]int, starts []time.Time) {
	type result struct {
		Point
		series *Series
	}
	var results []result
	for _, s := range all {
		for _, p := range s.Points {
			results = append(results, result{p, s})
		}
	}
	slices.SortStableFunc(results, func(a, b result) int { return cmp.Or(a.Time.Compare(b.Time), cmp.Compare(a.Runs[0].ID, b.Runs[0].ID)) })
	occasions = map[*Series][]int{}
	for i, r := range results {
		own := occasions[r.series]
		isRepeated := len(own) > 0 && own[len(own)-1] == len(starts)-1
		previous := results[max(i-1, 0)]
		continues := r.Time.Equal(previous.Time) && r.Runs[0].Experiment == previous.Runs[0].Experiment
		if r.Runs[0].Origin != nil {
			continues = r.Time.Equal(previous.Time) || !isRepeated && !StartsSession(previous.Time, r.Time)
		}
		if i == 0 || !continues {
			starts = append(starts, r.Time)
		}
		occasions[r.series] = append(own, len(starts)-1)
	}
	return occasions, starts
}

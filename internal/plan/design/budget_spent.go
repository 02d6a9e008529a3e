package design

import (
	"iter"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
)

const (
	// longestGap is the most time between two runs that counts in full. It covers the start and the warm-up of
	// their clusters. A longer gap is the pause before a resume, and counts as usualGap.
	longestGap = 3 * time.Minute
	usualGap   = 10 * time.Second
	// budgetMargin allows for repeats that take longer than expected.
	budgetMargin = 1.3
)

// TimeSpent yields the time that each run of an experiment has taken from its budget. Interrupted runs
// do not count.
func TimeSpent(runs []*record.Run) iter.Seq2[*record.Run, time.Duration] {
	ended := slices.DeleteFunc(slices.Clone(runs), func(r *record.Run) bool {
		return r.State != record.Complete && r.State != record.Failed
	})
	slices.SortStableFunc(ended, func(a, b *record.Run) int { return a.StartedAt.Compare(b.StartedAt) })
	return func(yield func(*record.Run, time.Duration) bool) {
		var until time.Time
		for i, r := range ended {
			if i == 0 {
				until = r.StartedAt
			} else if r.StartedAt.Sub(until) > longestGap {
				until = r.StartedAt.Add(-usualGap)
			}
			took := max(r.EndedAt.Sub(until), 0) // the runs of a paired round overlap
			until = until.Add(took)
			if !yield(r, took) {
				return
			}
		}
	}
}

// RepeatSize returns the number of runs in the largest repeat of a plan.
func RepeatSize[R any](runs []R, repeat func(R) int) (largest int) {
	count := map[int]int{}
	for _, r := range runs {
		count[repeat(r)]++
		largest = max(largest, count[repeat(r)])
	}
	return largest
}

// RepeatTime predicts the duration of a repeat with `size` runs from the slowest repeat of an experiment,
// which may have had fewer.
func RepeatTime(runs []*record.Run, size int) time.Duration {
	if len(runs) == 0 {
		return 0
	}
	took := map[int]time.Duration{}
	count := map[int]int{}
	slowest := runs[0].Repeat
	for r, spent := range TimeSpent(runs) {
		took[r.Repeat] += spent
		count[r.Repeat]++
		if took[r.Repeat] > took[slowest] {
			slowest = r.Repeat
		}
	}
	if len(took) == 1 { // the time between two repeats has not been measured
		took[slowest] += usualGap
	}
	measured := max(count[slowest], 1)
	return took[slowest] * time.Duration(max(size, measured)) / time.Duration(measured)
}

// BudgetFor returns a budget, in whole minutes, that allows a number of repeats.
func BudgetFor(repeats int, each time.Duration) time.Duration {
	needed := time.Duration(budgetMargin * float64(repeats) * float64(each))
	return needed.Truncate(time.Minute) + time.Minute
}

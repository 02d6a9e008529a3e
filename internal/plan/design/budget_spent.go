package design

import (
	"iter"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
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
// do not count. The runs of a paired round overlap and take turns, so each has an equal part of the round.
func TimeSpent(runs []*record.Run) iter.Seq2[*record.Run, time.Duration] {
	ended := moreslices.Filter(runs, func(r *record.Run) bool {
		return r.State == record.Complete || r.State == record.Failed
	})
	slices.SortStableFunc(ended, func(a, b *record.Run) int { return a.StartedAt.Compare(b.StartedAt) })
	return func(yield func(*record.Run, time.Duration) bool) {
		var until time.Time
		for rest := ended; len(rest) > 0; {
			round, end := firstOverlapping(rest)
			rest = rest[len(round):]
			start := round[0].StartedAt
			if until.IsZero() {
				until = start
			} else if start.Sub(until) > longestGap {
				until = start.Add(-usualGap)
			}
			for i, r := range round {
				took := max(end.Sub(until), 0) / time.Duration(len(round)-i)
				until = until.Add(took)
				if !yield(r, took) {
					return
				}
			}
		}
	}
}

// firstOverlapping returns the first run with those that overlap it, and their end. The runs are sorted by their starts.
func firstOverlapping(runs []*record.Run) (round []*record.Run, end time.Time) {
	for i, r := range runs {
		if i > 0 && !r.StartedAt.Before(end) {
			return runs[:i], end
		}
		if r.EndedAt.After(end) {
			end = r.EndedAt
		}
	}
	return runs, end
}

// Superseded returns the runs of an experiment whose position has a later attempt. They have taken time from the
// budget, but say nothing about the length of another repeat.
func Superseded(runs []*record.Run) map[*record.Run]bool {
	latest := map[int]*record.Run{}
	superseded := map[*record.Run]bool{}
	for r := range TimeSpent(runs) {
		if earlier := latest[r.Position]; earlier != nil {
			superseded[earlier] = true
		}
		latest[r.Position] = r
	}
	return superseded
}

// BudgetFor returns a budget, in whole minutes, for runs that are expected to take some time.
func BudgetFor(expected time.Duration) time.Duration {
	needed := time.Duration(budgetMargin * float64(expected))
	return needed.Truncate(time.Minute) + time.Minute
}

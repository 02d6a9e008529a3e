package design

import (
	"fmt"
	"time"

	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/format"
)

// fewestInTurns is the number of rounds that give a verdict on sides that take turns. Two would leave
// the variation between deployments almost unknown.
const fewestInTurns = 3

// HeadlineRepeats is the most repeats of an experiment that repeats until its headline is decided, unless its
// file sets `repeat`. Each further repeat that is allowed makes the verdicts of the earlier ones stricter.
const HeadlineRepeats = 10

// DefaultBudget is the budget of a comparison that sets neither a budget nor its repeats.
const DefaultBudget = 10 * time.Minute

// FewestRounds returns the number of rounds from which an experiment that repeats until its headline
// is decided can have a verdict.
func FewestRounds(paired bool) int {
	if paired {
		return fewestInTurns
	}
	return stats.FewestPaired
}

// FirstStop returns the number of repeats after which such an experiment may first stop.
func (t Terms) FirstStop() int { return FewestRounds(t.Paired && (t.Precision > 0 || t.StopAtVerdict)) }

// DescribeRefinement completes the stopping rule of an experiment that focuses on its main setup.
func DescribeRefinement(precision float64, budget time.Duration) string {
	return fmt.Sprintf("a decided headline that is less precise than ±%.3g %% gets another repeat only if that fits into the first %s",
		100*precision, format.ExactDuration(budget/2))
}

// DescribeGoal says what the headline must be for such an experiment to stop.
func DescribeGoal(precision float64) string {
	if precision == 0 {
		return "decided"
	}
	return fmt.Sprintf("decided and known to ±%.3g %%", 100*precision)
}

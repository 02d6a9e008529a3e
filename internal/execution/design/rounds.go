package design

import (
	"fmt"

	"github.com/benchctl/benchctl/core/stats"
)

// fewestInTurns is the number of rounds that give a verdict on sides that take turns. Two would leave
// the variation between deployments almost unknown.
const fewestInTurns = 3

// FewestRounds returns the number of rounds from which an experiment that repeats until its headline
// is decided can have a verdict.
func FewestRounds(paired bool) int {
	if paired {
		return fewestInTurns
	}
	return stats.FewestPaired
}

// FirstStop returns the number of repeats after which such an experiment may first stop.
func FirstStop(paired bool, precision float64) int { return FewestRounds(paired && precision > 0) }

// DescribeGoal says what the headline must be for such an experiment to stop.
func DescribeGoal(precision float64) string {
	if precision == 0 {
		return "decided"
	}
	return fmt.Sprintf("decided and known to ±%.3g %%", 100*precision)
}

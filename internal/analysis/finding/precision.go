package finding

import (
	"fmt"
	"sort"
	"time"

	"github.com/benchctl/benchctl/core/format"
)

// widestPercent is the half-width from which a confidence interval no longer gives a precision.
const widestPercent = 1000

// Goal is the precision at which a finished experiment aimed, and the limit that ended it otherwise.
type Goal struct {
	Precision float64       // a fraction; 0 if there is no goal
	Budget    time.Duration // 0 if the experiment executed all its repeats
	Half      bool          // only the first half of the budget may refine a decided headline
	Repeats   int
}

// StateMissedGoal says how far the headline is from its goal, or returns "" if it is precise enough.
func (s *Summary) StateMissedGoal() string {
	if s.Precise(s.Goal.Precision) {
		return ""
	}
	limit := "The limit of " + format.Count(s.Goal.Repeats, "repeat")
	if s.Goal.Budget > 0 {
		limit = "The budget of " + format.ExactDuration(s.Goal.Budget)
	}
	if s.Goal.Half && !s.Undecided() {
		limit = "Half " + lowerFirst(limit)
	}
	// This rounds up, so that a missed goal never looks as if it had been reached.
	percent := 1 + sort.Search(widestPercent, func(i int) bool { return s.Precise(float64(i+1) / 100) })
	reached := fmt.Sprintf("a precision of only ±%d %%", percent)
	if percent > widestPercent {
		reached = "no usable confidence interval"
	}
	return fmt.Sprintf("%s allowed %s; the goal was ±%.3g %%", limit, reached, 100*s.Goal.Precision)
}

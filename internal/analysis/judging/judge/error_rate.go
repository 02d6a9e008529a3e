package judge

import (
	"fmt"

	"github.com/benchctl/benchctl/internal/model/metric"
)

// DefaultErrorIncrease is the increase of an error rate that a gate allows unless it has its own
// threshold on that rate.
const DefaultErrorIncrease = 0.001

// Failures is the error rate of an operation for which neither a baseline nor a target says what
// to expect.
type Failures struct {
	Operation string
	Rate      float64
}

// ToleratedFailures is the highest error rate at which a target passes, unless another target
// limits the error rate. Most metrics cover only successful operations.
const ToleratedFailures = 0.01

func checkFailures(e Evidence) (Obstacle, bool) {
	for _, f := range e.Failures {
		if f.Rate > ToleratedFailures {
			reason := fmt.Sprintf("%s of the operations of %s failed", metric.Fraction.Format(f.Rate), f.Operation)
			return Obstacle{reason, "find the cause of the failures, or add a target on the error rate"}, true
		}
	}
	return Obstacle{}, false
}

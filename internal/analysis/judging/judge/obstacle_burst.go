package judge

import (
	"fmt"

	"github.com/benchctl/benchctl/internal/model/metric"
)

// Pooled compares the means over all runs of a metric that counts rare events, such as failures or
// lost leases. A rank test disregards events that come in a burst in a few runs.
type Pooled struct {
	Limit               Limit
	Unit                metric.Unit
	Failures            bool // the events are failed operations
	Baseline, Candidate float64
}

// Excessive reports whether the candidate's mean is too high to pass. The limit is widened by the
// baseline's own mean, which allows for the noise of rare events. For a fraction, that allowance
// shrinks towards 100 %, so that the limit can always be exceeded.
func (p Pooled) Excessive() bool {
	if p.Limit.OnDecrease() {
		return false
	}
	allowed := p.Baseline + p.Limit.Change
	if !p.Limit.Points {
		allowed = p.Baseline*(1+p.Limit.Change) + DefaultErrorIncrease
	}
	noise := p.Baseline
	if p.Unit == metric.Fraction {
		noise *= max(1-allowed, 0)
	}
	return p.Candidate > allowed+noise
}

func checkPooled(e Evidence) (Obstacle, bool) {
	for _, p := range e.Pooled {
		if !p.Excessive() {
			continue
		}
		observed := "the mean of its runs is " + p.Unit.Format(p.Candidate)
		if p.Failures {
			observed = p.Unit.Format(p.Candidate) + " of its operations failed"
		}
		reason := fmt.Sprintf("%s, against %s of the baseline's, but too few runs show it to call it a regression", observed, p.Unit.Format(p.Baseline))
		return Obstacle{reason, "find the cause in the warnings of the bad runs, or " + collectMore(e)}, true
	}
	return Obstacle{}, false
}

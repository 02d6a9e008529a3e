package finding

import (
	"fmt"
	"time"

	"github.com/benchctl/benchctl/internal/text/format"
)

// SlowShare describes the requests that exceeded the limit on a percentile.
type SlowShare struct {
	Class                     string
	Limit                     float64 // in nanoseconds
	Share, Low, High, Allowed float64
	Over, Runs                int // the runs with more than the allowed share, and all runs
}

func (s SlowShare) String() string {
	percent := func(x float64) string {
		if x >= 0.1 {
			return fmt.Sprintf("%.0f", 100*x)
		}
		return fmt.Sprintf("%.2g", 100*x)
	}
	text := fmt.Sprintf("%s %% of the %s took over %s (interval %s to %s %%), and the target allows %s %%",
		percent(s.Share), s.Class, format.ExactDuration(time.Duration(s.Limit)), percent(s.Low), percent(s.High), percent(s.Allowed))
	if s.Over > 0 && s.Over < s.Runs {
		text += fmt.Sprintf("; %d of %d runs had more", s.Over, s.Runs)
	}
	return text
}

// StateRise says that a percentile of a class of requests rose during a run. The latencies are in nanoseconds.
func StateRise(class string, percent, from, to float64) string {
	return fmt.Sprintf("the p%s of the %s rose from %s to %s while the load was held, so the target may be missed later",
		format.Exact(percent), class, format.Duration(time.Duration(from)), format.Duration(time.Duration(to)))
}

// InSomeRuns says in how many runs something happened.
func InSomeRuns(some, all int, what string) string {
	return fmt.Sprintf("in %d of %d runs, %s", some, all, what)
}

// TooFewRequests says that a class of requests is too small for a percentile.
func TooFewRequests(have, need int64, class, measure string) string {
	return fmt.Sprintf("%s needs at least %s %s, and there were %s", measure, format.Integer(need), class, format.Integer(have))
}

// StateObserved says for how long each candidate was measured at the stated load.
func StateObserved(shortest, longest time.Duration) string {
	return "Each candidate was measured for " + StateLengths(shortest, longest) +
		" at this load, which can miss rarer stalls, a slow rise in latency, or an occasional bad deployment."
}

// StateLengths returns a range of measured times, such as "60 s to 90 s".
func StateLengths(shortest, longest time.Duration) string {
	length := roughDuration(longest)
	return format.If(roughDuration(shortest) != length, roughDuration(shortest)+" to ") + length
}

func roughDuration(d time.Duration) string {
	switch {
	case d >= 5*time.Minute:
		return fmt.Sprintf("%.0f minutes", d.Minutes())
	case d >= 2*time.Second:
		return fmt.Sprintf("%.0f s", d.Seconds())
	}
	return fmt.Sprintf("%.2g s", d.Seconds())
}

// StateRaised says which load was measured in place of one that yields too few samples.
func StateRaised(writes, reads float64) string {
	return "To get enough samples, " + StateLoad(writes, reads) + " were measured instead; a miss there is not judged."
}

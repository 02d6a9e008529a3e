package finding

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

// This file has the recommendation of a sizing experiment, and the sentences on its evidence.

// Recommendation names the smallest cluster of each store that meets the targets and survives a failed node.
func (s Sizing) Recommendation() string {
	if s.Status == gate.Violated || s.Status == gate.Incomplete {
		return ""
	}
	var chosen []string
	for _, sizes := range s.byStore() {
		best := slices.IndexFunc(sizes, func(c SizedCandidate) bool { return c.passed() && c.Survives })
		if best >= 0 {
			smaller := slices.ContainsFunc(sizes[:best], func(c SizedCandidate) bool { return c.open() && c.Survives })
			chosen = append(chosen, sizes[0].Store+" on "+format.Count(sizes[best].Nodes, "node")+phrase.If(smaller, " (a smaller cluster is undecided)"))
		}
	}
	switch len(chosen) {
	case 0:
		return "No cluster is known to meet " + s.nameTargets() + " and to survive a failed node."
	case 1:
		return fmt.Sprintf("Recommended: %s, the smallest cluster that met %s and survives a failed node.", chosen[0], s.nameTargets())
	}
	return fmt.Sprintf("Recommended: %s, the smallest clusters that met %s and survive a failed node.", joinFewNames(chosen), s.nameTargets())
}

func (c SizedCandidate) passed() bool { return c.Status == gate.Passed }
func (c SizedCandidate) open() bool   { return c.Status == gate.TargetNotJudged }

// byStore groups the candidates that differ only in their size, the smallest first.
func (s Sizing) byStore() (groups [][]SizedCandidate) {
	for _, c := range s.Candidates {
		i := slices.IndexFunc(groups, func(sizes []SizedCandidate) bool { return sizes[0].Store == c.Store })
		if i < 0 {
			i = len(groups)
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], c)
		slices.SortStableFunc(groups[i], func(a, b SizedCandidate) int { return cmp.Compare(a.Nodes, b.Nodes) })
	}
	return groups
}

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
	return phrase.If(roughDuration(shortest) != length, roughDuration(shortest)+" to ") + length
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

package finding

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Concerns are the findings that a claim would otherwise hide.
type Concerns struct {
	Anomalies   []Anomaly // those that occurred
	KeptLocks   []KeptLock
	Failures    *Failures    // the highest error rate that no fault explains
	Regressions []Regression // the most important first

	// Only the sentences state these, and no headline. Each list begins with the worst.
	MissedRates   []MissedRate
	FaultFailures []Failures // where the sides are ranked
}

// Failures is the error rate of an operation.
type Failures struct {
	Rate    string // formatted
	Op      string
	On      string // the side or series, if there are several
	Several bool   // other series have such failures too
}

func (f Failures) String() string {
	text := fmt.Sprintf("%s of %s operations failed", f.Rate, f.Op)
	if f.Several {
		return "up to " + text
	}
	return text + prefix(" on ", f.On)
}

// Regression is a result in which one side is significantly worse than another.
type Regression struct {
	Result        string // such as "p99 latency of get"
	Noun          string // of the metric
	Worse, Better int    // sides
	Ratio         Ratio
	Medians       string // such as "1.1 GiB against 150 MiB"
	// Covered is set if a claim that goes case by case states the result in its sentences.
	Covered bool
}

// opposes reports whether two regressions are of the same kind, and have the sides exchanged.
func (r Regression) opposes(other Regression) bool {
	return r.Worse == other.Better && r.Better == other.Worse && r.Covered == other.Covered
}

// uncoveredRegressions returns the regressions that the sentences about the cases do not state.
func (s *Findings) uncoveredRegressions() []Regression {
	return moreslices.Filter(s.Concerns.Regressions, func(r Regression) bool { return !r.Covered || s.BySetup.All != nil })
}

// StateConcerns returns a sentence on the concerns, or "". It has medians in place of confidence
// intervals, for a chart that does not draw these results.
func (s *Findings) StateConcerns() string {
	w := s.writer()
	w.medians = true
	var regressions []Regression // they qualify a lead, and so need one
	if !s.Undecided() {
		regressions = s.Concerns.Regressions
	}
	text := w.stateConcerns(regressions)
	if text == "" {
		return ""
	}
	return text + "."
}

func (w writer) stateConcerns(regressions []Regression) string {
	w.bare = w.medians // no table may have these confidence intervals
	return prefix("But ", w.describeConcerns(regressions, true))
}

// describeConcerns describes the anomalies, the failures and the given regressions, or returns "".
// If `bothSides` is set, it may use a second ratio for a regression of the other side.
func (w writer) describeConcerns(regressions []Regression, bothSides bool) string {
	clauses := moreslices.Map(w.Concerns.Anomalies, Anomaly.clause)
	if len(w.Concerns.KeptLocks) > 0 {
		clauses = append(clauses, listWorst(w.Concerns.KeptLocks))
	}
	if f := w.Concerns.Failures; f != nil {
		clauses = append(clauses, f.String())
	}
	if len(regressions) > 0 {
		text := w.describeRegressions(regressions)
		if i := slices.IndexFunc(regressions, regressions[0].opposes); i >= 0 && bothSides {
			bare := w.withoutIntervals()
			text = bare.describeRegressions(regressions) + ", while " + bare.describeRegressions(regressions[i:])
		}
		clauses = append(clauses, text)
	}
	return strings.Join(clauses, ", and ")
}

// describeRegressions describes the first regression, and names the other metrics in which the same
// side is worse.
func (w writer) describeRegressions(all []Regression) string {
	r := all[0]
	text := fmt.Sprintf("%s is %sworse on %s", r.Result, format.If(r.Ratio.Known(), r.Ratio.Factor()+" "), w.Sides[r.Worse])
	text += format.If(len(w.Sides) > 2, " than on "+w.Sides[r.Better]) + w.formatInterval(r.Ratio)
	if w.medians && r.Medians != "" {
		text += " (" + r.Medians + ")"
	}
	var others []string
	for _, other := range all[1:] {
		if other.Worse == r.Worse && other.Noun != r.Noun && !slices.Contains(others, other.Noun) {
			others = append(others, other.Noun)
		}
	}
	if len(others) == 1 {
		return text + ", as is " + others[0]
	}
	return text + prefix(", as are ", List(others))
}

// StateAnomalies returns a sentence on each anomaly that occurred, or that the workload looked for.
func (s *Findings) StateAnomalies() (sentences []string) {
	for _, a := range slices.Concat(s.Concerns.Anomalies, s.Absent) {
		sentences = append(sentences, format.Capitalize(a.clause())+".")
	}
	return sentences
}

package kinds

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/internal/metric"
	"github.com/benchctl/benchctl/core/workload"
)

// questions are the titles of charts that have no finding to state, by the group of their metric.
var questions = map[metric.Group]string{
	metric.Search:       "What request rate can be sustained?",
	metric.Arrivals:     "What request rate was offered?",
	metric.Throughput:   "How many operations complete per second?",
	metric.PerThread:    "How many operations does each thread complete per second?",
	metric.Latency:      "How long do operations take?",
	metric.ServiceTime:  "How long do operations take once they have started?",
	metric.Faults:       "How long does a fault interrupt service?",
	metric.Resources:    "What resources do the servers use?",
	metric.Errors:       "How many operations fail?",
	metric.ErrorLatency: "How long do failed operations take?",
}

// headline returns the title of a chart of the given metrics. It is the comparison's finding if
// the chart shows the primary metric of several stores or setups, and otherwise a question.
func headline(l *comparison.Workload, shown ...workload.Figure) string {
	primary := l.Primary().Name
	i := slices.IndexFunc(shown, func(f workload.Figure) bool {
		return string(f) == primary || f == workload.FigurePerThread && primary == string(workload.FigureThroughput)
	})
	question := questions[metric.Of(shown[max(i, 0)]).Group]
	if i < 0 {
		return question
	}
	all := (&comparison.Comparison{Workloads: []*comparison.Workload{l}}).BetweenSetups()
	if len(all) == 0 {
		return question
	}
	return cmp.Or(finding(all[0], primaryCells(all[0])), question)
}

// primaryCells returns the differences in the primary metric.
func primaryCells(d *comparison.Differences) []comparison.Compared {
	return slices.DeleteFunc(d.Compared(), func(c comparison.Compared) bool { return !c.Primary })
}

// tally counts one side's outcomes against the baseline.
type tally struct {
	cases, higher, lower, equivalent int
	least, most                      float64 // the range of the ratios to the baseline
}

func (t *tally) add(c comparison.Compared) {
	ratio := 1 + c.Difference.Effect
	if t.cases++; t.cases == 1 {
		t.least, t.most = ratio, ratio
	}
	t.least, t.most = min(t.least, ratio), max(t.most, ratio)
	switch {
	case c.Outcome == comparison.Equivalent:
		t.equivalent++
	case c.Outcome != comparison.Differs:
	case ratio > 1:
		t.higher++
	default:
		t.lower++
	}
}

// finding summarises judged differences in one metric. It only reads their outcomes, so it agrees
// with the tables. It returns "" if the results are invalid, or do not fit in one sentence.
func finding(d *comparison.Differences, cells []comparison.Compared) string {
	if len(cells) == 0 || slices.ContainsFunc(d.Caveats, func(c comparison.Caveat) bool { return invalidates(c, d.Workload) }) {
		return ""
	}
	sides, all, caveat := make([]tally, len(d.Sides)), tally{}, ""
	for _, c := range cells {
		sides[c.Side].add(c)
		all.add(c)
		switch {
		case c.Verdict != comparison.Different:
		case c.Incomparable() == comparison.UnequalGuarantees:
			caveat = ", but guarantees differ"
		default:
			caveat = cmp.Or(caveat, ", but transports differ")
		}
	}
	noun := nounOf(cells[0].Table.Name)
	switch {
	case all.equivalent == all.cases:
		return fmt.Sprintf("%s is equivalent to that of %s, within %s %%", capital(noun)+" of "+others(d), d.Label(0), format.Exact(100*d.Margin))
	case all.higher+all.lower == 0:
		return fmt.Sprintf("Does %s differ between %s and %s? Inconclusive", noun, d.Label(0), others(d))
	case len(d.Sides) == 2:
		return between(d.Label(1), d.Label(0), noun, all) + caveat
	}
	if text := among(d, noun, sides); text != "" {
		return text + caveat
	}
	return ""
}

// others names the sides other than the baseline.
func others(d *comparison.Differences) string {
	if len(d.Sides) == 2 {
		return d.Label(1)
	}
	return "the others"
}

// between describes two sides that differ in at least one case.
func between(side, baseline, noun string, t tally) string {
	if t.lower > t.higher {
		side, baseline = baseline, side
		t.higher, t.lower, t.least, t.most = t.lower, t.higher, 1/t.most, 1/t.least
	}
	switch {
	case t.higher == t.cases && !math.IsInf(t.most, 0):
		factor := times(t.least)
		if factor != times(t.most) {
			factor += " to " + times(t.most)
		}
		return fmt.Sprintf("%s has %s the %s of %s", subject(side), factor, noun, baseline)
	case t.lower > 0:
		return fmt.Sprintf("%s has higher %s than %s in %d of %d cases, and lower in %d", subject(side), noun, baseline, t.higher, t.cases, t.lower)
	}
	return fmt.Sprintf("%s has higher %s than %s in %d of %s", subject(side), noun, baseline, t.higher, format.Count(t.cases, "case"))
}

// subject makes a side's label a singular subject: "3 nodes" becomes "The setup with 3 nodes".
func subject(label string) string {
	if label[0] >= '0' && label[0] <= '9' {
		return "The setup with " + label
	}
	return label
}

// among names the sides that are above or below the baseline in every case, or returns "".
func among(d *comparison.Differences, noun string, sides []tally) string {
	const most = 3 // names in a title
	var higher, lower, clauses []string
	for i, t := range sides {
		switch {
		case t.cases == 0:
		case t.higher == t.cases:
			higher = append(higher, d.Label(i))
		case t.lower == t.cases:
			lower = append(lower, d.Label(i))
		}
	}
	if n := len(higher) + len(lower); n == 0 || n > most {
		return ""
	}
	if len(higher) > 0 {
		clauses = append(clauses, "higher with "+strings.Join(higher, " and "))
	}
	if len(lower) > 0 {
		clauses = append(clauses, "lower with "+strings.Join(lower, " and "))
	}
	return fmt.Sprintf("%s is %s than with %s", capital(noun), strings.Join(clauses, " and "), d.Label(0))
}

// times formats a ratio.
func times(ratio float64) string { return format.Number(ratio) + "×" }

// nounOf names a metric within a sentence.
func nounOf(name string) string {
	switch m := metric.Of(name); {
	case m.Group == metric.Throughput, m.Group == metric.Search:
		return string(m.Group)
	case name == string(workload.FigureOutage):
		return "outage time"
	case name == "memory":
		return "peak memory"
	default:
		return m.Label
	}
}

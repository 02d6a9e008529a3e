package comparison

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/target"
)

// Threshold is a limit on a side's difference from the baseline, such as p99>+10%.
type Threshold struct {
	text    string
	metric  string
	op      string // an operation, phase, client group or GROUP/OP; empty matches all
	share   float64
	points  bool // the `share` field is an absolute difference of fractions, not a change relative to the baseline
	implied bool // the user did not set the threshold
}

// ErrThreshold is the error for a threshold that cannot be parsed or judged.
var ErrThreshold = errors.New("threshold")

var thresholdForm = regexp.MustCompile(`^\s*(?:(\S+|[^\s<>][^<>]*?)\s+)?([a-z0-9._-]+)\s*([<>])\s*([+-]?)\s*([0-9]+(?:\.[0-9]+)?)\s*(%|pp)\s*$`)

// ParseThreshold parses a threshold: an optional scope, a metric, and a limit. The scope is an
// operation, a phase, a client group or GROUP/OP. The limit is in percent of the baseline or,
// for a fraction such as the error rate, in percentage points (pp).
func ParseThreshold(text string) (Threshold, error) {
	fail := func(why string) (Threshold, error) {
		return Threshold{}, fmt.Errorf("%w %q: %s; examples: 'p99>+10%%', 'throughput<-5%%', 'set p99>+10%%' or 'error-rate>+0.1pp'", ErrThreshold, text, why)
	}
	m := thresholdForm.FindStringSubmatch(text)
	if m == nil {
		return fail("want a metric, then > or <, then a percentage")
	}
	share, err := strconv.ParseFloat(m[5], 64)
	if err != nil || math.IsInf(share, 0) {
		return fail("the percentage is not a number")
	}
	named, known := FindMetric(m[2])
	if !known {
		return fail(unknownMetric(m[2]))
	}
	t := Threshold{text: strings.TrimSpace(text), op: m[1], metric: named.Name, share: share / 100, points: m[6] == "pp"}
	if t.points && named.Unit != metric.Fraction {
		return fail(named.Name + " is not a percentage, so it has no percentage points (pp)")
	}
	if t.points && share >= 100 {
		return fail("no difference can exceed 100 percentage points")
	}
	if (m[3] == "<") != (m[4] == "-") {
		return fail("use > with + for an increase, or < with - for a decrease")
	}
	if m[3] == "<" {
		t.share = -t.share
	}
	return t, nil
}

// String returns the threshold as it was written.
func (t Threshold) String() string { return t.text }

func (t Threshold) limit() gate.Limit { return gate.Limit{Change: t.share, Points: t.points} }

// names reports whether the threshold applies to a cell.
func (t Threshold) names(c Compared) bool {
	return c.Table.Name == t.metric && t.covers(c.Row.part())
}

// covers reports whether the threshold applies to an operation of a phase.
func (t Threshold) covers(p Part) bool {
	return t.op == "" || t.op == p.Op || t.op == p.Phase || t.op == p.Group || t.op == p.Label()
}

// AppliesTo reports whether the threshold names a result that runs of a load can have.
func (t Threshold) AppliesTo(l *load.Load, threads int) bool {
	if m, _ := FindMetric(t.metric); m.fault {
		return slices.ContainsFunc(target.ClientsOf(l, threads), func(c target.Clients) bool {
			return slices.ContainsFunc(c.Faults, metric.Of(m.Name).AppliesTo)
		})
	}
	return slices.ContainsFunc(target.ClientsOf(l, threads), func(c target.Clients) bool {
		return slices.ContainsFunc(c.Ops, func(op string) bool { return t.covers(Part{Phase: c.Phase, Group: c.Group, Op: op}) })
	})
}

// Checked is the result of checking a threshold.
type Checked struct {
	Threshold  Threshold
	Exceeded   []string // the regressions
	Unsure     []string // results beyond the threshold, but not significantly
	Judged     int      // the number of differences that were judged
	Unjudged   string   // the results that could not be judged, and why; empty if all were
	Detectable float64  // the largest minimum detectable effect (80 % power) among results with no significant difference; 0 if none
}

// Blind reports whether the check had too little power to detect a difference as small as the
// threshold.
func (c Checked) Blind() bool {
	return len(c.Exceeded) == 0 && c.Unjudged == "" && c.Judged > 0 && c.Detectable > math.Abs(c.Threshold.share)
}

// Hidden describes the minimum detectable effect of a check for which [Checked.Blind] is
// true.
func (c Checked) Hidden() string {
	switch {
	case c.Threshold.points:
		return fmt.Sprintf("this many repeats have an 80 %% chance of detecting a true difference of %s pp", format.Number(100*c.Detectable))
	case math.IsInf(c.Detectable, 1):
		return "the baseline is zero, and only an increase in nearly every repeat is detected"
	}
	return fmt.Sprintf("this many repeats have an 80 %% chance of detecting a true difference of %s", format.Share(c.Detectable))
}

// unread describes the results that match the threshold, if its metric was not read. That happens if
// the caller did not pass the threshold in Criteria.
func (t Threshold) unread(d *Differences) (gaps []string) {
	l := d.Workload
	if m, _ := FindMetric(t.metric); m.phase || l == nil || slices.ContainsFunc(l.Metrics(), func(m Metric) bool { return m.Name == t.metric }) {
		return gaps
	}
	for _, part := range l.Parts {
		if t.covers(part) {
			gaps = append(gaps, fmt.Sprintf("%s: %s is not a metric of this workload", part.Name, t.metric))
		}
	}
	return gaps
}

// where names a cell's row and the two sides that it compares.
func (c Compared) where() string {
	return fmt.Sprintf("%s, %s against %s", c.Of.rowName(c.Row), c.Of.Sides[c.Side].Name, c.Of.Sides[0].Name)
}

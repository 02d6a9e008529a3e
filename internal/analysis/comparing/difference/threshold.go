package difference

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/text/format"
)

// ErrThreshold is the error for a threshold that cannot be parsed or judged.
var ErrThreshold = errors.New("threshold")

var thresholdForm = regexp.MustCompile(`^\s*(?:(\S+|[^\s<>][^<>]*?)\s+)?([a-z0-9._-]+)\s*([<>])\s*([+-]?)\s*([0-9]+(?:\.[0-9]+)?)\s*(%|pp)\s*$`)

// ParseThreshold parses a threshold: an optional scope, a metric, and a limit. The scope is an
// operation, a phase, a client group or GROUP/OP. The limit is in percent of the baseline or,
// for a fraction such as the error rate, in percentage points (pp).
func ParseThreshold(text string) (comparison.Threshold, error) {
	fail := func(why string) (comparison.Threshold, error) {
		return comparison.Threshold{}, fmt.Errorf("%w %q: %s; examples: 'p99>+10%%', 'throughput<-5%%', 'set p99>+10%%' or 'error-rate>+0.1pp'",
			ErrThreshold, text, why)
	}
	m := thresholdForm.FindStringSubmatch(text)
	if m == nil {
		return fail("want a metric, then > or <, then a percentage")
	}
	scope, name, operator, sign, number, unit := m[1], m[2], m[3], m[4], m[5], m[6]
	share, err := strconv.ParseFloat(number, 64)
	if err != nil || math.IsInf(share, 0) {
		return fail("the percentage is not a number")
	}
	named, known := comparison.FindMetric(name)
	if !known {
		return fail(comparison.DescribeUnknownMetric(name))
	}
	t := comparison.Threshold{Text: strings.TrimSpace(text), Op: scope, Metric: named.Name, Share: share / 100, Points: unit == "pp"}
	if t.Points && named.Unit != metric.Fraction {
		return fail(named.Name + " is not a percentage, so it has no percentage points (pp)")
	}
	if t.Points && share >= 100 {
		return fail("no difference can exceed 100 percentage points")
	}
	if (operator == "<") != (sign == "-") {
		return fail("use > with + for an increase, or < with - for a decrease")
	}
	if operator == "<" {
		t.Share = -t.Share
	}
	return t, nil
}

// Applies reports whether the threshold applies to a cell.
func Applies(t comparison.Threshold, c Compared) bool {
	return c.Table.Name == t.Metric && t.Covers(c.Row.Part())
}

// Checked is the result of checking a threshold.
type Checked struct {
	Threshold  comparison.Threshold
	Exceeded   []string // the regressions
	Unsure     []string // results beyond the threshold, but not significantly
	Judged     int      // the number of differences that were judged
	Unjudged   string   // the results that could not be judged, and why; empty if all were
	Detectable float64  // the largest minimum detectable effect (80 % power) among results with no significant difference; 0 if none
}

// Blind reports whether the check had too little power to detect a difference as small as the
// threshold.
func (c Checked) Blind() bool {
	return len(c.Exceeded) == 0 && c.Unjudged == "" && c.Judged > 0 && c.Detectable > math.Abs(c.Threshold.Share)
}

// Hidden describes the minimum detectable effect of a check for which [Checked.Blind] is
// true.
func (c Checked) Hidden() string {
	switch {
	case c.Threshold.Points:
		return fmt.Sprintf("this many repeats have an 80 %% chance of detecting a true difference of %s pp", format.Number(100*c.Detectable))
	case math.IsInf(c.Detectable, 1):
		return "the baseline is zero, and only an increase in nearly every repeat is detected"
	}
	return fmt.Sprintf("this many repeats have an 80 %% chance of detecting a true difference of %s", format.Share(c.Detectable))
}

// UnreadResults describes the results that match the threshold, if its metric was not read. That happens if
// the caller did not pass the threshold in Criteria.
func UnreadResults(t comparison.Threshold, d *Differences) (gaps []string) {
	w := d.Workload
	m, _ := comparison.FindMetric(t.Metric)
	if m.Phase || w == nil || slices.ContainsFunc(w.Metrics(), func(m comparison.RunMetric) bool { return m.Name == t.Metric }) {
		return gaps
	}
	for _, part := range w.Parts {
		if t.Covers(part) {
			gaps = append(gaps, fmt.Sprintf("%s: %s is not a metric of this workload", part.Name, t.Metric))
		}
	}
	return gaps
}

// Where names a cell's row and the two sides that it compares.
func (c Compared) Where() string {
	return fmt.Sprintf("%s, %s against %s", c.Of.RowLabel(c.Row), c.Of.ShortLabel(c.Side), c.Of.ShortLabel(0))
}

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
)

// Threshold is a difference that a side must not have from the first: p99>+10%.
type Threshold struct {
	text   string
	metric string
	op     string // or the phase; empty: any
	share  float64
	points bool // share is an absolute difference of fractions, not one relative to the baseline
}

// ErrThreshold is the error of a threshold that cannot be read, or judged.
var ErrThreshold = errors.New("threshold")

var thresholdForm = regexp.MustCompile(`^\s*(?:(\S+)\s+)?([a-z0-9._-]+)\s*([<>])\s*([+-]?)\s*([0-9]+(?:\.[0-9]+)?)\s*(%|pp)\s*$`)

// ParseThreshold reads a threshold: an operation or a phase if it is of one
// alone, a metric, and how much more or less is too much: in percent of the baseline, or
// for a fraction such as the error rate, in percentage points (pp).
func ParseThreshold(text string) (Threshold, error) {
	fail := func(why string) (Threshold, error) {
		return Threshold{}, fmt.Errorf("%w %q: %s: write such as 'p99>+10%%', 'throughput<-5%%', 'set p99>+10%%' or 'error-rate>+0.1pp'", ErrThreshold, text, why)
	}
	m := thresholdForm.FindStringSubmatch(text)
	if m == nil {
		return fail("it is not a metric, > or <, and a percentage")
	}
	share, err := strconv.ParseFloat(m[5], 64)
	if err != nil || math.IsInf(share, 0) {
		return fail("its percentage is no number")
	}
	named, known := FindMetric(m[2])
	if !known {
		return fail(unknownMetric(m[2]))
	}
	t := Threshold{text: strings.TrimSpace(text), op: m[1], metric: named.Name, share: share / 100, points: m[6] == "pp"}
	if t.points && named.Unit != Fraction {
		return fail(named.Name + " is not a percentage, so it has no percentage points (pp)")
	}
	if t.points && share >= 100 {
		return fail("no difference can exceed 100 percentage points")
	}
	if (m[3] == "<") != (m[4] == "-") {
		return fail("more than is > and +, less than is < and -")
	}
	if m[3] == "<" {
		t.share = -t.share
	}
	return t, nil
}

// String returns the threshold as it was written.
func (t Threshold) String() string { return t.text }

// beyond reports whether a share of change is beyond the threshold.
func (t Threshold) beyond(share float64) bool {
	if t.share < 0 || math.Signbit(t.share) {
		return share < t.share
	}
	return share > t.share
}

// names reports whether the threshold is of a cell.
func (t Threshold) names(c Compared) bool {
	return c.Table.Name == t.metric && t.covers(c.Row.Phase, c.Row.Op)
}

// covers reports whether the threshold applies to an operation of a phase.
func (t Threshold) covers(phase, op string) bool { return t.op == "" || t.op == op || t.op == phase }

// Checked is what came of a threshold.
type Checked struct {
	Threshold  Threshold
	Exceeded   []string // what is surely beyond it
	Unsure     []string // what is beyond it, and not surely so
	Judged     int      // differences
	Unjudged   string   // the results that could not be judged, and why; empty if all were
	Detectable float64  // of those in which none is shown, the greatest that would have to be there to show in 80 %; 0: none
}

// Blind reports whether a difference beyond the threshold would hardly have shown.
func (c Checked) Blind() bool {
	return len(c.Exceeded) == 0 && c.Unjudged == "" && c.Judged > 0 && c.Detectable > math.Abs(c.Threshold.share)
}

// Hidden says which difference would have shown, where one beyond the threshold would not.
func (c Checked) Hidden() string {
	switch {
	case c.Threshold.points:
		return fmt.Sprintf("these repeats detect a difference of %s pp or more in 80 %% of comparisons", format.Number(100*c.Detectable))
	case math.IsInf(c.Detectable, 1):
		return "the baseline is zero, and only an increase in nearly every repeat is detected"
	}
	return fmt.Sprintf("with so few repeats a difference shows in 80 %% of comparisons from %s on", format.Share(c.Detectable))
}

// Check judges the differences that any of the thresholds names: those are corrected
// for how many they are, whatever else stands in the tables. It fails unless each
// threshold was judged for everything that it names in the baseline.
func Check(all []*Differences, thresholds []Threshold) (checked []Checked, err error) {
	var named []Compared
	criteria := Criteria{Thresholds: thresholds}
	for _, d := range all {
		for _, c := range d.Compared() {
			if criteria.names(c) {
				cell, difference := *c.Cell, *c.Difference // the tables keep what they say
				cell.Difference = &difference
				c.Cell = &cell
				named = append(named, c)
			}
		}
	}
	criteria.judge(named)
	for _, t := range thresholds {
		one, failed := t.check(slices.DeleteFunc(slices.Clone(named), func(c Compared) bool { return !t.names(c) }), all)
		checked, err = append(checked, one), errors.Join(err, failed)
	}
	return checked, err
}

// check looks at what the threshold names.
func (t Threshold) check(named []Compared, all []*Differences) (Checked, error) {
	checked := Checked{Threshold: t}
	var unjudged []string
	several := len(all) > 1 || len(all) == 1 && len(all[0].absent) > 0 // workloads
	of := func(d *Differences) string {
		if several {
			return d.Ref + ", "
		}
		return ""
	}
	for _, c := range named {
		d := c.Difference
		if t.points && c.Absolute != nil {
			d = c.Absolute
		}
		if reason := c.unjudged(); reason != "" {
			unjudged = append(unjudged, of(c.Of)+c.where()+": "+reason)
			continue
		}
		checked.Judged++
		if c.Verdict == Same && !math.IsNaN(d.Detectable) {
			checked.Detectable = max(checked.Detectable, d.Detectable)
		}
		if !t.beyond(d.Effect) {
			continue
		}
		near := d.Low // the end of the interval that is nearer to none
		if d.Effect < 0 {
			near = d.High
		}
		effect, interval := c.Change()
		said := fmt.Sprintf("%s of %s: %s %s", c.Table.Name, c.where(), effect, interval)
		if c.Outcome == Differs && t.beyond(near) {
			checked.Exceeded = append(checked.Exceeded, said)
		} else {
			checked.Unsure = append(checked.Unsure, said)
		}
	}
	for _, compared := range all {
		for _, d := range append([]*Differences{compared}, compared.absent...) {
			for _, gap := range t.gaps(d) {
				unjudged = append(unjudged, of(d)+gap)
			}
		}
	}
	switch {
	case len(unjudged) > 0:
		checked.Unjudged = few(unjudged, "; ")
	case checked.Judged == 0:
		checked.Unjudged = "nothing that was compared has such a figure on both sides"
	default:
		return checked, nil
	}
	return checked, fmt.Errorf("%w %s cannot be judged: %s", ErrThreshold, t, checked.Unjudged)
}

// gaps describes the results that the threshold names and that have no difference.
func (t Threshold) gaps(d *Differences) []string {
	var gaps []string
	for _, g := range d.Gaps {
		if g.Metric == t.metric && t.covers(g.Phase, g.Op) {
			gaps = append(gaps, g.Name+": "+g.Reason)
		}
	}
	// The metric was not read if the caller did not pass the threshold in Criteria.
	l := d.Workload
	if m, _ := FindMetric(t.metric); m.phase || l == nil || slices.ContainsFunc(l.Metrics(), func(m Metric) bool { return m.Name == t.metric }) {
		return gaps
	}
	for _, part := range l.Parts {
		if t.covers(part.Phase, part.Op) {
			gaps = append(gaps, fmt.Sprintf("%s: %s is not a metric of this workload", part.Name, t.metric))
		}
	}
	return gaps
}

// unjudged explains why a difference cannot be compared with a threshold, or is empty.
func (c Compared) unjudged() string {
	switch {
	case c.Verdict == TooFew:
		return c.TooFew()
	case c.Unequal:
		return "the sides have unequal guarantees, or some that are not known"
	case c.OtherTransport:
		return "one side is called in-process and the other over sockets"
	}
	return ""
}

// where names what a cell is of.
func (c Compared) where() string {
	return fmt.Sprintf("%s, %s against %s", c.Of.rowName(c.Row), c.Of.Sides[c.Side].Name, c.Of.Sides[0].Name)
}

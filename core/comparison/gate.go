package comparison

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/stats"
)

// Gate is the result of checking thresholds on several workloads as one decision.
type Gate struct {
	Results    []GateResult
	Unjudged   []string  // the thresholds that could not be applied to all their results, and why
	Confidence float64   // of the results' intervals; that of new failures is 95 %
	Checked    []Checked // by threshold
	Accepted   []string  // the differences between the sides that were judged nevertheless
	Unaccepted []string  // those that kept a result from being judged

	// FailOnInconclusive is that of the criteria.
	FailOnInconclusive bool

	tests     []thresholdTest
	undecided map[string]bool // by workload
}

// GateResult is one difference that a threshold applies to.
type GateResult struct {
	Compared
	Threshold Threshold
	Status    GateStatus
}

// GateStatus says where a confidence interval lies, relative to a threshold.
type GateStatus string

// The statuses of a result.
const (
	GateRegressed    GateStatus = "regression"   // entirely beyond the threshold
	GateInconclusive GateStatus = "inconclusive" // on both sides of the threshold
	GatePassed       GateStatus = "pass"         // entirely within the threshold
)

// Name names the workload, the metric and the operation or phase of a result.
func (r GateResult) Name() string { return r.Of.Workload.Name + ": " + r.subject() }

// result names the metric and the operation or phase of a cell.
func (c Compared) result() string {
	return c.Table.noun() + nameIf(!c.Table.phase || len(c.Table.Rows) > 1, " of "+c.Of.rowName(c.Row))
}

// subject names the result of a cell, and its side if there are several.
func (c Compared) subject() string {
	return c.result() + nameIf(len(c.Of.Sides) > 2, " on "+c.Of.Label(c.Side))
}

// Suspect reports whether an inconclusive result has changed significantly towards its
// threshold, so that only the size of the change is in doubt.
func (r GateResult) Suspect() bool {
	return r.Status == GateInconclusive && r.Outcome == Differs && math.Signbit(r.Difference.Effect) == math.Signbit(r.Threshold.share)
}

// String names a result and gives its change.
func (r GateResult) String() string {
	return fmt.Sprintf("%s changed by %s", r.Name(), r.change())
}

// change formats the change with its interval, for a sentence.
func (r GateResult) change() string {
	effect, interval := r.Change()
	if interval == format.NotEnoughData {
		interval = "(" + interval + ")"
	}
	return effect + " " + interval
}

// With returns the results that have the given status.
func (g *Gate) With(status GateStatus) []GateResult {
	return slices.DeleteFunc(slices.Clone(g.Results), func(r GateResult) bool { return r.Status != status })
}

// Err returns an error that matches [ErrThreshold] unless every threshold could be judged.
func (g *Gate) Err() (err error) {
	for _, c := range g.Checked {
		if c.Unjudged != "" {
			err = errors.Join(err, fmt.Errorf("%w %s cannot be judged: %s", ErrThreshold, c.Threshold, c.Unjudged))
		}
	}
	return err
}

// CheckGate is [Criteria.Gate] for thresholds that are keyed by workload (name@version).
func CheckGate(all []*Differences, thresholds map[string][]Threshold) *Gate {
	return Criteria{ByWorkload: thresholds}.Gate(all)
}

// Gate checks the thresholds as one decision, and leaves the tables unchanged. This is the
// only threshold check.
//
// A single result can fail a gate, so it controls the familywise error rate: each of the m
// one-sided tests has the level Significance/m (Bonferroni). It also judges the error rate of
// every operation that has no threshold on it. A result that is missing, invalid or not
// comparable never passes.
func (k Criteria) Gate(all []*Differences) *Gate {
	gate := &Gate{FailOnInconclusive: k.FailOnInconclusive, tests: k.tests(all), undecided: map[string]bool{}}
	level := gateLevel(gate.tests)
	gate.Confidence = 1 - level
	extended := 1.0 // the lowest confidence level of the results that allow for earlier looks
	for _, t := range gate.tests {
		checked := Checked{Threshold: t.threshold}
		var unjudged []string
		for _, c := range t.cells {
			cell, difference := *c.Cell, *c.Difference
			cell.Difference, c.Cell = &difference, &cell
			if t.shares(c) {
				if c.concludeGated(t.threshold, level); c.followsVerdict() || c.adaptive > 0 {
					extended = min(extended, c.Confidence)
					gate.Confidence = extended
				}
			} else {
				c.concludeGated(t.threshold, Significance)
			}
			if t.threshold.status(c) == GateInconclusive && !c.AtCeiling {
				gate.undecided[c.Of.Ref] = true
			}
			status, reason := k.judgeCell(t, c)
			if status == GateInconclusive {
				reason = t.earlierRegression(c, level)
			}
			switch {
			case reason != "":
				unjudged = append(unjudged, t.prefix(c.Of)+c.where()+": "+reason)
				gate.Unaccepted = append(gate.Unaccepted, k.unaccepted(c.unlike())...)
			case status != "":
				result := GateResult{c, t.threshold, status}
				gate.Results = append(gate.Results, result)
				gate.Accepted = append(gate.Accepted, c.unlike()...)
				checked.add(result)
			}
		}
		checked.Unjudged = joinFew(append(unjudged, t.gaps()...), "; ")
		switch {
		case checked.Unjudged != "" || checked.Judged > 0:
		case t.implied:
			continue
		default:
			checked.Unjudged = "no comparison has this metric on both sides"
		}
		gate.Checked = append(gate.Checked, checked)
		if checked.Unjudged != "" {
			gate.Unjudged = append(gate.Unjudged, strings.TrimPrefix(fmt.Sprintf("%s, %s: %s", t.ref, t.threshold, checked.Unjudged), ", "))
		}
	}
	gate.Accepted = slices.Compact(slices.Sorted(slices.Values(gate.Accepted)))
	gate.Unaccepted = slices.Compact(slices.Sorted(slices.Values(gate.Unaccepted)))
	return gate
}

// thresholdTest is a threshold with the differences that it applies to.
type thresholdTest struct {
	threshold Threshold
	ref       string // the workload; empty for all
	implied   bool   // the user did not set the threshold
	of        []*Differences
	cells     []Compared
}

// tests returns a test for each threshold, followed by the default tests of the error rate.
func (k Criteria) tests(all []*Differences) (tests []thresholdTest) {
	for _, t := range k.Thresholds {
		tests = append(tests, thresholdTest{threshold: t})
	}
	for _, ref := range slices.Sorted(maps.Keys(k.ByWorkload)) {
		for _, t := range k.ByWorkload[ref] {
			tests = append(tests, thresholdTest{threshold: t, ref: ref})
		}
	}
	if len(tests) == 0 {
		return nil
	}
	for _, d := range all {
		cells := d.Compared()
		for i := range tests {
			if t := &tests[i]; t.covers(d) {
				t.of = append(t.of, d)
				t.cells = append(t.cells, slices.DeleteFunc(slices.Clone(cells), func(c Compared) bool { return !t.threshold.names(c) })...)
			}
		}
	}
	for _, d := range all {
		tests = append(tests, defaultErrorTest(d, slices.Concat(k.Thresholds, k.ByWorkload[d.Ref])))
	}
	return tests
}

func (t thresholdTest) covers(d *Differences) bool { return t.ref == "" || t.ref == d.Ref }

// shares reports whether a cell counts towards the gate's correction. New failures of an
// operation that never failed on the baseline do not: identical sides hardly ever show them,
// and the correction could leave too few repeats to judge them.
func (t thresholdTest) shares(c Compared) bool { return !t.implied || c.failures(0).failed > 0 }

// gateLevel returns the significance level of the two-sided intervals of a gate.
func gateLevel(tests []thresholdTest) float64 {
	count := 0
	for _, t := range tests {
		for _, c := range t.cells {
			if t.shares(c) {
				count++
			}
		}
	}
	return bonferroniLevel(count)
}

// bonferroniLevel returns the level of the two-sided intervals for a number of one-sided tests.
func bonferroniLevel(tests int) float64 {
	return min(Significance, 2*Significance/float64(max(tests, 1)))
}

// prefix names the workload of a result if the test covers several.
func (t thresholdTest) prefix(d *Differences) string {
	if t.ref == "" && (len(t.of) > 1 || len(t.of[0].absent) > 0) {
		return d.Ref + ", "
	}
	return ""
}

// gaps describes the results that the threshold names, but that could not be compared.
func (t thresholdTest) gaps() (gaps []string) {
	for _, compared := range t.of {
		for _, d := range append([]*Differences{compared}, compared.absent...) {
			if !t.covers(d) {
				continue
			}
			for _, gap := range t.threshold.gaps(d) {
				gaps = append(gaps, t.prefix(d)+gap)
			}
		}
	}
	return gaps
}

// judgeCell returns the status of a result, or why it cannot be judged. Both are empty for a
// default threshold that has nothing to say.
func (k Criteria) judgeCell(t thresholdTest, c Compared) (_ GateStatus, reason string) {
	status, unlike := t.threshold.status(c), k.unaccepted(c.unlike())
	switch hidden := t.threshold.hiddenFailures(c); {
	case len(unlike) > 0:
		return "", "the sides differ in " + strings.Join(unlike, " and ") + ", or that is not known"
	case status == GateRegressed:
		return status, ""
	case c.AtCeiling:
		return "", "a rate search ended at its ceiling, so the rate is only a lower bound"
	case hidden != "":
		return "", hidden
	case status == GatePassed && t.threshold.hiddenAnomalies(c) != "":
		return "", t.threshold.hiddenAnomalies(c)
	case c.Verdict == TooFew && t.implied:
		return "", ""
	case c.Verdict == TooFew:
		return "", c.TooFew()
	}
	if invalid := c.voided(status == GatePassed); invalid != "" {
		return "", "the measurement is invalid: " + invalid
	}
	return status, ""
}

// unlike names the aspects that keep the cell's sides from being like for like.
func (c Compared) unlike() []string {
	if c.Incomparable() == "" {
		return nil
	}
	if differing := differingAspects(c.runs()); len(differing) > 0 {
		return differing
	}
	return []string{"guarantees"} // the caller built the cell
}

// add counts a judged result.
func (c *Checked) add(r GateResult) {
	d := c.Threshold.difference(r.Compared)
	c.Judged++
	if r.Verdict == Same && !math.IsNaN(d.Detectable) {
		c.Detectable = max(c.Detectable, d.Detectable)
	}
	said := fmt.Sprintf("%s of %s: %s", r.Table.Name, r.where(), r.change())
	switch {
	case r.Status == GateRegressed:
		c.Exceeded = append(c.Exceeded, said)
	case c.Threshold.beyond(d.Effect):
		c.Unsure = append(c.Unsure, said)
	}
}

// difference returns the cell's difference in the threshold's unit.
func (t Threshold) difference(c Compared) *stats.Difference {
	if t.points && c.Absolute != nil {
		return c.Absolute
	}
	return c.Difference
}

func (t Threshold) status(c Compared) GateStatus {
	d := t.difference(c)
	return t.statusOf(d.Low, d.High, c.Outcome == Differs)
}

// statusOf places an interval relative to the threshold. `differs` says whether the change is
// significant.
func (t Threshold) statusOf(from, to float64, differs bool) GateStatus {
	low, high := t.beyond(from), t.beyond(to)
	switch {
	case low && high && differs:
		return GateRegressed
	case low || high || math.IsNaN(from) || math.IsNaN(to):
		return GateInconclusive
	}
	return GatePassed
}

// StoreVersion returns the product and version of a side's servers.
func (s *Side) StoreVersion() string {
	var versions []string
	for _, r := range s.runs {
		versions = append(versions, cmp.Or(r.StoreVersion, r.Store))
	}
	slices.Sort(versions)
	return strings.Join(slices.Compact(versions), " or ")
}

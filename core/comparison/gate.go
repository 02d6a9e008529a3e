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
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/analysis/runchoice"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

// Gate is the result of checking thresholds on several workloads as one decision.
type Gate struct {
	Results    []GateResult
	Unjudged   []string  // the thresholds that could not be applied to all their results, and why
	Confidence float64   // of the results' intervals; that of new failures is 95 %
	Checked    []Checked // by threshold
	Accepted   []string  // the differences between the sides that were judged nevertheless
	Unaccepted []string  // those that kept a result from being judged

	// RepeatsNeeded holds the repeats that a verdict needs, by the experiments that have too few.
	RepeatsNeeded map[int64]int

	// FailOnInconclusive is that of the criteria.
	FailOnInconclusive bool

	tests     []thresholdTest
	rejected  []*Run          // see Comparison.RestoreSeverities
	undecided map[string]bool // by workload
	remedies  []string        // for the results that were not judged

	uncompared []gate.Selected // the cells and gaps that have nothing to be compared with
}

// GateResult is one difference that a threshold applies to.
type GateResult struct {
	Compared
	Threshold Threshold
	Status    GateStatus
}

// GateStatus says how a change compares with a threshold.
type GateStatus string

// The statuses of a result.
const (
	GateRegressed    GateStatus = "regression"   // significantly worse, with an estimate beyond the threshold
	GateInconclusive GateStatus = "inconclusive" // otherwise, the confidence interval includes the threshold
	GatePassed       GateStatus = "pass"         // the confidence interval is entirely within the threshold
)

// gateStatuses holds the released names of the statuses of a judged result.
var gateStatuses = map[gate.Status]GateStatus{gate.Regressed: GateRegressed, gate.Inconclusive: GateInconclusive, gate.Passed: GatePassed}

// decision returns the decision that the result stands for. Callers can build results, so it is
// not stored.
func (r GateResult) decision() gate.Decision {
	d := gate.Decision{Status: gate.NotJudged, Implied: r.Threshold.implied}
	d.EstimateBeyond = r.Status == GateInconclusive && r.Threshold.limit().ExceededBy(r.Threshold.difference(r.Compared).Effect)
	for status, name := range gateStatuses {
		if name == r.Status {
			d.Status = status
		}
	}
	return d
}

// Name names the workload, the metric and the operation or phase of a result.
func (r GateResult) Name() string { return r.Of.Workload.Name + ": " + r.subject() }

// result names the metric and the operation or phase of a cell.
func (c Compared) result() string {
	return c.Table.noun() + phrase.If(!c.Table.phase || len(c.Table.Rows) > 1, " of "+c.Of.rowName(c.Row))
}

// subject names the result of a cell, and its side if there are several.
func (c Compared) subject() string {
	return c.result() + phrase.If(len(c.Of.Sides) > 2, " on "+c.Of.Label(c.Side))
}

// Suspect reports whether an inconclusive result has changed significantly towards its
// threshold, so that only the size of the change is in doubt.
func (r GateResult) Suspect() bool {
	return r.Status == GateInconclusive && r.Outcome == finding.Differs && math.Signbit(r.Difference.Effect) == math.Signbit(r.Threshold.share)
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

// Gate checks the thresholds as one decision, and leaves the tables unchanged.
//
// A single result can fail a gate, so it controls the familywise error rate: its m one-sided
// tests have the mean level Significance/m (Bonferroni). It also judges the error rate of
// every operation that has no threshold on it. A result that is missing, invalid or not
// comparable never passes.
func (k Criteria) Gate(all []*Differences) *Gate {
	for _, d := range all {
		shareNoiseInTables(d.Compared())
	}
	g := &Gate{RepeatsNeeded: map[int64]int{}, FailOnInconclusive: k.FailOnInconclusive, tests: k.tests(all), undecided: map[string]bool{}}
	level := gateLevel(g.tests)
	g.Confidence = 1 - level
	extended := 1.0 // the lowest confidence level of the results that allow for earlier looks
	for _, t := range g.tests {
		checked := Checked{Threshold: t.threshold}
		var unjudged []string
		var uncompared []gate.Selected
		for _, c := range t.cells {
			cell, difference := *c.Cell, *c.Difference
			cell.Difference, c.Cell = &difference, &cell
			c.concludeGated(t.threshold, t.levelOf(c, level))
			if t.shares(c) && (c.followsVerdict() || c.adaptive > 0) {
				extended = min(extended, c.Confidence)
				g.Confidence = extended
			}
			e := k.evidence(t, c, level)
			if e.Position == gate.Across && !c.AtCeiling {
				g.undecided[c.Of.Ref] = true
			}
			switch d := gate.Judge(e); {
			case d.Status == gate.Skipped:
			case d.Rule == gate.TooFewRepeats && c.plannedOnce():
				uncompared = append(uncompared, c.uncompared(c.Table.Metric, measuredOnce))
			case d.Status == gate.NotJudged:
				if d.Rule == gate.TooFewRepeats {
					g.noteShortfall(c)
				}
				unjudged = append(unjudged, t.prefix(c.Of)+c.where()+": "+d.Reason)
				g.remedies = append(g.remedies, d.Remedy)
				g.Unaccepted = append(g.Unaccepted, e.Unlike...)
				if d.Rule == gate.InvalidRun && len(e.Invalid) == 0 {
					g.rejected = append(g.rejected, c.runs()...)
				}
			default:
				result := GateResult{c, t.threshold, gateStatuses[d.Status]}
				g.Results = append(g.Results, result)
				g.Accepted = append(g.Accepted, c.unlike()...)
				checked.add(result)
			}
		}
		g.addChecked(t, checked, unjudged, uncompared)
	}
	g.Accepted = slices.Compact(slices.Sorted(slices.Values(g.Accepted)))
	g.Unaccepted = slices.Compact(slices.Sorted(slices.Values(g.Unaccepted)))
	return g
}

// noteShortfall records the newest experiment of each side of a cell that has too few repeats. It skips
// those that no command can repeat.
func (g *Gate) noteShortfall(c Compared) {
	for _, runs := range [][]*Run{c.runsOf(0), c.runsOf(c.Side)} {
		if len(runs) == 0 || len(runs) >= c.Difference.Needed || c.merged {
			continue
		}
		newest := slices.MaxFunc(runs, func(a, b *Run) int { return a.StartedAt.Compare(b.StartedAt) })
		if newest.Origin == nil && newest.Experiment < runchoice.BaselineOffset {
			g.RepeatsNeeded[newest.Experiment] = max(g.RepeatsNeeded[newest.Experiment], c.Difference.Needed)
		}
	}
}

// addChecked adds a threshold whose cells are judged, with the results that have no cell.
func (g *Gate) addChecked(t thresholdTest, checked Checked, unjudged []string, uncompared []gate.Selected) {
	missing, expected := t.gaps()
	uncompared = append(uncompared, expected...)
	if len(missing)+len(unjudged)+checked.Judged > 0 {
		g.uncompared = append(g.uncompared, uncompared...)
	} else { // nothing excuses a threshold that judged no result
		for _, s := range uncompared {
			unjudged = append(unjudged, s.Name+": "+s.Reason)
			g.remedies = append(g.remedies, s.Remedy)
		}
	}
	if len(missing)+len(unjudged)+checked.Judged == 0 {
		missing = []string{"no comparison has this metric on both sides"}
	}
	for _, why := range missing {
		d := gate.Judge(gate.Evidence{Missing: why, Implied: t.threshold.implied})
		if d.Status == gate.Skipped {
			return
		}
		unjudged = append(unjudged, d.Reason)
		g.remedies = append(g.remedies, d.Remedy)
	}
	checked.Unjudged = joinFew(unjudged, "; ")
	g.Checked = append(g.Checked, checked)
	if checked.Unjudged != "" {
		g.Unjudged = append(g.Unjudged, strings.TrimPrefix(fmt.Sprintf("%s, %s: %s", t.ref, t.threshold, checked.Unjudged), ", "))
	}
}

// thresholdTest is a threshold with the differences that it applies to.
type thresholdTest struct {
	threshold Threshold
	ref       string // the workload; empty for all
	of        []*Differences
	cells     []Compared
	weights   map[*roundRatios]float64 // see weighSetups
	// unneeded counts the cells in which only the baseline had failures. They count towards the
	// correction, or else one failure on the candidate would make every other test less sensitive.
	unneeded int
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
	for i, t := range tests {
		tests[i].weights = weighSetups(t.cells)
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
func (t thresholdTest) shares(c Compared) bool {
	return !t.threshold.implied || c.failures(0).failed > 0
}

// prefix names the workload of a result if the test covers several.
func (t thresholdTest) prefix(d *Differences) string {
	if t.ref == "" && (len(t.of) > 1 || len(t.of[0].absent) > 0) {
		return d.Ref + ", "
	}
	return ""
}

// gaps describes the results that the threshold names, but that could not be compared. It returns
// separately those that a healthy job lacks too.
func (t thresholdTest) gaps() (gaps []string, expected []gate.Selected) {
	for _, compared := range t.of {
		for _, d := range append([]*Differences{compared}, compared.absent...) {
			if !t.covers(d) {
				continue
			}
			for i, gap := range d.Gaps {
				if gap.Metric != t.threshold.metric || !t.threshold.covers(Part{Phase: gap.Phase, Group: gap.Group, Op: gap.Op}) {
					continue
				}
				if s, is := t.expectedGap(d, i); is {
					expected = append(expected, s)
				} else {
					gaps = append(gaps, t.prefix(d)+gap.Name+": "+gap.Reason)
				}
			}
			for _, gap := range t.threshold.unread(d) {
				gaps = append(gaps, t.prefix(d)+gap)
			}
		}
	}
	return gaps, expected
}

// evidence collects what is known about a cell that has the gate's interval.
func (k Criteria) evidence(t thresholdTest, c Compared, level float64) gate.Evidence {
	e := gate.Evidence{Position: t.threshold.locate(c), Implied: t.threshold.implied, Unlike: k.unaccepted(c.unlike()), AtCeiling: c.AtCeiling}
	e.ClearLoss = t.threshold.isClearLoss(c)
	e.Invalid, e.SharedLoad = c.invalidWarnings()
	if m := c.Table.Metric; m.countsRareEvents() {
		e.Pooled = []gate.Pooled{t.threshold.pool(m, m.sum(c.RowsOf(0)), m.sum(c.RowsOf(c.Side)))}
	}
	if n := c.countWithoutRow(c.Side); n > 0 && c.countWithoutRow(0) == 0 { // otherwise the operation is just rare
		e.Missing = "it was not measured in " + format.Count(n, "run") + " of " + c.Of.Sides[c.Side].Name
	}
	if c.Verdict == TooFew {
		e.TooFew = c.TooFew()
	}
	if e.Position == gate.Beyond || e.ClearLoss {
		e.Confounder = generatorLimitOf(c.runsOf(c.Side), c.Table.Metric, c.Row.part())
	}
	if c.ReservedBy != "" {
		e.Confounder = gate.ReservedMemory(c.ReservedBy)
	}
	e.Uncounted = c.Table.isUncounted(c.RowsOf(0)) || c.Table.isUncounted(c.RowsOf(c.Side))
	if e.Position == gate.Across {
		e.Unsettled = t.earlierRegression(c, t.levelOf(c, level))
	}
	return e
}

// unlike names the aspects that keep the cell's sides from being like for like.
func (c Compared) unlike() []string {
	if !c.Unequal && !c.OtherTransport && !c.unknownGuarantees {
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
	case c.Threshold.limit().ExceededBy(d.Effect):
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

// locate returns the position of a cell's interval.
func (t Threshold) locate(c Compared) gate.Position {
	d := t.difference(c)
	return t.limit().Locate(d.Low, d.High, c.Outcome == finding.Differs)
}

// isClearLoss reports whether a cell is significantly worse, and its estimate is beyond the threshold.
func (t Threshold) isClearLoss(c Compared) bool {
	d := t.difference(c)
	return c.Outcome == finding.Differs && t.limit().ClearlyExceededBy(d.Effect, d.Low, d.High)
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

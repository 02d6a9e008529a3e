package gate

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Gate is the result of checking thresholds on several workloads as one decision.
type Gate struct {
	Results    []Check
	Unjudged   []string             // the thresholds that could not be applied to all their results, and why
	Confidence float64              // of the results' intervals; that of new failures is 95 %
	Checked    []difference.Checked // by threshold
	Accepted   []string             // the differences between the sides that were judged nevertheless
	Unaccepted []string             // those that kept a result from being judged

	// RepeatsNeeded holds the repeats that a verdict needs, by the experiments that have too few.
	RepeatsNeeded map[int64]int

	// FailOnInconclusive is that of the criteria.
	FailOnInconclusive bool

	Tests     []difference.ThresholdTest
	Rejected  []*comparison.ComparedRun // see comparison.Comparison.RestoreSeverities
	undecided map[string]bool           // by workload
	Remedies  []string                  // for the results that were not judged

	Uncompared []judge.Selected // the cells and gaps that have nothing to be compared with
}

// Check is one difference that a threshold applies to.
type Check struct {
	difference.Compared
	Threshold comparison.Threshold
	Status    Status
}

// Status says how a change compares with a threshold.
type Status string

// The statuses of a result.
const (
	Regressed    Status = "regression"   // significantly worse, with an estimate beyond the threshold
	Inconclusive Status = "inconclusive" // otherwise, the confidence interval includes the threshold
	Passed       Status = "pass"         // the confidence interval is entirely within the threshold
)

// gateStatuses holds the released names of the statuses of a judged result.
var gateStatuses = map[judge.Status]Status{judge.Regressed: Regressed, judge.Inconclusive: Inconclusive, judge.Passed: Passed}

// Decision returns the decision that the result stands for. Callers can build results, so it is
// not stored.
func (r Check) Decision() judge.Decision {
	d := judge.Decision{Status: judge.NotJudged, Implied: r.Threshold.Implied}
	d.EstimateBeyond = r.Status == Inconclusive && r.Threshold.Limit().ExceededBy(difference.InUnitOf(r.Threshold, r.Compared).Effect)
	for status, name := range gateStatuses {
		if name == r.Status {
			d.Status = status
		}
	}
	return d
}

// name names the workload, the metric and the operation or phase of a result.
func (r Check) name() string { return r.Of.Workload.Name + ": " + r.Subject() }

// Suspect reports whether an inconclusive result has changed significantly towards its
// threshold, so that only the size of the change is in doubt.
func (r Check) Suspect() bool {
	return r.Status == Inconclusive && r.Outcome == finding.Differs && math.Signbit(r.Difference.Effect) == math.Signbit(r.Threshold.Share)
}

// String names a result and gives its change.
func (r Check) String() string {
	return fmt.Sprintf("%s changed by %s", r.name(), r.change())
}

// change formats the change with its interval, for a sentence.
func (r Check) change() string {
	effect, interval := r.Change()
	if interval == format.NotEnoughData {
		interval = "(" + interval + ")"
	}
	return effect + " " + interval
}

// With returns the results that have the given status.
func (g *Gate) With(status Status) []Check {
	return moreslices.Filter(g.Results, func(r Check) bool { return r.Status == status })
}

// Err returns an error that matches [difference.ErrThreshold] unless every threshold could be judged.
func (g *Gate) Err() (err error) {
	for _, c := range g.Checked {
		if c.Unjudged != "" {
			err = errors.Join(err, fmt.Errorf("%w %s cannot be judged: %s", difference.ErrThreshold, c.Threshold, c.Unjudged))
		}
	}
	return err
}

// Of checks the thresholds as one decision, and leaves the tables unchanged.
//
// A single result can fail a gate, so it controls the familywise error rate: its m one-sided
// tests have the mean level Significance/m (Bonferroni). It also judges the error rate of
// every operation that has no threshold on it. A result that is missing, invalid or not
// comparable never passes.
func Of(criteria difference.Criteria, all []*difference.Differences) *Gate {
	for _, d := range all {
		difference.ShareNoiseInTables(d.Compared())
	}
	g := &Gate{RepeatsNeeded: map[int64]int{}, FailOnInconclusive: criteria.FailOnInconclusive, Tests: criteria.Tests(all), undecided: map[string]bool{}}
	level := difference.GateLevel(g.Tests)
	g.Confidence = 1 - level
	extended := 1.0 // the lowest confidence level of the results that allow for earlier looks
	for _, t := range g.Tests {
		checked := difference.Checked{Threshold: t.Threshold}
		var unjudged []string
		var uncompared []judge.Selected
		for _, c := range t.Cells {
			cell, difference := *c.Cell, *c.Difference // copies, so that the tables stay unchanged
			cell.Difference, c.Cell = &difference, &cell
			c.ConcludeGated(t.Threshold, t.LevelOf(c, level))
			if t.Shares(c) && (c.FollowsVerdict() || c.Adaptive > 0) {
				extended = min(extended, c.Confidence)
				g.Confidence = extended
			}
			e := evidence(criteria, t, c, level)
			if e.Position == judge.Across && !c.AtCeiling {
				g.undecided[c.Of.Ref] = true
			}
			switch d := judge.Judge(e); {
			case d.Status == judge.Skipped:
			case d.Rule == judge.TooFewRepeats && plannedOnce(c):
				uncompared = append(uncompared, uncomparedResult(c, c.Table.RunMetric, measuredOnce))
			case d.Status == judge.NotJudged:
				if d.Rule == judge.TooFewRepeats {
					g.noteShortfall(c)
				}
				unjudged = append(unjudged, t.Prefix(c.Of)+c.Where()+": "+d.Reason)
				g.Remedies = append(g.Remedies, d.Remedy)
				g.Unaccepted = append(g.Unaccepted, e.Unlike...)
				if d.Rule == judge.InvalidRun && len(e.Invalid) == 0 {
					g.Rejected = append(g.Rejected, c.Runs()...)
				}
			default:
				result := Check{c, t.Threshold, gateStatuses[d.Status]}
				g.Results = append(g.Results, result)
				g.Accepted = append(g.Accepted, unlike(c)...)
				add(&checked, result)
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
func (g *Gate) noteShortfall(c difference.Compared) {
	for _, runs := range [][]*comparison.ComparedRun{c.RunsOf(0), c.RunsOf(c.Side)} {
		if len(runs) == 0 || len(runs) >= c.Difference.Needed || c.Merged {
			continue
		}
		newest := slices.MaxFunc(runs, func(a, b *comparison.ComparedRun) int { return a.StartedAt.Compare(b.StartedAt) })
		if newest.Origin == nil && newest.Experiment < runchoice.BaselineOffset {
			g.RepeatsNeeded[newest.Experiment] = max(g.RepeatsNeeded[newest.Experiment], c.Difference.Needed)
		}
	}
}

// addChecked adds a threshold whose cells are judged, with the results that have no cell.
func (g *Gate) addChecked(t difference.ThresholdTest, checked difference.Checked, unjudged []string, uncompared []judge.Selected) {
	missing, expected := gaps(t)
	uncompared = append(uncompared, expected...)
	if len(missing)+len(unjudged)+checked.Judged > 0 {
		g.Uncompared = append(g.Uncompared, uncompared...)
	} else { // nothing excuses a threshold that judged no result
		for _, s := range uncompared {
			unjudged = append(unjudged, s.Name+": "+s.Reason)
			g.Remedies = append(g.Remedies, s.Remedy)
		}
	}
	if len(missing)+len(unjudged)+checked.Judged == 0 {
		missing = []string{"no comparison has this metric on both sides"}
	}
	for _, why := range missing {
		d := judge.Judge(judge.Evidence{Missing: why, Implied: t.Threshold.Implied})
		if d.Status == judge.Skipped {
			return
		}
		unjudged = append(unjudged, d.Reason)
		g.Remedies = append(g.Remedies, d.Remedy)
	}
	checked.Unjudged = format.JoinFew(unjudged, "; ")
	g.Checked = append(g.Checked, checked)
	if checked.Unjudged != "" {
		g.Unjudged = append(g.Unjudged, format.JoinNames(t.Ref, t.Threshold.String())+": "+checked.Unjudged)
	}
}

// gaps describes the results that the threshold names, but that could not be compared. It returns
// separately those that a healthy job lacks too.
func gaps(t difference.ThresholdTest) (gaps []string, expected []judge.Selected) {
	for _, compared := range t.Of {
		for _, d := range append([]*difference.Differences{compared}, compared.Absent...) {
			if !t.Covers(d) {
				continue
			}
			for _, gap := range d.Gaps {
				if gap.Metric != t.Threshold.Metric || !t.Threshold.Covers(gap.Row.Part()) {
					continue
				}
				if s, is := expectedGap(t, d, gap); is {
					expected = append(expected, s)
				} else {
					gaps = append(gaps, t.Prefix(d)+gap.Name+": "+gap.Reason)
				}
			}
			for _, gap := range difference.UnreadResults(t.Threshold, d) {
				gaps = append(gaps, t.Prefix(d)+gap)
			}
		}
	}
	return gaps, expected
}

// evidence collects what is known about a cell that has the gate's interval.
func evidence(criteria difference.Criteria, t difference.ThresholdTest, c difference.Compared, level float64) judge.Evidence {
	e := judge.Evidence{
		Position: difference.Locate(t.Threshold, c), Implied: t.Threshold.Implied, Unlike: criteria.Unaccepted(unlike(c)), AtCeiling: c.AtCeiling,
	}
	e.ClearLoss = difference.IsClearLoss(t.Threshold, c)
	e.Invalid, e.SharedLoad = c.InvalidWarnings()
	if m := c.Table.RunMetric; CountsRareEvents(m) {
		e.Pooled = []judge.Pooled{PoolErrors(t.Threshold, m, SumOf(m, c.RowsOf(0)), SumOf(m, c.RowsOf(c.Side)))}
	}
	if n := c.CountWithoutRow(c.Side); n > 0 && c.CountWithoutRow(0) == 0 { // otherwise the operation is just rare
		e.Missing = "it was not measured in " + format.Count(n, "run") + " of " + c.Of.ShortLabel(c.Side)
	}
	if c.Verdict == difference.TooFew {
		e.TooFew = c.TooFew()
	}
	if e.Position == judge.Beyond || e.ClearLoss {
		e.Confounder = comparison.GeneratorLimitOf(c.RunsOf(c.Side), c.Table.RunMetric, c.Row.Part())
		if change := comparison.MethodChange(c.RunsOf(0), c.RunsOf(c.Side)); change != "" {
			e.Confounder = judge.OtherMethod(change)
		}
	}
	if c.ReservedBy != "" {
		e.Confounder = judge.ReservedMemory(c.ReservedBy)
	}
	e.Uncounted = c.Table.IsUncounted(c.RowsOf(0)) || c.Table.IsUncounted(c.RowsOf(c.Side))
	if e.Position == judge.Across {
		e.Unsettled = t.EarlierRegression(c, t.LevelOf(c, level))
	}
	return e
}

// unlike names the aspects that keep the cell's sides from being like for like.
func unlike(c difference.Compared) []string {
	if !c.Unequal && !c.OtherTransport && !c.UnknownGuarantees {
		return nil
	}
	if differing := differingAspects(c.Runs()); len(differing) > 0 {
		return differing
	}
	return []string{"guarantees"} // the caller built the cell
}

// add counts a judged result.
func add(c *difference.Checked, r Check) {
	d := difference.InUnitOf(c.Threshold, r.Compared)
	c.Judged++
	if r.Verdict == difference.Same && !math.IsNaN(d.Detectable) {
		c.Detectable = max(c.Detectable, d.Detectable)
	}
	said := fmt.Sprintf("%s of %s: %s", r.Table.Name, r.Where(), r.change())
	switch {
	case r.Status == Regressed:
		c.Exceeded = append(c.Exceeded, said)
	case c.Threshold.Limit().ExceededBy(d.Effect):
		c.Unsure = append(c.Unsure, said)
	}
}

// Undecided reports whether a workload (name@version) has a gated result whose interval includes
// its threshold, so that more repeats could change the verdict.
func (g *Gate) Undecided(workload string) bool { return g.undecided[workload] }

// JudgedSide returns a side of the first judged workload, without the builds that were not judged.
func (g *Gate) JudgedSide(side int) *difference.Side {
	d := g.Results[0].Of
	judged := &difference.Side{Name: d.Sides[side].Name}
	for _, r := range g.Results {
		if r.Of == d {
			judged.RunList = append(judged.RunList, r.RunsOf(side)...)
		}
	}
	return judged
}

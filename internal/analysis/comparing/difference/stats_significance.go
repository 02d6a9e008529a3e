package difference

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Incomparable returns UnequalGuarantees, DifferentTransports, SetBy or "reserved memory" if the cell's side
// cannot be called better or worse than the baseline, and otherwise "".
func (c Cell) Incomparable() string {
	switch {
	case c.Unequal || c.OtherTransport:
		return comparison.Incomparable(c.Unequal, c.OtherTransport)
	case c.SetBy != "":
		return c.SetBy
	case c.ReservedBy != "":
		return comparison.ReservedMemory
	}
	return ""
}

// ignorePremises makes the sides comparable whatever their premises, as they are for a gate.
func (d *Differences) ignorePremises() {
	for _, t := range d.Tables {
		for _, row := range t.Rows {
			for side := range row.Samples {
				row.Samples[side].Premise = comparison.Premise{}
				row.Cells[side].SetBy = ""
			}
		}
	}
	d.Caveats = moreslices.Filter(d.Caveats, func(c comparison.Caveat) bool { return !comparison.IsAboutPremise(c) })
}

// comparesStores reports whether some row has results of different stores.
func (d *Differences) comparesStores() bool {
	return slices.ContainsFunc(d.Compared(), func(c Compared) bool {
		baseline := c.RowsOf(0)
		side := c.RowsOf(c.Side)
		return len(baseline) > 0 && len(side) > 0 && baseline[0].Store != side[0].Store
	})
}

// respectCeilings withdraws a conclusion that a higher ceiling could overturn. Only a lead over a
// side that found its limit stands. More repeats would not help.
func (c *Cell) respectCeilings() {
	slower := c.ceilings[0]
	if c.Difference.Effect < 0 {
		slower = c.ceilings[1]
	}
	if !c.AtCeiling || c.Outcome == finding.Differs && !slower.Median {
		return
	}
	c.Difference.Low, c.Difference.High, c.Adjusted = math.Inf(-1), math.Inf(1), math.NaN()
	c.Outcome = finding.Inconclusive
	c.Verdict = Same
	c.RepeatsNeeded = 0
}

// respectCeilings withdraws the sequential decision that a pair is equal, if a higher ceiling
// could overturn it.
func (d Deciding) respectCeilings(look *Look, w *comparison.Workload, m comparison.RunMetric, p Pair) {
	if look.Decision != DecidedEqual {
		return
	}
	rows := moreslices.Filter(w.Rows, func(r *comparison.Row) bool {
		side, planned := d.plannedSide(r.ComparedRun)
		return r.Phase == look.Phase && planned && (side == p.A || side == p.B)
	})
	if comparison.CeilingOf(m, rows).Reached {
		look.Decision = Undecided
		look.Difference = nil
		look.NoData = "a rate search ended at its ceiling"
	}
}

// Compared is a cell that compares two sides, with its position in the tables.
type Compared struct {
	*Cell
	Of    *Differences
	Table *Table
	Row   *Cells
	Side  int
	// Versus is the side that Side is compared with. It is 0 for the baseline.
	Versus int
}

// Compared returns all cells that have a difference from the baseline.
func (d *Differences) Compared() []Compared {
	cells := 0
	for _, t := range d.Tables {
		cells += len(t.Rows) * max(len(d.Sides)-1, 0)
	}
	all := slices.Grow([]Compared(nil), cells)
	for i := range d.Tables {
		for _, row := range d.Tables[i].Rows {
			for side := range row.Cells {
				if cell := &row.Cells[side]; cell.Difference != nil {
					all = append(all, Compared{Cell: cell, Of: d, Table: &d.Tables[i], Row: row, Side: side})
				}
			}
		}
	}
	return all
}

// TooFew returns a message with the actual and required numbers of repeats.
func (c Cell) TooFew() string {
	noun := "repeats"
	if c.Merged {
		noun = "clusters"
	}
	return fmt.Sprintf("too few %s: %d of %d needed", noun, min(c.Difference.A, c.Difference.B), c.Difference.Needed)
}

// judgeUngated judges cells of one workload that have no threshold. They must have shared their noise. Pairs from
// separate experiments are corrected by themselves, so that a store that is measured later changes no earlier verdict.
func judgeUngated(cells []Compared) {
	for _, family := range selection.Partition(cells, Compared.spansExperiments) {
		judgeByRole(family)
	}
}

// spansExperiments reports whether no experiment has measured both sides of the cell.
func (c Compared) spansExperiments() bool {
	own := map[int64]bool{}
	for _, r := range c.RowsOf(c.Side) {
		if r.ComparedRun != nil {
			own[r.Experiment] = true
		}
	}
	others := moreslices.Filter(c.RowsOf(c.Versus), func(r *comparison.Row) bool { return r.ComparedRun != nil })
	return len(own) > 0 && len(others) > 0 && !slices.ContainsFunc(others, func(r *comparison.Row) bool { return own[r.Experiment] })
}

// CanJudgeApart reports whether two sides from separate experiments have enough runs to differ significantly.
func CanJudgeApart(a, b int) bool {
	return stats.Difference{A: a, B: b}.At(comparison.Significance).Enough
}

// judgeByRole judges the primary results and the others as two families.
func judgeByRole(cells []Compared) {
	var primary, others []Compared
	for _, c := range cells {
		switch {
		case c.sequential != nil: // its level is already corrected
			c.Adjusted = math.NaN()
			c.conclude(comparison.Significance)
			if c.Difference.Enough {
				c.Adjusted = min(1, c.Difference.P*comparison.Significance/(1-c.Confidence))
			}
		case c.fixed:
			c.leaveUntested()
		case c.Primary:
			primary = append(primary, c)
		default:
			others = append(others, c)
		}
	}
	judgeFamily(others, comparison.Significance)
	if slices.ContainsFunc(primary, hasRoundRatios) {
		judgeLeaders(splitMain(primary))
		return
	}
	judgeFamily(primary, comparison.Significance)
}

// leaveUntested keeps the measured effect and drops the result of the statistical test.
func (c *Cell) leaveUntested() {
	c.Difference.Low, c.Difference.High = math.Inf(-1), math.Inf(1)
	c.Outcome, c.Verdict = finding.NotTested, Same
	c.Adjusted = math.NaN()
	c.Confidence = 0
	c.RepeatsNeeded = 0
}

// judgeFamily computes the intervals of all cells at one significance level, and derives
// each verdict from the cell's interval. Cells with too few repeats even for a single test
// do not count towards the correction. `rate` is the family's false discovery rate.
func judgeFamily(cells []Compared, rate float64) {
	if slices.ContainsFunc(cells, hasRoundRatios) {
		judgeTogether(cells, rate, stats.Adjust)
		return
	}
	tests := 0
	scale := rate / comparison.Significance
	ps := make([]float64, len(cells))
	for i, c := range cells {
		ps[i] = math.NaN()
		if alone := c.Difference.At(comparison.Significance); alone.Enough {
			ps[i] = min(1, alone.P/scale)
			tests++
		}
	}
	shared := scale * stats.FamilyLevel(ps)
	for i, p := range stats.Adjust(ps) {
		level := shared
		if math.IsNaN(p) {
			level = comparison.Significance / float64(len(cells)) // the strictest level, so that Difference.Needed does not depend on the other results
		}
		c := cells[i]
		extended := !math.IsNaN(p) && (c.FollowsVerdict() || c.Adaptive > 0)
		if extended {
			level = rate / float64(tests) // what the first look spent is known only for a fixed level
		}
		c.Adjusted = p
		c.conclude(level)
		if extended {
			c.Adjusted = min(1, c.Difference.P*comparison.Significance/(1-c.Confidence))
		}
	}
}

// conclude computes the interval at a significance level, and the verdict that follows.
func (c Compared) conclude(level float64) {
	d := c.Difference
	level = c.looks.Level(d, level)
	if c.Adaptive > 0 {
		level = c.levelPerLook(level)
	}
	switch {
	case c.sequential != nil: // only the interval of the interim analysis is valid
	case c.Confidence != 1-level:
		c.compare(c.Table.Unit, level)
		c.Confidence = 1 - level
	}
	c.followGeometricMeans()
	c.drawVerdict()
}

// followGeometricMeans makes the change between unpaired sides the ratio of their values, as it is in a history.
// The interval grows to contain it, so it never makes a verdict. A gate keeps the medians, which one disturbed run cannot move.
func (c Compared) followGeometricMeans() {
	d := c.Difference
	if d.Paired || c.hasThreshold {
		return
	}
	before, after := c.Row.Cells[c.Versus].Estimate, c.Row.Cells[c.Side].Estimate
	if before.Value > 0 && (before.Geometric || after.Geometric) {
		d.Effect = after.Value/before.Value - 1
		d.Low, d.High = min(d.Low, d.Effect), max(d.High, d.Effect)
	}
}

// drawVerdict sets the verdict that follows from the cell's interval.
func (c Compared) drawVerdict() {
	d, margin := c.Difference, cmp.Or(c.Of.Margin, stats.DefaultMargin)
	c.Test = d.Test()
	c.setVerdict(c.decision(margin), func() int { return d.RepeatsToDecide(margin) })
}

// setVerdict sets the verdict of a decision. `repeats` estimates how many would settle an undecided cell.
func (c Compared) setVerdict(decision stats.Decision, repeats func() int) {
	d := c.Difference
	c.RepeatsNeeded = 0
	switch decision {
	case stats.Different:
		c.Outcome, c.Verdict = finding.Differs, Worse
		if c.Incomparable() != "" || c.Table.Server && c.Table.Better == "" {
			c.Verdict = Different
		} else if (d.Low > 0) == (c.Table.Better == "higher") {
			c.Verdict = Better
		}
	case stats.Equal:
		c.Outcome, c.Verdict = finding.Equivalent, Same
	default:
		c.Outcome, c.Verdict = finding.Inconclusive, Same
		c.RepeatsNeeded = repeats()
		if !d.Enough {
			c.Verdict = TooFew
		}
		if c.Merged {
			c.RepeatsNeeded = 0 // more runs on the same clusters would not help
		}
	}
	c.respectCeilings()
	c.withholdLead()
	c.respectMargin()
}

// BeyondMargin reports whether the whole interval of a significant difference lies beyond the
// margin. This keeps headlines from naming chance findings among the many secondary results.
// Fractions are excluded: the margin is relative and their baseline is usually zero. Failed
// operations and lost leases have their own clause or warning.
func (c Compared) BeyondMargin() bool {
	return c.Table.Unit != metric.Fraction && min(math.Abs(c.Difference.Low), math.Abs(c.Difference.High)) > c.Of.Margin
}

package difference

import (
	"cmp"
	"math"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload"
)

// Ratio returns how many times worse the cell's side is than the other.
func (c Compared) Ratio() finding.Ratio { return RatioOf(c.Cell, c.Table.RunMetric) }

// Lead is like [Cells.Ratio], for a ranking. A threshold judges values that cannot give a lead, but does not give them one.
func (c *Cells) Lead(m comparison.RunMetric, versus, side int) finding.Ratio {
	cell := c.Pair(versus, side)
	if cell == nil || !cell.hasThreshold {
		return c.Ratio(m, versus, side)
	}
	ungated := *cell
	ungated.hasThreshold = false
	Compared{Cell: &ungated, Table: &Table{RunMetric: m}}.withholdLead()
	if side < versus {
		return RatioOf(&ungated, m).Inverse()
	}
	return RatioOf(&ungated, m)
}

// StateOutcome returns the word for the cell's verdict, or says why it has none.
func (c Compared) StateOutcome() string {
	if unknown := c.Ratio().Unknown(); unknown.Word != "" {
		return unknown.String()
	}
	if c.Outcome == finding.Differs {
		return string(c.Verdict)
	}
	return string(c.Outcome)
}

// Lead is like [Cell.Change], in the form of [finding.StateRatio]. A difference of fractions stays in
// percentage points.
func (c Compared) Lead() (effect, interval string) {
	if c.NoLead != "" {
		return finding.Flaw(c.NoLead).NoLead(), ""
	}
	if c.Absolute != nil {
		return c.Change()
	}
	if c.Of.HasLongNames() {
		return c.lead(c.Table.RunMetric, "candidate", "baseline")
	}
	return c.lead(c.Table.RunMetric, c.Of.Label(c.Side), c.Of.Label(c.Versus))
}

// HasLongNames reports whether tables call the two sides "baseline" and "candidate", because their
// names are too long to repeat.
func (d *Differences) HasLongNames() bool {
	const longest = 30
	return len(d.Sides) == 2 && max(len(d.Name(0)), len(d.Name(1))) > longest
}

// Lead is like [Compared.Lead], for a part of the pair. The part must have a difference.
func (d Decided) Lead(part Look) (effect, interval string) {
	if part.NoLead != "" {
		return finding.Flaw(part.NoLead).NoLead(), ""
	}
	return Cell{Difference: part.Difference}.lead(comparison.MetricOf(workload.MetricName(part.Metric)), d.B, d.A)
}

func (c Cell) lead(m comparison.RunMetric, side, baseline string) (effect, interval string) {
	effect, r := finding.StateRatio(m.Definition(), RatioOf(&c, m), side, baseline)
	switch {
	case !r.Known() || !c.Difference.Known():
		return effect, ""
	case !r.Bounded() && r.Low > 1: // the interval of one side reaches zero
		return effect, "at least " + finding.LowerBound(r.Low)
	}
	return effect, cmp.Or(r.Interval(), format.NotEnoughData)
}

// RatioOf converts a judged cell to the ratio of its side to its baseline.
func RatioOf(c *Cell, m comparison.RunMetric) finding.Ratio {
	d := c.Difference
	r := finding.Ratio{
		Value:      max(0, 1+d.Effect),
		Low:        max(0, 1+d.Low),
		High:       max(0, 1+d.High),
		Confidence: c.Confidence,
		Outcome:    c.Outcome,
		Repeats:    c.RepeatsNeeded,
		AtCeiling:  c.AtCeiling,
		Flaw:       finding.Flaw(c.NoLead),
		TooFew:     c.Verdict == TooFew,
		Clusters:   c.Merged,
		Small:      c.withinMargin,
		Ordered:    c.NoLead == string(finding.AtTimer) && (d.Low > 0 || d.High < 0),
	}
	if r.Flaw != "" {
		r.Low, r.High = 0, math.Inf(1)
	}
	if m.Better == metric.Higher {
		return r.Inverse()
	}
	return r
}

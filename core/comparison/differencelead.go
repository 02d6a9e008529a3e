package comparison

import (
	"cmp"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/finding"
)

// Lead states the ratio of `side` to `versus` in the form of a summary, such as "etcd is 1.38× as
// fast": the better of the two is the subject, and the factor is at least 1. It also returns the
// ratio in that direction.
func (m Metric) Lead(r finding.Ratio, side, versus string) (string, finding.Ratio) {
	text, ahead := finding.StateRatio(m.definition(), r, side, versus)
	return text, ahead
}

// Ratio returns how many times worse the cell's side is than the baseline.
func (c Compared) Ratio() finding.Ratio { return ratioOf(c.Cell, c.Table.Metric) }

// Lead is like [Cell.Change], in the form of [Metric.Lead]. A difference of fractions stays in
// percentage points.
func (c Compared) Lead() (effect, interval string) {
	if c.NoLead != "" {
		return finding.Flaw(c.NoLead).NoLead(), ""
	}
	if c.Absolute != nil {
		return c.Change()
	}
	if c.Of.HasLongNames() {
		return c.lead(c.Table.Metric, "candidate", "baseline")
	}
	return c.lead(c.Table.Metric, c.Of.Label(c.Side), c.Of.Label(0))
}

// HasLongNames reports whether tables call the two sides "baseline" and "candidate", because their
// names are too long to repeat.
func (d *Differences) HasLongNames() bool {
	const longest = 30
	return len(d.Sides) == 2 && max(len(d.Label(0)), len(d.Label(1))) > longest
}

// Lead is like [Compared.Lead], for a part of the pair. The part must have a difference.
func (p Decided) Lead(part Look) (effect, interval string) {
	return Cell{Difference: part.Difference}.lead(metricOf(workload.Figure(part.Metric)), p.B, p.A)
}

func (c Cell) lead(m Metric, side, baseline string) (effect, interval string) {
	effect, r := m.Lead(ratioOf(&c, m), side, baseline)
	switch {
	case !r.Known() || !c.Difference.Known():
		return effect, ""
	case !r.Bounded() && r.Low > 1: // the interval of one side reaches zero
		return effect, "at least " + finding.LowerBound(r.Low)
	}
	return effect, cmp.Or(r.Interval(), format.NotEnoughData)
}

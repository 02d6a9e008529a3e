package history

import (
	"math"
	"slices"
)

// changesSide ignores a rebuilt plugin, which every upgrade of benchctl brings to all sides.
func changesSide(changes []Recorded, side string) bool {
	return slices.ContainsFunc(changes, func(c Recorded) bool { return c.side == side && KindOf(c.Key) != EventPlugin })
}

// compare tests a side against the unchanged sides. If there is none, a side that was changed is tested by itself,
// because two upgrades can do the same harm. The ratio to a changed side can only reveal a further difference.
func (t *Table) compare(side string, before []int, after int) *OldAndNew {
	last := before[len(before)-1]
	changes := t.changedIn(last, after)
	others := slices.DeleteFunc(slices.Clone(t.Sides), func(other string) bool {
		return other == side || t.Rows[last].Subject(other).Side == "" || t.Rows[after].Subject(other).Side == ""
	})
	unchanged := slices.DeleteFunc(slices.Clone(others), func(other string) bool { return changesSide(changes, other) })
	o := t.compareAgainst(side, unchanged, before, after)
	if len(unchanged) > 0 || len(others) == 0 || o.wasChanged() && o.differs() {
		return o
	}
	relative := t.compareAgainst(side, others, before, after)
	if o.wasChanged() && !relative.differs() {
		return o
	}
	return relative
}

// machineNoise returns the largest difference between a side's two levels that the scatter of its own results
// around the step explains, as a logarithm. It is 0 if these are too few.
func (t *Table) machineNoise(o *OldAndNew, line ComparedRow, metric int) float64 {
	const later = 10   // results
	const farthest = 4 // standard errors
	variance := t.scatter(contrast{side: o.Side, metric: metric}, []int{line.index}, o.After+later, false)
	return farthest * math.Sqrt(variance/float64(len(o.OldLevel))+variance/float64(len(o.NewLevel)))
}

// moved reports whether a difference from the controls is the side's own: it moved further than they did, or it
// was changed and clearly moved in the other direction.
func (c Cell) moved(wasChanged bool) bool {
	control := 0.0
	if c.Control != nil {
		control = math.Log1p(*c.Control)
	}
	beyond := c.size() - control*math.Copysign(1, *c.Change)
	if math.Abs(*c.Change) < leastChange || beyond < math.Log1p(leastChange) {
		return false
	}
	return c.size() >= math.Abs(control) || wasChanged && c.movedAlone
}

// leftControls reports whether a changed side rose relative to each of several unchanged sides, or fell relative to
// each. A single control may have moved by itself, but the movement that several share is the machine's.
func (t *Table) leftControls(o *OldAndNew, line ComparedRow, metric int) bool {
	own := logRatio(t.meansOf(o, line, o.Side, metric))
	var gaps []float64
	for _, control := range o.Controls {
		before, after := t.meansOf(o, line, control, metric)
		if before.usable() && after.usable() && !changesSide(o.Changed, control) {
			gaps = append(gaps, own-logRatio(before, after))
		}
	}
	if !o.wasChanged() || len(gaps) < 2 {
		return false
	}
	least := math.Log1p(leastChange)
	return slices.Min(gaps) >= least || slices.Max(gaps) <= -least
}

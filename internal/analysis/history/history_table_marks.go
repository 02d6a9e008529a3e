package history

import (
	"cmp"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/model/metric"
)

// A test shows only that the ratio of two sides moved. This file decides which side gets the mark, and which
// mark comes first.

// leastChange is the fraction by which a marked cell has moved relative to its controls, and also by itself
// unless the mark is only relative.
const leastChange = 0.05

// period is the rows between two steps or changes of machine.
type period struct {
	rows []int
	step []*OldAndNew // the comparisons in which the next row differs from these
}

// until returns the rows up to and including one.
func (p period) until(row int) []int { return p.rows[:slices.Index(p.rows, row)+1] }

// settled omits the last rows if the next step may have happened before them.
func (p period) settled() []int {
	if p.step == nil {
		return p.rows
	}
	return p.until(slices.MaxFunc(p.step, func(a, b *OldAndNew) int { return a.Before - b.Before }).Before)
}

// markStep returns the comparisons of the sides that moved between two periods, the worst first.
func (t *Table) markStep(before, after period) []*OldAndNew {
	var marked, steady []*OldAndNew
	for _, o := range before.step {
		t.markLevels(o, before.until(o.Before), after.settled())
		if o.marked() {
			marked = append(marked, o)
		} else {
			steady = append(steady, o)
		}
	}
	// Sides that moved together hide each other's change, so they are compared with a side that stayed.
	for _, stayed := range steady {
		level := before.until(stayed.Before)
		for _, side := range t.Sides {
			if side == stayed.Side || hasSide(marked, side) || stayed.wasChanged() && changesSide(stayed.Changed, side) {
				continue
			}
			o := t.compareAgainst(side, []string{stayed.Side}, level, stayed.After)
			o.keepDifferencesOf(stayed)
			t.markLevels(o, level, after.settled())
			if o.marked() {
				marked = append(marked, o)
			}
		}
	}
	marked = withoutMirrors(marked)
	slices.SortStableFunc(marked, worstFirst)
	return marked
}

func hasSide(all []*OldAndNew, side string) bool {
	return slices.ContainsFunc(all, func(o *OldAndNew) bool { return o.Side == side })
}

// markLevels replaces the cells of two single rows with those of their levels, and marks them.
func (t *Table) markLevels(o *OldAndNew, before, after []int) {
	o.OldLevel, o.NewLevel = t.chooseLevels(o, before, after)
	for m, measure := range t.Metrics {
		movedAlone, _ := t.exceeding(contrast{side: o.Side, metric: m}, o.OldLevel, o.NewLevel[0])
		for _, line := range o.Lines {
			cell, _ := t.cellOf(o, line, m)
			if line.Cells[m].differs && cell.Change != nil {
				cell.differs = true
				cell.movedAlone = movedAlone[line.index] && cell.size() > t.machineNoise(o, line, m)
				lostControls := len(o.Controls) == 0 && len(t.Sides) > 1
				cell.Marked = cell.moved(o.wasChanged()) && (!lostControls || cell.size() > t.machineNoise(o, line, m))
				if !cell.Marked && t.leftControls(o, line, m) {
					cell.Marked = true
					cell.relative = true
				}
				cell.loss = (cell.shift() > 0) == (measure.Better == metric.Lower)
			}
			line.Cells[m] = cell
			if cell.Marked {
				o.marks = append(o.marks, t.markOf(o, line, cell, slices.Concat(before, after)))
			}
		}
	}
}

// markOf converts a marked cell. `rows` are those between the adjacent steps.
func (t *Table) markOf(o *OldAndNew, line ComparedRow, cell Cell, rows []int) *Mark {
	runIn := func(row int) int64 {
		own := Result{Cases: []Case{t.Rows[row].Case(line.Setup, line.Operation)}}
		return own.Subject(o.Side).RunID
	}
	m := &Mark{
		Earlier: runIn(o.Before), Run: runIn(o.After), Metric: cell.Metric, Part: Part(line.Operation),
		Size: cell.shift(), Worse: cell.loss, Relative: cell.relative,
	}
	for row := rows[0]; row < len(t.Rows); row++ {
		averaged := slices.Contains(o.OldLevel, row) || slices.Contains(o.NewLevel, row)
		if t.Rows[row].Invalid != "" || !averaged && slices.Contains(rows, row) {
			m.Disturbed = append(m.Disturbed, runIn(row))
		}
	}
	return m
}

// shift returns the logarithm of the change that a mark stands for.
func (c Cell) shift() float64 {
	if c.relative {
		return math.Log1p(*c.Change) - math.Log1p(*c.Control)
	}
	return math.Log1p(*c.Change)
}

// size makes a halving as large as a doubling.
func (c Cell) size() float64 { return math.Abs(c.shift()) }

// withoutMirrors omits a side whose marks may only reflect a control's change. When one side moves, noise
// makes the other seem to have moved further in a few cells.
func withoutMirrors(marked []*OldAndNew) (kept []*OldAndNew) {
	slices.SortStableFunc(marked, func(a, b *OldAndNew) int {
		return cmp.Or(trueFirst(a.wasChanged(), b.wasChanged()), len(b.marks)-len(a.marks))
	})
	for _, o := range marked {
		independent := len(o.Controls) == 0 || slices.ContainsFunc(o.Controls, func(side string) bool { return !hasSide(kept, side) })
		if independent || o.cells(func(c Cell) bool { return c.Marked && c.movedAlone }) != nil {
			kept = append(kept, o)
		}
	}
	return kept
}

// marked reports whether any change exceeds the noise.
func (o *OldAndNew) marked() bool { return len(o.marks) > 0 }

// main returns the line and the metric of the largest marked loss, or else of the largest marked gain, or a nil line.
func (o *OldAndNew) main() (line *ComparedRow, metric int) {
	for i := range o.Lines {
		for m, cell := range o.Lines[i].Cells {
			if cell.Marked && (line == nil || compareMarks(cell, line.Cells[metric]) < 0) {
				line = &o.Lines[i]
				metric = m
			}
		}
	}
	return line, metric
}

// worstFirst orders marked comparisons by their main changes.
func worstFirst(a, b *OldAndNew) int {
	mainOf := func(o *OldAndNew) Cell {
		line, m := o.main()
		return line.Cells[m]
	}
	return compareMarks(mainOf(a), mainOf(b))
}

func compareMarks(a, b Cell) int {
	return cmp.Or(trueFirst(a.loss, b.loss), cmp.Compare(b.size(), a.size()))
}

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

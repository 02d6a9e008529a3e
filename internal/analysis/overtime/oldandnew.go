package overtime

import (
	"cmp"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/history"
	"github.com/benchctl/benchctl/internal/values/metric"
)

// OldAndNew compares one side in two experiments. It is the table that says what changed.
type OldAndNew struct {
	Side string `json:"side"`
	// Controls are the sides whose change shows what the machine and chance did.
	Controls []string `json:"controls,omitempty"`
	Before   int      `json:"before_index"` // of an experiment
	After    int      `json:"after_index"`
	Changed  []Change `json:"changed,omitempty"` // what was recorded between the two
	Sentence string   `json:"sentence"`
	Lines    []Line   `json:"rows"`

	tested bool // some cell has enough runs to tell a change from noise
}

// Line is one setup and operation, with a cell for each of the table's metrics.
type Line struct {
	Setup
	Operation
	Cells []Cell `json:"cells"`
}

// Cell holds one metric before and after. A value is nil if it is unknown, and changes are fractions.
type Cell struct {
	Metric  string   `json:"metric"`
	Before  *float64 `json:"before"`
	After   *float64 `json:"after"`
	Change  *float64 `json:"change"`
	Control *float64 `json:"control"` // the geometric mean of the controls' changes
	Marked  bool     `json:"marked"`  // the change exceeds the noise, beside that of each control
}

// Largest returns the line and the metric of the largest marked change, or a nil line.
func (o *OldAndNew) Largest() (line *Line, metric int) {
	largest := -1.0
	for i := range o.Lines {
		for m, cell := range o.Lines[i].Cells {
			if cell.Marked && cell.size() > largest {
				largest = cell.size()
				line = &o.Lines[i]
				metric = m
			}
		}
	}
	return line, metric
}

// size makes a halving as large as a doubling.
func (c Cell) size() float64 { return math.Abs(math.Log1p(*c.Change)) }

// Marked reports whether any change exceeds the noise.
func (o *OldAndNew) Marked() bool {
	line, _ := o.Largest()
	return line != nil
}

func (o *OldAndNew) largestSize() float64 {
	line, m := o.Largest()
	if line == nil {
		return 0
	}
	return line.Cells[m].size()
}

// findComparisons goes through the experiments in order, and compares each with those since the last marked change.
// Without any such change, it compares the last two.
func (t *Table) findComparisons() {
	t.observed = map[contrast]observations{}
	t.cases = t.allCases()
	slices.SortStableFunc(t.cases, t.compareCases)
	t.Metrics = []metric.Metric{t.Metric}
	if t.Metric.Name != p99.Name && t.hasP99() {
		t.Metrics = append(t.Metrics, p99)
	}
	var level []int
	var unmarked *OldAndNew
	for i, row := range t.Rows {
		if row.Invalid != "" || row.isEmpty() {
			continue
		}
		if level == nil {
			level = []int{i}
			continue
		}
		marked, latest := t.compareWithLevel(level, i)
		t.Comparisons = append(marked, t.Comparisons...)
		if latest != nil && (unmarked == nil || latest.tested || !unmarked.tested) {
			unmarked = latest
		}
		if latest != nil && latest.tested {
			t.lastTested = i
		}
		if marked != nil || t.changesMachine(level[0], i) {
			level = nil
		}
		level = append(level, i)
	}
	if t.Comparisons == nil && unmarked != nil {
		t.Comparisons = []*OldAndNew{unmarked}
	}
}

var p99 = metric.Of("p99")

func (t *Table) hasP99() bool {
	return slices.ContainsFunc(t.Rows, func(row Row) bool {
		return slices.ContainsFunc(row.Cases, func(c Case) bool {
			return slices.ContainsFunc(c.Values, func(v Value) bool { return v.P99.N > 0 })
		})
	})
}

// compareCases orders the lines as those of an experiment's own table.
func (t *Table) compareCases(a, b Case) int {
	return cmp.Or(
		cmp.Compare(a.Settings, b.Settings),
		cmp.Compare(uint(slices.IndexFunc(t.Operations, a.Is)), uint(slices.IndexFunc(t.Operations, b.Is))),
		cmp.Compare(a.Name, b.Name),
		cmp.Compare(a.Nodes, b.Nodes),
		cmp.Compare(a.Threads, b.Threads),
	)
}

// compareWithLevel returns the comparisons of a row that have a mark, the largest first, and another one to show
// if there is none. A side that was changed takes precedence over its controls, which mirror its marks.
func (t *Table) compareWithLevel(level []int, after int) (marked []*OldAndNew, latest *OldAndNew) {
	for _, side := range t.Sides {
		o := t.compareSide(side, level, after)
		if o == nil {
			continue
		}
		if o.Marked() {
			marked = append(marked, o)
		}
		if latest == nil || o.tested && !latest.tested || o.tested == latest.tested && o.wasChanged() && !latest.wasChanged() {
			latest = o
		}
	}
	if slices.ContainsFunc(marked, (*OldAndNew).wasChanged) {
		marked = slices.DeleteFunc(marked, func(o *OldAndNew) bool { return !o.wasChanged() })
	}
	slices.SortStableFunc(marked, func(a, b *OldAndNew) int { return cmp.Compare(b.largestSize(), a.largestSize()) })
	if len(marked) == 2 && slices.Equal(marked[0].Controls, []string{marked[1].Side}) {
		marked = marked[:1]
	}
	return marked, latest
}

func (o *OldAndNew) wasChanged() bool { return changesSide(o.Changed, o.Side) }

// changesSide ignores a rebuilt plugin, which every upgrade of benchctl brings to all sides.
func changesSide(changes []Change, side string) bool {
	return slices.ContainsFunc(changes, func(c Change) bool { return c.side == side && history.KindOf(c.Key) != history.EventPlugin })
}

// compareSide compares a row with the newest one of a level from which it differs, or else with the newest that
// can be tested. A mark needs a difference from the whole level too. The result is nil if no row has the side.
func (t *Table) compareSide(side string, level []int, after int) (shown *OldAndNew) {
	var fromLevel *OldAndNew
	for _, before := range slices.Backward(level) {
		o := t.compare(side, []int{before}, after)
		if len(o.Lines) == 0 {
			continue
		}
		if fromLevel == nil {
			fromLevel = t.compare(side, level[:slices.Index(level, before)+1], after)
		}
		o.keepMarksOf(fromLevel)
		if o.Marked() {
			return o
		}
		if shown == nil || o.tested && !shown.tested {
			shown = o
		}
		if o.tested && !fromLevel.Marked() {
			break
		}
	}
	return shown
}

func (o *OldAndNew) keepMarksOf(other *OldAndNew) {
	for _, line := range o.Lines {
		i := slices.IndexFunc(other.Lines, func(l Line) bool { return l.Setup == line.Setup && l.Is(line.Operation) })
		for m := range line.Cells {
			line.Cells[m].Marked = line.Cells[m].Marked && i >= 0 && other.Lines[i].Cells[m].Marked
		}
	}
}

// compare returns the cells of the last of some rows and of a later one. Their marks concern all those rows.
func (t *Table) compare(side string, before []int, after int) *OldAndNew {
	o := &OldAndNew{Side: side, Before: before[len(before)-1], After: after}
	o.Changed = t.changedIn(o.Before, after)
	o.Controls = t.controlsOf(o)
	marks := map[contrast][]bool{}
	isMarked := func(c contrast, k int) bool {
		if marks[c] == nil {
			found, tested := t.exceeding(c, before, after)
			marks[c] = found
			o.tested = o.tested || tested
		}
		return marks[c][k]
	}
	for k, place := range t.cases {
		old := t.Rows[o.Before].Case(place.Setup, place.Operation)
		now := t.Rows[after].Case(place.Setup, place.Operation)
		if old.Value(side).N == 0 || now.Value(side).N == 0 {
			continue
		}
		line := Line{Setup: place.Setup, Operation: place.Operation}
		for m := range t.Metrics {
			cell, controls := t.cellOf(o, old, now, m)
			unmarked := func(control string) bool { return !isMarked(contrast{side, control, m}, k) }
			cell.Marked = cell.Change != nil && !slices.ContainsFunc(controls, unmarked)
			line.Cells = append(line.Cells, cell)
		}
		o.Lines = append(o.Lines, line)
	}
	return o
}

// cellOf returns a cell without its mark, and the controls that have its metric, or else the empty one.
func (t *Table) cellOf(o *OldAndNew, old, now Case, metric int) (cell Cell, controls []string) {
	shiftOf := func(side string) (shift float64, known bool) {
		before := old.series(side, metric)
		after := now.series(side, metric)
		return math.Log(after.Estimate.Value / before.Estimate.Value), before.usable() && after.usable()
	}
	cell = Cell{Metric: t.Metrics[metric].Name, Before: old.series(o.Side, metric).value(), After: now.series(o.Side, metric).value()}
	own, known := shiftOf(o.Side)
	if known {
		cell.Change = new(math.Expm1(own))
	}
	sum := 0.0
	for _, control := range o.Controls {
		shift, known := shiftOf(control)
		if known {
			sum += shift
			controls = append(controls, control)
		}
	}
	if controls == nil {
		return cell, []string{""}
	}
	cell.Control = new(math.Expm1(sum / float64(len(controls))))
	return cell, controls
}

// controlsOf returns the other sides of both experiments. A side that was changed gets only the unchanged ones, if any.
func (t *Table) controlsOf(o *OldAndNew) []string {
	others := slices.DeleteFunc(slices.Clone(t.Sides), func(side string) bool {
		return side == o.Side || t.Rows[o.Before].Subject(side).Side == "" || t.Rows[o.After].Subject(side).Side == ""
	})
	unchanged := slices.DeleteFunc(slices.Clone(others), func(side string) bool { return changesSide(o.Changed, side) })
	if o.wasChanged() && len(unchanged) > 0 {
		return unchanged
	}
	return others
}

func (t *Table) changesMachine(before, after int) bool {
	machineOf := func(row int) string { return t.Rows[row].Cases[0].Values[0].Conditions[history.MachineKey] }
	return machineOf(before) != machineOf(after)
}

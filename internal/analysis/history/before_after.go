package history

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/model/metric"
)

// OldAndNew compares one side before and after a step. Only JSON shows it, and its marks propose dates to the list of changes.
type OldAndNew struct {
	Side string `json:"side"`
	// Controls are the sides whose change shows what the machine and chance did.
	Controls []string `json:"controls,omitempty"`
	Before   int      `json:"before_index"` // of an experiment
	After    int      `json:"after_index"`
	// OldLevel and NewLevel hold the indexes of the experiments whose geometric means are in the cells.
	OldLevel []int         `json:"before_indexes"`
	NewLevel []int         `json:"after_indexes"`
	Changed  []Recorded    `json:"changed,omitempty"` // what was recorded between Before and After
	Sentence string        `json:"sentence"`
	Lines    []ComparedRow `json:"rows"`

	marks  []*Mark
	tested bool // some cell has enough runs to tell a change from noise
}

// ComparedRow is one setup and operation, with a cell for each of the table's metrics.
type ComparedRow struct {
	Setup
	Operation
	Cells []Cell `json:"cells"`

	index int // of the case
}

// Cell holds one metric before and after. A value is nil if it is unknown, and changes are fractions.
type Cell struct {
	Metric  string   `json:"metric"`
	Before  *float64 `json:"before"`
	After   *float64 `json:"after"`
	Change  *float64 `json:"change"`
	Control *float64 `json:"control"` // the geometric mean of the controls' changes
	Marked  bool     `json:"marked"`  // the difference from each control exceeds the noise, and is attributed to the side

	differs    bool // the ratio to each control moved, which may be the controls' doing
	movedAlone bool // the side's own change exceeds the noise, including that of the machine
	relative   bool // it is marked because the side did not follow its controls, whatever its own change
	loss       bool // the change is for the worse
}

// cells returns the cells that meet a condition.
func (o *OldAndNew) cells(meets func(Cell) bool) (found []Cell) {
	for _, line := range o.Lines {
		for _, cell := range line.Cells {
			if meets(cell) {
				found = append(found, cell)
			}
		}
	}
	return found
}

func (o *OldAndNew) differs() bool { return o.cells(func(c Cell) bool { return c.differs }) != nil }

// findComparisons goes through the experiments in order, and compares each with those since the last step.
// Without any marked change, it compares the last two.
func (t *Table) findComparisons() {
	t.observed = map[contrast]observations{}
	t.cases = t.allCases()
	slices.SortStableFunc(t.cases, t.compareCases)
	t.Metrics = []metric.Metric{t.Metric}
	if t.Metric.Name != p99.Name && t.hasP99() {
		t.Metrics = append(t.Metrics, p99)
	}
	var level []int
	var periods []period
	var unmarked *OldAndNew
	for i, row := range t.Rows {
		if row.Invalid != "" || row.isEmpty() {
			continue
		}
		if level == nil {
			level = []int{i}
			continue
		}
		differing, latest := t.compareWithLevel(level, i)
		if latest != nil && (unmarked == nil || latest.tested || !unmarked.tested) {
			unmarked = latest
		}
		if latest != nil && latest.tested {
			t.lastTested = i
		}
		if differing != nil || t.changesMachine(level[0], i) {
			periods = append(periods, period{level, differing})
			level = nil
		}
		level = append(level, i)
	}
	periods = t.withoutChanceSteps(append(periods, period{rows: level}))
	for i, next := range periods[1:] {
		t.comparisons = append(t.markStep(periods[i], next), t.comparisons...)
	}
	if t.comparisons == nil && unmarked != nil {
		t.comparisons = []*OldAndNew{unmarked}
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

// compareWithLevel returns the comparisons in which a row differs from a level, and one to show if nothing
// gets a mark.
func (t *Table) compareWithLevel(level []int, after int) (differing []*OldAndNew, latest *OldAndNew) {
	for _, side := range t.Sides {
		o := t.compareSide(side, level, after)
		if o == nil {
			continue
		}
		if o.differs() {
			differing = append(differing, o)
		}
		if latest == nil || o.tested && !latest.tested || o.tested == latest.tested && o.wasChanged() && !latest.wasChanged() {
			latest = o
		}
	}
	return differing, latest
}

func (o *OldAndNew) wasChanged() bool { return changesSide(o.Changed, o.Side) }

// compareSide compares a row with the newest one of a level from which it differs, or else with the newest that
// can be tested. It must differ from the whole level too. The result is nil if no row has the side.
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
		o.keepDifferencesOf(fromLevel)
		if o.differs() {
			return o
		}
		if shown == nil || o.tested && !shown.tested {
			shown = o
		}
		if o.tested && !fromLevel.differs() {
			break
		}
	}
	return shown
}

func (o *OldAndNew) keepDifferencesOf(other *OldAndNew) {
	for _, line := range o.Lines {
		i := slices.IndexFunc(other.Lines, func(l ComparedRow) bool { return l.Setup == line.Setup && l.Is(line.Operation) })
		for m := range line.Cells {
			line.Cells[m].differs = line.Cells[m].differs && i >= 0 && other.Lines[i].Cells[m].differs
		}
	}
}

// compareAgainst returns the unmarked cells of the last of some rows and of a later one. Its tests concern all those rows.
func (t *Table) compareAgainst(side string, controls []string, before []int, after int) *OldAndNew {
	o := &OldAndNew{Side: side, Controls: controls, Before: before[len(before)-1], After: after}
	o.OldLevel, o.NewLevel = []int{o.Before}, []int{after}
	o.Changed = t.changedIn(o.Before, after)
	exceeding := map[contrast][]bool{}
	exceeds := func(c contrast, k int) bool {
		if exceeding[c] == nil {
			found, tested := t.exceeding(c, before, after)
			exceeding[c] = found
			o.tested = o.tested || tested
		}
		return exceeding[c][k]
	}
	for k, place := range t.cases {
		old := t.Rows[o.Before].Case(place.Setup, place.Operation)
		now := t.Rows[after].Case(place.Setup, place.Operation)
		if old.Value(side).N == 0 || now.Value(side).N == 0 {
			continue
		}
		line := ComparedRow{Setup: place.Setup, Operation: place.Operation, index: k}
		for m := range t.Metrics {
			cell, known := t.cellOf(o, line, m)
			agrees := func(control string) bool { return !exceeds(contrast{side, control, m}, k) }
			cell.differs = cell.Change != nil && !slices.ContainsFunc(known, agrees)
			line.Cells = append(line.Cells, cell)
		}
		o.Lines = append(o.Lines, line)
	}
	return o
}

func (t *Table) changesMachine(before, after int) bool {
	machineOf := func(row int) string { return t.Rows[row].Cases[0].Values[0].Conditions[MachineKey] }
	return machineOf(before) != machineOf(after)
}

// allCases returns one case for each setup and operation.
func (t *Table) allCases() (all []Case) {
	for _, op := range t.Operations {
		all = append(all, Case{Setup: t.Setup, Operation: op})
	}
	for _, row := range slices.Backward(t.Rows) {
		for _, c := range row.Cases {
			if !slices.ContainsFunc(all, func(other Case) bool { return other.Setup == c.Setup && other.Is(c.Operation) }) {
				all = append(all, c)
			}
		}
	}
	return all
}

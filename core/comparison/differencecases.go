package comparison

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/workload"
)

// sideRows holds the rows behind one cell of a table. The tables of all metrics share it.
type sideRows struct {
	rows   []*Row
	blocks []int32 // of each row
	under  conditions
}

func (s *sideRows) add(r *Row, block int32) {
	if len(s.rows) == 0 || r.unsettled || s.rows[len(s.rows)-1].configured() != r.configured() {
		s.under.add(r.Run)
	}
	s.rows, s.blocks = append(s.rows, r), append(s.blocks, block)
}

// caseKey identifies a row of a table.
type caseKey struct {
	series int32 // an index in caseIndex.series
	part   Part  // see Part.key; only the phase for a per-phase metric
}

// cases holds the rows of each case, by side.
type cases map[caseKey][]sideRows

// runPlace locates a run in a comparison of sides.
type runPlace struct{ side, block, series int32 }

// caseIndex splits the rows of a workload into the cases of its tables.
type caseIndex struct {
	workload      *Workload
	sides         []*Side
	places        map[*Run]runPlace
	series        [][]string // the values of Differences.Keys, in order
	rows          [][]int32  // in a gate, the series of each side in each row; see Differences.pairResults
	byOp, byPhase cases      // computed on demand
	totals        cases
}

// newCaseIndex also sets Side.Blocks. `keys` are the keys that distinguish the rows of tables.
func newCaseIndex(l *Workload, sides []*Side, keys []string) *caseIndex {
	x := &caseIndex{workload: l, sides: sides, places: placesOf(sides)}
	var distinct []*Run
	for _, s := range sides {
		distinct = append(distinct, onePerConfiguration(s.runs)...)
	}
	seriesOf := map[*Run]int32{}
	for i, g := range selection.GroupBy(distinct, keys...) {
		x.series = append(x.series, g.Values)
		for _, r := range g.Rows {
			seriesOf[r.configured()] = int32(i)
		}
	}
	for _, s := range sides {
		for _, r := range s.runs {
			at := x.places[r]
			at.series = seriesOf[r.configured()]
			x.places[r] = at
		}
	}
	return x
}

// block is one repeat of an experiment: its runs were measured close together, in random order.
type block struct {
	experiment int64
	repeat     int
	imported   *Run
}

// block returns the run's block. An imported run is alone in its block, because its experiment
// only records which runs were imported together.
func (r *Run) block() block {
	if r.Origin != nil {
		return block{imported: r}
	}
	return block{experiment: r.Experiment, repeat: r.Repeat}
}

func inRunOrder(runs []*Run) []*Run {
	byID := func(a, b *Run) int { return cmp.Compare(a.ID, b.ID) }
	if slices.IsSortedFunc(runs, byID) {
		return runs
	}
	return slices.SortedFunc(slices.Values(runs), byID)
}

// placesOf assigns a side and a block number to each run, and sets Side.Blocks.
func placesOf(sides []*Side) map[*Run]runPlace {
	numbers, places := map[block]int32{}, make(map[*Run]runPlace, countRuns(sides))
	var lastSide []int // by block of the baseline
	for i, s := range sides {
		s.Blocks = 0
		// A gate with a budget replays its looks in the order of the blocks.
		for _, r := range inRunOrder(s.runs) {
			of := r.block()
			block, known := numbers[of]
			if !known {
				block = int32(len(numbers))
				numbers[of] = block
			}
			places[r] = runPlace{side: int32(i), block: block}
			if int(block) < len(lastSide) && lastSide[block] != i {
				lastSide[block] = i
				s.Blocks++
			}
		}
		if i == 0 {
			lastSide = make([]int, len(numbers))
		}
	}
	return places
}

// casesOf returns the parts of a metric's table, and the cases in which to look them up.
func (x *caseIndex) casesOf(m Metric) ([]Part, []cases) {
	l := x.workload
	switch {
	case m.fault:
		runs := make([][]*Run, len(x.sides))
		for i, s := range x.sides {
			runs[i] = s.runs
		}
		parts, rows := ofFaults(l, runs)
		return l.faultsWith(m.Name, parts), []cases{x.split(rows, m.phase)}
	case m.phase:
		if x.byPhase == nil {
			x.byPhase = x.split(l.Rows, true)
		}
		return m.Parts(l), []cases{x.byPhase}
	case x.byOp == nil:
		x.byOp = x.split(l.Rows, false)
	}
	parts := m.Parts(l)
	switch {
	case m.Name != string(workload.FigureThroughput):
	case l.Mixed():
		if x.totals == nil {
			x.totals = x.split(l.phaseTotals(), false)
		}
		return append(slices.Clone(parts), Part{Phase: l.Phases[0], Name: "all"}), []cases{x.byOp, x.totals}
	case l.Grouped():
		parts, totals := groupTotals(parts, l.Rows)
		return parts, []cases{x.byOp, x.split(totals, false)}
	}
	return parts, []cases{x.byOp}
}

// split sorts rows into cases. It skips the runs that belong to no side.
func (x *caseIndex) split(rows []*Row, byPhase bool) cases {
	type placed struct{ cell, block int32 }
	numbers, places := map[caseKey]int32{}, make([]placed, len(rows))
	var counts []int // by cell
	var at runPlace
	var sided bool
	for i, r := range rows {
		if i == 0 || r.Run != rows[i-1].Run {
			at, sided = x.places[r.Run]
		}
		if !sided {
			places[i].cell = -1
			continue
		}
		key := caseKey{at.series, Part{Phase: r.Phase}}
		if !byPhase {
			key.part = r.part()
		}
		first, known := numbers[key]
		if !known {
			first = int32(len(counts))
			numbers[key], counts = first, append(counts, make([]int, len(x.sides))...)
		}
		places[i] = placed{first + at.side, at.block}
		counts[first+at.side]++
	}
	cells := make([]sideRows, len(counts))
	for i, n := range counts {
		if n > 0 {
			cells[i].rows, cells[i].blocks = make([]*Row, 0, n), make([]int32, 0, n)
		}
	}
	for i, p := range places {
		if p.cell >= 0 {
			cells[p.cell].add(rows[i], p.block)
		}
	}
	all := make(cases, len(numbers))
	for key, first := range numbers {
		all[key] = cells[first:][:len(x.sides)]
	}
	return all
}

// sidesIn returns the rows that each side has of a series and part, or nil.
func sidesIn(all []cases, series int32, part Part, byPhase bool) []sideRows {
	key := caseKey{series, part.key()}
	if byPhase {
		key.part = Part{Phase: part.Phase}
	}
	for _, c := range all {
		if c[key] != nil {
			return c[key]
		}
	}
	return nil
}

// sidesOf is like sidesIn, for a row of the tables.
func (x *caseIndex) sidesOf(all []cases, row int, part Part, byPhase bool) (sides []sideRows) {
	if x.rows == nil {
		return sidesIn(all, int32(row), part, byPhase)
	}
	for side, series := range x.rows[row] {
		own := sidesIn(all, series, part, byPhase)
		if own == nil {
			continue
		}
		if sides == nil {
			sides = make([]sideRows, len(x.sides))
		}
		sides[side] = own[side]
	}
	return sides
}

// addTables compares the sides in each metric.
func (d *Differences) addTables(metrics []Metric) {
	type table struct {
		Table
		parts   []Part
		cases   []cases
		primary func(Part) bool
		all     []*Cells // including the rows in which nothing was measured
	}
	tables := make([]table, len(metrics))
	for i, m := range metrics {
		t := &tables[i]
		t.Metric, t.primary = m, d.Workload.primaryFor(m)
		t.parts, t.cases = d.index.casesOf(m)
	}
	// The series are the outer loop, so that their rows stay in the CPU's cache.
	for series, values := range d.index.series {
		for i := range tables {
			t := &tables[i]
			for _, part := range t.parts {
				sides := d.index.sidesOf(t.cases, series, part, t.phase)
				if sides == nil {
					continue
				}
				c := &Cells{Values: append([]string{}, values...), Phase: part.Phase, Group: part.Group, Op: part.Op, Name: part.Name}
				if c.fill(t.Metric, sides) {
					t.Rows = append(t.Rows, c)
				}
				if part.Op == "" && t.Name == string(workload.FigureThroughput) {
					c.repeatsOp = d.Workload.countsOneOf(part)
				}
				for side := 1; side < len(c.Cells); side++ {
					c.Cells[side].Primary = t.primary(part)
				}
				t.all = append(t.all, c)
			}
		}
	}
	for _, t := range tables {
		for _, c := range t.all {
			d.noteGaps(t.Metric, c)
		}
		if len(t.Rows) > 0 {
			d.Tables = append(d.Tables, t.Table)
		}
	}
}

// countsOneOf reports whether the total of a phase or client group counts only one of its several operations.
func (l *Workload) countsOneOf(total Part) bool {
	parts := slices.DeleteFunc(l.Executed(), func(p Part) bool { return p.Phase != total.Phase || p.Group != total.Group })
	return len(parts) > 1 && len(countedParts(parts)) == 1
}

// phaseTotals returns Totals(l.Rows).
func (l *Workload) phaseTotals() []*Row {
	if l.totals == nil {
		return Totals(l.Rows)
	}
	return l.totals
}

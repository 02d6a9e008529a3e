package difference

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// SideRows holds the rows behind one cell of a table. The tables of all metrics share it.
type SideRows struct {
	Rows   []*comparison.Row
	blocks []int32 // of each row
	under  comparison.Conditions
}

// Add appends a row, and the block that it was measured in.
func (s *SideRows) Add(r *comparison.Row, block int32) {
	if len(s.Rows) == 0 || r.Unsettled || s.Rows[len(s.Rows)-1].Configured() != r.Configured() {
		s.under.Add(r.ComparedRun)
	}
	s.Rows, s.blocks = append(s.Rows, r), append(s.blocks, block)
}

// caseKey identifies a row of a table.
type caseKey struct {
	series int32           // an index in CaseIndex.series
	part   comparison.Part // see comparison.Part.Key; only the phase for a per-phase metric
}

// Cases holds the rows of each case, by side.
type Cases map[caseKey][]SideRows

// RunPlace locates a run in a comparison of sides.
type RunPlace struct{ Side, Block, Series int32 }

// CaseIndex splits the rows of a workload into the cases of its tables.
type CaseIndex struct {
	workload      *comparison.Workload
	sides         []*Side
	Places        map[*comparison.ComparedRun]RunPlace
	series        [][]string // the values of Differences.Keys, in order
	Rows          [][]int32  // in a gate, the series of each side in each row, or -1; see Differences.pairResults
	byOp, byPhase Cases      // computed on demand
	totals        Cases
}

// NewCaseIndex indexes the runs of the sides, and sets Side.Blocks. `keys` are the keys that distinguish the rows of tables.
func NewCaseIndex(w *comparison.Workload, sides []*Side, keys []string) *CaseIndex {
	index := &CaseIndex{workload: w, sides: sides, Places: PlacesOf(sides)}
	var distinct []*comparison.ComparedRun
	for _, s := range sides {
		distinct = append(distinct, comparison.OnePerConfiguration(s.RunList)...)
	}
	seriesOf := map[*comparison.ComparedRun]int32{}
	for i, g := range selection.GroupBy(distinct, keys...) {
		index.series = append(index.series, g.Values)
		for _, r := range g.Rows {
			seriesOf[r.Configured()] = int32(i)
		}
	}
	for _, s := range sides {
		for _, r := range s.RunList {
			at := index.Places[r]
			at.Series = seriesOf[r.Configured()]
			index.Places[r] = at
		}
	}
	return index
}

// Block is one repeat of an experiment: its runs were measured close together, in random order.
type Block struct {
	experiment int64
	repeat     int
	imported   *comparison.ComparedRun
}

// BlockOf returns the run's block. An imported run is alone in its block, because its experiment
// only records which runs were imported together.
func BlockOf(r *comparison.ComparedRun) Block {
	if r.Origin != nil {
		return Block{imported: r}
	}
	return Block{experiment: r.Experiment, repeat: r.Repeat}
}

func inRunOrder(runs []*comparison.ComparedRun) []*comparison.ComparedRun {
	byID := func(a, b *comparison.ComparedRun) int { return cmp.Compare(a.ID, b.ID) }
	if slices.IsSortedFunc(runs, byID) {
		return runs
	}
	return slices.SortedFunc(slices.Values(runs), byID)
}

// PlacesOf assigns a side and a block number to each run, and sets Side.Blocks.
func PlacesOf(sides []*Side) map[*comparison.ComparedRun]RunPlace {
	numbers, places := map[Block]int32{}, make(map[*comparison.ComparedRun]RunPlace, CountRuns(sides))
	var lastSide []int // by block of the baseline
	for i, s := range sides {
		s.Blocks = 0
		// A gate with a budget replays its looks in the order of the blocks.
		for _, r := range inRunOrder(s.RunList) {
			of := BlockOf(r)
			block, known := numbers[of]
			if !known {
				block = int32(len(numbers))
				numbers[of] = block
			}
			places[r] = RunPlace{Side: int32(i), Block: block}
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

// CasesOf returns the parts of a metric's table, and the cases in which to look them up.
func (index *CaseIndex) CasesOf(m comparison.RunMetric) ([]comparison.Part, []Cases) {
	w := index.workload
	switch {
	case m.Fault:
		runs := make([][]*comparison.ComparedRun, len(index.sides))
		for i, s := range index.sides {
			runs[i] = s.RunList
		}
		parts, rows := comparison.FaultsOfSides(w, runs)
		return w.FaultsWith(m.Name, parts), []Cases{index.split(rows, m.Phase)}
	case m.Phase:
		if index.byPhase == nil {
			index.byPhase = index.split(w.Rows, true)
		}
		return m.Parts(w), []Cases{index.byPhase}
	case index.byOp == nil:
		index.byOp = index.split(w.Rows, false)
	}
	parts := m.Parts(w)
	switch {
	case m.Name != string(workload.FigureThroughput):
	case w.Mixed():
		if index.totals == nil {
			index.totals = index.split(w.PhaseTotals(), false)
		}
		return append(slices.Clone(parts), comparison.Part{Phase: w.Phases[0], Name: "all"}), []Cases{index.byOp, index.totals}
	case w.Grouped():
		parts, totals := comparison.GroupTotals(parts, w.Rows)
		return parts, []Cases{index.byOp, index.split(totals, false)}
	}
	return parts, []Cases{index.byOp}
}

// split sorts rows into cases. It skips the runs that belong to no side.
func (index *CaseIndex) split(rows []*comparison.Row, byPhase bool) Cases {
	type placed struct{ cell, block int32 }
	numbers, places := map[caseKey]int32{}, make([]placed, len(rows))
	var counts []int // by cell
	var at RunPlace
	var sided bool
	for i, r := range rows {
		if i == 0 || r.ComparedRun != rows[i-1].ComparedRun {
			at, sided = index.Places[r.ComparedRun]
		}
		if !sided {
			places[i].cell = -1
			continue
		}
		key := caseKey{at.Series, comparison.Part{Phase: r.Phase}}
		if !byPhase {
			key.part = r.Part()
		}
		first, known := numbers[key]
		if !known {
			first = int32(len(counts))
			numbers[key], counts = first, append(counts, make([]int, len(index.sides))...)
		}
		places[i] = placed{first + at.Side, at.Block}
		counts[first+at.Side]++
	}
	cells := make([]SideRows, len(counts))
	for i, n := range counts {
		if n > 0 {
			cells[i].Rows, cells[i].blocks = make([]*comparison.Row, 0, n), make([]int32, 0, n)
		}
	}
	for i, p := range places {
		if p.cell >= 0 {
			cells[p.cell].Add(rows[i], p.block)
		}
	}
	all := make(Cases, len(numbers))
	for key, first := range numbers {
		all[key] = cells[first:][:len(index.sides)]
	}
	return all
}

// SidesIn returns the rows that each side has of a series and part, or nil.
func SidesIn(all []Cases, series int32, part comparison.Part, byPhase bool) []SideRows {
	key := caseKey{series, part.Key()}
	if byPhase {
		key.part = comparison.Part{Phase: part.Phase}
	}
	for _, c := range all {
		if c[key] != nil {
			return c[key]
		}
	}
	return nil
}

// sidesOf is like SidesIn, for a row of the tables.
func (index *CaseIndex) sidesOf(all []Cases, row int, part comparison.Part, byPhase bool) (sides []SideRows) {
	if index.Rows == nil {
		return SidesIn(all, int32(row), part, byPhase)
	}
	for side, series := range index.Rows[row] {
		own := SidesIn(all, series, part, byPhase)
		if own == nil {
			continue
		}
		if sides == nil {
			sides = make([]SideRows, len(index.sides))
		}
		sides[side] = own[side]
	}
	return sides
}

// addTables compares the sides in each metric.
func (d *Differences) addTables(metrics []comparison.RunMetric) {
	type table struct {
		Table
		parts   []comparison.Part
		cases   []Cases
		primary func(comparison.Part) bool
		all     []*Cells // including the rows in which nothing was measured
	}
	tables := make([]table, len(metrics))
	for i, m := range metrics {
		t := &tables[i]
		t.RunMetric, t.primary = m, d.Workload.PrimaryFor(m)
		t.parts, t.cases = d.Index.CasesOf(m)
	}
	// The series are the outer loop, so that their rows stay in the CPU's cache.
	for series, values := range d.Index.series {
		for i := range tables {
			t := &tables[i]
			for _, part := range t.parts {
				sides := d.Index.sidesOf(t.cases, series, part, t.Phase)
				if sides == nil {
					continue
				}
				c := &Cells{Values: append([]string{}, values...), Phase: part.Phase, Group: part.Group, Op: part.Op, Name: part.Name}
				if c.fill(t.RunMetric, sides) {
					t.Rows = append(t.Rows, c)
				}
				if part.Op == "" && t.Name == string(workload.FigureThroughput) {
					c.repeatsOp = d.Workload.CountsOneOf(part)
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
			d.noteGaps(t.RunMetric, c)
		}
		if len(t.Rows) > 0 {
			d.Tables = append(d.Tables, t.Table)
		}
	}
}

package comparison

import (
	"cmp"
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/matrix"
)

// This file compares some series pair by pair. An estimate uses only the runs of those series, so a
// narrower selection cannot change it. Its interval can change if the rows share their noise.

// allOperations names a result that covers all operations.
const allOperations = "all"

// resultUnit holds the operations that share one value of the primary metric: all those of a phase
// for throughput, and a single one for latency.
type resultUnit []finding.Operation

func (l *Workload) resultUnits(m Metric) (units []resultUnit) {
	summed := m.definition().Additive
	parts := l.rankedParts()
	if summed {
		parts = countedParts(parts)
	}
	for _, p := range parts {
		op := finding.Operation{Phase: p.Phase, Op: p.Op, Name: p.Name}
		switch last := len(units) - 1; {
		case summed && watched(p.Op):
		case summed && last >= 0 && units[last][0].Phase == p.Phase:
			units[last] = append(units[last], op)
		default:
			units = append(units, resultUnit{op})
		}
	}
	return units
}

// rowsIn returns one row for each run of a series, which may be nil.
func (u resultUnit) rowsIn(s *Series) []*Row {
	if s == nil {
		return nil
	}
	rows := slices.DeleteFunc(slices.Clone(s.inPhase(u[0].Phase)), func(r *Row) bool {
		return !slices.ContainsFunc(u, func(op finding.Operation) bool { return op.Op == r.Op })
	})
	if len(u) > 1 {
		return Totals(rows)
	}
	return rows
}

// unitResult compares some series in one unit, or in all units combined.
type unitResult struct {
	*Cells
	label      string // the name in sentences and tables
	operations []finding.Operation
	combined   bool
	tests      []pairTest
}

// pairTest compares the series Side with the series `versus`.
type pairTest struct {
	Compared
	versus int
}

// ratio returns how many times worse Side is.
func (t pairTest) ratio() finding.Ratio {
	return matrix.WithMargin(t.Ratio(), t.Of.Margin)
}

func (t pairTest) differs() bool { return t.ratio().Outcome == finding.Differs }

func testsOf(results []*unitResult) (all []pairTest) {
	for _, r := range results {
		all = append(all, r.tests...)
	}
	return all
}

// samePair returns the tests that compare the same two series.
func (t pairTest) samePair(all []pairTest) []pairTest {
	return slices.DeleteFunc(slices.Clone(all), func(other pairTest) bool { return other.Side != t.Side || other.versus != t.versus })
}

func judgeTests(tests []pairTest, level float64) { judgeFamily(cellsOf(tests), level) }

// compare returns one result for all units if they agree, and otherwise one for each.
func (g *setupGrid) compare(series []*Series) (results []*unitResult) {
	for _, unit := range g.units {
		r := g.tabulate(len(series), func(i int) []*Row { return unit.rowsIn(series[i]) })
		r.operations = unit
		r.Phase = unit[0].Phase
		switch {
		case len(unit) == 1:
			r.Name = unit[0].Name
			r.Op = unit[0].Op
		case len(g.units) == 1:
			r.Name = allOperations
		default:
			r.Name = r.Phase
		}
		r.label = r.Name
		results = append(results, r)
	}
	if g.Workload.splitsWritesAndReads(g.units) {
		labelWritesAndReads(results)
		return results
	}
	mixed := func(u resultUnit) bool { return len(u) > 1 }
	if len(results) < 2 || g.uncombined || !g.table.definition().Additive || slices.ContainsFunc(g.units, mixed) {
		return results
	}
	combined := g.combine(series, results)
	if combined == nil {
		return results
	}
	return []*unitResult{combined}
}

// combine returns the result over all operations, or nil unless they agree.
func (g *setupGrid) combine(series []*Series, results []*unitResult) *unitResult {
	means := make([][]*Row, len(series))
	for i, s := range series {
		means[i] = geometricMeans(results, i)
		if s != nil && means[i] == nil {
			return nil
		}
	}
	combined := g.tabulate(len(series), func(i int) []*Row { return means[i] })
	combined.Name = allOperations
	combined.label = allOperations
	combined.operations = slices.Concat(g.units...)
	combined.combined = true
	all := testsOf(results)
	isUnlike := func(t pairTest) bool { return t.SetBy != "" }
	if slices.ContainsFunc(all, isUnlike) { // a mean would hide which operations are unlike
		return nil
	}
	for _, t := range combined.tests {
		each := t.samePair(all)
		judgeTests(each, Significance)
		judgeTests([]pairTest{t}, Significance)
		ratios := make([]finding.Ratio, len(each))
		for i, own := range each {
			ratios[i] = own.ratio()
		}
		if !matrix.Agree(t.ratio(), ratios) {
			return nil
		}
	}
	return combined
}

// geometricMeans returns each run's throughput over the operations of one series. It returns nil
// unless every run has every operation, and their averages are similar.
func geometricMeans(results []*unitResult, series int) []*Row {
	first := results[0].samples[series].rows
	logs := make([]float64, len(first))
	var averages []float64
	for _, r := range results {
		rows := r.samples[series].rows
		if !slices.EqualFunc(rows, first, func(a, b *Row) bool { return a.Run == b.Run && a.Throughput > 0 }) {
			return nil
		}
		averages = append(averages, r.Cells.Cells[series].Estimate.Value)
		for i, row := range rows {
			logs[i] += math.Log(row.Throughput) / float64(len(results))
		}
	}
	if !matrix.Similar(averages) {
		return nil
	}
	means := make([]*Row, len(first))
	for i, row := range first {
		means[i] = &Row{row.Run, &record.Summary{RunID: row.RunID, Phase: row.Phase, Seconds: row.Seconds, Ops: row.Ops, Throughput: math.Exp(logs[i])}}
	}
	return means
}

// tabulate computes the averages of n series, and the difference of each pair.
func (g *setupGrid) tabulate(n int, rowsOf func(series int) []*Row) *unitResult {
	sides := make([]sideRows, n)
	for i := range sides {
		for _, row := range rowsOf(i) {
			sides[i].add(row, g.index.places[row.Run].block)
		}
	}
	r := &unitResult{Cells: &Cells{}}
	r.fill(g.table.Metric, sides)
	for side := range n {
		for versus := range side {
			if len(r.samples[versus].values) == 0 || len(r.samples[side].values) == 0 {
				continue
			}
			cell := &r.Cells.Cells[side]
			if versus > 0 {
				cell = &Cell{}
				cell.between(g.table.Unit, r.samples[versus], r.samples[side])
			}
			r.tests = append(r.tests, pairTest{Compared{cell, g.Differences, g.table, r.Cells, side}, versus})
		}
	}
	return r
}

func (r *unitResult) estimates() (all []stats.Estimate) {
	for _, cell := range r.Cells.Cells {
		all = append(all, cell.Estimate)
	}
	return all
}

// judgeStores judges the main setup as if there were no other. In the other setups, two stores are
// tested at a much stricter level until they have been shown to differ somewhere, so that equal
// stores get no further chance of a finding.
func (g *setupGrid) judgeStores() {
	main := testsOf(g.main.results)
	if slices.ContainsFunc(cellsOf(main), hasRoundRatios) {
		g.judgeSharingNoise()
		return
	}
	judgeTests(main, Significance)
	others := map[[2]int][]pairTest{}
	for _, row := range g.setups {
		if row == g.main {
			continue
		}
		for _, t := range testsOf(row.results) {
			pair := [2]int{t.versus, t.Side}
			others[pair] = append(others[pair], t)
		}
	}
	for _, tests := range others {
		differ := slices.ContainsFunc(tests[0].samePair(main), pairTest.differs)
		if !differ {
			judgeTests(tests, matrix.LevelElsewhere(*main[0].Difference)/float64(len(others)))
			differ = slices.ContainsFunc(tests, pairTest.differs)
		}
		if differ {
			judgeTests(tests, Significance)
		}
	}
}

// judgeSharingNoise is judgeStores for an experiment that repeats until its headline is decided.
func (g *setupGrid) judgeSharingNoise() {
	var others []Compared
	byPair := map[[2]int][]Compared{}
	for _, row := range g.setups {
		for _, t := range testsOf(row.results) {
			pair := [2]int{t.versus, t.Side}
			byPair[pair] = append(byPair[pair], t.Compared)
			if row != g.main {
				others = append(others, t.Compared)
			}
		}
	}
	for _, cells := range byPair {
		shareNoise(cells)
	}
	judgeLeaders(cellsOf(testsOf(g.main.results)), others)
}

// pairs converts the judged tests. `names` has a name for each series.
func (r *unitResult) pairs(names []string) (all []finding.Pair) {
	for _, t := range r.tests {
		p := finding.Pair{Ahead: names[t.versus], Behind: names[t.Side], Ratio: t.ratio(), Incomparable: t.Incomparable()}
		if p.Ratio.Value < 1 {
			p.Ahead, p.Behind = p.Behind, p.Ahead
			p.Ratio = p.Ratio.Inverse()
		}
		all = append(all, p)
	}
	return all
}

// rank orders the stores of a judged result.
func (r *unitResult) rank(d *Differences, values []string) Ranking {
	ranking := Ranking{Case: joinNames(selection.Name(d.Keys, values), r.Name), Values: values, Name: r.Name, Phase: r.Phase, Op: r.Op, row: r.Cells}
	ratios := map[pairing]finding.Ratio{}
	wins := make([]int, len(d.Sides))
	for _, t := range r.tests {
		ratio := t.ratio()
		ratios[pairing{r.Cells, t.versus, t.Side}] = ratio
		ratios[pairing{r.Cells, t.Side, t.versus}] = ratio.Inverse()
		if ratio.Value > 1 {
			wins[t.versus]++
		} else if ratio.Value < 1 {
			wins[t.Side]++
		}
	}
	for group, sides := range comparableGroups(r.Cells, r.tests[0].Table.Metric) {
		// The order follows the ratios, because the baseline may be missing from this setup.
		slices.SortStableFunc(sides, func(a, b int) int { return cmp.Compare(wins[b], wins[a]) })
		for _, side := range sides {
			ranking.Entries = append(ranking.Entries, Entry{Side: d.Label(side), Group: group, Estimate: r.Cells.Cells[side].Estimate, side: side})
		}
	}
	ranking.promoteContenders(ratios)
	ranking.assignRanks(ratios)
	return ranking
}

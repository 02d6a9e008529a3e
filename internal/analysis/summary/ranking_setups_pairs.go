package summary

import (
	"cmp"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file compares some series pair by pair. An estimate uses only the runs of those series, so a
// narrower selection cannot change it. Its interval can change if the rows share their noise.

// allOperations names a result that covers all operations.
const allOperations = "all"

// resultUnit holds the operations that share one value of the primary metric: all those of a phase
// for throughput, and a single one for latency.
type resultUnit []finding.Operation

func resultUnits(l *comparison.Workload, m comparison.Metric) (units []resultUnit) {
	summed := m.Definition().Additive
	parts := l.RankedParts()
	if summed {
		parts = comparison.CountedParts(parts)
	}
	for _, p := range parts {
		op := finding.Operation{Phase: p.Phase, Op: p.Op, Name: p.Name}
		switch last := len(units) - 1; {
		case summed && comparison.IsWatchDelivery(p.Op):
		case summed && last >= 0 && units[last][0].Phase == p.Phase:
			units[last] = append(units[last], op)
		default:
			units = append(units, resultUnit{op})
		}
	}
	return units
}

// rowsIn returns one row for each run of a series, which may be nil.
func (u resultUnit) rowsIn(s *comparison.Series) []*comparison.Row {
	if s == nil {
		return nil
	}
	rows := slices.DeleteFunc(slices.Clone(s.InPhase(u[0].Phase)), func(r *comparison.Row) bool {
		return !slices.ContainsFunc(u, func(op finding.Operation) bool { return op.Op == r.Op })
	})
	if len(u) > 1 {
		return comparison.Totals(rows)
	}
	return rows
}

// unitResult compares some series in one unit, or in all units combined.
type unitResult struct {
	*difference.Cells
	label      string // the name in sentences and tables
	operations []finding.Operation
	combined   bool
	tests      []pairTest
}

// pairTest compares the series Side with the series `versus`.
type pairTest struct {
	difference.Compared
	versus int
}

// ratio returns how many times worse Side is.
func (t pairTest) ratio() finding.Ratio {
	return withMargin(t.Ratio(), t.Of.Margin)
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

func judgeTests(tests []pairTest, level float64) { difference.JudgeFamily(cellsOf(tests), level) }

// compare returns one result for all units if they agree, and otherwise one for each.
func (g *setupGrid) compare(series []*comparison.Series) (results []*unitResult) {
	for _, unit := range g.units {
		r := g.tabulate(len(series), func(i int) []*comparison.Row { return unit.rowsIn(series[i]) })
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
	if splitsWritesAndReads(g.Workload, g.units) {
		labelWritesAndReads(results)
		return results
	}
	mixed := func(u resultUnit) bool { return len(u) > 1 }
	if len(results) < 2 || g.uncombined || !g.table.Definition().Additive || slices.ContainsFunc(g.units, mixed) {
		return results
	}
	combined := g.combine(series, results)
	if combined == nil {
		return results
	}
	return []*unitResult{combined}
}

// combine returns the result over all operations, or nil unless they agree.
func (g *setupGrid) combine(series []*comparison.Series, results []*unitResult) *unitResult {
	means := make([][]*comparison.Row, len(series))
	for i, s := range series {
		means[i] = geometricMeans(results, i)
		if s != nil && means[i] == nil {
			return nil
		}
	}
	combined := g.tabulate(len(series), func(i int) []*comparison.Row { return means[i] })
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
		judgeTests(each, comparison.Significance)
		judgeTests([]pairTest{t}, comparison.Significance)
		ratios := make([]finding.Ratio, len(each))
		for i, own := range each {
			ratios[i] = own.ratio()
		}
		if !leadsAgree(t.ratio(), ratios) {
			return nil
		}
	}
	return combined
}

// geometricMeans returns each run's throughput over the operations of one series. It returns nil
// unless every run has every operation, and their averages are similar.
func geometricMeans(results []*unitResult, series int) []*comparison.Row {
	first := results[0].Samples[series].Rows
	logs := make([]float64, len(first))
	var averages []float64
	for _, r := range results {
		rows := r.Samples[series].Rows
		if !slices.EqualFunc(rows, first, func(a, b *comparison.Row) bool { return a.Run == b.Run && a.Throughput > 0 }) {
			return nil
		}
		averages = append(averages, r.Cells.Cells[series].Estimate.Value)
		for i, row := range rows {
			logs[i] += math.Log(row.Throughput) / float64(len(results))
		}
	}
	if !areSimilar(averages) {
		return nil
	}
	means := make([]*comparison.Row, len(first))
	for i, row := range first {
		mean := &record.Summary{RunID: row.RunID, Phase: row.Phase, Seconds: row.Seconds, Ops: row.Ops, Throughput: math.Exp(logs[i])}
		means[i] = &comparison.Row{Run: row.Run, Summary: mean}
	}
	return means
}

// tabulate computes the averages of n series, and the difference of each pair.
func (g *setupGrid) tabulate(n int, rowsOf func(series int) []*comparison.Row) *unitResult {
	sides := make([]difference.SideRows, n)
	for i := range sides {
		for _, row := range rowsOf(i) {
			sides[i].Add(row, g.Index.Places[row.Run].Block)
		}
	}
	r := &unitResult{Cells: &difference.Cells{}}
	r.Fill(g.table.Metric, sides)
	for side := range n {
		for versus := range side {
			if len(r.Samples[versus].Values) == 0 || len(r.Samples[side].Values) == 0 {
				continue
			}
			cell := &r.Cells.Cells[side]
			if versus > 0 {
				cell = &difference.Cell{}
				cell.Between(g.table.Unit, r.Samples[versus], r.Samples[side])
			}
			r.tests = append(r.tests, pairTest{difference.Compared{Cell: cell, Of: g.Differences, Table: g.table, Row: r.Cells, Side: side}, versus})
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
	if slices.ContainsFunc(cellsOf(main), difference.HasRoundRatios) {
		g.judgeSharingNoise()
		return
	}
	judgeTests(main, comparison.Significance)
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
			judgeTests(tests, levelElsewhere(*main[0].Difference)/float64(len(others)))
			differ = slices.ContainsFunc(tests, pairTest.differs)
		}
		if differ {
			judgeTests(tests, comparison.Significance)
		}
	}
}

// judgeSharingNoise is judgeStores for an experiment that repeats until its headline is decided.
func (g *setupGrid) judgeSharingNoise() {
	var others []difference.Compared
	byPair := map[[2]int][]difference.Compared{}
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
		difference.ShareNoise(cells)
	}
	difference.JudgeLeaders(cellsOf(testsOf(g.main.results)), others)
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
func (r *unitResult) rank(d *difference.Differences, values []string) Ranking {
	ranking := Ranking{Case: format.JoinNames(selection.Name(d.Keys, values), r.Name), Values: values, Name: r.Name, Phase: r.Phase, Op: r.Op, Row: r.Cells}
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
			ranking.Entries = append(ranking.Entries, Entry{Side: d.Label(side), Group: group, Estimate: r.Cells.Cells[side].Estimate, SideIndex: side})
		}
	}
	ranking.promoteContenders(ratios)
	ranking.assignRanks(ratios)
	return ranking
}

func cellsOf(tests []pairTest) []difference.Compared {
	cells := make([]difference.Compared, len(tests))
	for i, t := range tests {
		cells[i] = t.Compared
	}
	return cells
}

package difference

import (
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// This file finds the rows that decide between the stores of a setup. An estimate uses only the runs of its own
// series, so a narrower selection cannot change it. Its interval can change if the rows share their noise.

// allOperations names a result that covers all operations.
const allOperations = "all"

// Unit holds the operations that share one value of the primary metric: all those of a phase
// for throughput, and a single one for latency.
type Unit []finding.Operation

// UnitsOf divides the ranked operations of a workload into units.
func UnitsOf(w *comparison.Workload, m comparison.RunMetric) (units []Unit) {
	summed := m.Definition().Additive
	parts := w.RankedParts()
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
			units = append(units, Unit{op})
		}
	}
	return units
}

// SplitsWritesAndReads reports whether a workload measures one phase of writes, and then one of reads.
func SplitsWritesAndReads(w *comparison.Workload, units []Unit) bool {
	only := func(unit Unit, access string) bool { return len(unit) == 1 && finding.AccessOf(unit[0].Op) == access }
	return len(units) == 2 && !w.Mixed() && only(units[0], finding.Writes) && only(units[1], finding.Reads)
}

// RowsIn returns one row for each run of a series, which may be nil.
func (u Unit) RowsIn(s *comparison.Series) (rows []*comparison.Row) {
	if s == nil {
		return nil
	}
	for _, r := range s.InPhase(u[0].Phase) {
		if slices.ContainsFunc(u, func(op finding.Operation) bool { return op.Op == r.Op }) {
			rows = append(rows, r)
		}
	}
	if len(u) > 1 {
		return comparison.Totals(rows)
	}
	return rows
}

// UnitResult compares some series in one unit, or in all units combined.
type UnitResult struct {
	*Cells
	Label      string // the name in sentences and tables
	Operations []finding.Operation
	Combined   bool // each run gives the geometric mean over the operations
	Pairs      []Compared
}

// PairsOf returns the pairs of all results.
func PairsOf(results []*UnitResult) (all []Compared) {
	for _, r := range results {
		all = append(all, r.Pairs...)
	}
	return all
}

// Estimates returns the value of each side.
func (c *Cells) Estimates() (all []stats.Estimate) {
	for _, cell := range c.Cells {
		all = append(all, cell.Estimate)
	}
	return all
}

// rowSource returns the row for a part that has the given results of each series.
type rowSource func(part comparison.Part, rows [][]*comparison.Row) *Cells

// results returns one result for all units if they agree, and otherwise one for each.
func (g *SetupGrid) results(series []*comparison.Series, rowOf rowSource) []*UnitResult {
	results := g.separateResults(series, rowOf)
	mixed := slices.ContainsFunc(g.Units, func(u Unit) bool { return len(u) > 1 })
	if len(results) < 2 || mixed || !g.table.Definition().Additive || SplitsWritesAndReads(g.of.Workload, g.Units) {
		return results
	}
	combined := g.combine(series, results)
	if combined == nil {
		return results
	}
	return []*UnitResult{combined}
}

// separateResults returns one result for each unit.
func (g *SetupGrid) separateResults(series []*comparison.Series, rowOf rowSource) (results []*UnitResult) {
	for i, unit := range g.Units {
		part := comparison.Part{Phase: unit[0].Phase, Name: unit[0].Phase}
		switch {
		case len(unit) == 1:
			part.Op = unit[0].Op
			part.Name = unit[0].Name
		case len(g.Units) == 1:
			part.Name = allOperations
		}
		rows := moreslices.Map(series, unit.RowsIn)
		r := g.newResult(rowOf(part, rows), part.Name, slices.Clone(unit))
		if SplitsWritesAndReads(g.of.Workload, g.Units) {
			r.Label = []string{finding.Writes, finding.Reads}[i]
			r.Operations[0].Name = r.Label
		}
		results = append(results, r)
	}
	return results
}

func (g *SetupGrid) newResult(row *Cells, label string, operations []finding.Operation) *UnitResult {
	row.addEveryPair(g.table)
	r := &UnitResult{Cells: row, Label: label, Operations: operations, Pairs: g.of.Pairs(g.table, row)}
	for _, pair := range r.Pairs {
		pair.needsMargin = true
	}
	return r
}

// rowOfTable is the rowSource for the stores of a setup. It returns a new row only if the table has none with the same runs.
func (g *SetupGrid) rowOfTable(part comparison.Part, rows [][]*comparison.Row) *Cells {
	sameResult := func(a, b *comparison.Row) bool { return a.ComparedRun == b.ComparedRun && a.Ops == b.Ops }
	sameResults := func(s Sampled, own []*comparison.Row) bool { return slices.EqualFunc(s.Rows, own, sameResult) }
	for _, row := range g.table.AllRows() {
		if row.Part() == part.Key() && slices.EqualFunc(row.Samples, rows, sameResults) {
			return row
		}
	}
	return g.newRow(part, rows)
}

// newRow is the rowSource for series that are no sides of the table.
func (g *SetupGrid) newRow(part comparison.Part, rows [][]*comparison.Row) *Cells {
	c := &Cells{Phase: part.Phase, Op: part.Op, Name: part.Name}
	sides := make([]SideRows, len(rows))
	for i, own := range rows {
		for _, r := range own {
			sides[i].Add(r, g.of.Index.Places[r.ComparedRun].Block)
		}
		if len(own) > 0 {
			c.Values = make([]string, len(g.of.Keys))
			for k, key := range g.of.Keys {
				c.Values[k] = own[len(own)-1].Value(key)
			}
		}
	}
	c.fill(g.table.RunMetric, sides)
	return c
}

// combine returns the result over all operations, or nil unless they agree.
func (g *SetupGrid) combine(series []*comparison.Series, results []*UnitResult) *UnitResult {
	means := make([][]*comparison.Row, len(series))
	for i, s := range series {
		means[i] = geometricMeans(results, i)
		if s != nil && means[i] == nil {
			return nil
		}
	}
	separate := PairsOf(results)
	if slices.ContainsFunc(separate, func(c Compared) bool { return c.SetBy != "" }) { // a mean would hide which operations are unlike
		return nil
	}
	combined := g.newResult(g.newRow(comparison.Part{Name: allOperations}, means), allOperations, slices.Concat(g.Units...))
	combined.Combined = true
	byPair := groupByPair(separate)
	for _, mean := range combined.Pairs {
		operations := byPair[mean.sides()]
		judgeFamily(operations, comparison.Significance)
		judgeFamily([]Compared{mean}, comparison.Significance)
		if !leadsAgree(mean.Ratio(), operations) {
			return nil
		}
	}
	return combined
}

// leadsAgree reports whether the ratio over all operations describes each of them: the ratios are
// similar, and no operation's verdict contradicts it.
func leadsAgree(combined finding.Ratio, operations []Compared) bool {
	var values []float64
	for _, c := range operations {
		r := c.Ratio()
		values = append(values, r.Value)
		opposite := r.Outcome == finding.Differs && (r.Value > 1) != (combined.Value > 1)
		decided := r.Outcome != finding.Inconclusive && combined.Outcome != finding.Inconclusive
		if opposite || decided && r.Outcome != combined.Outcome {
			return false
		}
	}
	return areSimilar(values)
}

// areSimilar reports whether the results of some operations are close enough for one number to stand for all of them.
func areSimilar(values []float64) bool {
	const maxFactor = 1.5
	return slices.Min(values) > 0 && slices.Max(values) <= maxFactor*slices.Min(values)
}

// geometricMeans returns each run's throughput over the operations of one series. It returns nil
// unless every run has every operation, and their averages are similar.
func geometricMeans(results []*UnitResult, series int) []*comparison.Row {
	first := results[0].Samples[series].Rows
	logs := make([]float64, len(first))
	var averages []float64
	for _, r := range results {
		rows := r.Samples[series].Rows
		if !slices.EqualFunc(rows, first, func(a, b *comparison.Row) bool { return a.ComparedRun == b.ComparedRun && a.Throughput > 0 }) {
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
		means[i] = &comparison.Row{ComparedRun: row.ComparedRun, Summary: mean}
	}
	return means
}

// Tabulate returns the results of any series, without verdicts. Operations that agree get one result, unless
// they are wanted `separately`.
func (g *SetupGrid) Tabulate(series []*comparison.Series, separately bool) []*UnitResult {
	if separately {
		return g.separateResults(series, g.newRow)
	}
	return g.results(series, g.newRow)
}

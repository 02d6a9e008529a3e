package history

import (
	"cmp"
	"math"
	"slices"

	"gonum.org/v1/gonum/stat"

	"github.com/benchctl/benchctl/internal/model/stats"
)

// This file restates the listed changes by a table's experiments. Only JSON shows that.

// Comparison holds the levels of one side before and after a change.
type Comparison struct {
	Side     string
	Controls []string
	Before   int // of the experiments next to the change
	After    int
	OldLevel []int
	NewLevel []int
	Changed  []Recorded
	Sentence string
	Rows     []ComparedRow
}

// ComparedRow holds the levels of one operation in one setup.
type ComparedRow struct {
	Setup
	Operation
	Cells []ComparedCell
}

// ComparedCell holds one metric. A value is nil if it is unknown, and changes are fractions.
type ComparedCell struct {
	Metric  string
	Before  *float64
	After   *float64
	Change  *float64
	Control *float64 // the geometric mean of the controls' changes
	Marked  bool     // the list has this shift
}

// AllNotes returns the table's notes, and those of its list of changes.
func (t *ResultTable) AllNotes() []string {
	notes := slices.Clip(t.Notes)
	if t.rowOf == nil { // no history has described it
		return notes
	}
	for _, note := range []string{t.List.Unusual, t.List.Ignored} {
		if note != "" {
			notes = append(notes, note+".")
		}
	}
	return notes
}

// Comparisons returns one for each side of each listed change, the newest first, or else one for the last two results.
func (t *ResultTable) Comparisons() (all []Comparison) {
	if t.rowOf == nil { // no history has described it
		return nil
	}
	type date struct {
		side string
		row  int
	}
	for _, e := range t.List.Entries {
		seen := map[date]bool{}
		for _, effect := range e.Effects {
			for _, s := range slices.Concat([]*Shift{effect.Typical}, effect.Shifts) {
				key := date{s.Line.Series.Side, t.rowOf[s.Line.Series.Points[s.At].Runs[0].ID]}
				if !seen[key] && slices.Contains(t.List.Lines, s.Line) {
					seen[key] = true
					all = t.appendComparison(all, s, e.Sentence)
				}
			}
		}
	}
	if all == nil {
		all = t.compareNewest()
	}
	slices.SortStableFunc(all, func(a, b Comparison) int { return b.After - a.After })
	return all
}

// compareNewest compares the last two results of the side that has the newest result. It prefers an upgraded side.
func (t *ResultTable) compareNewest() (newest []Comparison) {
	var best *Shift
	rank := func(s *Shift) int {
		rank := 2 * t.rowOf[s.Line.Series.Points[s.At].Runs[0].ID]
		if slices.ContainsFunc(s.Line.Series.eventsIn(s.From+1, s.At), Event.changesStore) {
			rank++
		}
		return rank
	}
	for _, l := range t.List.Lines {
		points := t.pointsOf(l, 0, len(l.Values))
		if len(points) < 2 {
			continue
		}
		last := points[len(points)-1]
		s := &Shift{Line: l, From: points[len(points)-2], At: last, Until: last + 1}
		if best == nil || rank(s) > rank(best) {
			best = s
		}
	}
	if best == nil {
		return nil
	}
	return t.appendComparison(nil, best, t.Headline)
}

// pointsOf returns the points in [from, until) at which a line has a value, and the table has a row.
func (t *ResultTable) pointsOf(l *Line, from, until int) (points []int) {
	for at := from; at < until; at++ {
		_, hasRow := t.rowOf[l.Series.Points[at].Runs[0].ID]
		if hasRow && !math.IsNaN(l.Measured[at]) {
			points = append(points, at)
		}
	}
	return points
}

// rowsOf returns the rows of some points of a shift's line, and those among them that its levels average.
func (t *ResultTable) rowsOf(s *Shift, from, until int) (all, averaged []int) {
	for _, at := range t.pointsOf(s.Line, from, until) {
		p := s.Line.Series.Points[at]
		all = append(all, t.rowOf[p.Runs[0].ID])
		if !slices.ContainsFunc(s.skipped, p.Time.Equal) {
			averaged = append(averaged, t.rowOf[p.Runs[0].ID])
		}
	}
	return all, slices.Compact(averaged)
}

// appendComparison appends nothing unless the table has a result on each side of the shift.
func (t *ResultTable) appendComparison(all []Comparison, s *Shift, sentence string) []Comparison {
	before, oldLevel := t.rowsOf(s, s.From, s.At)
	after, _ := t.rowsOf(s, s.At, s.Until)
	_, newLevel := t.rowsOf(s, max(s.At, s.End), s.Until)
	if oldLevel == nil || newLevel == nil {
		return all
	}
	c := Comparison{Before: slices.Max(before), After: slices.Min(after), OldLevel: oldLevel, NewLevel: newLevel, Sentence: sentence + "."}
	c.Changed = t.changedIn(min(c.Before, c.After), c.After)
	for _, measured := range t.Rows[c.After].Cases {
		var own *Series
		var controls []*Series
		for _, v := range measured.Values {
			series := t.seriesOf[v.RunID]
			if series != nil && series.Side == s.Line.Series.Side {
				own = series
				c.Side = v.Side
			} else if series != nil && t.Rows[c.Before].Case(measured.Setup, measured.Operation).Value(v.Side).N > 0 {
				controls = append(controls, series)
				c.Controls = append(c.Controls, v.Side)
			}
		}
		if own == nil {
			continue
		}
		rows := t.compareCase(measured, s, own, controls)
		if len(rows) > 1 {
			c.Rows = append(c.Rows, t.compareMix(measured, c, rows))
		}
		c.Rows = append(c.Rows, rows...)
	}
	c.Controls = slices.Compact(slices.Sorted(slices.Values(c.Controls)))
	return append(all, c)
}

// compareCase returns a row for each operation of a case. Its cells have the primary metric, the p99 and any other metric that shifted.
func (t *ResultTable) compareCase(measured Case, s *Shift, own *Series, controls []*Series) (rows []ComparedRow) {
	for _, first := range own.Lines {
		if first.Metric.Name != t.Metric.Name || !first.Part.overlaps(Part(measured.Operation)) {
			continue
		}
		row := ComparedRow{Setup: measured.Setup, Operation: Operation(first.Part), Cells: []ComparedCell{s.cellIn(first, controls)}}
		for _, l := range own.Lines {
			if l.Metric.Name == t.Metric.Name || !l.Part.overlaps(first.Part) {
				continue
			}
			cell := s.cellIn(l, controls)
			if cell.Marked || l.Metric.Name == "p99" && cmp.Or(cell.Before, cell.After) != nil {
				row.Cells = append(row.Cells, cell)
			}
		}
		if row.Cells[0].Before != nil {
			rows = append(rows, row)
		}
	}
	if len(rows) == 1 {
		rows[0].Operation = measured.Operation
	}
	return rows
}

// compareMix returns the row of a whole case, which precedes those of its operations. The history has no line for it.
func (t *ResultTable) compareMix(mix Case, c Comparison, operations []ComparedRow) ComparedRow {
	cellOf := func(metric string, of func(Value) stats.Estimate) ComparedCell {
		level := func(side string, rows []int) float64 { return t.levelOf(mix, side, rows, of) }
		before, after := level(c.Side, c.OldLevel), level(c.Side, c.NewLevel)
		cell := ComparedCell{Metric: metric, Before: finiteOrNil(before), After: finiteOrNil(after), Change: finiteOrNil(after/before - 1)}
		var logs []float64
		for _, v := range mix.Values {
			change := math.Log(level(v.Side, c.NewLevel) / level(v.Side, c.OldLevel))
			if v.Side != c.Side && !math.IsNaN(change) {
				logs = append(logs, change)
			}
		}
		cell.Control = finiteOrNil(math.Expm1(stat.Mean(logs, nil)))
		isMarked := func(own ComparedCell) bool { return own.Metric == metric && own.Marked }
		cell.Marked = slices.ContainsFunc(operations, func(row ComparedRow) bool { return slices.ContainsFunc(row.Cells, isMarked) })
		return cell
	}
	row := ComparedRow{Setup: mix.Setup, Operation: mix.Operation}
	row.Cells = append(row.Cells, cellOf(t.Metric.Name, func(v Value) stats.Estimate { return v.Estimate }))
	p99 := cellOf("p99", func(v Value) stats.Estimate { return v.P99 })
	if t.Metric.Name != p99.Metric && cmp.Or(p99.Before, p99.After) != nil {
		row.Cells = append(row.Cells, p99)
	}
	return row
}

// levelOf returns the median of a side's values of a case in some rows, or NaN.
func (t *ResultTable) levelOf(c Case, side string, rows []int, of func(Value) stats.Estimate) float64 {
	var values []float64
	for _, row := range rows {
		for _, v := range t.Rows[row].Case(c.Setup, c.Operation).Values {
			if v.Side == side && of(v).N > 0 {
				values = append(values, of(v).Value)
			}
		}
	}
	if values == nil {
		return math.NaN()
	}
	return stats.Summarize(values).Value
}

func (s *Shift) cellIn(l *Line, controls []*Series) ComparedCell {
	moved := s.In(l)
	cell := ComparedCell{Metric: l.Metric.Name, Before: finiteOrNil(moved.Before), After: finiteOrNil(moved.After), Change: finiteOrNil(moved.Effect)}
	cell.Marked = s.Change != nil && slices.ContainsFunc(l.Shifts, func(own *Shift) bool { return own.Change == s.Change })
	var logs []float64
	for _, control := range controls {
		for _, other := range control.Lines {
			if other.subject() == l.subject() && !math.IsNaN(s.In(other).Effect) {
				logs = append(logs, math.Log1p(s.In(other).Effect))
			}
		}
	}
	cell.Control = finiteOrNil(math.Expm1(stat.Mean(logs, nil)))
	return cell
}

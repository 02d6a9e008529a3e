package overtime

import (
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/analysis/history"
	"github.com/benchctl/benchctl/internal/values/metric"
)

// The tables and the search of package history often find the same change. They average different results, so their
// sizes and even their dates can differ. This file lets a view state such a change once, as its table has it.

// Digest divides the findings of the search into those that a table states, and the others.
type Digest struct {
	Confirmed map[*OldAndNew][]Confirmation
	// StatedChanges and StatedRecent hold the indexes of the findings that a table states.
	StatedChanges, StatedRecent []int

	tables   []*Table
	findings history.Findings
}

// Confirmation is a change that the search found at the step of a comparison.
type Confirmation struct {
	Change int   // its index in the findings
	Stated []int // the indexes of its effects that the tables state
	lines  []int // those of the comparison in which it shifted
}

// DigestOf matches the findings of a search with the comparisons of some tables.
func DigestOf(tables []*Table, findings history.Findings) Digest {
	d := Digest{Confirmed: map[*OldAndNew][]Confirmation{}, tables: tables, findings: findings}
	for i, c := range findings.Changes {
		s, found := stepOf(tables, c.Effects)
		if !found {
			continue
		}
		d.StatedChanges = append(d.StatedChanges, i)
		confirmation := Confirmation{Change: i}
		for n, e := range c.Effects {
			lines, complete := s.linesOf(e)
			confirmation.lines = append(confirmation.lines, lines...)
			if complete || isStated(tables, e) {
				confirmation.Stated = append(confirmation.Stated, n)
			}
		}
		d.Confirmed[s.OldAndNew] = append(d.Confirmed[s.OldAndNew], confirmation)
	}
	for i, e := range findings.Recent {
		if isStated(tables, e) {
			d.StatedRecent = append(d.StatedRecent, i)
		}
	}
	return d
}

// Unabridged returns a digest with which a view prints the findings of both analyses in full.
func (d Digest) Unabridged() Digest { return Digest{tables: d.tables, findings: d.findings} }

// Without returns a copy of a list without the items at some indexes.
func Without[T any](list []T, indexes []int) (kept []T) {
	for i, item := range list {
		if !slices.Contains(indexes, i) {
			kept = append(kept, item)
		}
	}
	return kept
}

// step is a comparison with its table.
type step struct {
	*OldAndNew
	table *Table
}

// stepOf returns the comparison that marks one of some effects, preferably the most important.
func stepOf(tables []*Table, effects []history.Effect) (step, bool) {
	for _, e := range effects {
		for _, shift := range e.Shifts {
			steps := stepsAround(tables, shift)
			at := slices.IndexFunc(steps, func(s step) bool { return s.marks(shift) })
			if at >= 0 {
				return steps[at], true
			}
		}
	}
	return step{}, false
}

// isStated reports whether some table has a mark for each shift of an effect. One cause can reach several workloads or stores.
func isStated(tables []*Table, e history.Effect) bool {
	return !slices.ContainsFunc(e.Shifts, func(shift *history.Shift) bool {
		return !slices.ContainsFunc(stepsAround(tables, shift), func(s step) bool { return s.marks(shift) || s.explains(shift) })
	})
}

// explains reports whether a shift is a latency that only follows a mark in its line: both are
// for the better or for the worse, and the shift is at most twice as large.
func (s step) explains(shift *history.Shift) bool {
	line := s.lineOf(shift)
	if line < 0 || metric.Of(shift.Line.Metric.Name).Group != metric.Latency {
		return false
	}
	size := math.Abs(math.Log(shift.After / shift.Before))
	return slices.ContainsFunc(s.Lines[line].Cells, func(c Cell) bool { return c.Marked && c.loss == shift.Worse && size <= 2*c.size() })
}

// stepsAround returns the marked comparisons that are too close to a shift for a level to lie in between, the nearest first.
func stepsAround(tables []*Table, shift *history.Shift) (steps []step) {
	if shift.End > 0 { // a drift is a finding of its own
		return nil
	}
	for _, t := range tables {
		row := t.rowOf(shift)
		if row < 0 {
			continue
		}
		distance := func(o *OldAndNew) int { return max(0, o.Before+1-row, row-o.After) }
		for _, o := range t.Comparisons {
			if distance(o) < history.FewestInLevel && o.Marked() {
				steps = append(steps, step{o, t})
			}
		}
		slices.SortStableFunc(steps, func(a, b step) int { return distance(a.OldAndNew) - distance(b.OldAndNew) })
		break
	}
	return steps
}

// rowOf returns the row with the first result after a shift, or -1.
func (t *Table) rowOf(shift *history.Shift) int {
	run := shift.Line.Series.Points[shift.At].Runs[0]
	return slices.IndexFunc(t.Rows, func(r Row) bool { return slices.Contains(r.Runs, run.ID) })
}

// lineOf returns the index of the line that has the results of a shift, or -1.
func (s step) lineOf(shift *history.Shift) int {
	row := s.table.rowOf(shift)
	if row < 0 {
		return -1
	}
	part := shift.Line.Part
	isOfShift := func(v Value) bool {
		return v.Side == s.Side && slices.ContainsFunc(shift.Line.Series.Points[shift.At].Runs, func(r history.Run) bool { return r.ID == v.RunID })
	}
	return slices.IndexFunc(s.Lines, func(l Line) bool {
		samePart := l.Phase == part.Phase && l.Group == part.Group && (l.Op == part.Op || l.Op == "" || part.Op == "")
		return samePart && slices.ContainsFunc(s.table.Rows[row].Case(l.Setup, l.Operation).Values, isOfShift)
	})
}

// cellOf returns the cell that has the metric of a shift and moved in its direction, and the index of its line.
func (s step) cellOf(shift *history.Shift) (cell *Cell, line int) {
	line = s.lineOf(shift)
	if line < 0 {
		return nil, line
	}
	for i, c := range s.Lines[line].Cells {
		if c.Metric == shift.Line.Metric.Name && c.Change != nil && (c.shift() > 0) == (shift.After > shift.Before) {
			return &s.Lines[line].Cells[i], line
		}
	}
	return nil, line
}

func (s step) marks(shift *history.Shift) bool {
	cell, _ := s.cellOf(shift)
	return cell != nil && cell.Marked
}

// linesOf returns the lines that have a cell for a shift of an effect, and reports whether every shift has one.
func (s step) linesOf(e history.Effect) (lines []int, complete bool) {
	for _, shift := range e.Shifts {
		cell, line := s.cellOf(shift)
		if cell != nil && slices.Contains(stepsAround([]*Table{s.table}, shift), s) {
			lines = append(lines, line)
		}
	}
	return lines, len(lines) == len(e.Shifts)
}

// IsComplete reports whether the tables leave nothing to list: they have the primary metrics of all workloads, and
// no series is long enough for a search.
func (d Digest) IsComplete() bool {
	for _, s := range d.findings.Series {
		covers := func(t *Table) bool { return strings.HasPrefix(t.Workload, s.Workload+"@") }
		if !slices.ContainsFunc(d.tables, covers) || isSearched(s) {
			return false
		}
	}
	return len(d.tables) > 0
}

// Headline replaces the search's own headline with words that do not deny a mark of the tables. It returns "" if
// there is nothing to add to them.
func (d Digest) Headline(own string) string {
	found := len(d.findings.Changes)
	further := found - len(d.StatedChanges)
	switch {
	case !slices.ContainsFunc(d.tables, (*Table).Marked):
		return own
	case further > 0 && further == found:
		return "The gate's search in each series found " + own
	case further > 0:
		return "The gate's search in each series found " + format.Count(further, "further change")
	case found == 0 && slices.ContainsFunc(d.findings.Series, isSearched):
		return "The gate's stricter search in each series has not confirmed this yet"
	}
	return ""
}

func isSearched(s *history.Series) bool {
	return slices.ContainsFunc(s.Lines, func(l *history.Line) bool { return l.Searched })
}

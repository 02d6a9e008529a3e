package trend

import (
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
)

// join finds the lines and points of a table's values by their runs.
type join struct {
	*Trends
	points   map[int64]point // by run
	ofSeries map[*comparison.HistorySeries][]*Line
	marks    bool    // the tables' changes become steps
	margin   float64 // unless they are smaller
}

type point struct {
	series *comparison.HistorySeries
	index  int
}

func (t *Trends) newJoin(marks, strict bool) *join {
	j := &join{Trends: t, points: map[int64]point{}, ofSeries: map[*comparison.HistorySeries][]*Line{}, marks: marks}
	if strict {
		j.margin = t.history.Margin
	}
	for _, s := range t.Series {
		for i, p := range s.Points {
			for _, r := range p.Runs {
				j.points[r.ID] = point{s, i}
			}
		}
	}
	for _, line := range t.lines {
		j.ofSeries[line.Series] = append(j.ofSeries[line.Series], line)
	}
	return j
}

// add takes the doubts, the tests and the marks from a table.
func (j *join) add(table *overtime.Table) {
	results := map[*Line]int{}
	for _, row := range table.Rows {
		for _, id := range row.Runs {
			j.Doubtful[id] = row.Invalid != "" || row.Incomplete
		}
		for _, c := range row.Cases {
			for _, v := range c.Values {
				for m := range table.Metrics {
					line, at := j.lineOf(table, c, v.Side, m)
					if line == nil || !j.marks {
						continue
					}
					if e := c.Estimate(v.Side, m); line.listed == nil && e.N > 0 {
						line.tabled[at] = e
					}
					results[line]++
					line.Tested = line.Tested || table.Tested() && results[line] > 1
				}
			}
		}
	}
	for _, o := range table.Comparisons {
		for _, marked := range o.Lines {
			for m, cell := range marked.Cells {
				line, at := j.lineOf(table, table.Rows[o.After].Case(marked.Setup, marked.Operation), o.Side, m)
				if line != nil && j.marks && cell.Marked && math.Abs(*cell.Change) >= j.margin {
					line.Steps = append(line.Steps, stepOf(o, cell, at))
				}
			}
		}
	}
}

func stepOf(o *overtime.OldAndNew, cell overtime.Cell, at int) Step {
	s := Step{At: at, Before: *cell.Before, After: *cell.After, Label: overtime.FormatChange(cell.Change)}
	s.Unexplained = len(o.Changed) == 0
	if cell.Relative() {
		s.kind = movedRelatively
		s.Label += " (others " + overtime.FormatChange(cell.Control) + ")"
	} else if *cell.Change < 0 {
		s.kind = fell
	}
	return s
}

// lineOf returns the line and the point of a side's value, or nil if no series has its run. If the case is the
// sum of several operations, it gets a line of its own.
func (j *join) lineOf(table *overtime.Table, c overtime.Case, side string, metric int) (*Line, int) {
	i := slices.IndexFunc(c.Values, func(v overtime.Value) bool { return v.Side == side })
	if i < 0 || len(j.ofSeries[j.points[c.Values[i].RunID].series]) == 0 {
		return nil, 0
	}
	at := j.points[c.Values[i].RunID]
	m := table.Metrics[metric]
	var covered []*Line
	for _, line := range j.ofSeries[at.series] {
		switch {
		case line.Metric.Name != m.Name:
		case line.Operation.Is(c.Operation):
			return line, at.index
		case c.Op == "" && line.Operation.Phase == c.Phase && (c.Group == "" || line.Operation.Group == c.Group):
			covered = append(covered, line)
		}
	}
	if len(covered) == 1 {
		return covered[0], at.index
	}
	line := &Line{Identity: j.ofSeries[at.series][0].Identity, Series: at.series, Operation: c.Operation, tabled: map[int]stats.Estimate{}}
	line.Metric = comparison.Metric{Name: m.Name, Unit: comparison.Unit(m.Unit)}
	j.lines = append(j.lines, line)
	j.ofSeries[at.series] = append(j.ofSeries[at.series], line)
	return line, at.index
}

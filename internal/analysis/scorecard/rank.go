package scorecard

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/summary"
	"github.com/benchctl/benchctl/internal/text/format"
)

// rank marks the best cells within each group of comparable columns. rows holds the rows of
// each column.
func (r *Row) rank(l *scoredLoad, m comparison.Metric, part comparison.Part, rows [][]*comparison.Row) {
	var columns []int // the columns that have a value
	for i, cell := range r.Cells {
		if cell.State == Measured {
			columns = append(columns, i)
		}
	}
	if len(columns) < 2 {
		return
	}
	entries, of := l.summaryRanking(m, part, rows, columns)
	if entries == nil {
		entries, of = l.ownRanking(m, rows, columns)
	}
	under := func(e summary.Entry) (c comparison.Conditions) {
		for _, row := range rows[of[e.SideIndex]] {
			c.Add(row.Run)
		}
		return c
	}
	whyApart := func(a, b summary.Entry) string {
		reservedBy := comparison.ReservationOf(m.Name, rows[of[a.SideIndex]]).Against(comparison.ReservationOf(m.Name, rows[of[b.SideIndex]]))
		setBy := comparison.PremiseOf(m, rows[of[a.SideIndex]]).Against(comparison.PremiseOf(m, rows[of[b.SideIndex]]))
		return cmp.Or(comparison.Incomparable(under(a).Differ(under(b))), setBy, format.If(reservedBy != "", comparison.ReservedMemory))
	}
	invalid, undecided := map[int]bool{}, map[int]bool{} // by group
	for _, e := range entries {
		invalid[e.Group] = invalid[e.Group] || r.Cells[of[e.SideIndex]].Invalid
		undecided[e.Group] = undecided[e.Group] || e.Rank == 1 && e.Undecided
	}
	lost := l.LostNodes()
	for _, e := range entries {
		cell := &r.Cells[of[e.SideIndex]]
		switch {
		case e.Group > 0:
			cell.Incomparable = whyApart(entries[0], e)
		case e.Rank == 0 && len(entries) > 1: // no two columns are comparable
			cell.Incomparable = whyApart(entries[1], e)
		}
		if e.Rank != 1 || invalid[e.Group] || lost {
			continue
		}
		cell.Best, cell.Tied, cell.Inconclusive = true, e.Tied, undecided[e.Group]
	}
}

// summaryRanking returns the ranking from the workload's summary if the summary ranks
// exactly these columns, so that the scorecard cannot contradict the summary. It also maps
// the sides to columns.
func (l *scoredLoad) summaryRanking(m comparison.Metric, part comparison.Part, rows [][]*comparison.Row, columns []int) ([]summary.Entry, map[int]int) {
	s, run := l.summarized, rows[columns[0]][0].Run
	values := make([]string, len(s.Keys))
	for i, key := range s.Keys {
		values[i] = run.Value(key)
	}
	other := func(r summary.Ranking) bool {
		total := part.Op == "" && r.Phase == part.Phase // the operations of a mixed phase stand for its total, if they agree
		return r.Row.Part() != part.Key() && !total || s.MetricOf(r).Name != m.Name || !slices.Equal(r.Values, values)
	}
	cases := slices.DeleteFunc(slices.Clone(s.Setups), other)
	if len(cases) == 0 {
		cases = slices.DeleteFunc(slices.Clone(s.Ranking), other)
	}
	if len(finding.Group(summary.PlainCases(cases))) != 1 {
		return nil, nil
	}
	entries := slices.DeleteFunc(slices.Clone(summary.MostFrequent(cases).Entries), func(e summary.Entry) bool { return e.Estimate.N == 0 })
	columnOf, of := map[*comparison.Run]int{}, map[int]int{} // by the first run of the column, and by side
	for _, c := range columns {
		columnOf[rows[c][0].Run] = c
	}
	for _, e := range entries {
		first := len(rows)
		for _, r := range s.Differences.Sides[e.SideIndex].RunList {
			if c, is := columnOf[r]; is {
				first = min(first, c)
			}
		}
		if first == len(rows) {
			return nil, nil
		}
		of[e.SideIndex] = first
	}
	if len(of) != len(columns) {
		return nil, nil
	}
	return entries, of
}

// ownRanking ranks columns in the same way as a summary, for a result that the summary does
// not rank. It also maps the sides to columns.
func (l *scoredLoad) ownRanking(m comparison.Metric, rows [][]*comparison.Row, columns []int) ([]summary.Entry, map[int]int) {
	d, of := &difference.Differences{Workload: l.Workload}, map[int]int{}
	for side, column := range columns {
		d.Sides, of[side] = append(d.Sides, &difference.Side{RunList: comparison.RunsOf(rows[column])}), column
	}
	places, sides := difference.PlacesOf(d.Sides), make([]difference.SideRows, len(columns))
	for side, column := range columns {
		for _, row := range rows[column] {
			sides[side].Add(row, places[row.Run].Block)
		}
	}
	row := &difference.Cells{}
	row.Fill(m, sides)
	for side := 1; side < len(columns); side++ {
		row.Cells[side].Primary = true
	}
	d.Tables = []difference.Table{{Metric: m, Rows: []*difference.Cells{row}}}
	difference.Criteria{Margin: l.summarized.Margin}.Judge([]*difference.Differences{d})
	rankings := summary.Rankings(d, &d.Tables[0])
	if len(rankings) == 0 {
		return nil, nil
	}
	return slices.DeleteFunc(rankings[0].Entries, func(e summary.Entry) bool { return e.Estimate.N == 0 }), of
}

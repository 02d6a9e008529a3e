package comparison

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/scorecard"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

// rank marks the best cells within each group of comparable columns. rows holds the rows of
// each column.
func (r *ScorecardRow) rank(l *scoredLoad, m Metric, part Part, rows [][]*Row) {
	var columns []int // the columns that have a value
	for i, cell := range r.Cells {
		if cell.State == scorecard.Measured {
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
	under := func(e Entry) (c conditions) {
		for _, row := range rows[of[e.side]] {
			c.add(row.Run)
		}
		return c
	}
	whyApart := func(a, b Entry) string {
		reservedBy := reservationOf(m.Name, rows[of[a.side]]).against(reservationOf(m.Name, rows[of[b.side]]))
		setBy := premiseOf(m, rows[of[a.side]]).against(premiseOf(m, rows[of[b.side]]))
		return cmp.Or(incomparable(under(a).differ(under(b))), setBy, phrase.If(reservedBy != "", reservedMemory))
	}
	invalid, undecided := map[int]bool{}, map[int]bool{} // by group
	for _, e := range entries {
		invalid[e.Group] = invalid[e.Group] || r.Cells[of[e.side]].Invalid
		undecided[e.Group] = undecided[e.Group] || e.Rank == 1 && e.Undecided
	}
	lost := l.lostNodes()
	for _, e := range entries {
		cell := &r.Cells[of[e.side]]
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
func (l *scoredLoad) summaryRanking(m Metric, part Part, rows [][]*Row, columns []int) ([]Entry, map[int]int) {
	s, run := l.summarized, rows[columns[0]][0].Run
	values := make([]string, len(s.Keys))
	for i, key := range s.Keys {
		values[i] = run.Value(key)
	}
	other := func(r Ranking) bool {
		total := part.Op == "" && r.Phase == part.Phase // the operations of a mixed phase stand for its total, if they agree
		return r.row.part() != part.key() && !total || s.MetricOf(r).Name != m.Name || !slices.Equal(r.Values, values)
	}
	cases := slices.DeleteFunc(slices.Clone(s.Setups), other)
	if len(cases) == 0 {
		cases = slices.DeleteFunc(slices.Clone(s.Ranking), other)
	}
	if len(finding.Group(plainCases(cases))) != 1 {
		return nil, nil
	}
	entries := slices.DeleteFunc(slices.Clone(mostFrequent(cases).Entries), func(e Entry) bool { return e.Estimate.N == 0 })
	columnOf, of := map[*Run]int{}, map[int]int{} // by the first run of the column, and by side
	for _, c := range columns {
		columnOf[rows[c][0].Run] = c
	}
	for _, e := range entries {
		first := len(rows)
		for _, r := range s.Differences.Sides[e.side].runs {
			if c, is := columnOf[r]; is {
				first = min(first, c)
			}
		}
		if first == len(rows) {
			return nil, nil
		}
		of[e.side] = first
	}
	if len(of) != len(columns) {
		return nil, nil
	}
	return entries, of
}

// ownRanking ranks columns in the same way as a summary, for a result that the summary does
// not rank. It also maps the sides to columns.
func (l *scoredLoad) ownRanking(m Metric, rows [][]*Row, columns []int) ([]Entry, map[int]int) {
	d, of := &Differences{Workload: l.Workload}, map[int]int{}
	for side, column := range columns {
		d.Sides, of[side] = append(d.Sides, &Side{runs: runsOf(rows[column])}), column
	}
	places, sides := placesOf(d.Sides), make([]sideRows, len(columns))
	for side, column := range columns {
		for _, row := range rows[column] {
			sides[side].add(row, places[row.Run].block)
		}
	}
	row := &Cells{}
	row.fill(m, sides)
	for side := 1; side < len(columns); side++ {
		row.Cells[side].Primary = true
	}
	d.Tables = []Table{{Metric: m, Rows: []*Cells{row}}}
	Criteria{Margin: l.summarized.Margin}.Judge([]*Differences{d})
	rankings := d.rankings(&d.Tables[0])
	if len(rankings) == 0 {
		return nil, nil
	}
	return slices.DeleteFunc(rankings[0].Entries, func(e Entry) bool { return e.Estimate.N == 0 }), of
}

package comparison

import "slices"

// rank marks the best cells within each group of comparable columns. rows holds the rows of
// each column.
func (r *ScorecardRow) rank(m Metric, rows [][]*Row) {
	var groups [][]int
	under := make([]conditions, len(rows))
	for i, cell := range r.Cells {
		if cell.State != ScorecardMeasured {
			continue
		}
		for _, row := range rows[i] {
			under[i].add(row.Run)
		}
		if g := slices.IndexFunc(groups, func(g []int) bool { return incomparable(under[g[0]].differ(under[i])) == "" }); g >= 0 {
			groups[g] = append(groups[g], i)
		} else {
			groups = append(groups, []int{i})
		}
	}
	slices.SortStableFunc(groups, func(a, b []int) int { return len(b) - len(a) })
	for g, group := range groups {
		other := groups[0]
		if g == 0 && len(group) == 1 && len(groups) > 1 { // no two cells are comparable
			other = groups[1]
		}
		for _, i := range group {
			if other[0] != group[0] {
				r.Cells[i].Incomparable = incomparable(under[other[0]].differ(under[i]))
			}
		}
		if len(group) > 1 && !slices.ContainsFunc(group, func(i int) bool { return r.Cells[i].Invalid }) {
			r.markBest(m, group, rows)
		}
	}
}

// markBest tests every pair of columns, and marks those that are worse than no other.
func (r *ScorecardRow) markBest(m Metric, group []int, rows [][]*Row) {
	var sides []*Side
	for _, i := range group {
		sides = append(sides, &Side{runs: runsOf(rows[i])})
	}
	blocks, of, table := blocksOf(sides), &Differences{}, &Table{Metric: m}
	var tests []Compared
	var pairs [][2]int
	for n, a := range group {
		for _, b := range group[n+1:] {
			var both []sided
			for side, i := range []int{a, b} {
				for _, row := range rows[i] {
					both = append(both, sided{row, side})
				}
			}
			cells := &Cells{}
			if cells.fill(m, both, 2, blocks) && cells.Cells[1].Difference != nil {
				tests, pairs = append(tests, Compared{&cells.Cells[1], of, table, cells, 1}), append(pairs, [2]int{a, b})
			}
		}
	}
	Criteria{}.judge(tests)
	worse := map[int]bool{}
	for i, t := range tests {
		worse[pairs[i][0]] = worse[pairs[i][0]] || t.Verdict == Better
		worse[pairs[i][1]] = worse[pairs[i][1]] || t.Verdict == Worse
	}
	best := slices.DeleteFunc(slices.Clone(group), func(i int) bool { return worse[i] })
	open := false
	for i, t := range tests {
		open = open || !worse[pairs[i][0]] && !worse[pairs[i][1]] && t.Outcome == Inconclusive
	}
	for _, i := range best {
		r.Cells[i].Inconclusive = open
		r.Cells[i].Best, r.Cells[i].Tied = true, len(best) > 1
	}
}

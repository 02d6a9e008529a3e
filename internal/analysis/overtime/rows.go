package overtime

import "slices"

// AllRows returns the index of each row.
func (t *Table) AllRows() []int {
	rows := make([]int, len(t.Rows))
	for i := range rows {
		rows[i] = i
	}
	return rows
}

// NotableRows returns all rows of a short table. Of a long one, it returns the first, the newest, and
// those of the newest comparisons.
func (t *Table) NotableRows() []int {
	const most, newest = 12, 4
	all := t.AllRows()
	if len(all) <= most {
		return all
	}
	rows := append([]int{0}, all[len(all)-newest:]...)
	for _, o := range t.Comparisons {
		if len(rows)+2 <= most {
			rows = append(rows, o.Before, o.After)
			slices.Sort(rows)
			rows = slices.Compact(rows)
		}
	}
	return rows
}

package report

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/views/document"
)

// measuredTable is a table of measurements: keys, the values of each side, and optional leads or changes. It is built
// column by column. R identifies the results in a row.
type measuredTable[R any] struct {
	Table
	rows  []R
	sides []sideColumns
}

// sideColumns holds the adjacent columns of one store or variant.
type sideColumns struct {
	name     string
	from, to int
}

func tableOf[R any](rows []R) *measuredTable[R] {
	return &measuredTable[R]{Table: Table{Rows: make([][]string, len(rows))}, rows: rows}
}

// add adds a column, unless it is empty.
func (t *measuredTable[R]) add(c Column, cell func(R) string) {
	var cells []string
	for _, r := range t.rows {
		cells = append(cells, cell(r))
	}
	if strings.Join(cells, "") == "" {
		return
	}
	t.Columns = append(t.Columns, c)
	for i := range t.Rows {
		t.Rows[i] = append(t.Rows[i], cells[i])
	}
}

// addValues adds a column of values, each of which may be followed by its interval and its marks.
func (t *measuredTable[R]) addValues(heading string, cell func(R) (value, suffix string)) {
	t.add(Column{heading, true}, func(r R) string {
		value, _ := cell(r)
		return value
	})
	t.add(intervalColumn, func(r R) string {
		_, suffix := cell(r)
		return suffix
	})
}

// addSide names the columns that a function adds.
func (t *measuredTable[R]) addSide(name string, addColumns func()) {
	from := len(t.Columns)
	addColumns()
	if len(t.Columns) > from {
		t.sides = append(t.sides, sideColumns{name, from, len(t.Columns)})
	}
}

// flat returns the table for a page, where each heading begins with the name of its side.
func (t *measuredTable[R]) flat() Table {
	columns := slices.Clone(t.Columns)
	for _, side := range t.sides {
		for i := side.from; i < side.to; i++ {
			if columns[i] != intervalColumn {
				columns[i].Name = side.name + " " + columns[i].Name
			}
		}
	}
	return Table{columns, t.Rows}
}

// text returns the table for a terminal, where the name of each side stands above its columns.
func (t *measuredTable[R]) text() document.Table {
	out := t.whole()
	joinedAt := func(column int) int {
		return len(without(t.Columns[:column], func(c Column) bool { return c == intervalColumn }))
	}
	for _, side := range slices.Backward(t.sides) {
		var headings []string
		for _, c := range out.Columns[joinedAt(side.from):joinedAt(side.to)] {
			headings = append(headings, c.Name)
		}
		out = out.Spanned(joinedAt(side.from), side.name, headings)
	}
	return out
}

// titled is like text, for a ruled table that may be cut after its first `keys` columns. A title precedes the rows that share it.
func (t *measuredTable[R]) titled(keys int, title func(R) string) document.Table {
	out := t.text()
	out.NoRule = false
	out.Keys = keys
	out.Titles = map[int]string{}
	for i, r := range t.rows {
		if title(r) != "" && (i == 0 || title(r) != title(t.rows[i-1])) {
			out.Titles[i] = title(r) + ":"
		}
	}
	return out
}

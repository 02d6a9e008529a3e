package document

import (
	"slices"
	"strings"
)

// Columns builds a table of measurements column by column. R identifies the results in a row.
type Columns[R any] struct {
	Rows []R

	columns []filledColumn
	spans   []columnSpan
}

// filledColumn has a cell for each row. A suffix, such as an interval or a mark, follows its cell.
type filledColumn struct {
	Column
	cells, suffixes []string
}

// columnSpan names some adjacent columns.
type columnSpan struct {
	name     string
	from, to int
}

// ColumnsOf begins a table.
func ColumnsOf[R any](rows []R) *Columns[R] { return &Columns[R]{Rows: rows} }

// AddText adds a left-aligned column, unless it is empty.
func (t *Columns[R]) AddText(heading string, cell func(R) string) {
	t.add(Column{Name: heading}, func(r R) (string, string) { return cell(r), "" })
}

// AddNumbers adds a right-aligned column, unless it is empty.
func (t *Columns[R]) AddNumbers(heading string, cell func(R) string) {
	t.AddValues(heading, func(r R) (string, string) { return cell(r), "" })
}

// AddValues is like AddNumbers, for values that may have a suffix.
func (t *Columns[R]) AddValues(heading string, cell func(R) (value, suffix string)) {
	t.add(Column{heading, true}, cell)
}

func (t *Columns[R]) add(c Column, cell func(R) (value, suffix string)) {
	filled := filledColumn{c, make([]string, len(t.Rows)), make([]string, len(t.Rows))}
	for i, r := range t.Rows {
		filled.cells[i], filled.suffixes[i] = cell(r)
	}
	if slices.ContainsFunc(filled.cells, func(text string) bool { return text != "" }) {
		t.columns = append(t.columns, filled)
	}
}

// Span names the columns of numbers that a function adds.
func (t *Columns[R]) Span(name string, addColumns func()) {
	from := len(t.columns)
	addColumns()
	if name != "" && len(t.columns) > from {
		t.spans = append(t.spans, columnSpan{name, from, len(t.columns)})
	}
}

// Flat returns the table for Markdown or a page, where each heading begins with the name of its span.
func (t *Columns[R]) Flat() Table {
	out := Table{Rows: make([][]string, len(t.Rows))}
	for _, c := range t.columns {
		out.Columns = append(out.Columns, Column{strings.ReplaceAll(c.Name, "\n", " "), c.Right})
		for i, cell := range c.cells {
			out.Rows[i] = append(out.Rows[i], strings.TrimSpace(cell+" "+c.suffixes[i]))
		}
	}
	for _, span := range t.spans {
		for i := span.from; i < span.to; i++ {
			out.Columns[i].Name = strings.TrimSpace(span.name + " " + out.Columns[i].Name)
		}
	}
	return out
}

// Text returns the table for a terminal, which never splits it. A title precedes the rows that share it.
func (t *Columns[R]) Text(title func(R) string) Table {
	out := Table{Rows: make([][]string, len(t.Rows)), Titles: map[int]string{}, NoRule: true}
	for _, c := range t.columns {
		width := longestLine(strings.Join(c.suffixes, "\n"))
		padded := func(suffix string) string {
			if width == 0 {
				return ""
			}
			return " " + suffix + strings.Repeat(" ", max(0, width-widthOf(suffix)))
		}
		out.Columns = append(out.Columns, Column{c.Name + padded(""), c.Right})
		for i, cell := range c.cells {
			out.Rows[i] = append(out.Rows[i], cell+padded(c.suffixes[i]))
		}
	}
	for _, span := range slices.Backward(t.spans) {
		var headings []string
		for _, c := range out.Columns[span.from:span.to] {
			headings = append(headings, c.Name)
		}
		out = out.Spanned(span.from, span.name, headings)
	}
	for i, r := range t.Rows {
		if title(r) != "" && (i == 0 || title(r) != title(t.Rows[i-1])) {
			out.Titles[i] = title(r) + ":"
		}
	}
	out.Keys = len(out.Columns)
	return out
}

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
func (c *Columns[R]) AddText(heading string, cell func(R) string) {
	c.add(Column{Name: heading}, func(r R) (string, string) { return cell(r), "" })
}

// AddNumbers adds a right-aligned column, unless it is empty.
func (c *Columns[R]) AddNumbers(heading string, cell func(R) string) {
	c.AddValues(heading, func(r R) (string, string) { return cell(r), "" })
}

// AddValues is like AddNumbers, for values that may have a suffix.
func (c *Columns[R]) AddValues(heading string, cell func(R) (value, suffix string)) {
	c.add(Column{heading, true}, cell)
}

func (c *Columns[R]) add(column Column, cell func(R) (value, suffix string)) {
	filled := filledColumn{column, make([]string, len(c.Rows)), make([]string, len(c.Rows))}
	for i, r := range c.Rows {
		filled.cells[i], filled.suffixes[i] = cell(r)
	}
	if slices.ContainsFunc(filled.cells, func(text string) bool { return text != "" }) {
		c.columns = append(c.columns, filled)
	}
}

// Span names the columns of numbers that a function adds.
func (c *Columns[R]) Span(name string, addColumns func()) {
	from := len(c.columns)
	addColumns()
	if name != "" && len(c.columns) > from {
		c.spans = append(c.spans, columnSpan{name, from, len(c.columns)})
	}
}

// Flat returns the table for Markdown or a page, where each heading begins with the name of its span.
func (c *Columns[R]) Flat() Table {
	out := Table{Rows: make([][]string, len(c.Rows))}
	for _, column := range c.columns {
		out.Columns = append(out.Columns, Column{strings.ReplaceAll(column.Name, "\n", " "), column.Right})
		for i, cell := range column.cells {
			out.Rows[i] = append(out.Rows[i], strings.TrimSpace(cell+" "+column.suffixes[i]))
		}
	}
	for _, span := range c.spans {
		for i := span.from; i < span.to; i++ {
			out.Columns[i].Name = strings.TrimSpace(span.name + " " + out.Columns[i].Name)
		}
	}
	return out
}

// Text returns the table for a terminal, which never splits it. A title precedes the rows that share it.
func (c *Columns[R]) Text(title func(R) string) Table {
	out := Table{Rows: make([][]string, len(c.Rows)), Titles: map[int]string{}, NoRule: true}
	for _, column := range c.columns {
		width := longestLine(strings.Join(column.suffixes, "\n"))
		padded := func(suffix string) string {
			if width == 0 {
				return ""
			}
			return " " + suffix + strings.Repeat(" ", max(0, width-widthOf(suffix)))
		}
		out.Columns = append(out.Columns, Column{column.Name + padded(""), column.Right})
		for i, cell := range column.cells {
			out.Rows[i] = append(out.Rows[i], cell+padded(column.suffixes[i]))
		}
	}
	for _, span := range slices.Backward(c.spans) {
		var headings []string
		for _, column := range out.Columns[span.from:span.to] {
			headings = append(headings, column.Name)
		}
		out = out.Spanned(span.from, span.name, headings)
	}
	for i, r := range c.Rows {
		if title(r) != "" && (i == 0 || title(r) != title(c.Rows[i-1])) {
			out.Titles[i] = title(r) + ":"
		}
	}
	out.Keys = len(out.Columns)
	return out
}

package tables

import (
	"fmt"
	"html/template"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/view/document"
)

// Named is a table with a caption, which may be empty.
type Named struct {
	Name string
	Table
	Folds bool // on narrow screens, stack each row's cells so that no column is hidden
	// Show returns HTML to display instead of a cell's text, such as a link. If Show is nil or
	// returns "", the text is displayed.
	Show func(row, column int) template.HTML
}

// Group is a list of related notes with an optional heading.
type Group struct {
	Name  string
	Notes []string
}

// Table is rows of text under named columns.
type Table struct {
	Columns []Column
	Rows    [][]string
}

// Column is a column's name and alignment.
type Column struct {
	Name  string
	Right bool // right-aligned, for numbers
}

// intervalColumn holds the confidence intervals of the values in the column before it, and their marks.
// Its name is not shown.
var intervalColumn = Column{Name: "(interval)"}

// ShownColumns returns the columns with the headings that are shown.
func (t Table) ShownColumns() []Column {
	columns := slices.Clone(t.Columns)
	for i, c := range columns {
		if c == intervalColumn {
			columns[i].Name = ""
		}
	}
	return columns
}

// Write prints the table for a terminal.
func (t Table) Write(w io.Writer) error { return WriteText(w, t.Block()) }

// WriteMarkdown prints the table as Markdown.
func (t Table) WriteMarkdown(w io.Writer) error {
	return document.Document{t.Block()}.Write(w, document.Markdown)
}

// Block returns the table as a block whose first column identifies the rows.
func (t Table) Block() document.Block { return t.KeyedBlock(1) }

// KeyedBlock is like [Table.Block], for a table whose rows are identified by its first columns.
func (t Table) KeyedBlock(keys int) document.Block {
	text := t.WithIntervalsJoined(true)
	text.Keys = keys
	return document.Alternative{Text: text, Markdown: t.WithIntervalsJoined(false)}
}

// whole returns a table that a terminal never cuts into pieces.
func (t Table) whole() document.Table {
	out := t.WithIntervalsJoined(true)
	out.Keys = len(out.Columns)
	out.NoRule = true
	return out
}

func (t Table) withoutColumn(name string) Table {
	i := slices.IndexFunc(t.Columns, func(c Column) bool { return c.Name == name })
	rows := moreslices.Map(t.Rows, func(row []string) []string { return slices.Concat(row[:i], row[i+1:]) })
	return Table{slices.Concat(t.Columns[:i], t.Columns[i+1:]), rows}
}

// IsInterval reports whether a column is an [intervalColumn] whose cells are shown as part of the
// right-aligned values before it.
func (t Table) IsInterval(column int) bool {
	if column == 0 || t.Columns[column] != intervalColumn || !t.Columns[column-1].Right {
		return false
	}
	return slices.ContainsFunc(t.Rows, func(row []string) bool { return column < len(row) && row[column] != "" })
}

// WithIntervalsJoined moves each interval into the cell of its value, so that it cannot be read
// as part of the next column. If `aligned` is set, padding keeps the values below one another.
func (t Table) WithIntervalsJoined(aligned bool) document.Table {
	out := document.Table{Rows: make([][]string, len(t.Rows))}
	for i, c := range t.ShownColumns() {
		isInterval, width := t.IsInterval(i), 0
		if isInterval && aligned {
			width = t.widthOf(i)
			out.Columns[len(out.Columns)-1].Name += strings.Repeat(" ", 1+width)
		}
		if !isInterval {
			out.Columns = append(out.Columns, document.Column(c))
		}
		for r, row := range t.Rows {
			last := len(out.Rows[r]) - 1
			switch {
			case i >= len(row):
			case !isInterval:
				out.Rows[r] = append(out.Rows[r], row[i])
			case aligned || row[i] != "":
				out.Rows[r][last] += fmt.Sprintf(" %-*s", width, row[i])
			}
		}
	}
	return out
}

// widthOf returns the number of characters in a column's longest cell.
func (t Table) widthOf(column int) (width int) {
	for _, row := range t.Rows {
		if column < len(row) {
			width = max(width, utf8.RuneCountInString(row[column]))
		}
	}
	return width
}

// WriteNotes prints notes below a table, each prefixed with `sign`.
func WriteNotes(w io.Writer, sign string, notes []string) {
	_ = WriteText(w, document.Bullets(sign, notes...)) // a note must not fail its command
}

// WriteText prints blocks for a terminal.
func WriteText(w io.Writer, blocks ...document.Block) error {
	return document.Document(blocks).Write(w, document.Text)
}

// NamedDocument returns the tables, each below its name.
func NamedDocument(tables []Named) (doc document.Document) {
	for _, n := range tables {
		doc.Add(document.Paragraph(n.Name), n.Block())
	}
	return doc
}

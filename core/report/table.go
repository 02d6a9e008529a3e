package report

import (
	"io"

	"github.com/benchctl/benchctl/core/internal/document"
)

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

// Write prints the table for a terminal.
func (t Table) Write(w io.Writer) error { return writeText(w, t.block()) }

// WriteMarkdown prints the table as Markdown.
func (t Table) WriteMarkdown(w io.Writer) error {
	return document.Document{t.block()}.Write(w, document.Markdown)
}

func (t Table) block() document.Table {
	columns := make([]document.Column, len(t.Columns))
	for i, c := range t.Columns {
		columns[i] = document.Column(c)
	}
	return document.Table{Columns: columns, Rows: t.Rows}
}

// Notes prints notes below a table, each prefixed with `sign`.
func Notes(w io.Writer, sign string, notes []string) {
	_ = writeText(w, document.Bullets(sign, notes...)) // the released signature has no error
}

func writeText(w io.Writer, blocks ...document.Block) error {
	return document.Document(blocks).Write(w, document.Text)
}

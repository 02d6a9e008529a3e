package tables_test

import (
	"io"

	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// WriteText prints the scorecard for a terminal.
func WriteText(s tables.Scorecard, w io.Writer) error {
	return s.Document().Write(w, document.Text)
}

// WriteMarkdown prints the scorecard as a table and its legend, without a heading.
func WriteMarkdown(s tables.Scorecard, w io.Writer) error {
	return s.Document().Write(w, document.Markdown)
}

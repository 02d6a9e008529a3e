package report

import (
	"io"

	"github.com/benchctl/benchctl/internal/views/document"
)

// WriteText prints the scorecard for a terminal.
func (s Scorecard) WriteText(w io.Writer) error {
	return s.document().Write(w, document.Text)
}

// WriteMarkdown prints the scorecard as a table and its legend, without a heading.
func (s Scorecard) WriteMarkdown(w io.Writer) error {
	return s.document().Write(w, document.Markdown)
}

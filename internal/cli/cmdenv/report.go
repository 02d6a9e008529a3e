package cmdenv

import (
	"context"
	"io"

	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// Lead arranges a result for its answer, and says what the chosen runs lack.
func (a *App) Lead(ctx context.Context, from *archive.Archive, q results.Query, r *results.Result, w io.Writer, layout string) (results.Choice, error) {
	a.NoteOtherBuilds(ctx, from, q.Selection, q.Other)
	choice, err := r.Lead(ctx, from, q)
	if err == nil && layout == "markdown" && len(choice.Missing) > 0 {
		return choice, document.Document{document.Warnings(choice.Missing...), document.Margin{}}.Write(w, document.Markdown)
	}
	tables.WriteNotes(w, "!", choice.Missing)
	return choice, err
}

package cmdenv

import (
	"context"
	"errors"

	"github.com/benchctl/benchctl/internal/app/exchange"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// FindOverlap must be called before the runs are stored.
func (a *App) FindOverlap(ctx context.Context, from *archive.Archive, files []string, runs []archive.External) (exchange.Overlap, error) {
	overlap, err := exchange.Reimport{Command: a.Command(), Files: files, Runs: runs}.Overlap(ctx, from)
	if errors.Is(err, archive.ErrDamaged) {
		tables.WriteNotes(a.Stderr, "!", []string{"cannot tell whether these results were imported before: " + err.Error()})
		return exchange.Overlap{}, nil
	}
	return overlap, err
}

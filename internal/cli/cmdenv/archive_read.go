package cmdenv

import (
	"context"
	"fmt"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// DefaultArchive is used when neither --archive nor $BENCHCTL_ARCHIVE names one.
const DefaultArchive = "benchctl.db"

// DefaultArchivePath returns the archive path that applies without --archive.
func (a *App) DefaultArchivePath() string {
	if path := a.Getenv("BENCHCTL_ARCHIVE"); path != "" {
		return path
	}
	return DefaultArchive
}

// ReadArchive opens the archive read-only. Reads warn about corrupt runs and skip them.
func (a *App) ReadArchive(ctx context.Context) (*archive.Archive, error) {
	return a.OpenToRead(ctx, a.ArchivePath)
}

// OpenToRead is like [App.ReadArchive], for the archive at another path.
func (a *App) OpenToRead(ctx context.Context, path string) (*archive.Archive, error) {
	from, err := archive.OpenReadOnly(ctx, path)
	if err != nil {
		return nil, err
	}
	a.WarnOfLostLog(from)
	from.OnDamage(func(p archive.Problem) {
		note := fmt.Sprintf("run %d of %s is corrupt and was skipped (%s); run `%s` for details", p.RunID, path, p.Text, nextcommand.Verify(path))
		tables.WriteNotes(a.Stderr, "!", []string{note})
	})
	return from, nil
}

// WarnOfLostLog warns of the transactions that an archive has lost with a corrupt write-ahead log.
func (a *App) WarnOfLostLog(from *archive.Archive) {
	if lost := from.Lost(); lost != "" {
		tables.WriteNotes(a.Stderr, "!", []string{fmt.Sprintf("archive %s: %s", from.Path(), lost)})
	}
}

// OpenQuietly opens the archive read-only without printing warnings. It is for callers that
// report corruption themselves, and for shell completion.
func (a *App) OpenQuietly(ctx context.Context) (*archive.Archive, error) {
	return archive.OpenReadOnly(ctx, a.ArchivePath)
}

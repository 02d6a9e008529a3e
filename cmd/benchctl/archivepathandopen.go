package main

import (
	"context"
	"fmt"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/internal/execution/nextcommand"
)

// defaultArchive is used when neither --archive nor $BENCHCTL_ARCHIVE names one.
const defaultArchive = "benchctl.db"

// defaultArchivePath returns the archive path that applies without --archive.
func (a *app) defaultArchivePath() string {
	if path := a.getenv("BENCHCTL_ARCHIVE"); path != "" {
		return path
	}
	return defaultArchive
}

// readArchive opens the archive read-only. Reads warn about corrupt runs and skip them.
func (a *app) readArchive(ctx context.Context) (*archive.Archive, error) {
	return a.openToRead(ctx, a.archivePath)
}

func (a *app) openToRead(ctx context.Context, path string) (*archive.Archive, error) {
	from, err := archive.OpenReadOnly(ctx, path)
	if err != nil {
		return nil, err
	}
	a.warnOfLostLog(from)
	from.OnDamage(func(p archive.Problem) {
		note := fmt.Sprintf("run %d of %s is corrupt and was skipped (%s); run `%s` for details", p.RunID, path, p.Text, nextcommand.Verify(path))
		report.Notes(a.stderr, "!", []string{note})
	})
	return from, nil
}

func (a *app) warnOfLostLog(from *archive.Archive) {
	if lost := from.Lost(); lost != "" {
		report.Notes(a.stderr, "!", []string{fmt.Sprintf("archive %s: %s", from.Path(), lost)})
	}
}

// openQuietly opens the archive read-only without printing warnings. It is for callers that
// report corruption themselves, and for shell completion.
func (a *app) openQuietly(ctx context.Context) (*archive.Archive, error) {
	return archive.OpenReadOnly(ctx, a.archivePath)
}

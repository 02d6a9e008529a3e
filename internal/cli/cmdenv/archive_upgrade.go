package cmdenv

import (
	"context"
	"fmt"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/view/tables"
)

func (a *App) BeforeUpgrade(ctx context.Context, preflight func(old *archive.Archive) error) error {
	old, err := a.OpenQuietly(ctx)
	if err != nil {
		return nil // either there is no archive yet, or opening the archive for writing will report the problem
	}
	defer old.Close()
	if !old.NeedsUpgrade() {
		return nil
	}
	return preflight(old)
}

func (a *App) ReportUpgrade(from int64) {
	if from > 0 && from < archive.Schema {
		fmt.Fprintf(a.Stderr, "archive %s was upgraded from schema %d to %d; older versions of benchctl can no longer open it\n",
			a.ArchivePath, from, archive.Schema)
	}
}

func (a *App) PrintWarning(text string) { tables.WriteNotes(a.Stderr, "!", []string{text}) }

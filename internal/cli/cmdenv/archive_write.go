package cmdenv

import (
	"context"
	"fmt"

	"github.com/benchctl/benchctl/internal/analysis/results/derivedtables"
	"github.com/benchctl/benchctl/internal/archive"
)

func (a *App) beforeUpgrade(ctx context.Context, preflight func(old *archive.Archive) error) error {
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

// ReportUpgrade tells the user if the archive was upgraded from an older schema.
func (a *App) ReportUpgrade(from int64) {
	if from > 0 && from < archive.Schema {
		fmt.Fprintf(a.Stderr, "archive %s was upgraded from schema %d to %d; older versions of benchctl can no longer open it\n",
			a.ArchivePath, from, archive.Schema)
	}
}

// WrittenArchive is an archive that a command has opened for writing.
type WrittenArchive struct {
	*archive.Archive
	updateDerived func()
}

// Close first brings the tables leads and sizings up to date. Any command can leave them outdated, even
// one that fails, because opening the archive migrates it and finishes the runs of a killed process.
func (w *WrittenArchive) Close() error {
	w.updateDerived()
	return w.Archive.Close()
}

// WriteArchive opens the archive for writing, creates it if necessary, and reports a
// schema upgrade.
//
// Older releases cannot use an upgraded archive, so a rejected command must not cause an
// upgrade. If the archive needs an upgrade, WriteArchive first opens it read-only and
// passes it to `preflight`, which returns any error that the command would hit later.
// `preflight` is nil if the caller has already checked everything.
func (a *App) WriteArchive(ctx context.Context, preflight func(old *archive.Archive) error) (*WrittenArchive, error) {
	if preflight != nil {
		if err := a.beforeUpgrade(ctx, preflight); err != nil {
			return nil, err
		}
	}
	into, err := archive.Open(ctx, a.ArchivePath)
	if err != nil {
		return nil, err
	}
	a.ReportUpgrade(into.Changes().From)
	a.WarnOfLostLog(into)
	return &WrittenArchive{into, func() { derivedtables.Update(context.WithoutCancel(ctx), into, a.PrintWarning) }}, nil
}

package archivecmd

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/terminal"
)

// writtenArchive is an archive that a command has opened for writing.
type writtenArchive struct {
	*archive.Archive
	updateDerived func()
}

// Close first brings the tables leads and sizings up to date. Any command can leave them outdated, even
// one that fails, because opening the archive migrates it and finishes the runs of a killed process.
func (w *writtenArchive) Close() error {
	w.updateDerived()
	return w.Archive.Close()
}

// WriteArchive opens the archive for writing, creates it if necessary, and reports a
// schema upgrade.
//
// Older releases cannot use an upgraded archive, so a rejected command must not cause an
// upgrade. If the archive needs an upgrade, writeArchive first opens it read-only and
// passes it to `preflight`, which returns any error that the command would hit later.
// `preflight` is nil if the caller has already checked everything.
func WriteArchive(a *cmdenv.App, ctx context.Context, preflight func(old *archive.Archive) error) (*writtenArchive, error) {
	if preflight != nil {
		if err := a.BeforeUpgrade(ctx, preflight); err != nil {
			return nil, err
		}
	}
	into, err := archive.Open(ctx, a.ArchivePath)
	if err != nil {
		return nil, err
	}
	a.ReportUpgrade(into.Changes().From)
	a.WarnOfLostLog(into)
	return &writtenArchive{into, func() { results.UpdateDerived(context.WithoutCancel(ctx), into, a.PrintWarning) }}, nil
}

func upgradeCommand(a *cmdenv.App) *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "upgrade",
		Short: "Migrate the archive to the current schema",
		Long: `Migrate the archive to the current schema, and finish runs whose benchctl process
was killed: they are marked as interrupted and summarized from the saved samples.

Every command that writes to the archive does this automatically. Commands that
only read leave the file unchanged. Older versions of benchctl cannot open a
migrated archive.

This command also rebuilds the SQL tables leads and sizings from the runs.`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			from, err := a.ReadArchive(cmd.Context()) // open read-only, because opening for writing would create a missing archive
			if err != nil {
				return err
			}
			if err := from.Close(); err != nil {
				return err
			}
			into, err := WriteArchive(a, cmd.Context(), nil)
			if err != nil {
				return err
			}
			defer into.Archive.Close() // the rebuild replaces the update
			err = results.RebuildDerived(cmd.Context(), into.Archive, a.PrintWarning)
			if err != nil {
				return err
			}
			if asJSON {
				return terminal.WriteJSON(a.Json, struct {
					Archive  string  `json:"archive"`
					Schema   int64   `json:"schema"`
					Finished []int64 `json:"finished"` // runs that were marked as interrupted
				}{a.ArchivePath, archive.Schema, append([]int64{}, into.Changes().Settled...)})
			}
			finished := ""
			if n := len(into.Changes().Settled); n > 0 {
				finished = fmt.Sprintf("; marked %s as interrupted", format.Count(n, "run"))
			}
			fmt.Fprintf(a.Stdout, "%s has schema %d%s\n", a.ArchivePath, archive.Schema, finished)
			return nil
		},
	}
	cmdenv.JsonFlag(cmd, &asJSON)
	return cmd
}

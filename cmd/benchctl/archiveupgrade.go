package main

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/results"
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

// writeArchive opens the archive for writing, creates it if necessary, and reports a
// schema upgrade.
//
// Older releases cannot use an upgraded archive, so a rejected command must not cause an
// upgrade. If the archive needs an upgrade, writeArchive first opens it read-only and
// passes it to `preflight`, which returns any error that the command would hit later.
// `preflight` is nil if the caller has already checked everything.
func (a *app) writeArchive(ctx context.Context, preflight func(old *archive.Archive) error) (*writtenArchive, error) {
	if preflight != nil {
		if err := a.beforeUpgrade(ctx, preflight); err != nil {
			return nil, err
		}
	}
	into, err := archive.Open(ctx, a.archivePath)
	if err != nil {
		return nil, err
	}
	a.reportUpgrade(into.Changes().From)
	a.warnOfLostLog(into)
	return &writtenArchive{into, func() { results.UpdateDerived(context.WithoutCancel(ctx), into, a.printWarning) }}, nil
}

func (a *app) beforeUpgrade(ctx context.Context, preflight func(old *archive.Archive) error) error {
	old, err := a.openQuietly(ctx)
	if err != nil {
		return nil // either there is no archive yet, or opening the archive for writing will report the problem
	}
	defer old.Close()
	if !old.NeedsUpgrade() {
		return nil
	}
	return preflight(old)
}

func (a *app) reportUpgrade(from int64) {
	if from > 0 && from < archive.Schema {
		fmt.Fprintf(a.stderr, "archive %s was upgraded from schema %d to %d; older versions of benchctl can no longer open it\n",
			a.archivePath, from, archive.Schema)
	}
}

func (a *app) printWarning(text string) { report.Notes(a.stderr, "!", []string{text}) }

func (a *app) upgradeCommand() *cobra.Command {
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
			from, err := a.readArchive(cmd.Context()) // open read-only, because opening for writing would create a missing archive
			if err != nil {
				return err
			}
			if err := from.Close(); err != nil {
				return err
			}
			into, err := a.writeArchive(cmd.Context(), nil)
			if err != nil {
				return err
			}
			defer into.Archive.Close() // the rebuild replaces the update
			err = results.RebuildDerived(cmd.Context(), into.Archive, a.printWarning)
			if err != nil {
				return err
			}
			if asJSON {
				return report.WriteJSON(a.json, struct {
					Archive  string  `json:"archive"`
					Schema   int64   `json:"schema"`
					Finished []int64 `json:"finished"` // runs that were marked as interrupted
				}{a.archivePath, archive.Schema, append([]int64{}, into.Changes().Settled...)})
			}
			finished := ""
			if n := len(into.Changes().Settled); n > 0 {
				finished = fmt.Sprintf("; marked %s as interrupted", format.Count(n, "run"))
			}
			fmt.Fprintf(a.stdout, "%s has schema %d%s\n", a.archivePath, archive.Schema, finished)
			return nil
		},
	}
	jsonFlag(cmd, &asJSON)
	return cmd
}

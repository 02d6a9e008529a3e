package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/internal/values/hint"
)

func (a *app) mergeCommand() *cobra.Command {
	var dryRun, asJSON bool
	cmd := &cobra.Command{
		Use:   "merge FILE...",
		Short: "Merge the runs of other archives into this one",
		Long: `Copy the runs of each archive FILE into the archive that --archive names, with
their samples, experiments, workloads and machines. Copied runs get new numbers.
A run that the target already has is skipped, whatever its number in the source.
The source archives are never modified, even if their schema is older. To resume
an interrupted merge, run the same command again.`,
		Example: `  benchctl archive merge release.db new.db --archive all.db --dry-run
  benchctl archive merge release.db new.db --archive all.db`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			others, err := a.openSources(cmd.Context(), args)
			defer func() {
				for _, other := range slices.Backward(others) { // close in reverse: if a file was opened twice, only the first handle knows whether to remove the side files
					other.Close()
				}
			}()
			if err != nil {
				return err
			}
			var merged []archive.Merged
			if dryRun {
				merged, err = a.previewMerge(cmd.Context(), others)
			} else {
				merged, err = a.merge(cmd.Context(), others)
			}
			if err != nil {
				return err
			}
			if asJSON {
				err = report.WriteJSON(a.json, merged)
			} else {
				if dryRun {
					fmt.Fprintf(a.stdout, "dry run: would merge into %s:\n\n", a.archivePath)
				}
				err = a.printMerged(merged)
			}
			for _, m := range merged {
				err = errors.Join(err, m.Err())
			}
			return err
		},
	}
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "report what would be merged, and change nothing")
	jsonFlag(cmd, &asJSON)
	return cmd
}

// openSources opens all source archives before the destination is modified.
func (a *app) openSources(ctx context.Context, paths []string) ([]*archive.Archive, error) {
	into, _ := os.Stat(a.archivePath)
	var others []*archive.Archive
	for _, path := range paths {
		info, err := os.Stat(path)
		switch {
		case err != nil:
			return others, usagef("there is no archive %s: name a file that benchctl has written", path)
		case into != nil && os.SameFile(info, into):
			return others, usagef("%s is the destination archive: it cannot be merged into itself", path)
		}
		other, err := archive.OpenReadOnly(ctx, path)
		if err != nil {
			return others, hint.Without(err) // drop the hints, which refer to --archive
		}
		others = append(others, other)
	}
	return others, nil
}

// previewMerge performs a dry run of the merge. The destination need not exist.
func (a *app) previewMerge(ctx context.Context, others []*archive.Archive) ([]archive.Merged, error) {
	if err := archive.CheckWritable(ctx, a.archivePath); err != nil {
		return nil, err
	}
	into, err := a.readArchive(ctx)
	if errors.Is(err, archive.ErrMissing) {
		return archive.Lacking(ctx, nil, others...)
	}
	if err != nil {
		return nil, err
	}
	defer into.Close()
	return archive.Lacking(ctx, into, others...)
}

func (a *app) merge(ctx context.Context, others []*archive.Archive) ([]archive.Merged, error) {
	into, err := a.writeArchive(ctx, func(old *archive.Archive) error {
		_, err := archive.Lacking(ctx, old, others...)
		return err
	})
	if err != nil {
		return nil, err
	}
	defer into.Close()
	line := newConsole(a.stderr)
	defer line.clear()
	into.OnLock(a.lockReporter(line))
	var all []archive.Merged
	for _, other := range others {
		merged, err := into.Merge(ctx, other, func(done, total int) {
			line.status("%s: merged %s of %s", other.Path(), format.Integer(done), format.Count(total, "run"))
		})
		if err != nil {
			return nil, err
		}
		all = append(all, merged)
	}
	return all, nil
}

// lockReporter returns a callback that reports when the command waits for a locked archive.
func (a *app) lockReporter(line *console) func(locked bool) {
	return func(locked bool) {
		if locked {
			fmt.Fprintf(line, "archive %s is locked by another program: waiting until it is free\n", a.archivePath)
		}
	}
}

func (a *app) printMerged(all []archive.Merged) error {
	t := report.Table{Columns: []report.Column{
		{Name: "archive"}, {Name: "new runs", Right: true}, {Name: "samples", Right: true}, {Name: "experiments", Right: true},
		{Name: "workloads", Right: true}, {Name: "machines", Right: true}, {Name: "existing runs", Right: true},
	}}
	var notes []string
	for _, m := range all {
		t.Rows = append(t.Rows, []string{
			m.From, format.Integer(m.Runs), format.Integer(m.Samples), format.Integer(m.Experiments),
			format.Integer(m.Workloads), format.Integer(m.Environments), format.Integer(m.Present),
		})
		notes = append(notes, skippedRunNotes(m)...)
	}
	if err := t.Write(a.stdout); err != nil {
		return err
	}
	report.Notes(a.stderr, "!", notes)
	return nil
}

// skippedRunNotes returns notes about the skipped runs, grouped by reason.
func skippedRunNotes(m archive.Merged) []string {
	runs := map[string][]string{}
	var reasons []string
	for _, l := range m.LeftOut {
		if runs[l.Why] == nil {
			reasons = append(reasons, l.Why)
		}
		runs[l.Why] = append(runs[l.Why], fmt.Sprint(l.RunID))
	}
	var notes []string
	for _, why := range reasons {
		of := "run"
		if len(runs[why]) > 1 {
			of = "runs"
		}
		notes = append(notes, fmt.Sprintf("%s, %s %s: %s", m.From, of, strings.Join(runs[why], ", "), why))
	}
	return notes
}

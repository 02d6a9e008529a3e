package archivecmd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// lockReporter returns a callback that reports when the command waits for a locked archive.
func lockReporter(a *cmdenv.App, line *cmdenv.Console) func(locked bool) {
	return func(locked bool) {
		if locked {
			fmt.Fprintf(line, "archive %s is locked by another program: waiting until it is free\n", a.ArchivePath)
		}
	}
}

func mergeCommand(a *cmdenv.App) *cobra.Command {
	var dryRun, asJSON bool
	options := archive.MergeOptions{Shorten: shortenLevels}
	cmd := &cobra.Command{
		Use:   "merge FILE...",
		Short: "Merge the runs of other archives into this one",
		Long: `Copy the runs of each archive FILE into the archive that --archive names, with
their samples, experiments, notes, workloads and machines. Copied runs get new
numbers. The source archives are never modified. To resume an interrupted merge,
run the same command again.

The exit code is 0 only if nothing was left behind, so that a script can then
delete the sources. A finished copy of a run replaces a killed copy.

Experiments that you removed from the target and samples that you pruned are
restored, unless you add --skip-removed.`,
		Example: `  benchctl archive merge release.db new.db --archive all.db --dry-run
  benchctl archive merge release.db new.db --archive all.db`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			others, err := openSources(cmd.Context(), a, args)
			defer func() {
				// Close in reverse: if a file was opened twice, only the first handle knows whether to remove the side files.
				for _, other := range slices.Backward(others) {
					other.Close()
				}
			}()
			if err != nil {
				return err
			}
			var merged []archive.Merged
			if dryRun {
				merged, err = previewMerge(cmd.Context(), a, others, options)
			} else {
				merged, err = merge(cmd.Context(), a, others, options)
			}
			if err != nil {
				printRemoved(a, merged, dryRun) // a resumed merge would not repeat what was already restored
				printMergedNotes(a, merged, dryRun)
				return err
			}
			if asJSON {
				err = jsondoc.Write(a.JSON, merged)
			} else {
				if dryRun {
					fmt.Fprintf(a.Stdout, "dry run: would merge into %s:\n\n", a.ArchivePath)
				}
				err = printMerged(a, merged)
			}
			printRemoved(a, merged, dryRun)
			printMergedNotes(a, merged, dryRun)
			for _, m := range merged {
				tables.WriteNotes(a.Stderr, "!", leftOutNotes(m))
				err = errors.Join(err, m.Err())
			}
			return err
		},
	}
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "report what would be merged, and change nothing")
	cmd.Flags().BoolVar(&options.SkipRemoved, "skip-removed", false, "skip the experiments, samples and notes that were deleted from the target")
	cmdenv.JSONFlag(cmd, &asJSON)
	return cmd
}

// openSources opens all source archives before the destination is modified.
func openSources(ctx context.Context, a *cmdenv.App, paths []string) ([]*archive.Archive, error) {
	into, _ := os.Stat(a.ArchivePath)
	var others []*archive.Archive
	for _, path := range paths {
		info, err := os.Stat(path)
		switch {
		case err != nil:
			return others, cmdenv.Usagef("there is no archive %s: name a file that benchctl has written", path)
		case into != nil && os.SameFile(info, into):
			return others, cmdenv.Usagef("%s is the destination archive: it cannot be merged into itself", path)
		}
		other, err := archive.OpenReadOnly(ctx, path)
		if err != nil {
			return others, usererr.Without(err) // drop the hints, which refer to --archive
		}
		others = append(others, other)
	}
	return others, nil
}

// previewMerge performs a dry run of the merge. The destination need not exist.
func previewMerge(ctx context.Context, a *cmdenv.App, others []*archive.Archive, options archive.MergeOptions) ([]archive.Merged, error) {
	if err := archive.CheckWritable(ctx, a.ArchivePath); err != nil {
		return nil, err
	}
	into, err := a.ReadArchive(ctx)
	if errors.Is(err, archive.ErrMissing) {
		return archive.LackingWith(ctx, nil, options, others...)
	}
	if err != nil {
		return nil, err
	}
	defer into.Close()
	return archive.LackingWith(ctx, into, options, others...)
}

// merge also returns what it has merged before an error.
func merge(ctx context.Context, a *cmdenv.App, others []*archive.Archive, options archive.MergeOptions) ([]archive.Merged, error) {
	into, err := a.WriteArchive(ctx, func(old *archive.Archive) error {
		_, err := archive.Lacking(ctx, old, others...)
		return err
	})
	if err != nil {
		return nil, err
	}
	defer into.Close()
	line := cmdenv.NewConsole(a.Stderr)
	defer line.Clear()
	into.OnLock(lockReporter(a, line))
	var all []archive.Merged
	for _, other := range others {
		merged, err := into.Merge(ctx, other, options, func(done, total int) {
			line.Status("%s: merged %s of %s", other.Path(), format.Integer(done), format.Count(total, "run"))
		})
		all = append(all, merged)
		if err != nil {
			return all, err
		}
	}
	return all, nil
}

// shortenLevels gives accepted levels the lengths that they would have after a removal of the skipped experiments.
func shortenLevels(ctx context.Context, from *archive.Archive, kept []record.Acceptance, skipped []int64) error {
	from.OnDamage(func(archive.Problem) {}) // the merge itself reports corrupt runs
	r := Removal{plan: &archive.Removal{Kept: kept}}
	return r.shortenAcceptances(ctx, from, skipped)
}

func printMerged(a *cmdenv.App, all []archive.Merged) error {
	t := tables.Table{Columns: []tables.Column{
		{Name: "archive"}, {Name: "new runs", Right: true}, {Name: "samples", Right: true}, {Name: "experiments", Right: true},
		{Name: "workloads", Right: true}, {Name: "machines", Right: true}, {Name: "existing runs", Right: true},
	}}
	for _, m := range all {
		t.Rows = append(t.Rows, []string{
			m.From, format.Integer(m.Runs), format.Integer(m.Samples), format.Integer(m.Experiments),
			format.Integer(m.Workloads), format.Integer(m.Environments), format.Integer(m.Present),
		})
	}
	return t.Write(a.Stdout)
}

// printRemoved warns of the experiments and samples that had been deleted from the destination, and of replaced runs.
func printRemoved(a *cmdenv.App, all []archive.Merged, dryRun bool) {
	restored, skipped := "restored", "skipped"
	replaced := "replaced"
	if dryRun {
		restored, skipped = "would restore", "would skip"
		replaced = "would replace"
	}
	var notes []string
	for _, m := range all {
		for _, e := range m.Restored {
			note := removedNote(m.From, e, restored)
			if e.RestoredAs != 0 {
				note += fmt.Sprintf(", now in experiment %d", e.RestoredAs)
			}
			notes = append(notes, note)
		}
		for _, e := range m.Skipped {
			notes = append(notes, removedNote(m.From, e, skipped))
		}
		if len(m.PossiblyRestored) > 0 {
			notes = append(notes, possiblyRestoredNote(m))
		}
		const pruned = " the samples that you had pruned"
		notes = append(notes, noteOnRuns(m.From, m.RestoredSamples, restored+pruned)...)
		notes = append(notes, noteOnRuns(m.From, m.SkippedSamples, skipped+pruned)...)
		notes = append(notes, noteOnRuns(m.From, m.Replaced, replaced+" a less complete copy")...)
	}
	if slices.ContainsFunc(all, func(m archive.Merged) bool { return len(m.Restored)+len(m.RestoredSamples) > 0 }) {
		notes = append(notes, "to keep removed experiments and pruned samples out of the archive, merge with --skip-removed")
	}
	tables.WriteNotes(a.Stderr, "!", notes)
}

func removedNote(from string, e archive.RemovedExperiment, action string) string {
	what := format.Count(e.Runs, "run")
	if e.Runs == 0 {
		what = "an empty experiment"
	}
	return fmt.Sprintf("%s, experiment %d: %s %s that you had removed on %s", from, e.Experiment, action, what, e.RemovedAt.Format(time.DateOnly))
}

func possiblyRestoredNote(m archive.Merged) string {
	return fmt.Sprintf("%s, %s: the new runs may be ones that you removed with benchctl 0.11.0, whose removals a merge cannot recognize",
		m.From, listNumbers("experiment", m.PossiblyRestored))
}

// leftOutNotes returns notes about everything that a merge left behind, with the runs grouped by reason.
func leftOutNotes(m archive.Merged) []string {
	runs := map[string][]int64{}
	var reasons, notes []string
	for _, l := range m.LeftOut {
		if l.Skippable {
			l.Why += "; to skip that, add --skip-removed"
		}
		if l.RunID == 0 {
			notes = append(notes, m.From+": "+l.Why)
			continue
		}
		if runs[l.Why] == nil {
			reasons = append(reasons, l.Why)
		}
		runs[l.Why] = append(runs[l.Why], l.RunID)
	}
	for _, why := range reasons {
		notes = append(notes, noteOnRuns(m.From, runs[why], why)...)
	}
	return notes
}

// noteOnRuns returns a note on some runs of a source, unless there are none.
func noteOnRuns(from string, runs []int64, text string) []string {
	if len(runs) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("%s, %s: %s", from, nameNumbers("run", runs), text)}
}

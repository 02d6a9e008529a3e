package archivecmd

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

func warnOfUnusedSpace(a *cmdenv.App, p archive.Pruned) {
	if p.Unused > 0 {
		note := format.Size(p.Unused) + " could not be freed because a run is in progress: " +
			"later runs will reuse the space, or the next prune or removal frees it"
		tables.WriteNotes(a.Stderr, "!", []string{note})
	}
}

func pruneCommand(a *cmdenv.App) *cobra.Command {
	var olderThan string
	var yes, dryRun, asJSON bool
	cmd := &cobra.Command{
		Use:   "prune [SELECT]",
		Short: "Delete the raw samples of runs to save space, and keep their results",
		Long: `Delete the samples and profiles of the selected finished runs, and return the
disk space to the filesystem. Summaries, histograms, per-second results and the
evidence for verdicts are kept, so no verdict changes. On a pruned sizing
experiment, a new percentile target can have at most three significant digits.

SELECT is a selection, as in ` + "`benchctl runs`" + `. Without SELECT, --older-than
selects the runs.`,
		Example: `  benchctl archive prune --older-than 90d --dry-run
  benchctl archive prune workload:create-set-delete --older-than 90d`,
		Args:        cobra.ArbitraryArgs,
		Annotations: map[string]string{cmdenv.Selects: "yes"},
		RunE: func(cmd *cobra.Command, args []string) error {
			before := time.Now()
			if olderThan != "" {
				age, err := selection.ParseAge(olderThan)
				if err != nil {
					return cmdenv.Usagef("invalid --older-than %q: %w", olderThan, err)
				}
				before = before.Add(-age)
			} else if strings.TrimSpace(strings.Join(args, "")) == "" { // as from a variable that is not set
				return cmdenv.Usagef("choose the runs to prune with SELECT, --older-than or both")
			}
			from, err := a.ReadArchive(cmd.Context()) // open read-only, because opening for writing would create a missing archive
			if err != nil {
				return err
			}
			defer from.Close()
			pruned, err := prunable(cmd.Context(), a, from, args, before)
			if err != nil {
				return err
			}
			if !dryRun && !yes && len(pruned.Runs) > 0 && canAsk(cmd.InOrStdin()) {
				err = confirmPrune(cmd.Context(), a, cmd.InOrStdin(), pruned)
				if err != nil {
					return err
				}
			}
			if !dryRun {
				if pruned, err = prune(cmd.Context(), a, pruned); err != nil {
					return err
				}
			}
			if asJSON {
				return jsondoc.Write(a.JSON, pruned)
			}
			printPruned(a, pruned, dryRun)
			return nil
		},
	}
	cmd.Flags().StringVar(&olderThan, "older-than", "",
		"prune only runs that started more than `AGE` ago, in hours, days or weeks, such as 36h, 90d or 26w (six months)")
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask at a terminal")
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "report how much would be deleted, and change nothing")
	cmdenv.JSONFlag(cmd, &asJSON)
	return cmd
}

func prunable(ctx context.Context, a *cmdenv.App, from *archive.Archive, words []string, before time.Time) (archive.Pruned, error) {
	expression, err := cmdenv.Selected(ctx, from, words)
	if err != nil {
		return archive.Pruned{}, err
	}
	ids, missing, err := reader.Find(ctx, from, expression)
	if err != nil {
		return archive.Pruned{}, a.ExplainNoRuns(ctx, from, err)
	}
	negated := moreslices.Filter(missing, func(m selection.Missing) bool {
		term, err := selection.Parse(m.Text)
		return expression.Excludes(m) && (err != nil || !namesException(term))
	})
	err = cmdenv.RejectUnmatched(ctx, from, expression, negated, func(condition *selection.Expression) (bool, error) {
		if namesException(condition) {
			return true, nil
		}
		return matchesAnyRun(ctx, from)(condition)
	})
	if err != nil {
		return archive.Pruned{}, err
	}
	a.WarnOfUnmatched(ctx, from, missing)
	return from.Prunable(ctx, before, ids...)
}

// namesException reports whether a condition describes how a run may end or where it may come from, as state:failed
// does. That is no typo, although an ordinary archive has no such run.
func namesException(condition *selection.Expression) bool {
	exceptions := map[string][]string{
		"state":              selection.ValuesOfKey("state"),
		"invalid":            selection.ValuesOfKey("invalid"),
		selection.InvalidRun: {"true"},
		selection.Lost:       {"1"},
		selection.Origin:     selection.ValuesOfKey(selection.Origin),
	}
	keys := condition.Keys()
	if slices.Equal(slices.Sorted(slices.Values(keys)), []string{selection.InvalidRun, "state"}) { // as in state:failed,invalid
		return true
	}
	return len(keys) == 1 && slices.ContainsFunc(exceptions[keys[0]], func(value string) bool { return condition.Match([]string{value}) })
}

func confirmPrune(ctx context.Context, a *cmdenv.App, in io.Reader, p archive.Pruned) error {
	err := archive.CheckWritable(ctx, a.ArchivePath)
	if err != nil {
		return err
	}
	fmt.Fprintf(a.Stderr, "This drops %s (%s).\n", describePruned(p), nameNumbers("run", p.Runs))
	return confirm(ctx, a, in, fmt.Sprintf("Drop them from %s for good?", a.ArchivePath), "nothing was dropped")
}

func prune(ctx context.Context, a *cmdenv.App, what archive.Pruned) (archive.Pruned, error) {
	into, err := a.WriteArchive(ctx, nil)
	if err != nil {
		return what, err
	}
	defer into.Close()
	line := cmdenv.NewConsole(a.Stderr)
	defer line.Clear()
	into.OnLock(lockReporter(a, line))
	return into.Prune(ctx, what, func(doing string, done, total int) {
		line.Status("%s: %s of %s", doing, format.Integer(done), format.Integer(total))
	})
}

func describePruned(p archive.Pruned) string {
	what := fmt.Sprintf("the samples of %s: %s in %s", format.Count(len(p.Runs), "run"), format.Integer(p.Samples), format.Size(p.Bytes))
	if p.ProfileBytes > 0 {
		what += ", and " + format.Size(p.ProfileBytes) + " of profiles"
	}
	return what
}

func printPruned(a *cmdenv.App, p archive.Pruned, dryRun bool) {
	what := describePruned(p)
	switch {
	case len(p.Runs) == 0:
		fmt.Fprintln(a.Stdout, "there are no samples to drop")
	case dryRun:
		fmt.Fprintln(a.Stdout, "would drop", what)
	default:
		fmt.Fprintln(a.Stdout, "dropped", what)
	}
	if p.Freed > 0 {
		fmt.Fprintf(a.Stdout, "%s is smaller by %s\n", a.ArchivePath, format.Size(p.Freed))
	}
	warnOfUnusedSpace(a, p)
}

package archivecmd

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/analysis/results/derivedtables"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/archive/published"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/workloads"
)

// readable checks that the run list and the summaries can be read. The check reports any
// corrupt runs, and prevents an unreadable archive from replacing a good backup.
func readable(ctx context.Context, from *archive.Archive) error {
	if _, err := from.Lines(ctx); err != nil {
		return err
	}
	_, err := from.Figures(ctx, true)
	return err
}

func backupCommand(a *cmdenv.App) *cobra.Command {
	var replace bool
	cmd := &cobra.Command{
		Use:   "backup FILE [SELECT]",
		Short: "Copy the archive, or some of its experiments",
		Long: `Write a consistent snapshot of the archive to FILE without blocking runs in
progress. FILE appears only once the whole copy is on disk. A run in progress is
marked as interrupted in the copy and keeps the samples recorded so far.

With SELECT, FILE holds only those whole experiments, which must have ended.

Corrupt runs are copied unchanged. A full backup warns only of corruption that
prevents a run from being listed; ` + "`benchctl archive verify`" + ` checks the rest.`,
		Example: `  benchctl archive backup backup.db
  benchctl archive backup --replace backup.db experiment:3`,
		Args:        cobra.MinimumNArgs(1),
		Annotations: map[string]string{cmdenv.Selects: "yes"},
		RunE: func(cmd *cobra.Command, args []string) error {
			if isTerm(args[0]) {
				return cmdenv.Usagef("%s looks like SELECT: name the backup file first, or write ./%[1]s", args[0])
			}
			from, err := a.OpenQuietly(cmd.Context())
			if err != nil {
				return err
			}
			defer from.Close()
			a.WarnOfLostLog(from)
			var choice experimentChoice
			if len(args) > 1 {
				choice, err = wholeExperiments(cmd.Context(), a, from, args[1:], strictDates)
				if err != nil {
					return err
				}
			}
			from.OnDamage(func(p archive.Problem) {
				a.PrintWarning(fmt.Sprintf("run %d of %s is corrupt, and so is any copy in the backup (%s); "+
					"run `benchctl archive verify` for details", p.RunID, a.ArchivePath, p.Text))
			})
			if err := readable(cmd.Context(), from); err != nil {
				return fmt.Errorf("nothing was copied: %w", err)
			}
			inherited, err := from.InheritedWorkloads(cmd.Context(), choice.whole)
			if err != nil {
				return fmt.Errorf("nothing was copied: %w", err)
			}
			line := cmdenv.NewConsole(a.Stderr)
			contents := ""
			if len(args) > 1 {
				contents = ", with " + format.Count(len(choice.whole), "experiment")
				line.Status("writing %s", args[0])
				err = from.BackupExperiments(cmd.Context(), args[0], replace, choice.whole, func(into *archive.Archive) error {
					line.Clear()
					return completeBackup(cmd.Context(), a, into)
				})
			} else {
				err = from.Backup(cmd.Context(), args[0], replace, func(done, total int) {
					line.Status("copied %s", format.Share(float64(done)/float64(max(total, 1))))
				})
			}
			line.Clear()
			if err != nil {
				return err
			}
			info, err := os.Stat(args[0])
			if err != nil {
				return err
			}
			warnOfInheritedText(a, args[0], inherited)
			fmt.Fprintf(a.Stderr, "wrote %s, %s%s\n", args[0], format.Size(info.Size()), contents)
			return nil
		},
	}
	cmd.Flags().BoolVar(&replace, "replace", false, "overwrite FILE if it exists")
	return cmd
}

// warnOfInheritedText warns of the user's own text among workloads that another experiment may have archived.
func warnOfInheritedText(a *cmdenv.App, file string, inherited []record.Workload) {
	for _, w := range inherited {
		if isUsersWorkload(w) && hasProse(w) {
			a.PrintWarning(fmt.Sprintf("the summary and comments of workload %s@%d may come from an omitted or removed experiment; "+
				"before you pass the backup on, read them with `benchctl sql --archive %s --format csv 'select source from workloads'`",
				w.Name, w.Version, escape.Shell(file)))
		}
	}
}

// isUsersWorkload compares texts, because a commented copy of a shipped workload has the same hash.
func isUsersWorkload(w record.Workload) bool {
	isPlaceholder := w.Version == 0 // of an import
	isPublished := slices.ContainsFunc(published.Sets, func(set published.Set) bool { return set.Definition == w.Source })
	if isPlaceholder || isPublished {
		return false
	}
	shipped, err := workloads.Find(fmt.Sprintf("%s@%d", w.Name, w.Version))
	return err != nil || string(shipped.Text()) != w.Source
}

// hasProse reports whether a workload may have comments or descriptions, which its hash does not cover.
func hasProse(w record.Workload) bool {
	d, err := workload.ParseArchived(w.Name, w.Source, w.SHA256)
	if err != nil || strings.Contains(w.Source, "#") {
		return true
	}
	hasHelp := slices.ContainsFunc(d.Params, func(p workload.Param) bool { return p.Help != "" })
	return hasHelp || d.Summary != "" || d.Description != "" || d.Source != ""
}

// completeBackup derives the tables of a partial backup. It also verifies the runs, because their originals
// may be removed next.
func completeBackup(ctx context.Context, a *cmdenv.App, backup *archive.Archive) error {
	found, err := backup.Verify(ctx, nil)
	if err != nil {
		return err
	}
	if len(found.Problems) > 0 {
		a.PrintWarning(fmt.Sprintf("the backup has corrupt runs, which a merge would skip (%s); "+
			"run `benchctl archive verify` for details", found.Problems[0]))
	}
	return derivedtables.Rebuild(ctx, backup, a.PrintWarning)
}

package archivecmd

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload"
)

func printVerification(a *cmdenv.App, found archive.Verification) {
	for _, problem := range found.Problems {
		fmt.Fprintln(a.Stdout, problem)
	}
	if len(found.Problems) == 0 {
		fmt.Fprintf(a.Stdout, "%s is intact: %s, %s, %s\n", a.ArchivePath,
			format.Count(int(found.Runs), "run"), format.Count(int(found.Chunks), "chunk"), format.Count(int(found.Samples), "sample"))
	}
	tables.WriteNotes(a.Stdout, "·", found.Notes)
}

func verifyCommand(a *cmdenv.App) *cobra.Command {
	var asJSON, repair bool
	cmd := &cobra.Command{
		Use:   "verify",
		Short: "Check the archive for corruption and modifications",
		Long: `Check the archive's SQLite pages, its foreign keys and all its samples. Also
check that all results follow from the samples, that no run was modified after
it ended, and that the latest database transactions were not lost. Accepted
changes and the tables leads and sizings have no checksum, and are not checked.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			line := cmdenv.NewConsole(a.Stderr)
			defer line.Clear()
			progress := func(done, total int64) {
				line.Status("checked %s of %s chunks", format.Integer(done), format.Integer(total))
			}
			found, err := verified(cmd.Context(), a, progress)
			line.Clear()
			damaged := found.Err(a.ArchivePath)
			if errors.Is(err, archive.ErrStaleLog) {
				damaged = err
				found = archive.Verification{Notes: []string{}, Problems: []archive.Problem{{Text: archive.ErrStaleLog.Error()}}}
			} else if err != nil {
				return err
			}
			var repaired *archive.Repaired
			if repair && damaged != nil {
				done, err := archive.Repair(cmd.Context(), a.ArchivePath, progress)
				line.Clear()
				if err != nil {
					if !asJSON {
						printVerification(a, found)
					}
					return err
				}
				repaired, damaged = &done, nil
				a.ReportUpgrade(done.From)
				deriveAfterRepair(cmd.Context(), a)
			}
			if asJSON {
				return errors.Join(jsondoc.Write(a.JSON, struct {
					archive.Verification
					Repaired *archive.Repaired `json:"repaired,omitempty"`
				}{found, repaired}), damaged)
			}
			printVerification(a, found)
			if repaired != nil {
				printRepaired(a, *repaired)
			}
			return damaged
		},
	}
	cmd.Flags().BoolVar(&repair, "repair", false, "remove corrupt runs, and keep the original archive with the suffix .damaged")
	cmdenv.JSONFlag(cmd, &asJSON)
	return cmd
}

// deriveAfterRepair fills the tables leads and sizings, which a repair does not copy.
func deriveAfterRepair(ctx context.Context, a *cmdenv.App) {
	into, err := a.WriteArchive(ctx, nil)
	if err != nil {
		a.PrintWarning("the SQL tables leads and sizings are empty: " + err.Error())
		return
	}
	into.Close() // which fills them
}

func verified(ctx context.Context, a *cmdenv.App, progress func(done, total int64)) (archive.Verification, error) {
	from, err := a.OpenQuietly(ctx)
	if err != nil {
		return archive.Verification{}, err
	}
	defer from.Close()
	found, err := from.Verify(ctx, progress)
	if err != nil {
		return found, err
	}
	found.Problems = append([]archive.Problem{}, found.Problems...) // never nil, so that JSON shows empty lists
	found.Notes = append([]string{}, found.Notes...)
	loads, err := from.Workloads(ctx)
	if err != nil {
		return found, nil // Verify has already reported this
	}
	for _, w := range loads {
		if w.Version == 0 {
			continue // imported from another tool, so there is no definition
		}
		// Runs execute the canonical definition, but users read the source text, so the
		// definition and the text must match.
		if d, err := workload.ParseArchived(w.Name, w.Source, w.SHA256); err != nil || d.SHA256() != w.SHA256 {
			found.Notes = append(found.Notes, fmt.Sprintf("the source of workload %s@%d does not match the definition that was executed", w.Name, w.Version))
		}
	}
	return found, nil
}

func printRepaired(a *cmdenv.App, done archive.Repaired) {
	fmt.Fprintf(a.Stdout, "%s was repaired and now has %s; the original is kept as %s\n", a.ArchivePath, format.Count(int(done.Runs), "run"), done.Kept)
	if len(done.SetAside) > 0 {
		fmt.Fprintf(a.Stdout, "removed, and kept only in the original: %s\n", listNumbers("run", done.SetAside))
	}
	if len(done.Warned) > 0 {
		fmt.Fprintf(a.Stdout, "changed and marked with a warning: %s\n", listNumbers("run", done.Warned))
	}
}

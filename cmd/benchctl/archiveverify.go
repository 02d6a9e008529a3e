package main

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/workload"
)

func (a *app) verifyCommand() *cobra.Command {
	var asJSON, repair bool
	cmd := &cobra.Command{
		Use:   "verify",
		Short: "Check the archive for corruption and modifications",
		Long: `Check the archive's SQLite pages, its foreign keys and all its samples. Also
check that all results follow from the samples, that no run was modified after
it ended, and that the latest database transactions were not lost. The command
lists all corrupt data. Anything that it does not list is intact, except that
it cannot check the acceptances of history accept, which have no checksum, nor
the tables leads and sizings, which archive upgrade rebuilds.

--repair removes the corrupt runs from the archive. It keeps the original under
the archive's name plus .damaged, such as benchctl.db.damaged.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			line := newConsole(a.stderr)
			defer line.clear()
			progress := func(done, total int64) {
				line.status("checked %s of %s chunks", format.Integer(done), format.Integer(total))
			}
			found, err := a.verified(cmd.Context(), progress)
			line.clear()
			if err != nil {
				return err
			}
			var repaired *archive.Repaired
			damaged := found.Err(a.archivePath)
			if repair && damaged != nil {
				done, err := archive.Repair(cmd.Context(), a.archivePath, progress)
				line.clear()
				if err != nil {
					if !asJSON {
						a.printVerification(found)
					}
					return err
				}
				repaired, damaged = &done, nil
				a.reportUpgrade(done.From)
				a.deriveAfterRepair(cmd.Context())
			}
			if asJSON {
				return errors.Join(report.WriteJSON(a.json, struct {
					archive.Verification
					Repaired *archive.Repaired `json:"repaired,omitempty"`
				}{found, repaired}), damaged)
			}
			a.printVerification(found)
			if repaired != nil {
				a.printRepaired(*repaired)
			}
			return damaged
		},
	}
	cmd.Flags().BoolVar(&repair, "repair", false, "remove corrupt runs, and keep the original archive with the suffix .damaged")
	jsonFlag(cmd, &asJSON)
	return cmd
}

// deriveAfterRepair fills the tables leads and sizings, which a repair does not copy.
func (a *app) deriveAfterRepair(ctx context.Context) {
	into, err := a.writeArchive(ctx, nil)
	if err != nil {
		a.printWarning("the SQL tables leads and sizings are empty: " + err.Error())
		return
	}
	into.Close() // which fills them
}

func (a *app) verified(ctx context.Context, progress func(done, total int64)) (archive.Verification, error) {
	from, err := a.openQuietly(ctx)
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

func (a *app) printVerification(found archive.Verification) {
	for _, problem := range found.Problems {
		fmt.Fprintln(a.stdout, problem)
	}
	if len(found.Problems) == 0 {
		fmt.Fprintf(a.stdout, "%s is intact: %s, %s, %s\n", a.archivePath,
			format.Count(int(found.Runs), "run"), format.Count(int(found.Chunks), "chunk"), format.Count(int(found.Samples), "sample"))
	}
	report.Notes(a.stdout, "·", found.Notes)
}

func (a *app) printRepaired(done archive.Repaired) {
	fmt.Fprintf(a.stdout, "%s was repaired and now has %s; the original is kept as %s\n", a.archivePath, format.Count(int(done.Runs), "run"), done.Kept)
	if len(done.SetAside) > 0 {
		fmt.Fprintf(a.stdout, "removed, and kept only in the original: %s\n", runNumbers(done.SetAside))
	}
	if len(done.Warned) > 0 {
		fmt.Fprintf(a.stdout, "changed and marked with a warning: %s\n", runNumbers(done.Warned))
	}
}

// runNumbers formats a list of run ids.
func runNumbers(ids []int64) string {
	word := "runs "
	if len(ids) == 1 {
		word = "run "
	}
	return word + strings.Trim(strings.ReplaceAll(fmt.Sprint(ids), " ", ", "), "[]")
}

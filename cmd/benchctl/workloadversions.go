package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/commands/catalog"
	"github.com/benchctl/benchctl/internal/values/workloaddiff"
)

// archivedWorkloads returns the workloads of the archive. A missing archive has none.
func (a *app) archivedWorkloads(ctx context.Context) *catalog.Archived {
	return catalog.NewArchived(a.archivePath, func() ([]record.Workload, error) {
		from, err := a.openQuietly(ctx)
		if errors.Is(err, archive.ErrMissing) {
			return nil, nil
		}
		if err != nil {
			return nil, err
		}
		defer from.Close()
		return from.Workloads(ctx)
	})
}

// noteOrigins says which workloads are from the archive, and which differ from their namesakes in it.
func (a *app) noteOrigins(archived *catalog.Archived, used []experiment.Workload) {
	var noted []string
	for _, w := range used {
		d := w.Definition
		if slices.Contains(noted, d.SHA256()) {
			continue
		}
		noted = append(noted, d.SHA256())
		if origin := archived.Origin(d); origin != "" {
			report.Notes(a.stderr, "·", []string{origin})
		}
		report.Notes(a.stderr, "!", archived.Conflicts(d))
	}
}

// findWorkloads returns the definitions that a command shows, and prints their origins.
func (a *app) findWorkloads(ctx context.Context, refs ...string) (found []*workload.Definition, _ error) {
	archived := a.archivedWorkloads(ctx)
	var used []experiment.Workload
	for _, ref := range refs {
		d, err := catalog.Catalog{Archived: archived}.FindWorkload(ref)
		if err != nil {
			return nil, err
		}
		found = append(found, d)
		used = append(used, experiment.Workload{Definition: d})
	}
	a.noteOrigins(archived, used)
	if err := archived.Err(); err != nil {
		a.printWarning(fmt.Sprintf("the archived workloads were not compared: %v", err))
	}
	return found, nil
}

func (a *app) workloadDiffCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "diff OLD NEW",
		Short: "List the fields in which two workloads differ",
		Long: `List the fields in which the loads of two workloads differ. OLD and NEW are
files, or WORKLOAD@VERSION of a shipped or archived workload. A dash means that
the field is not set.`,
		Example: "  benchctl workload diff kubernetes@1 kubernetes@2",
		Args:    cobra.ExactArgs(2),
		RunE:    func(cmd *cobra.Command, args []string) error { return a.diffWorkloads(cmd.Context(), args, asJSON) },
	}
	jsonFlag(cmd, &asJSON)
	return cmd
}

// diffDocument is the JSON form of the differences between two workloads.
type diffDocument struct {
	Old     workloadDocument      `json:"old"`
	New     workloadDocument      `json:"new"`
	Changes []workloaddiff.Change `json:"changes"`
}

func (a *app) diffWorkloads(ctx context.Context, refs []string, asJSON bool) error {
	found, err := a.findWorkloads(ctx, refs...)
	if err != nil {
		return err
	}
	before, after := found[0], found[1]
	changes := workloaddiff.Between(before, after)
	if asJSON {
		return report.WriteJSON(a.json, diffDocument{documentOf(before), documentOf(after), changes})
	}
	names := []string{before.Ref(), after.Ref()}
	if names[0] == names[1] {
		names = refs
	}
	if len(changes) == 0 {
		fmt.Fprintf(a.stdout, "%s and %s have the same load\n", names[0], names[1])
		return nil
	}
	t := report.Table{Columns: []report.Column{{Name: "field"}, {Name: names[0]}, {Name: names[1]}}}
	for _, c := range changes {
		t.Rows = append(t.Rows, []string{c.Field, cmp.Or(c.Old, "-"), cmp.Or(c.New, "-")})
	}
	return t.Write(a.stdout)
}

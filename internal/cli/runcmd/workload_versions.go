package runcmd

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/app/catalog"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload"
)

// archivedWorkloads returns the workloads of the archive. A missing archive has none.
func archivedWorkloads(ctx context.Context, a *cmdenv.App) *catalog.Archived {
	return catalog.NewArchived(a.ArchivePath, func() ([]record.Workload, error) {
		from, err := a.OpenQuietly(ctx)
		if errors.Is(err, archive.ErrMissing) {
			return nil, nil
		}
		if err != nil {
			return nil, err
		}
		defer from.Close()
		return from.WorkloadsAsRun(ctx)
	})
}

// noteOrigins says which workloads are from the archive, and which differ from their namesakes in it.
func noteOrigins(a *cmdenv.App, archived *catalog.Archived, used []experiment.Workload) {
	var noted []string
	for _, w := range used {
		d := w.Definition
		if slices.Contains(noted, d.SHA256()) {
			continue
		}
		noted = append(noted, d.SHA256())
		if origin := archived.Origin(d); origin != "" {
			tables.WriteNotes(a.Stderr, "·", []string{origin})
		}
		tables.WriteNotes(a.Stderr, "!", archived.Conflicts(d))
	}
}

// findWorkloads returns the definitions that a command shows, and prints their origins.
func findWorkloads(ctx context.Context, a *cmdenv.App, refs ...string) (found []*workload.Definition, _ error) {
	archived := archivedWorkloads(ctx, a)
	var used []experiment.Workload
	for _, ref := range refs {
		d, err := catalog.Catalog{Archived: archived}.FindWorkload(ref)
		if err != nil {
			return nil, err
		}
		found = append(found, d)
		used = append(used, experiment.Workload{Definition: d})
	}
	noteOrigins(a, archived, used)
	if err := archived.Err(); err != nil {
		a.PrintWarning(fmt.Sprintf("the archived workloads were not compared: %v", err))
	}
	return found, nil
}

package main

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/commands/catalog"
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

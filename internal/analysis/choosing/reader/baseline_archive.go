package reader

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/archive/imported"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// AgainstArchive applies an expression to two archives, and compares the runs selected in `from`
// with the runs selected in `baseline`. It also compares the metrics named in the criteria.
func AgainstArchive(ctx context.Context, criteria difference.Criteria, baseline, from comparison.Archived,
	e *selection.Expression,
) ([]*difference.Differences, *comparison.Comparison, error) {
	var both [2]comparison.Measured
	var missing []selection.Missing
	for i, archive := range []comparison.Archived{baseline, from} {
		ids, lacking, err := Find(ctx, archive, cmp.Or(archive.Selection, e))
		if err == nil {
			both[i].Latency = true
			err = read(ctx, &both[i], archive.Source, criteria.Needs(), ids) // unwrap: Archived does not implement LenientSource
		}
		for n := range both[i].Corrupt {
			both[i].Corrupt[n].Archive = archive.Name
		}
		if none, ok := errors.AsType[*NoRuns](err); ok {
			none.In = archive.Name
			return nil, nil, none
		}
		if err != nil {
			return nil, nil, fmt.Errorf("%s: %w", archive.Name, err)
		}
		if i == 1 {
			missing = lacking
		}
	}
	err := gate.ReadEarlierUse(ctx, &both[1], baseline.Source)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", baseline.Name, err)
	}
	of := both[1]
	of.AddBaseline(both[0])
	err = of.ReadImpliedOptions(ctx, from.Source, baseline.Source)
	if err != nil {
		return nil, nil, err
	}
	err = restoreNones(ctx, &of, comparison.PlanSources{from.Source, baseline.Source})
	if err != nil {
		return nil, nil, err
	}
	of.Latency, of.Lost = true, slices.Contains(e.Keys(), selection.Lost)
	of.Gated = criteria.Needs().Gated
	of.Requested.Pooled = of.Gated
	if e.OfOperations() {
		keep := []func(*comparison.Row) bool{rowsOf(cmp.Or(baseline.Selection, e)), rowsOf(cmp.Or(from.Selection, e))}
		of.Keep = func(r *comparison.Row) bool { return keep[difference.ArchiveSideOf(r.RunID)](r) }
	}
	c, err := compare(&of, difference.SideNeeds)
	if err != nil {
		return nil, nil, err
	}
	c.Selection, c.Missing = e.String(), missing
	if of.Gated {
		c = forGateAgainst(c)
	}
	all, err := difference.Between(c, baseline.Name, from.Name, builds(c), difference.ArchiveSideOf)
	return all, c, err
}

// restoreNones applies [imported.FindNones] to the runs of two archives together. Each archive does that only for its own runs.
func restoreNones(ctx context.Context, m *comparison.Measured, from comparison.PlanSources) error {
	var runs []imported.NoneRun
	imports := map[int64]imported.NoneImport{} // by experiment
	for i := range m.Runs {
		r := &m.Runs[i]
		if r.Origin == nil {
			continue
		}
		if _, known := imports[r.Experiment]; !known {
			found, err := from.Experiments(ctx, r.Experiment)
			if err != nil {
				return err
			}
			imports[r.Experiment] = imported.NoneImport{}
			for _, e := range found {
				imports[r.Experiment] = imported.NoneImport{Keys: nextcommand.NamedSettings(e.Command), At: e.CreatedAt}
			}
		}
		runs = append(runs, imported.NoneRunOf(r, imports[r.Experiment]))
	}
	imported.FindNones(runs).Restore(m.Runs)
	return nil
}

// keepStoredValues undoes the restoring of "none" for the keys of selections, which go by the stored values.
func keepStoredValues(ctx context.Context, m *comparison.Measured, from comparison.Source, keys []string) error {
	for _, key := range keys {
		isSetting := strings.HasPrefix(key, selection.ParamPrefix) || strings.HasPrefix(key, selection.LabelPrefix)
		hasNone := func(r record.Run) bool { return r.Origin != nil && imported.IsNone(imported.NoneValue(&r, key)) }
		if !isSetting || !slices.ContainsFunc(m.Runs, hasNone) {
			continue
		}
		isEmpty := map[int64]bool{}
		err := from.Values(ctx, []string{key}, func(run int64, values []string) { isEmpty[run] = values[0] == "" })
		if err != nil {
			return err
		}
		imported.UndoNones(m.Runs, key, isEmpty)
	}
	return nil
}

// forGateAgainst is [difference.ForGate] for two archives.
func forGateAgainst(c *comparison.Comparison) *comparison.Comparison {
	originals := originalsOf(c)
	copied := copiedRuns(c, originals)
	c = difference.ForGate(c, nil, func(run int64) int {
		if copied[run] && difference.ArchiveSideOf(run) > 0 {
			return 2 // a third side, so that the copy adds no repeats to a newer result
		}
		return difference.ArchiveSideOf(run)
	})
	for _, w := range slices.Concat(c.Workloads, c.Unreconciled) {
		w.Source = nil // a summary cannot name the experiments of two archives
		for _, r := range w.Runs {
			r.Copied = copied[r.ID]
			r.InBaseline = originals[r.ID] != 0
		}
	}
	return c
}

// builds returns the labels that are constant within each archive, such as a build ID. These are
// expected to differ between the archives.
func builds(c *comparison.Comparison) []string {
	var both [2][]*comparison.ComparedRun
	for _, w := range c.Workloads {
		for _, r := range w.Runs {
			both[difference.ArchiveSideOf(r.ID)] = append(both[difference.ArchiveSideOf(r.ID)], r)
		}
	}
	return moreslices.Filter(selection.KeysOf(slices.Concat(both[:]...)), func(key string) bool {
		return strings.HasPrefix(key, selection.LabelPrefix) && !selection.Varies(both[0], key) && !selection.Varies(both[1], key)
	})
}

// originalsOf returns the ID in the baseline's archive of each run that the candidate shares with it.
func originalsOf(c *comparison.Comparison) map[int64]int64 {
	baseline := map[string]*comparison.ComparedRun{}
	for _, r := range c.SelectedRuns {
		if difference.ArchiveSideOf(r.ID) == 0 && r.UID != "" {
			baseline[r.UID] = r
		}
	}
	originals := map[int64]int64{}
	for _, r := range c.SelectedRuns {
		original := baseline[r.UID]
		// Imported rows without a time can be equal by chance.
		if difference.ArchiveSideOf(r.ID) > 0 && original != nil && original.StartedAt.Equal(r.StartedAt) {
			originals[r.ID] = original.ID
		}
	}
	return originals
}

// copiedRuns returns both IDs of each run that two archives share, if the candidate has measured one of
// the baseline's benchmarks since. Such a run is no evidence for the newer build.
func copiedRuns(c *comparison.Comparison, originals map[int64]int64) map[int64]bool {
	workloads := map[string]bool{}
	for _, r := range c.SelectedRuns {
		if difference.ArchiveSideOf(r.ID) == 0 && r.UID != "" {
			workloads[r.Workload] = true
		}
	}
	var shared, own []*comparison.ComparedRun
	for _, r := range c.SelectedRuns {
		switch {
		case difference.ArchiveSideOf(r.ID) == 0:
		case originals[r.ID] != 0:
			shared = append(shared, r)
		case workloads[r.Workload]:
			own = append(own, r)
		}
	}
	if len(own) == 0 {
		return nil
	}
	ends := difference.EndsOfExperiments(slices.Concat(shared, own))
	order := func(a, b *comparison.ComparedRun) int { return difference.OlderFirst(ends, a, b) }
	newest := slices.MaxFunc(own, order)
	repeated := map[*comparison.ComparedRun]bool{}
	for _, r := range own {
		repeated[r.Configured()] = true
	}
	copied := map[int64]bool{}
	for _, r := range shared {
		if age := order(r, newest); age < 0 || age == 0 && repeated[r.Configured()] {
			copied[r.ID] = true
			copied[originals[r.ID]] = true
		}
	}
	return copied
}

package condition

import (
	"context"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/text/format"
)

// sourcesOf returns the sources of the runs that were published, and of the other imported runs.
func sourcesOf(runs []*comparison.ComparedRun) (published, imported []string) {
	for _, r := range runs {
		switch {
		case r.Origin == nil:
		case r.Origin.Kind == record.Published:
			published = append(published, r.Origin.Source)
		default:
			imported = append(imported, r.Origin.Source)
		}
	}
	slices.Sort(published)
	slices.Sort(imported)
	return slices.Compact(published), slices.Compact(imported)
}

// HasImports reports whether benchctl did not measure some of the runs, so that no sentence may describe their method.
func HasImports(runs []*comparison.ComparedRun) bool {
	return slices.ContainsFunc(runs, func(r *comparison.ComparedRun) bool { return r.Origin != nil })
}

// OfOneImport reports whether all runs were imported together. The order in which they were measured is then unknown.
func OfOneImport(runs []*comparison.ComparedRun) bool {
	return !slices.ContainsFunc(runs, func(r *comparison.ComparedRun) bool { return r.Origin == nil || r.Experiment != runs[0].Experiment })
}

// originFacts names every publication, and the imported files if they are few.
func originFacts(runs []*comparison.ComparedRun) (s Statement) {
	published, imported := sourcesOf(runs)
	for _, source := range published {
		s = append(s, Fact{Kind: Origin, Text: "published in " + source})
	}
	if imported != nil {
		s = append(s, Fact{Kind: Origin, Text: "imported from " + alternatives(imported, "sources")})
	}
	return s
}

// StateOrigin returns a sentence on the figures that benchctl did not measure, or "". It belongs beside a
// result, and the [Origin] facts name the sources.
func StateOrigin(runs []*comparison.ComparedRun) string {
	published, imported := sourcesOf(runs)
	origin := "published or imported"
	switch {
	case published == nil && imported == nil:
		return ""
	case published == nil:
		origin = "imported"
	case imported == nil:
		origin = "published"
	}
	var measured, foreign []string
	names := storename.Of(runs)
	for _, r := range runs {
		if r.Origin == nil {
			measured = append(measured, r.Store)
		} else if !slices.Contains(foreign, r.Store) {
			foreign = append(foreign, r.Store)
		}
	}
	if measured == nil {
		return format.Capitalize(origin) + " figures, which benchctl did not measure."
	}
	for i, store := range foreign {
		if slices.Contains(measured, store) {
			return "Some figures are " + origin + "; benchctl did not measure them."
		}
		foreign[i] = names.Name(store)
	}
	return "The figures of " + finding.List(foreign) + " are " + origin + "; benchctl did not measure them."
}

// readUndated finds the imported runs that had no date. An import gives those the time at which it began, which
// is shortly before it creates their experiment.
func readUndated(ctx context.Context, from testbedSource, runs []*comparison.ComparedRun) (map[int64]bool, error) {
	const longestImport = 5 * time.Minute
	var ids []int64
	for _, r := range runs {
		if r.Origin != nil && !slices.Contains(ids, r.Experiment) {
			ids = append(ids, r.Experiment)
		}
	}
	undated := map[int64]bool{}
	if ids == nil {
		return undated, nil
	}
	experiments, err := from.Experiments(ctx, ids...)
	if err != nil {
		return nil, err
	}
	created := map[int64]time.Time{}
	for _, e := range experiments {
		created[e.ID] = e.CreatedAt
	}
	for _, r := range runs {
		if r.Origin != nil && created[r.Experiment].Sub(r.StartedAt).Abs() < longestImport {
			undated[r.ID] = true
		}
	}
	return undated, nil
}

// Dates returns the days of a workload's runs in local time, after [Read]. It returns "" unless all of them are known.
func Dates(w *concluded.Workload) string {
	isUndated := func(r *comparison.ComparedRun) bool {
		onlyYear := r.Origin != nil && r.Origin.Kind == record.Published && format.IsDate(r.StartedAt) && r.StartedAt.UTC().YearDay() == 1
		return onlyYear || w.Details.Undated[r.ID]
	}
	if w.From.IsZero() || slices.ContainsFunc(w.Runs, isUndated) {
		return ""
	}
	first := format.LocalTime(w.From).Format(time.DateOnly)
	last := format.LocalTime(w.Until).Format(time.DateOnly)
	if first == last {
		return first
	}
	return first + " to " + last
}

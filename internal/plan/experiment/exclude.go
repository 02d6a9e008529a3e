package experiment

import (
	"slices"

	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/text/yamlfile"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// exclusions reads the selections of runs to exclude. A selection that matches nothing is
// an error, because it is probably a typo.
func (r *reading) exclusions(exclude yamlfile.Entry) {
	items := r.Items(exclude)
	expressions := make([]*selection.Expression, len(items))
	for i, item := range items {
		r.Try(func() { expressions[i] = r.excluded(item) })
	}
	if r.Errors() > 0 { // the runs are not known
		return
	}
	combinations, err := r.combinations()
	if err != nil {
		r.Fail(exclude.At, "%s", message(err))
	}
	excluded, used := matchRuns(expressions, combinations, r.Labels)
	for i, item := range items {
		if !used[i] {
			r.Report(item.At, "%q excludes nothing: it matches no run of this experiment", expressions[i])
		}
	}
	r.Exclude = append(r.Exclude, expressions...)
	if !slices.Contains(excluded, false) {
		r.Fail(exclude.At, "every run is excluded: nothing is left to run")
	}
}

func (r *reading) excluded(e yamlfile.Entry) *selection.Expression {
	text := r.TextOf(e)
	if text == "" {
		r.Fail(r.At(e.Value), "an empty selection would exclude every run")
	}
	expression, err := selection.Parse(text)
	if err != nil {
		r.Fail(r.At(e.Value), "%v", err)
	}
	if expression.Last() > 0 {
		r.Fail(r.At(e.Value), "selection %q: last:N applies only to archived runs", text)
	}
	for _, key := range expression.Keys() {
		if known, _ := selection.Lookup(key); !known.Planned {
			r.Fail(r.At(e.Value), "selection %q: %s is not known before a run is executed; use one of %s",
				text, key, selection.Names(func(k selection.Key) bool { return k.Planned }))
		}
	}
	return expression
}

// included returns the combinations that are neither excluded nor skipped.
func (s Spec) included(combinations []PlannedRun) []PlannedRun {
	excluded, _ := matchRuns(s.Exclude, combinations, s.Labels)
	left := combinations[:0]
	for i, run := range combinations {
		if !excluded[i] && !s.omits(run) && !slices.ContainsFunc(s.Skipped, func(skip design.Skip) bool { return skip.Covers(run.RunTerms) }) {
			left = append(left, run)
		}
	}
	return left
}

// matchRuns reports for each run whether any expression selects it, and for each expression
// whether it selects any run.
func matchRuns(expressions []*selection.Expression, runs []PlannedRun, labels map[string]string) (selected, used []bool) {
	return selection.MatchAny(expressions, len(runs), func(i int, key string) string { return runs[i].Planned(labels).Value(key) })
}

package cmdenv

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// MatchTest reports whether a condition matches anything in the archive.
type MatchTest func(condition *selection.Expression) (bool, error)

// FirstUnmatched returns the first condition that matches nothing, or nil.
func FirstUnmatched(conditions []*selection.Expression, matches MatchTest) (*selection.Expression, error) {
	for _, condition := range conditions {
		matched, err := matches(condition)
		if err != nil || !matched {
			return condition, err
		}
	}
	return nil, nil
}

// ExperimentsByNumber also finds the experiments that have no readable run.
func ExperimentsByNumber(ctx context.Context, a *App, from *archive.Archive, e *selection.Expression) ([]int64, error) {
	all, err := from.NewestExperiments(ctx)
	if err != nil {
		return nil, err
	}
	var experiments []int64
	seen := e.Seen()
	for _, id := range slices.Sorted(slices.Values(all)) {
		values := []string{strconv.FormatInt(id, 10)}
		seen.Add(values)
		if e.Match(values) {
			experiments = append(experiments, id)
		}
	}
	if experiments == nil {
		return nil, fmt.Errorf("no experiment matches %q: `benchctl experiments%s` lists them", e, a.ArchiveFlag())
	}
	return experiments, RejectUnmatched(ctx, from, e, seen.Missing(), func(condition *selection.Expression) (bool, error) {
		return slices.ContainsFunc(all, func(id int64) bool { return condition.Match([]string{strconv.FormatInt(id, 10)}) }), nil
	})
}

// RejectUnmatched fails on a literal value or a negated condition that matches no run. After NOT, a typo would
// select the runs that the user wants to keep, so every command that deletes needs this check.
func RejectUnmatched(ctx context.Context, from *archive.Archive, e *selection.Expression, missing []selection.Missing, matches MatchTest) error {
	if len(missing) == 0 {
		exclusions, err := e.Exclusions()
		if err != nil {
			return err
		}
		unmatched, err := FirstUnmatched(exclusions, matches)
		if err != nil || unmatched == nil {
			return err
		}
		missing = []selection.Missing{{Text: unmatched.String()}}
	}
	return Usagef("nothing was done, because %s", describeUnmatched(ctx, from, missing[0]))
}

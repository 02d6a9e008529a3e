package main

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/selection"
)

// wholeExperiments returns the selected experiments in ascending order. It rejects a part of an experiment,
// so that nobody can keep or pass on only a comparison's best rounds.
func (a *app) wholeExperiments(ctx context.Context, from *archive.Archive, words []string) ([]int64, error) {
	expression, err := selected(ctx, from, words)
	switch {
	case err != nil:
		return nil, err
	case len(expression.Keys()) == 0 && expression.Last() == 0:
		return nil, usagef("the selection is empty: name whole experiments, as in experiment:3")
	case expression.OfOperations():
		return nil, usagef("%q selects parts of runs: name whole experiments, as in experiment:3", expression)
	case slices.Equal(expression.Keys(), []string{"experiment"}) && expression.Last() == 0:
		return a.experimentsByNumber(ctx, from, expression)
	}
	runs := map[int64][]int64{} // by experiment; read first, because Find returns nil for all runs
	err = from.Values(ctx, []string{"experiment"}, func(run int64, values []string) {
		id, _ := strconv.ParseInt(values[0], 10, 64) // the column is an integer
		runs[id] = append(runs[id], run)
	})
	if err != nil {
		return nil, err
	}
	ids, missing, err := comparison.Find(ctx, from, expression)
	if err != nil {
		return nil, a.explainNoRuns(ctx, from, err)
	}
	err = rejectUnmatched(ctx, from, missing)
	if err != nil {
		return nil, err
	}
	slices.Sort(ids)
	var experiments []int64
	for _, id := range slices.Sorted(maps.Keys(runs)) {
		matches := 0
		for _, run := range runs[id] {
			if _, found := slices.BinarySearch(ids, run); found || ids == nil {
				matches++
			}
		}
		if matches == len(runs[id]) {
			experiments = append(experiments, id)
		} else if matches > 0 {
			return nil, usagef("%q selects only %d of the %d runs of experiment %d: name whole experiments, "+
				"as in experiment:%[4]d", expression, matches, len(runs[id]), id)
		}
	}
	return experiments, nil
}

// experimentsByNumber also finds the experiments that have no readable run.
func (a *app) experimentsByNumber(ctx context.Context, from *archive.Archive, e *selection.Expression) ([]int64, error) {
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
		return nil, fmt.Errorf("no experiment matches %q: `benchctl experiments%s` lists them", e, a.archiveFlag())
	}
	return experiments, rejectUnmatched(ctx, from, seen.Missing())
}

// rejectUnmatched fails on a term that matches no run. After NOT, a typo would select every experiment.
func rejectUnmatched(ctx context.Context, from *archive.Archive, missing []selection.Missing) error {
	if len(missing) == 0 {
		return nil
	}
	return usagef("nothing was done, because %s", describeUnmatched(ctx, from, missing[0]))
}

// isTerm reports whether a word starts with a selection's key.
func isTerm(word string) bool {
	key, _, hasKey := strings.Cut(word, ":")
	_, known := selection.Lookup(key)
	return hasKey && known
}

package archivecmd

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// experimentChoice is the result of selecting whole experiments. Its lists are in ascending order.
type experimentChoice struct {
	whole []int64
	split []int64 // a date selects only some of their runs
}

// dateRule says what happens if a date that is not negated selects no run, or a part of an experiment.
type dateRule int

const (
	strictDates    dateRule = iota // it is an error, as for any other term
	retentionDates                 // it is expected, because the date moves with each run of a job
)

// wholeExperiments returns the selected experiments. It rejects a part of an experiment, so that nobody
// can keep or pass on only a comparison's best rounds.
func wholeExperiments(ctx context.Context, a *cmdenv.App, from *archive.Archive, words []string, rule dateRule) (experimentChoice, error) {
	expression, err := cmdenv.Selected(ctx, from, words)
	switch {
	case err != nil:
		return experimentChoice{}, err
	case len(expression.Keys()) == 0 && expression.Last() == 0:
		return experimentChoice{}, cmdenv.Usagef("the selection is empty: name whole experiments, as in experiment:3")
	case expression.OfOperations():
		return experimentChoice{}, cmdenv.Usagef("%q selects parts of runs: name whole experiments, as in experiment:3", expression)
	case slices.Equal(expression.Keys(), []string{"experiment"}) && expression.Last() == 0:
		whole, err := cmdenv.ExperimentsByNumber(ctx, a, from, expression)
		return experimentChoice{whole: whole}, err
	}
	return experimentsByRuns(ctx, a, from, expression, rule)
}

func experimentsByRuns(ctx context.Context, a *cmdenv.App, from *archive.Archive, e *selection.Expression, rule dateRule) (experimentChoice, error) {
	var choice experimentChoice
	runs := map[int64][]int64{} // by experiment; read first, because Find returns nil for all runs
	err := from.Values(ctx, []string{"experiment"}, func(run int64, values []string) {
		id, _ := strconv.ParseInt(values[0], 10, 64) // the column is an integer
		runs[id] = append(runs[id], run)
	})
	if err != nil {
		return choice, err
	}
	ids, missing, err := reader.Find(ctx, from, e)
	none, isEmpty := errors.AsType[*reader.NoRuns](err)
	if isEmpty && rule == retentionDates && len(none.Missing) == 0 {
		expected, err := onlyDatesMatchNothing(ctx, from, e)
		if err != nil || expected {
			return choice, err
		}
	}
	if err != nil {
		return choice, a.ExplainNoRuns(ctx, from, err)
	}
	err = cmdenv.RejectUnmatched(ctx, from, e, missing, matchesAnyRun(ctx, from))
	if err != nil {
		return choice, err
	}
	found := runSet{all: ids == nil, ids: ids}
	bounds := sync.OnceValues(func() (dateBounds, error) { return findDateBounds(ctx, from, e) })
	for _, id := range slices.Sorted(maps.Keys(runs)) {
		matches := found.count(runs[id])
		if matches == 0 {
			continue
		}
		if matches == len(runs[id]) {
			choice.whole = append(choice.whole, id)
			continue
		}
		if rule == retentionDates && e.Last() == 0 {
			dates, err := bounds()
			if err != nil {
				return choice, err
			}
			if dates.decide(runs[id]) {
				choice.split = append(choice.split, id)
				continue
			}
		}
		return choice, cmdenv.Usagef("%q selects only %d of the %d runs of experiment %d: name whole experiments, "+
			"as in experiment:%[4]d", e, matches, len(runs[id]), id)
	}
	return choice, nil
}

// runSet is the runs that an expression selects.
type runSet struct {
	all bool
	ids []int64 // ascending
}

func (s runSet) empty() bool { return !s.all && len(s.ids) == 0 }

// count returns how many of the runs are in the set.
func (s runSet) count(runs []int64) int {
	n := 0
	for _, run := range runs {
		_, found := slices.BinarySearch(s.ids, run)
		if found || s.all {
			n++
		}
	}
	return n
}

// findRunSet is like reader.Find, but an empty result is no error.
func findRunSet(ctx context.Context, from *archive.Archive, e *selection.Expression) (runSet, error) {
	if len(e.Keys()) == 0 {
		return runSet{all: e.Match(nil)}, nil
	}
	ids, _, err := reader.Find(ctx, from, e)
	if _, none := errors.AsType[*reader.NoRuns](err); none {
		return runSet{}, nil
	}
	return runSet{all: ids == nil, ids: ids}, err
}

// dateBounds holds the runs that an expression would select if its dates matched every run, and if they matched none.
type dateBounds struct{ most, fewest runSet }

func findDateBounds(ctx context.Context, from *archive.Archive, e *selection.Expression) (dateBounds, error) {
	assuming := func(match bool) (runSet, error) {
		assumed, err := e.AssumeDates(match)
		if err != nil {
			return runSet{}, err
		}
		return findRunSet(ctx, from, assumed)
	}
	most, err := assuming(true)
	if err != nil {
		return dateBounds{}, err
	}
	fewest, err := assuming(false)
	return dateBounds{most, fewest}, err
}

// decide reports whether the dates alone decide which of the runs are selected.
func (b dateBounds) decide(runs []int64) bool {
	return b.most.count(runs) == len(runs) && b.fewest.count(runs) == 0
}

// onlyDatesMatchNothing reports whether an expression that selects no run would select some at another date,
// and has no other condition that may be a typo.
func onlyDatesMatchNothing(ctx context.Context, from *archive.Archive, e *selection.Expression) (bool, error) {
	undated, datesErr := e.AssumeDates(true)
	inclusions, inclusionsErr := e.Inclusions()
	exclusions, exclusionsErr := e.Exclusions()
	err := errors.Join(datesErr, inclusionsErr, exclusionsErr)
	if err != nil || undated.String() == e.String() { // the text is unchanged if it has no date
		return false, err
	}
	unmatched, err := cmdenv.FirstUnmatched(append(slices.Concat(inclusions, exclusions), undated), matchesAnyRun(ctx, from))
	return unmatched == nil, err
}

func matchesAnyRun(ctx context.Context, from *archive.Archive) cmdenv.MatchTest {
	return func(condition *selection.Expression) (bool, error) {
		found, err := findRunSet(ctx, from, condition)
		return !found.empty(), err
	}
}

// isTerm reports whether a word starts with a selection's key.
func isTerm(word string) bool {
	key, _, hasKey := strings.Cut(word, ":")
	_, known := selection.Lookup(key)
	return hasKey && known
}

package history

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file tells the experiments that a selection omits on purpose from those that have changed under it.

// NamesJob reports whether a selection key picks a period, or a job by the user's own labels.
func NamesJob(key string) bool {
	switch key {
	case "experiment", "run", selection.Started:
		return true
	case SuiteLabel, formLabel, setupLabel:
		return false
	}
	return strings.HasPrefix(key, selection.LabelPrefix)
}

// NamesSetup reports whether a selection key has a value that the fingerprint of a command omits, and
// that a suite can set too.
func NamesSetup(key string) bool {
	return key == "endpoints" || key == "hosts" || key == selection.NodeHosts ||
		strings.HasPrefix(key, selection.OptionPrefix) || strings.HasPrefix(key, selection.EnvPrefix)
}

const formLabel = selection.LabelPrefix + "form"

// Source supplies the values of selection keys, as an archive does.
type Source interface {
	Values(ctx context.Context, keys []string, take func(run int64, values []string)) error
}

// Scope holds the experiments that some keys of a selection admit. A nil Scope admits all.
type Scope map[int64]bool

// Admits reports whether an experiment is in the scope.
func (s Scope) Admits(experiment int64) bool { return s == nil || s[experiment] }

// ScopeOf returns the experiments with a run that an expression would select if all but the deciding keys
// had the values of a selected run.
func ScopeOf(ctx context.Context, from Source, e *selection.Expression, decides func(key string) bool) (Scope, error) {
	keys := e.Keys()
	if !slices.ContainsFunc(keys, decides) {
		return nil, nil
	}
	const experimentKey = "experiment"
	read := keys
	if !slices.Contains(keys, experimentKey) {
		read = append(slices.Clip(keys), experimentKey)
	}
	deciding := moreslices.Map(keys, decides)
	match := e.Matcher()
	var selected [][]string // the distinct values of the other keys
	experimentAt := slices.Index(read, experimentKey)
	err := from.Values(ctx, read, func(_ int64, values []string) {
		if !match(values[:len(keys)]) {
			return
		}
		others := combine(make([]string, len(keys)), values, deciding)
		if !slices.ContainsFunc(selected, func(known []string) bool { return slices.Equal(known, others) }) {
			selected = append(selected, others)
		}
	})
	if err != nil {
		return nil, err
	}
	scope := Scope{}
	err = from.Values(ctx, read, func(_ int64, values []string) {
		experiment, _ := strconv.ParseInt(values[experimentAt], 10, 64) // the archive has formatted it
		if !scope[experiment] {
			scope[experiment] = slices.ContainsFunc(selected, func(others []string) bool { return match(combine(values, others, deciding)) })
		}
	})
	return scope, err
}

// combine returns the first values for the deciding keys, and the second values for the other keys.
func combine(first, second []string, deciding []bool) []string {
	values := slices.Clone(second[:len(deciding)])
	for i, decides := range deciding {
		if decides {
			values[i] = first[i]
		}
	}
	return values
}

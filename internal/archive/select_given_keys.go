package archive

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/storeoption"
)

// GivenKeys returns the sorted keys of all parameters, options, environment variables and
// labels that any run has, such as param.size.
func (a *Archive) GivenKeys(ctx context.Context) ([]string, error) {
	const doing = "read the parameter and label names of runs"
	var selects []string // each yields a prefix, and every run's JSON object of the keys with that prefix
	for prefix, at := range keyDocuments {
		document := at.column + " -> '" + strings.TrimSuffix(at.path, ".") + "'"
		selects = append(selects, "select '"+prefix+".' as prefix, "+document+" as document from runs r")
	}
	documents := strings.Join(selects, " union ") // union removes duplicates, since many runs share a document
	rows, err := a.reader.QueryContext(ctx, "select distinct prefix || key from ("+documents+"), json_each(document) order by 1")
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	keys, err := collect(rows, func(key *string) error { return readRow(rows, key) })
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	return keys, nil
}

// withDerivedValues wraps the callback of [Archive.Values], and supplies the values that depend on other runs.
func (a *Archive) withDerivedValues(ctx context.Context, keys []string, take func(int64, []string)) (func(int64, []string), error) {
	take, err := a.underAllVersions(ctx, keys, take)
	if err != nil {
		return nil, err
	}
	take, err = a.withTestbeds(ctx, keys, take)
	if err != nil {
		return nil, err
	}
	take, err = a.withRespelled(ctx, keys, take)
	if err != nil {
		return nil, err
	}
	return a.withImpliedOptions(ctx, keys, take)
}

// withImpliedOptions wraps the callback of [Archive.Values]. A run that is older than an option of its driver has
// no value for that option, so the wrapper supplies the option's default. Comparison tables do the same.
func (a *Archive) withImpliedOptions(ctx context.Context, keys []string, take func(int64, []string)) (func(int64, []string), error) {
	mayBeImplied := func(key string) bool {
		return strings.HasPrefix(key, storeoption.KeyPrefix) && key != dimension.SharingKey
	}
	if !slices.ContainsFunc(keys, mayBeImplied) {
		return take, nil
	}
	runs, err := a.Compared(ctx)
	if err != nil {
		return nil, err
	}
	defaults, err := storeoption.Implied(ctx, a, runs)
	if err != nil {
		return nil, err
	}
	return func(run int64, values []string) {
		for i, key := range keys {
			values[i] = cmp.Or(values[i], defaults[run][key])
		}
		take(run, values)
	}, nil
}

package archive

import (
	"context"
	"errors"
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/internal/archive/published"
	"github.com/benchctl/benchctl/internal/model/record"
)

var publishedRunTable = runTable.only("id", "started_at", "store", "store_version", "nodes", "threads", "workload", "workload_version", "origin")

// publishedRuns returns the runs with published results. It fills in only the fields that
// package published reads.
func publishedRuns(ctx context.Context, from queryer) (runs []record.Run, err error) {
	err = publishedRunTable.each(ctx, from, "where origin is not null and origin like '%published%' order by id", nil, func(r *archivedRun) error {
		runs = append(runs, r.Run)
		return nil
	})
	return runs, err
}

// bundledResults returns the bundled published results of an archive, by run id.
func bundledResults(ctx context.Context, from queryer) (map[int64]published.Match, error) {
	runs, err := publishedRuns(ctx, from)
	results := map[int64]published.Match{}
	for i := range runs {
		if result, ok := published.MatchOf(&runs[i]); ok {
			results[runs[i].ID] = result
		}
	}
	return results, err
}

// resultSet is a set of bundled published results.
type resultSet map[published.Match]bool

// read adds the bundled results of an archive to the set.
func (s resultSet) read(ctx context.Context, from queryer) error {
	results, err := bundledResults(ctx, from)
	for _, result := range results {
		s[result] = true
	}
	return err
}

// underAllVersions wraps the callback of [Archive.Values], so that it receives a bundled
// published result once for each workload version that the result counts for.
func (a *Archive) underAllVersions(ctx context.Context, keys []string, take func(int64, []string)) (func(int64, []string), error) {
	versionIndex := slices.Index(keys, "workload-version")
	if versionIndex < 0 {
		return take, nil
	}
	runs, err := publishedRuns(ctx, a.reader)
	err = explain(a.path, "read published results", err)
	// After a call of OnDamage, the caller's own read finds and skips the corrupt runs.
	tolerated := a.onDamage != nil && errors.Is(err, ErrDamaged)
	if err != nil && !tolerated {
		return nil, err
	}
	others := map[int64][]int{}
	for i, versions := range published.OtherVersions(runs) {
		others[runs[i].ID] = versions
	}
	return func(run int64, values []string) {
		take(run, values)
		for _, version := range others[run] {
			values[versionIndex] = strconv.Itoa(version)
			take(run, values)
		}
	}, nil
}

package archivecmd

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
)

// countInvalid returns the number of a run's measured results that are invalid.
func countInvalid(r archive.External) (n int) {
	hasResults := func(phase string) bool {
		return slices.ContainsFunc(r.Phases, func(p record.Phase) bool { return p.Name == phase && !p.Warmup })
	}
	for _, s := range r.Summaries {
		if !s.Warmup && (warning.Invalidates(r.WarningDetails, s.Phase, hasResults) || warning.MostlyFailed(&s, nil)) {
			n++
		}
	}
	return n
}

// countAddedInvalid counts the invalid results of the runs that an import has added under these ids.
func countAddedInvalid(ctx context.Context, into *archive.Archive, runs []archive.External, ids []int64) (n int, err error) {
	byUID := map[string]int{}
	for _, r := range runs {
		if count := countInvalid(r); count > 0 {
			byUID[r.UID] = count
		}
	}
	if len(byUID) == 0 || len(ids) == 0 {
		return 0, nil
	}
	added, err := into.Compared(ctx, ids...)
	for _, r := range added {
		n += byUID[r.UID]
	}
	return n, err
}

// skippedClause counts the runs that only record a skipped row, for the sentence that sums up an import.
func skippedClause(runs []archive.External) string {
	n := 0
	for i := range runs {
		if warning.IsSkipped(&runs[i].Run) {
			n++
		}
	}
	if n == 0 {
		return ""
	}
	return "\nthe runs include " + format.Count(n, "failed run") + " for the rows without a rate"
}

// invalidClause continues the sentence that sums up an import.
func invalidClause(n int) string {
	if n == 0 {
		return ""
	}
	return "; " + format.Count(n, "result") + " marked as invalid"
}

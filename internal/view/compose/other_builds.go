package compose

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// OtherBuilds returns a note on the stores, such as etcd/old, that some selections omit only because they name the plain driver.
func OtherBuilds(ctx context.Context, from *archive.Archive, selections ...*selection.Expression) ([]string, error) {
	selections = slices.DeleteFunc(selections, func(e *selection.Expression) bool { return e == nil || !slices.Contains(e.Keys(), "store") })
	omitted := map[string]bool{}
	for _, e := range selections {
		at := slices.Index(e.Keys(), "store")
		match := e.Matcher()
		err := from.Values(ctx, runchoice.ArchiveKeys(e), func(_ int64, values []string) {
			plain := slices.Clone(values)
			plain[at] = storename.Driver(values[at])
			if !match(values) && match(plain) {
				omitted[strings.Clone(values[at])] = true
			}
		})
		if err != nil {
			return nil, err
		}
	}
	for _, e := range selections { // the user knows of a store that is the other side, or is excluded by name
		for word := range strings.FieldsFuncSeq(e.String(), func(r rune) bool { return strings.ContainsRune(` :,()"`, r) }) {
			delete(omitted, word)
		}
	}
	if len(omitted) == 0 {
		return nil, nil
	}
	stores := finding.List(slices.Sorted(maps.Keys(omitted)))
	return []string{"the selection omits " + stores + ": a store is selected only by its full name"}, nil
}

package comparison_test

import (
	"slices"
	"testing"

	"github.com/benchctl/benchctl/core/comparison/comparisontest"
)

// Package plotting checks the same laws on seeded archives.
func TestBasisOfAGrownArchive(t *testing.T) {
	sweep := func(stores string, repeats int, threads ...int) plan {
		return plan{stores, []int{3}, threads, repeats, false, nil}
	}
	upgraded := func(r *comparisontest.Record) { r.StoreVersion = "2" }
	tuned := func(r *comparisontest.Record) { r.Options = map[string]string{"batch": "1"} }
	imported := func(r *comparisontest.Record) { r.Imported = true }
	weekly := sweep("ab", 3, 1, 8)
	for name, c := range map[string]struct {
		plans []plan
		want  []int64
	}{
		"a try-out of one point":           {[]plan{sweep("a", 3, 1, 8), sweep("b", 3, 1, 8), sweep("ac", 1, 8)}, []int64{1, 2}},
		"a try-out of a new point":         {[]plan{sweep("a", 3, 1, 8), sweep("a", 1, 64)}, []int64{1}},
		"a try-out of the main setup":      {[]plan{sweep("ab", 1, 1, 8), sweep("ab", 1, 8)}, []int64{1}},
		"a try-out after a loop":           {[]plan{sweep("a", 3, 1), sweep("a", 3, 8), sweep("ac", 1, 8)}, []int64{1, 2}},
		"a repeated point of one store":    {[]plan{sweep("a", 6, 1, 8), sweep("a", 6, 8)}, []int64{1}},
		"a sweep that is extended":         {[]plan{sweep("a", 3, 1, 8), sweep("a", 3, 64)}, []int64{1, 2}},
		"a loop of commands":               {[]plan{sweep("a", 1, 1), sweep("a", 1, 8), sweep("a", 1, 64)}, []int64{1, 2, 3}},
		"the main setup with many repeats": {[]plan{sweep("a", 6, 1, 8), sweep("b", 6, 1, 8), sweep("ab", 6, 8)}, []int64{3}},
		"an upgrade":                       {[]plan{weekly, weekly, weekly.with(upgraded)}, []int64{3}},
		"a changed option":                 {[]plan{weekly, weekly, weekly.with(tuned)}, []int64{3}},
		"a try-out of an option":           {[]plan{weekly, weekly, sweep("ab", 1, 1, 8).with(tuned)}, []int64{1, 2}},
		"an invalid upgrade":               {[]plan{weekly, weekly, weekly.with(func(r *comparisontest.Record) { upgraded(r); invalidate(r) })}, []int64{1, 2}},
		"an import with more repeats":      {[]plan{weekly, sweep("ab", 20, 1, 8).with(imported)}, []int64{1}},
	} {
		t.Run(name, func(t *testing.T) {
			if got := experimentsIn(comparisontest.Workload(t, inOrder(c.plans...)).Basis()); !slices.Equal(got, c.want) {
				t.Errorf("the basis has the experiments %v, want %v", got, c.want)
			}
		})
	}
}

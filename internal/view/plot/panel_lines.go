package plot

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// lines groups runs into series for a line chart. One key is on the x axis, and the other
// keys distinguish the series.
type lines struct {
	values []string // the values of the key on the x axis, in ascending order
	keys   []string // the keys that distinguish the series
	series []selection.Group[*comparison.ComparedRun]

	variants variants
}

func linesOver(w *concluded.Workload, key string) lines {
	// An imported run without a value for the key has no x position.
	runs := moreslices.Filter(w.Runs, func(r *comparison.ComparedRun) bool { return r.Origin == nil || r.Value(key) != "" })
	keys := moreslices.Filter(w.Keys, func(k string) bool { return k != key })
	values := selection.ValuesOf(runs, key)
	slices.SortStableFunc(values, func(a, b string) int { return w.Order([]string{key}, []string{a}, []string{b}) })
	ls := lines{values: values, keys: keys, variants: variantsOf(w, keys)}
	ls.group(runs)
	return ls
}

// group divides some runs into the series. Those of a store's variants follow the order of the variants.
func (ls *lines) group(runs []*comparison.ComparedRun) {
	ls.series = selection.GroupBy(runs, ls.keys...)
	slices.SortStableFunc(ls.series, func(a, b runGroup) int {
		return cmp.Or(ls.variants.index(a.Rows[0])-ls.variants.index(b.Rows[0]), compareTyped(ls.keys, a.Rows[0], b.Rows[0]))
	})
}

func (ls lines) legend() []chart.Series {
	names := make([]chart.Series, len(ls.series))
	for i, s := range ls.series {
		names[i] = ls.variants.series(s.Rows[0], ls.keys, s.Values)
	}
	return names
}

// valueOf returns a series' value of a key. With client groups, the thread count may not
// be one of the workload's keys, but it is still the same in all runs of a series.
func valueOf(w *concluded.Workload, s *comparison.Series, key string) string {
	if i := slices.Index(w.Keys, key); i >= 0 {
		return s.Values[i]
	}
	return s.Rows[0].Value(key)
}

func valuesOf(w *concluded.Workload, s *comparison.Series, keys []string) []string {
	return moreslices.Map(keys, func(key string) string { return valueOf(w, s, key) })
}

// idOf makes a map key of a list of values.
func idOf(values []string) string { return fmt.Sprintf("%q", values) }

// rowsAlong arranges the series of a workload as lines over the values of a key. The lines of the main setup come first.
func rowsAlong(w *concluded.Workload, key string, main *concluded.Workload) setupRows {
	varied := w.Copy()
	varied.Keys = moreslices.Filter(w.Keys, func(k string) bool { return k == "store" || k == key || variesApartFrom(w.Runs, k, key) })
	over := linesOver(varied, key)
	isMain := map[*comparison.ComparedRun]bool{}
	for _, r := range main.Runs {
		isMain[r] = true
	}
	rank := func(line runGroup) int {
		if slices.ContainsFunc(line.Rows, func(r *comparison.ComparedRun) bool { return isMain[r] }) {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(over.series, func(x, y runGroup) int { return rank(x) - rank(y) })

	rows := setupRows{stores: over.legend(), names: over.values}
	lineOf := map[string]int{}
	for i, line := range over.series {
		lineOf[idOf(line.Values)] = i
		rows.series = append(rows.series, make([]*comparison.Series, len(over.values)))
	}
	for _, s := range w.Series {
		i, hasLine := lineOf[idOf(valuesOf(w, s, over.keys))]
		if place := slices.Index(over.values, valueOf(w, s, key)); hasLine && place >= 0 {
			rows.series[i][place] = s
		}
	}
	return rows
}

// variesApartFrom reports whether a key must tell lines apart. A setting that merely follows the cluster size, such as
// the hosts, need not.
func variesApartFrom(runs []*comparison.ComparedRun, key, axis string) bool {
	if axis == "nodes" && key != "threads" && key != versionKey && !strings.HasPrefix(key, selection.ParamPrefix) {
		return len(selection.GroupBy(runs, "store", axis, key)) > len(selection.GroupBy(runs, "store", axis))
	}
	return selection.Varies(runs, key)
}

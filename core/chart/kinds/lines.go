package kinds

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/selection"
)

// lines groups runs into series for a line chart. One key is on the x axis, and the other
// keys distinguish the series.
type lines struct {
	key    string
	values []string // the key's values, in ascending order
	keys   []string // the keys that distinguish the series
	series []selection.Group[*comparison.Run]
	of     *comparison.Workload
}

func linesOver(l *comparison.Workload, key string) lines {
	runs := slices.DeleteFunc(slices.Clone(l.Runs), func(r *comparison.Run) bool { return r.Origin != nil && r.Value(key) == "" }) // these imported runs have no x position
	keys := slices.DeleteFunc(slices.Clone(l.Keys), func(k string) bool { return k == key })
	values := selection.ValuesOf(runs, key)
	slices.SortStableFunc(values, func(a, b string) int { return l.Order([]string{key}, []string{a}, []string{b}) })
	return lines{key: key, values: values, keys: keys, series: selection.GroupBy(runs, keys...), of: l}
}

// legend returns the legend entries for the series.
func (ls lines) legend() []chart.Series {
	names := make([]chart.Series, len(ls.series))
	for i, s := range ls.series {
		names[i] = chart.Series{Words: words(ls.keys, s.Values), Store: s.Values[0]}
		if slices.Contains(ls.keys, versionKey) {
			names[i].Store = hueOwner(ls.of, s.Rows[0])
		}
	}
	return names
}

const versionKey = "store-version"

// hueOwner returns the name that determines a run's colour. The highest version of a store has the store's
// hue in every chart, and each other version has a hue of its own.
func hueOwner(l *comparison.Workload, r *comparison.Run) string {
	if !slices.Contains(l.Keys, versionKey) {
		return r.Store
	}
	own := slices.DeleteFunc(slices.Clone(l.Runs), func(other *comparison.Run) bool { return other.Store != r.Store })
	versions := selection.ValuesOf(own, versionKey)
	if r.StoreVersion == versions[len(versions)-1] {
		return r.Store
	}
	return strings.TrimSpace(r.Store + " " + r.StoreVersion[strings.LastIndexByte(r.StoreVersion, ' ')+1:])
}

// each calls the function `of` for every series of the workload, and arranges the results
// by line and then by x position.
func each[T any](ls lines, l *comparison.Workload, of func(*comparison.Series) T) [][]T {
	placed := make([][]T, len(ls.series))
	for i := range placed {
		placed[i] = make([]T, len(ls.values))
	}
	lineOf, placeOf := map[string]int{}, map[string]int{}
	for i, g := range ls.series {
		lineOf[idOf(g.Values)] = i
	}
	for i, value := range ls.values {
		placeOf[value] = i
	}
	for _, s := range l.Series {
		others := make([]string, len(ls.keys))
		for i, key := range ls.keys {
			others[i] = valueOf(l, s, key)
		}
		i, hasLine := lineOf[idOf(others)]
		if place, hasPlace := placeOf[valueOf(l, s, ls.key)]; hasLine && hasPlace {
			placed[i][place] = of(s)
		}
	}
	return placed
}

// valueOf returns a series' value of a key. With client groups, the thread count may not
// be one of the workload's keys, but it is still the same in all runs of a series.
func valueOf(l *comparison.Workload, s *comparison.Series, key string) string {
	if i := slices.Index(l.Keys, key); i >= 0 {
		return s.Values[i]
	}
	return s.Rows[0].Value(key)
}

// idOf makes a map key of a list of values.
func idOf(values []string) string { return fmt.Sprintf("%q", values) }

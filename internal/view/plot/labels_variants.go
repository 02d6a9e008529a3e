package plot

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/setupdiff"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

const (
	versionKey   = "store-version"
	maxDescribed = 4 // variants in a subtitle
)

// variants are the versions, options and labels in which a store was measured under the same load.
type variants struct {
	names    storename.Names
	keys     []string // the fewest that tell them apart
	implied  []string // the keys that follow from those, which the subtitle states in place of the names
	all      []runGroup
	measured []runGroup // the same without the typed order, which must not change a shade
}

type runGroup = selection.Group[*comparison.ComparedRun]

// variantsOf finds the variants among some keys. Each store's are in the typed order, or else in that of their measurement.
func variantsOf(w *concluded.Workload, keys []string) (v variants) {
	v.names = w.Names
	count := func(keys ...string) int { return len(selection.GroupBy(w.Runs, append([]string{"store"}, keys...)...)) }
	isLoad := func(key string) bool {
		return condition.IsAxis(key) || key == dimension.SharingKey || !slices.Contains(keys, key)
	}
	// splits reports whether a key divides the runs further than the store and some other keys do.
	splits := func(key string, others []string) bool {
		return count(slices.Concat(others, []string{key})...) > count(others...)
	}
	loads := moreslices.Filter(w.Keys, isLoad)
	for _, prefix := range []string{selection.LabelPrefix, versionKey, selection.OptionPrefix, selection.EnvPrefix} {
		for _, key := range keys {
			if !strings.HasPrefix(key, prefix) || isLoad(key) || !splits(key, v.keys) {
				continue
			}
			if key == versionKey || (!storesShare(w.Runs, key) && splits(key, loads)) {
				v.keys = append(v.keys, key)
			}
		}
	}
	if len(v.keys) == 0 {
		return v
	}
	for _, store := range selection.GroupBy(w.Runs, "store") {
		own := inMeasuredOrder(selection.GroupBy(store.Rows, v.keys...))
		v.measured = append(v.measured, own...)
		slices.SortStableFunc(own, func(a, b runGroup) int { return compareTyped(keys, a.Rows[0], b.Rows[0]) })
		v.all = append(v.all, own...)
	}
	v.all = storename.ByStore(storename.SidesOf(w.Runs), v.all, func(g runGroup) string { return g.Rows[0].Store })
	if len(v.all) > maxDescribed {
		return v
	}
	for _, key := range keys {
		if v.determine(key) && !slices.Contains(v.keys, key) && variesInAStore(w.Runs, key) {
			v.implied = append(v.implied, key)
		}
	}
	return v
}

// compareTyped orders two runs as the user typed their values of some keys.
func compareTyped(keys []string, a, b *comparison.ComparedRun) (order int) {
	typed := storename.SidesOf([]*comparison.ComparedRun{a})
	for _, key := range keys {
		order = cmp.Or(order, typed.Compare(key, a.Value(key), b.Value(key)))
	}
	return order
}

// storesShare reports whether several stores were given the same value of a key. They are then compared in that setup.
func storesShare(runs []*comparison.ComparedRun, key string) bool {
	return slices.ContainsFunc(selection.GroupBy(runs, key), func(g runGroup) bool { return selection.Varies(g.Rows, "store") })
}

// inMeasuredOrder sorts groups by their first runs. Numbers keep their order if one experiment took turns between them.
func inMeasuredOrder(groups []runGroup) []runGroup {
	earlier := func(a, b *comparison.ComparedRun) int {
		return cmp.Or(a.StartedAt.Compare(b.StartedAt), cmp.Compare(a.ID, b.ID))
	}
	first := func(g runGroup) *comparison.ComparedRun { return slices.MinFunc(g.Rows, earlier) }
	isWord := func(value string) bool { return value != "" && !strings.ContainsFunc(value, unicode.IsDigit) }
	precedes := func(a, b runGroup) bool { return slices.MaxFunc(a.Rows, earlier).StartedAt.Before(first(b).StartedAt) }
	apart := func(g runGroup) bool {
		imported := first(g).Origin != nil // one import may hold the runs of many days
		separate := first(g).Experiment != first(groups[0]).Experiment || imported && (precedes(g, groups[0]) || precedes(groups[0], g))
		return separate || slices.ContainsFunc(g.Values, isWord)
	}
	if slices.ContainsFunc(groups, apart) {
		slices.SortStableFunc(groups, func(a, b runGroup) int { return earlier(first(a), first(b)) })
	}
	return groups
}

// determine reports whether a key is constant within each variant. It is false for a key of the load, and without variants.
func (v variants) determine(key string) bool {
	varies := func(g runGroup) bool { return selection.Varies(g.Rows, key) }
	return len(v.all) > 0 && !condition.IsAxis(key) && key != dimension.SharingKey && !slices.ContainsFunc(v.all, varies)
}

// index returns the position of a run's variant, or -1 if there are none.
func (v variants) index(r *comparison.ComparedRun) int {
	return slices.IndexFunc(v.all, func(g runGroup) bool {
		return g.Rows[0].Store == r.Store && !slices.ContainsFunc(v.keys, func(key string) bool { return g.Rows[0].Value(key) != r.Value(key) })
	})
}

// shade returns the [chart.Series.Shade] of a run's variant.
func (v variants) shade(r *comparison.ComparedRun) float64 {
	if len(v.all) == 0 {
		return 0
	}
	ofSameStore := func(g runGroup) bool { return g.Rows[0].Store == r.Store }
	own := variants{keys: v.keys, all: moreslices.Filter(v.measured, ofSameStore)}
	return shadeAt(own.index(r), len(own.all))
}

// shadeAt returns the ith of n shades, which go from faint to strong. The second of two is the store's own colour.
func shadeAt(i, n int) float64 {
	const faintest = 0.5
	if n <= 2 {
		return faintest * float64(n-1-i)
	}
	return faintest * (1 - 2*float64(i)/float64(n-1))
}

// series returns the legend entry of the run r, which has `values` for `keys`.
func (v variants) series(r *comparison.ComparedRun, keys, values []string) chart.Series {
	names := words(v.names, keys, values)
	for i, key := range keys {
		switch {
		case v.names.Given(key, values[i]) != "":
		case slices.Contains(v.implied, key):
			names[i] = ""
		case slices.Contains(v.keys, key):
			names[i] = v.word(r, key)
		}
	}
	return chart.Series{Words: names, Store: r.Store, Shade: v.shade(r)}
}

// word names a run's value of one of the keys. A version or a label such as "before" needs no key.
func (v variants) word(r *comparison.ComparedRun, key string) string {
	value := r.Value(key)
	isLabel := strings.HasPrefix(key, selection.LabelPrefix)
	likeStore := storename.Label(value) != value || slices.ContainsFunc(v.all, func(g runGroup) bool { return g.Rows[0].Store == value })
	switch {
	case value == "" && !slices.ContainsFunc(v.all, func(g runGroup) bool { return g.Rows[0].Store == r.Store && g.Rows[0].Value(key) != "" }):
		return ""
	case value == "" && isLabel:
		return "no " + selection.Short(key)
	case value == "" && key == versionKey:
		return "unknown version"
	case value == "":
		return "default " + selection.Short(key)
	case key == versionKey:
		return storename.Version(r.Store, value)
	case isLabel && len(v.keys) == 1 && unicode.IsLetter([]rune(value)[0]) && !likeStore:
		return value
	}
	return selection.Name([]string{key}, []string{value})
}

// describeVariants names the only store of a chart of its variants, and the settings that their short names omit.
func describeVariants(f chart.Figure, w *concluded.Workload) string {
	v := variantsOf(w, w.Keys)
	if len(v.all) == 0 {
		return ""
	}
	var clauses []string
	shaded := func(s chart.Series) bool { return s.Shade != 0 }
	if !selection.Varies(w.Runs, "store") && slices.ContainsFunc(f.Series, shaded) {
		clauses = append(clauses, "all runs are of "+w.Names.Name(w.Runs[0].Store))
	}
	for _, store := range selection.ValuesOf(w.Runs, "store") {
		clauses = append(clauses, v.describeUnnamed(w, store)...)
	}
	return strings.Join(clauses, "; ")
}

// describeUnnamed returns a clause for each variant of a store that differs from the others in more than its name says.
func (v variants) describeUnnamed(w *concluded.Workload, store string) (clauses []string) {
	if len(v.all) > maxDescribed {
		return nil
	}
	var sides [][]*comparison.ComparedRun
	for _, g := range v.all {
		if g.Rows[0].Store == store {
			sides = append(sides, g.Rows)
		}
	}
	var keys []string
	for _, row := range setupdiff.Between(sides...) {
		inName := slices.Contains(w.Keys, row.Key) && !slices.Contains(v.implied, row.Key)
		if !inName && v.determine(row.Key) && row.Kind != setupdiff.Plugin {
			keys = append(keys, row.Key)
		}
	}
	for _, runs := range sides {
		settings := comparison.Label(w.Names, keys, selection.GroupBy(runs, keys...)[0].Values)
		if settings != "" {
			clauses = append(clauses, "“"+v.series(runs[0], v.keys, v.all[v.index(runs[0])].Values).Name()+"” has "+settings)
		}
	}
	return clauses
}

func variesInAStore(runs []*comparison.ComparedRun, key string) bool {
	return len(selection.GroupBy(runs, "store", key)) > len(selection.GroupBy(runs, "store"))
}

package selection

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/hardware"
)

// Row is an item that can be grouped.
type Row interface {
	// Value returns the row's value for a key, or "" if it has none.
	Value(key string) string
	Given() Given
}

// Given holds a row's workload parameters, store options, added environment variables and
// labels.
type Given struct{ Params, Options, Env, Labels map[string]string }

// Value returns the value for a prefixed key, such as param.size.
func (g Given) Value(key string) string {
	prefix, name, _ := strings.Cut(key, ".")
	switch prefix + "." {
	case ParamPrefix:
		return g.Params[name]
	case OptionPrefix:
		if key == dimension.SharingKey {
			return cmp.Or(g.Options[name], dimension.NoSharing)
		}
		return g.Options[name]
	case EnvPrefix:
		return g.Env[name]
	case LabelPrefix:
		return g.Labels[name]
	}
	return ""
}

// Group is a set of rows with equal values for the grouping keys.
type Group[R Row] struct {
	Values []string // one for each grouping key
	Rows   []R
}

// GroupBy groups rows by their values for the keys. Groups are sorted by these values:
// numbers and durations numerically, operations in the order of core/sample, and other
// text in natural order.
func GroupBy[R Row](rows []R, keys ...string) []Group[R] {
	var groups []Group[R]
	var sizes []int
	groupOf := make([]int32, len(rows))
	at := map[string]int32{}
	values := make([]string, len(keys))
	var id []byte
	for n, row := range rows {
		same := n > 0
		for i, key := range keys {
			value := row.Value(key)
			values[i], same = value, same && value == values[i]
		}
		if same {
			groupOf[n] = groupOf[n-1]
			sizes[groupOf[n]]++
			continue
		}
		id = appendID(id[:0], values)
		i, known := at[string(id)]
		if !known {
			i = int32(len(groups))
			at[string(id)] = i
			groups, sizes = append(groups, Group[R]{Values: slices.Clone(values)}), append(sizes, 0)
		}
		groupOf[n] = i
		sizes[i]++
	}
	free := make([]R, len(rows)) // one allocation for the rows of all groups
	for i, size := range sizes {
		groups[i].Rows, free = free[:0:size], free[size:]
	}
	for n, i := range groupOf {
		groups[i].Rows = append(groups[i].Rows, rows[n])
	}
	slices.SortStableFunc(groups, func(a, b Group[R]) int { return Order(keys, a.Values, b.Values) })
	return groups
}

// Partition divides any items by a key, in the order in which its values first appear.
func Partition[S ~[]E, E any, K comparable](items S, key func(E) K) (groups []S) {
	index := map[K]int{}
	for _, item := range items {
		value := key(item)
		if _, seen := index[value]; !seen {
			index[value] = len(groups)
			groups = append(groups, nil)
		}
		groups[index[value]] = append(groups[index[value]], item)
	}
	return groups
}

// ValuesOf returns the distinct values of a key among the rows, sorted.
func ValuesOf[R Row](rows []R, key string) []string {
	seen := map[string]bool{}
	var values []string
	for _, row := range rows {
		if value := row.Value(key); !seen[value] {
			seen[value] = true
			values = append(values, value)
		}
	}
	slices.SortFunc(values, func(a, b string) int { return compare(key, a, b) })
	return values
}

// KeysOf returns the names of all fixed keys, followed by the prefixed keys that occur in
// the rows.
func KeysOf[R Row](rows []R) []string {
	more := map[string]bool{}
	for _, row := range rows {
		given := row.Given()
		for name := range given.Params {
			more[ParamPrefix+name] = true
		}
		for name := range given.Options {
			more[OptionPrefix+name] = true
		}
		for name := range given.Env {
			more[EnvPrefix+name] = true
		}
		for name := range given.Labels {
			more[LabelPrefix+name] = true
		}
	}
	severalMounts := slices.ContainsFunc(rows, func(row R) bool { return row.Value(hardware.SeveralMountsKey) != "" })
	names := make([]string, 0, len(Keys))
	for _, key := range Keys {
		if key.Name != hardware.MountKey || severalMounts {
			names = append(names, key.Name)
		}
	}
	return append(names, slices.Sorted(maps.Keys(more))...)
}

// Varies reports whether rows differ in a key.
func Varies[R Row](rows []R, key string) bool {
	if len(rows) == 0 {
		return false
	}
	first := rows[0].Value(key)
	return slices.ContainsFunc(rows, func(row R) bool { return row.Value(key) != first })
}

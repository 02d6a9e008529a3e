package selection

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/values/dimension"
	"github.com/benchctl/benchctl/internal/values/transport"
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
		if key == transport.SharingKey {
			return cmp.Or(g.Options[name], transport.NoSharing)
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

// Order compares values of keys as GroupBy orders them.
func Order(keys, a, b []string) int {
	for i, key := range keys {
		if order := compare(key, a[i], b[i]); order != 0 {
			return order
		}
	}
	return 0
}

func compare(key, a, b string) int {
	if a == b {
		return 0
	}
	if d := dimension.Find(key); d != nil && d.Compare(a, b) != 0 {
		return d.Compare(a, b)
	}
	if key == "op" {
		x, errX := sample.ParseOp(a)
		y, errY := sample.ParseOp(b)
		if errX == nil && errY == nil {
			return cmp.Compare(x, y)
		}
	}
	if isWord(a) || isWord(b) { // a failed parse allocates its error
		return natural(a, b)
	}
	x, errX := strconv.ParseFloat(a, 64)
	y, errY := strconv.ParseFloat(b, 64)
	if errX == nil && errY == nil {
		return cmp.Compare(x, y)
	}
	d, errD := time.ParseDuration(a)
	e, errE := time.ParseDuration(b)
	if errD == nil && errE == nil {
		return cmp.Compare(d, e)
	}
	if x, y := sizeOf(a), sizeOf(b); x >= 0 && y >= 0 && x != y {
		return cmp.Compare(x, y)
	}
	return natural(a, b)
}

// isWord reports whether text starts with a letter that no number, duration or size starts with.
// The letters i and n can start "inf" and "nan".
func isWord(text string) bool {
	if text == "" {
		return false
	}
	c := text[0] | 0x20 // lower case
	return c >= 'a' && c <= 'z' && c != 'i' && c != 'n'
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
	names := make([]string, len(Keys))
	for i, key := range Keys {
		names[i] = key.Name
	}
	return append(names, slices.Sorted(maps.Keys(more))...)
}

// Series returns the keys that distinguish the series among the rows: store, nodes and
// threads, plus any other key that varies and does not have the role [Single]. A key with
// the role [Decides] is included only if omitting it would put rows with different values
// of that key in the same series.
func Series[R Row](rows []R) []string {
	var keys []string
	var stores []Group[R]
	for _, name := range KeysOf(rows) {
		key, _ := Lookup(name)
		switch {
		case key.Role == Always:
			keys = append(keys, name)
		case key.Role == Choice && Differs(rows, name), name == Origin && slices.ContainsFunc(rows, isImported[R]): // imported results always show their origin
			keys = append(keys, name)
		case key.Role == Property:
			if stores == nil {
				stores = GroupBy(rows, "store")
			}
			if slices.ContainsFunc(stores, func(store Group[R]) bool { return Differs(store.Rows, name) }) {
				keys = append(keys, name)
			}
		}
	}
	series := GroupBy(rows, keys...)
	for _, key := range Keys {
		mixed := func(g Group[R]) bool { return Varies(g.Rows, key.Name) }
		if key.Role == Decides && slices.ContainsFunc(series, mixed) {
			keys = append(keys, key.Name)
		}
	}
	return keys
}

// Differs is like [Varies], but allows for imports whose source omits the key. An empty value
// in an imported row counts only if another row of the same store and origin has a value,
// because nothing else may keep those two rows apart.
func Differs[R Row](rows []R, key string) bool {
	type source struct{ store, origin string }
	var omitted map[source]bool
	first, seen := "", false
	for _, row := range rows {
		value := row.Value(key)
		if value == "" && isImported(row) {
			if omitted == nil {
				omitted = map[source]bool{}
			}
			omitted[source{row.Value("store"), row.Value(Origin)}] = true
			continue
		}
		if seen && value != first {
			return true
		}
		first, seen = value, true
	}
	return omitted != nil && first != "" && slices.ContainsFunc(rows, func(row R) bool {
		return row.Value(key) != "" && omitted[source{row.Value("store"), row.Value(Origin)}]
	})
}

func isImported[R Row](row R) bool {
	of := row.Value(Origin)
	return of != "" && of != Measured
}

// Varies reports whether rows differ in a key.
func Varies[R Row](rows []R, key string) bool {
	if len(rows) == 0 {
		return false
	}
	first := rows[0].Value(key)
	return slices.ContainsFunc(rows, func(row R) bool { return row.Value(key) != first })
}

// Name names a series by the values of its distinguishing keys.
func Name(keys, values []string) string {
	var parts []string
	for i, key := range keys {
		if values[i] == "" || key == Origin && values[i] == Measured || key == Profile && values[i] == NotProfiled {
			continue // unset for this series, or the default
		}
		if transport.OmitsSharing(keys, values, i) {
			continue
		}
		switch key {
		case "store", "workload", Origin:
			parts = append(parts, values[i])
		case Paired:
			if values[i] == "true" {
				parts = append(parts, "paired")
			} else {
				parts = append(parts, "unpaired")
			}
		case "nodes", "threads":
			n, err := strconv.Atoi(values[i])
			if err != nil { // the name of a group of imported runs without this count
				parts = append(parts, "an unknown "+strings.TrimSuffix(key, "s")+" count")
				continue
			}
			parts = append(parts, format.Count(n, strings.TrimSuffix(key, "s")))
		default:
			parts = append(parts, Short(key)+" "+values[i])
		}
	}
	return strings.Join(parts, ", ")
}

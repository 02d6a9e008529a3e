package selection

import (
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Series returns the keys that distinguish the series among the rows: store, nodes and
// threads, plus any other key that varies and does not have the role [Single]. A key with
// the role [Decides] is included only if omitting it would put rows with different values
// of that key in the same series.
func Series[R Row](rows []R) []string {
	var keys []string
	var stores []Group[R]
	names := KeysOf(rows)
	for _, name := range names {
		key, _ := Lookup(name)
		switch {
		case key.Role == Always:
			keys = append(keys, name)
		case key.Role == Choice && Differs(rows, name):
			keys = append(keys, name)
		case name == Origin && slices.ContainsFunc(rows, isImported[R]): // imported results always show their origin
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
		if key.Role == Decides && slices.Contains(names, key.Name) && slices.ContainsFunc(series, mixed) {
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
	first := ""
	seen := false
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
		first = value
		seen = true
	}
	if omitted == nil || first == "" { // no row omits the key, or none has a value
		return false
	}
	return slices.ContainsFunc(rows, func(row R) bool {
		return row.Value(key) != "" && omitted[source{row.Value("store"), row.Value(Origin)}]
	})
}

func isImported[R Row](row R) bool {
	of := row.Value(Origin)
	return of != "" && of != Measured
}

// Name names a series by the values of its distinguishing keys.
func Name(keys, values []string) string {
	var parts []string
	for i, key := range keys {
		isDefault := key == Origin && values[i] == Measured || key == Profile && values[i] == NotProfiled
		if values[i] == "" || isDefault || dimension.OmitsSharing(keys, values, i) {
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

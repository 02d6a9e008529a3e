package setupdiff

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

const (
	absent    = "–" // the value of a side that lacks the store of a row
	maxListed = 3   // values of one side
)

// Of returns what differs between the sides of a comparison. It omits the keys that distinguish the rows of its tables.
func Of(d *difference.Differences) []Row {
	sides := make([][]*comparison.ComparedRun, len(d.Sides))
	for _, c := range d.Compared() {
		for _, side := range []int{0, c.Side} {
			for _, row := range c.RowsOf(side) {
				if !slices.Contains(sides[side], row.Configured()) {
					sides[side] = append(sides[side], row.Configured())
				}
			}
		}
	}
	for i, side := range d.Sides {
		if sides[i] == nil { // it has no setup in common with the baseline
			sides[i] = side.Members()
		}
	}
	return slices.DeleteFunc(Between(sides...), func(row Row) bool { return slices.Contains(d.Keys, row.Key) })
}

// Between returns what differs between some groups of runs. Versions, options and plugins are compared only within a store.
func Between(sides ...[]*comparison.ComparedRun) (rows []Row) {
	all := slices.Concat(sides...)
	stores := selection.ValuesOf(all, storeKey)
	sameStores := !slices.ContainsFunc(sides, func(runs []*comparison.ComparedRun) bool {
		return len(runs) > 0 && !slices.Equal(selection.ValuesOf(runs, storeKey), stores)
	})
	var common, ofStore []string
	for _, name := range selection.KeysOf(all) {
		key, _ := selection.Lookup(name)
		kind := kindOf(name)
		switch {
		case key.Role == selection.Single:
		case kind == Version, kind == Option, kind == Plugin, name == endpointsKey && sameStores, kind == Guarantee && sameStores:
			ofStore = append(ofStore, name)
		default:
			common = append(common, name)
		}
	}
	rows = findAmong(sides, common)
	names := storename.Of(all)
	for _, store := range stores {
		for _, row := range findAmong(onlyStore(sides, store), ofStore) {
			if len(stores) > 1 {
				row.Store = store
				row.Name = names.Name(store) + " " + row.Name
			}
			rows = append(rows, row)
		}
	}
	for _, row := range rows {
		for i, runs := range sides {
			if row.Kind == Store && len(runs) > 0 {
				row.Values[i] = strings.Join(names.Each(selection.ValuesOf(runs, storeKey)), ", ")
			}
		}
	}
	// A guarantee makes no difference to a workload that does not depend on it.
	samePromise := len(all) > 0 && all[0].Value("promise") != "" && !selection.Varies(all, "promise")
	rows = moreslices.Filter(rows, func(row Row) bool {
		return (row.Kind != Guarantee || !samePromise) && (row.Key != promisedKey || !repeatsReads(rows, row))
	})
	sortRows(rows)
	return rows
}

// repeatsReads reports whether the guaranteed reads are just those that were requested.
func repeatsReads(rows []Row, promised Row) bool {
	return slices.ContainsFunc(rows, func(row Row) bool { return row.Key == "reads" && slices.Equal(row.Raw, promised.Raw) })
}

func onlyStore(sides [][]*comparison.ComparedRun, store string) (narrowed [][]*comparison.ComparedRun) {
	for _, runs := range sides {
		narrowed = append(narrowed, moreslices.Filter(runs, func(r *comparison.ComparedRun) bool { return r.Store == store }))
	}
	return narrowed
}

// findAmong compares the sides that have runs.
func findAmong(sides [][]*comparison.ComparedRun, keys []string) (rows []Row) {
	all := make([]history.Settings, len(sides))
	var present []history.Settings
	for i, runs := range sides {
		if len(runs) > 0 {
			all[i] = settingsOf(runs, keys)
			present = append(present, all[i])
		}
	}
	for _, key := range history.DifferingKeys(present...) {
		var raw []string
		for _, settings := range all {
			raw = append(raw, settings[key])
		}
		row := newRow(key, raw)
		for i, runs := range sides {
			row.Values[i] = describeValues(runs, key)
			if raw[i] != raw[0] && row.Values[i] == row.Values[0] && len(selection.ValuesOf(runs, key)) > maxListed {
				row.Values[i] += ", but others"
			}
		}
		rows = append(rows, row)
	}
	return rows
}

// describeValues returns the values of one side for a reader. It counts many values, and gives their range if they have one.
func describeValues(runs []*comparison.ComparedRun, key string) string {
	raw := selection.ValuesOf(runs, key)
	values := newRow(key, raw).Values
	for i := range raw {
		if key == versionKey && raw[i] != "" {
			values[i] = storename.Version(runs[0].Store, raw[i])
		}
	}
	isWord := func(value string) bool { return value == "" || value[0] < '0' || value[0] > '9' }
	switch n := len(values); {
	case n == 0:
		return absent
	case n <= maxListed:
		return strings.Join(values, ", ")
	case slices.ContainsFunc(values, isWord):
		return format.Count(n, "value")
	default:
		return values[0] + " to " + values[n-1] + " (" + format.Count(n, "value") + ")"
	}
}

func settingsOf(runs []*comparison.ComparedRun, keys []string) history.Settings {
	settings := history.Settings{}
	for _, key := range keys {
		values := selection.ValuesOf(runs, key)
		if len(values) > 1 {
			values = newRow(key, values).Values
		}
		settings[key] = strings.Join(values, ", ")
	}
	return settings
}

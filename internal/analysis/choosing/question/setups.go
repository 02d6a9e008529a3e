package question

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

const versionKey = "store-version"

// NameSetup returns the settings that tell a run from the other setups of its store in a table, and its machine if the table
// has several. It omits the store, its version and its size, which every table has.
func NameSetup(r *comparison.ComparedRun, table []*comparison.ComparedRun) string {
	named := map[string]bool{}
	for i, a := range table {
		for _, b := range table[:i] {
			differing := Differences(a, b)
			for _, key := range differing {
				ofStore := a.Store == r.Store && b.Store == r.Store
				isChosen := a.Nodes == b.Nodes || isOption(key) || key == dimension.Reads.Key
				if key == history.MachineKey && (a.Nodes == b.Nodes || a.Bed == nil || b.Bed == nil) { // remote hosts follow from the size
					named[key] = true
				} else if ofStore && isChosen && !isImplied(key, differing) {
					named[key] = true
				}
			}
		}
	}
	var keys, values []string
	for _, key := range selection.KeysOf(table) {
		if named[key] {
			keys = append(keys, key)
			values = append(values, r.Value(key))
		}
	}
	return comparison.Label(storename.Of(table), keys, values)
}

func isOption(key string) bool {
	return strings.HasPrefix(key, selection.OptionPrefix) || strings.HasPrefix(key, selection.EnvPrefix)
}

// isImplied reports whether other words already state a difference between two setups.
func isImplied(key string, differing []string) bool {
	switch {
	case key == versionKey, history.IsGuarantee(key):
		return true
	case key == selection.OptionPrefix+"binary":
		return slices.Contains(differing, versionKey)
	}
	return history.KindOf(key) == history.EventMachine && slices.Contains(differing, history.MachineKey)
}

// Comparable reports whether two runs have the same guarantees and transport, and clients that connect in the same way.
func Comparable(a, b *comparison.ComparedRun) bool {
	var own, other comparison.Conditions
	own.Add(a)
	other.Add(b)
	return comparison.Incomparable(own.Differ(other)) == "" && SameClients(a, b)
}

// SameClients reports whether the clients of two runs connect to the same nodes, and share as many connections.
func SameClients(a, b *comparison.ComparedRun) bool {
	return a.Value(dimension.Clients.Key) == b.Value(dimension.Clients.Key) && a.Value(dimension.SharingKey) == b.Value(dimension.SharingKey)
}

// StandsApart reports whether a run is unlike the largest group of stores in a row. If no group is the largest,
// all runs stand apart.
func StandsApart(r *comparison.ComparedRun, row []*comparison.ComparedRun, isAlike func(a, b *comparison.ComparedRun) bool) bool {
	countStores := func(of *comparison.ComparedRun) int {
		stores := map[string]bool{of.Store: true}
		for _, other := range row {
			if isAlike(of, other) {
				stores[other.Store] = true
			}
		}
		return len(stores)
	}
	return slices.ContainsFunc(row, func(other *comparison.ComparedRun) bool {
		return !isAlike(r, other) && countStores(other) >= countStores(r)
	})
}

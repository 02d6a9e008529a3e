// Package setupdiff finds what differs between the sides of a comparison: versions, options, guarantees, the workload,
// labels and the machine. Tables, histories and charts only choose which of these rows they print.
package setupdiff

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/text/secret"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Kind is the subject of a row.
type Kind int

// The kinds, in the order of the rows.
const (
	Store     Kind = iota
	Version        // of a store
	Option         // of a store, or a variable in its environment
	Guarantee      // the durability, the nodes that hold a write, or the read consistency
	Workload       // its name, its version or a parameter
	Setup          // the nodes, the threads, emulated hardware, or how the runs were measured
	Label
	Machine
	Plugin
)

const (
	storeKey     = "store"
	versionKey   = "store-version"
	endpointsKey = "endpoints"
	promisedKey  = "promised"
)

// Row is one setting in which the sides differ.
type Row struct {
	Kind   Kind
	Key    string   // a selection key
	Store  string   // set if the sides have several stores, and the row concerns only this one
	Name   string   // for a reader, such as "label config"
	Values []string // for a reader, one for each side, such as "default"; secrets are masked
	Raw    []string // one for each side; empty if the setting is unset
}

// Describe returns a clause on how the setting changed from the first side to the second, in the words of a history.
func (r Row) Describe(store string) string {
	values := slices.Clone(r.Values)
	for i, raw := range r.Raw {
		if raw == "" {
			values[i] = ""
		}
	}
	return history.DescribeEvent(r.Key, store, values[0], values[1])
}

func sortRows(rows []Row) {
	slices.SortStableFunc(rows, func(a, b Row) int { return cmp.Compare(a.Kind, b.Kind) })
}

func newRow(key string, raw []string) Row {
	row := Row{Kind: kindOf(key), Key: key, Name: nameOf(key), Raw: raw}
	unset := "none"
	switch {
	case strings.HasPrefix(key, selection.OptionPrefix):
		unset = "default"
	case row.Kind == Version, row.Kind == Guarantee, row.Kind == Plugin, key == history.MachineKey, key == "nodes", key == "threads":
		unset = "unknown"
	}
	for _, value := range raw {
		if row.Kind == Option || key == endpointsKey {
			value = secret.Value(selection.Short(key), value)
		}
		row.Values = append(row.Values, cmp.Or(value, unset))
	}
	return row
}

func kindOf(key string) Kind {
	switch {
	case key == storeKey:
		return Store
	case history.IsGuarantee(key):
		return Guarantee
	case key == "workload", key == "workload-version", strings.HasPrefix(key, selection.ParamPrefix):
		return Workload
	case strings.HasPrefix(key, selection.OptionPrefix), strings.HasPrefix(key, selection.EnvPrefix):
		return Option
	}
	switch history.KindOf(key) {
	case history.EventVersion:
		return Version
	case history.EventLabel:
		return Label
	case history.EventMachine, history.EventKernel:
		return Machine
	case history.EventPlugin:
		return Plugin
	}
	return Setup
}

func nameOf(key string) string {
	switch {
	case key == versionKey:
		return "version"
	case key == promisedKey:
		return "guaranteed reads"
	case key == "held-by":
		return "writes held by"
	case key == "plugin":
		return "plugin binary"
	case key == "workload-version", key == "plugin-version":
		return strings.ReplaceAll(key, "-", " ")
	case strings.HasPrefix(key, selection.OptionPrefix):
		return selection.Short(key)
	}
	return strings.Replace(key, ".", " ", 1)
}

// Value returns the value of a setting for a reader, such as "default". It masks a secret.
func Value(key, raw string) string { return newRow(key, []string{raw}).Values[0] }

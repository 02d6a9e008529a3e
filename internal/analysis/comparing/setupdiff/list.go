package setupdiff

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Scope limits what is compared in a list, because another workload has other parameters, and another store other options.
type Scope struct {
	Workload string
	Version  int    // of the workload; set only for its parameters
	Store    string // set only for its version and its options
	Kind     Kind
}

// Profile holds the distinct values of each key in one entry of a list. It is much smaller than the entry's runs.
type Profile map[Scope]map[string][]string

// Setting is a key in which an entry differs from another entry, with the values that it has there.
type Setting struct {
	Scope
	Key    string   // a selection key
	Values []string // sorted; secrets are not masked
}

// ProfileOf returns the versions and parameters of some runs. It has options only of imported runs, which have no plan
// that says which options were given. An unknown version differs from none.
func ProfileOf(runs []record.Run) Profile {
	p := Profile{}
	for _, r := range runs {
		if r.WorkloadVersion > 0 {
			p.add(Scope{Workload: r.Workload, Kind: Workload}, "workload-version", strconv.Itoa(r.WorkloadVersion))
		}
		if r.StoreVersion != "" {
			p.add(Scope{Workload: r.Workload, Store: r.Store, Kind: Version}, versionKey, r.StoreVersion)
		}
		for name, value := range r.Params {
			p.add(Scope{Workload: r.Workload, Version: r.WorkloadVersion, Kind: Workload}, selection.ParamPrefix+name, value)
		}
		var setup driver.Setup
		if r.Origin == nil || json.Unmarshal(r.Setup, &setup) != nil {
			continue
		}
		for name, value := range setup.Options {
			p.add(Scope{Workload: r.Workload, Store: r.Store, Kind: Option}, selection.OptionPrefix+name, value)
		}
	}
	return p
}

func (p Profile) add(scope Scope, key, value string) {
	if p[scope] == nil {
		p[scope] = map[string][]string{}
	}
	values := p[scope][key]
	at, found := slices.BinarySearchFunc(values, value, func(a, b string) int {
		return cmp.Or(selection.Order([]string{key}, []string{a}, []string{b}), strings.Compare(a, b))
	})
	if !found {
		p[scope][key] = slices.Insert(values, at, value)
	}
}

// Among returns, for each entry of a list, its settings in which the entries differ.
func Among(entries []Profile) [][]Setting {
	sides := map[Scope][]history.Settings{}
	for _, p := range entries {
		for scope, own := range p {
			side := history.Settings{}
			for key, values := range own {
				side[key] = strings.Join(values, ", ")
			}
			sides[scope] = append(sides[scope], side)
		}
	}
	differing := map[Scope][]string{}
	for scope, all := range sides {
		differing[scope] = history.DifferingKeys(all...)
	}
	settings := make([][]Setting, len(entries))
	for i, p := range entries {
		for _, scope := range slices.SortedFunc(maps.Keys(p), compareScopes) {
			for _, key := range differing[scope] {
				if len(p[scope][key]) > 0 {
					settings[i] = append(settings[i], Setting{scope, key, p[scope][key]})
				}
			}
		}
	}
	return settings
}

func compareScopes(a, b Scope) int {
	return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Workload, b.Workload), cmp.Compare(a.Version, b.Version), cmp.Compare(a.Store, b.Store))
}

package comparison

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/storeoption"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Setup is a store as it was deployed for some runs.
type Setup struct {
	Store   string
	Version string
	Nodes   int
	Runs    int
	Options map[string]string // non-empty options, and added environment variables as env.NAME
}

// setups lists the setups of runs, by store, version, nodes and options.
func setups(runs []*ComparedRun) []Setup {
	type deployed struct {
		store, version string
		nodes          int
		setup          *driver.Setup
	}
	counts := map[deployed]int{}
	for _, run := range runs {
		counts[deployed{run.Store, run.StoreVersion, run.Nodes, run.Setup}]++
	}
	known := map[string]*Setup{}
	for d, n := range counts {
		options := storeoption.HeapOptions(d.setup)
		maps.DeleteFunc(options, func(_, value string) bool { return value == "" })
		for name, value := range d.setup.Env {
			if options == nil {
				options = map[string]string{}
			}
			options[selection.EnvPrefix+name] = value
		}
		id := fmt.Sprint(d.store, d.version, d.nodes, options)
		if known[id] == nil {
			known[id] = &Setup{Store: d.store, Version: d.version, Nodes: d.nodes, Options: options}
		}
		known[id].Runs += n
	}
	var list []Setup
	for _, id := range slices.Sorted(maps.Keys(known)) {
		list = append(list, *known[id])
	}
	slices.SortStableFunc(list, func(a, b Setup) int {
		return cmp.Or(cmp.Compare(a.Store, b.Store), cmp.Compare(a.Version, b.Version), cmp.Compare(a.Nodes, b.Nodes))
	})
	return list
}

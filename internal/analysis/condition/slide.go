package condition

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
)

// This file states the conditions for a slide's footer, in whole sentences.

// Names returns the readers' name of each store. Stores of one driver go by their versions, if these tell them apart.
func Names(runs []*comparison.Run) map[string]string {
	names := map[string]string{}
	versions := map[string]string{}
	for _, g := range selection.GroupBy(runs, "store") {
		store := g.Values[0]
		names[store] = storename.Label(store)
		versions[store] = strings.Join(versionsOf(g.Rows), " or ")
	}
	for store, version := range versions {
		siblings := 0
		distinct := version != ""
		for other, otherVersion := range versions {
			if other != store && storename.Driver(other) == storename.Driver(store) {
				siblings++
				distinct = distinct && otherVersion != "" && otherVersion != version
			}
		}
		if siblings > 0 && distinct {
			names[store] = storename.Label(storename.Driver(store)) + " " + version
		}
	}
	return names
}

func versionsOf(runs []*comparison.Run) []string {
	return Distinct(runs, func(r *comparison.Run) string {
		version, _, _ := strings.Cut(storename.Version(r.Store, r.StoreVersion), " (") // without the libraries that it names
		return version
	})
}

// OfSlide returns the sentences on the test bed, the versions with the clients, and the settings. `l` is after [Read].
func OfSlide(l *comparison.Workload) []string {
	var stores, settings []string
	for _, g := range selection.GroupBy(l.Runs, "store") {
		name := storename.Label(g.Values[0])
		version := alternatives(versionsOf(g.Rows), "versions")
		stores = append(stores, strings.TrimSpace(name+" "+version))
		given := slices.DeleteFunc(givenOptions(g.Rows, l.Details.GivenOptions), func(name string) bool {
			labelsRows := name == driver.OptionConnections && selection.Varies(g.Rows, selection.OptionPrefix+name)
			return labelsRows || name == sessionTimeout
		})
		own := settingsOf(g.Rows, given, "reads")
		if len(own) > 0 {
			settings = append(settings, name+" had "+finding.List(own)+".")
		}
	}
	// A driver in another language runs in a process of its own, and the hop to it is recorded.
	inGo := !slices.ContainsFunc(l.Runs, func(r *comparison.Run) bool { return r.Origin != nil || r.Client != nil && r.Client.Hop > 0 })
	sentences := []string{describeTestbed(l), finding.List(stores) + " ran with " + cmp.Or(phrase.If(inGo, "Go clients"), "clients in other or unknown languages") + "."}
	return append(sentences, settings...)
}

func describeTestbed(l *comparison.Workload) string {
	memory := phrase.If(MemoryData(l) != nil, ", with the "+strings.Join(MemoryData(l), ""))
	pinned := slices.ContainsFunc(l.Runs, func(r *comparison.Run) bool { return r.Setup.NodeCores > 0 })
	for _, e := range l.Details.Environments {
		if e.ID == l.Runs[0].Environment && e.Cores > 0 && e.CPULimit == 0 && !pinned && OnOneMachine(l) {
			return "All nodes and the load shared " + format.Count(e.Cores, "core") + memory + "."
		}
	}
	machine := describeMachine(l)
	switch {
	case machine == "":
		return "The test bed is unknown" + memory + "."
	case OnOneMachine(l):
		return "All nodes and the load shared one machine (" + machine + ")" + memory + "."
	}
	return "The test bed was " + machine + memory + "."
}

// ReadMode returns "local " or "linearizable " if all runs have such reads, and a sentence if some can be stale.
func ReadMode(runs []*comparison.Run) (adjective, caveat string) {
	modes := Distinct(runs, func(r *comparison.Run) string { return string(r.Guarantees.Reads) })
	known := !slices.ContainsFunc(runs, func(r *comparison.Run) bool { return r.Guarantees.Reads == "" })
	switch {
	case !known:
		return "", ""
	case slices.Equal(modes, []string{string(driver.Linearizable)}):
		return "linearizable ", ""
	case slices.Equal(modes, []string{string(driver.Sequential)}):
		return "local ", "Local reads can be stale."
	}
	return "", "Some reads can be stale."
}

// Shape returns the size of the values, and the parameters that set the mix or the rate, if all runs agree in them.
func Shape(l *comparison.Workload) (texts []string) {
	for _, name := range slices.Sorted(maps.Keys(l.Runs[0].Params)) {
		values := Distinct(l.Runs, func(r *comparison.Run) string { return r.Params[name] })
		unit := l.Params[name].Unit
		switch {
		case len(values) != 1:
		case name == sizeParam:
			texts = append(texts, "values of "+WithUnit(values[0], workload.UnitBytes))
		case unit == workload.UnitPercent:
			texts = append(texts, WithUnit(values[0], unit)+" "+name)
		case unit == workload.UnitWeight || unit == workload.UnitRate:
			texts = append(texts, name+"="+WithUnit(values[0], unit))
		}
	}
	return texts
}

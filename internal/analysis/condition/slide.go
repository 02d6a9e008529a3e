package condition

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/sharing"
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
	names := Names(l.Runs)
	for _, g := range selection.GroupBy(l.Runs, "store") {
		name := names[g.Values[0]]
		version := alternatives(versionsOf(g.Rows), "versions")
		stores = append(stores, WithVersion(name, version))
		given := slices.DeleteFunc(givenOptions(g.Rows, l.Details.GivenOptions), func(name string) bool {
			labelsRows := name == driver.OptionConnections && selection.Varies(g.Rows, sharing.Key)
			return labelsRows || name == sessionTimeout || name == "binary" && version != ""
		})
		own := settingsOf(g.Rows, given, "reads")
		if len(own) > 0 {
			settings = append(settings, name+" had "+finding.List(own))
		}
	}
	// A driver in another language runs in a process of its own, and the hop to it is recorded.
	inGo := !slices.ContainsFunc(l.Runs, func(r *comparison.Run) bool { return r.Origin != nil || r.Client != nil && r.Client.Hop > 0 })
	sentences := []string{describeTestbed(l), finding.List(stores) + " ran with " + cmp.Or(phrase.If(inGo, "Go clients"), "clients in other or unknown languages") + "."}
	return append(sentences, stateSettings(settings)...)
}

// stateSettings returns at most one sentence, so that a full footer never has the settings of only some stores.
func stateSettings(clauses []string) []string {
	const longest = 110
	text := strings.Join(clauses, "; ")
	switch {
	case text == "":
		return nil
	case len(text) > longest:
		return []string{"The report lists the changed settings."}
	}
	return []string{text + "."}
}

// commonSharing names the shared connections if all runs have the same, or returns "".
func commonSharing(runs []*comparison.Run) string {
	count := runs[0].Value(sharing.Key)
	shared := count != sharing.None && runs[0].Guarantees.SharedConnections > 0
	return phrase.If(shared && !selection.Varies(runs, sharing.Key), sharing.Describe(count))
}

// NameSeries names a series by the keys of its workload, except for some that the slide states elsewhere.
func NameSeries(l *comparison.Workload, s *comparison.Series, omitted ...string) string {
	var words []string
	for i, key := range l.Keys {
		switch {
		case slices.Contains(omitted, key):
		case key == sharing.Key:
			words = append(words, phrase.If(s.Values[i] != sharing.None, sharing.Describe(s.Values[i])))
		default:
			words = append(words, selection.Name(l.Keys[i:i+1], s.Values[i:i+1]))
		}
	}
	return storename.Label(cmp.Or(phrase.JoinNames(words...), s.Store))
}

// WithVersion appends a version that the name lacks. One that names another product stands in parentheses.
func WithVersion(name, version string) string {
	switch {
	case version == "" || strings.HasSuffix(name, " "+version):
		return name
	case version[0] < '0' || version[0] > '9':
		return name + " (" + version + ")"
	}
	return name + " " + version
}

// cpuFamily finds the word by which a reader knows a CPU. The page has the whole name.
var cpuFamily = regexp.MustCompile(`Xeon|EPYC|Ryzen|Neoverse|Cortex`)

func describeTestbed(l *comparison.Workload) string {
	memory := phrase.If(MemoryData(l) != nil, ", with the "+strings.Join(MemoryData(l), ""))
	pinned := slices.ContainsFunc(l.Runs, func(r *comparison.Run) bool { return r.Setup.NodeCores > 0 })
	for _, e := range l.Details.Environments {
		if e.ID == l.Runs[0].Environment && e.Cores > 0 && e.CPULimit == 0 && !pinned && OnOneMachine(l) {
			core := strings.TrimSpace(cpuFamily.FindString(e.CPU) + " core")
			return "All nodes and the load shared " + format.Count(e.Cores, core) + memory + "."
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

// Shape returns the shared connections, the size of the values, and the parameters that set the mix or the rate,
// if all runs agree in them.
func Shape(l *comparison.Workload) (texts []string) {
	if commonSharing(l.Runs) != "" {
		texts = append(texts, commonSharing(l.Runs))
	}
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

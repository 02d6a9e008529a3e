package condition

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/setupdiff"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/archive/published"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/testbed"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/secret"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file words the facts about one store's runs.

const (
	// heapOption is stated even if it has its default, because it largely decides a JVM's memory usage.
	heapOption     = "heap"
	sessionTimeout = "session-timeout"
)

func describeVersions(names storename.Names, runs []*comparison.ComparedRun) string {
	store := runs[0].Store
	versions := storename.Of(runs).Versions(store)
	if len(versions) > maxListed {
		return format.Count(len(versions), "version") + " of " + names.Name(store)
	}
	return names.Versioned(store, strings.Join(versions, " or "))
}

func describeGuarantees(runs []*comparison.ComparedRun) string {
	return separately(distinct(runs, func(r *comparison.ComparedRun) string {
		return format.JoinNames(cmp.Or(r.Value("promise"), "unknown guarantees"), format.If(r.Guarantees.TLS, "over TLS"))
	}))
}

// separately lists the values of a condition that was varied.
func separately(values []string) string {
	return finding.List(values) + format.If(len(values) > 1, " in separate runs")
}

// givenOptions returns the names of the options that a plan set, or that differ from those of the other runs.
func givenOptions(w *concluded.Workload, runs, others []*comparison.ComparedRun) []string {
	names := slices.DeleteFunc(optionsThatDiffer(runs[0], others), func(name string) bool {
		return name == sessionTimeout // no session expires while speeds are measured
	})
	seen := map[*driver.Setup]bool{}
	for _, r := range runs {
		if !seen[r.Setup] {
			seen[r.Setup] = true
			names = append(names, w.Details.GivenOptions[optionsID(r)]...)
		}
	}
	return slices.DeleteFunc(names, func(name string) bool {
		return name == driver.OptionConnections && selection.Varies(runs, dimension.SharingKey) // it names the rows
	})
}

func takesOver(part comparison.Part) bool {
	op, err := sample.ParseOp(part.Op)
	return err == nil && op.TakesOver()
}

// changedOptions omits the given options that the version or the workload's parameter already states.
func changedOptions(w *concluded.Workload, runs, others []*comparison.ComparedRun) []string {
	r := runs[0]
	return slices.DeleteFunc(givenOptions(w, runs, others), func(name string) bool {
		stated := name == "binary" && r.StoreVersion != "" || name == sessionTimeout && r.Setup.Options[name] == r.Params[name]
		return stated && !selection.Varies(runs, selection.OptionPrefix+name)
	})
}

// decidingOptions adds the options that decide a result even with their defaults.
func decidingOptions(w *concluded.Workload, runs, others []*comparison.ComparedRun) []string {
	names := givenOptions(w, runs, others)
	if runs[0].Setup.Option(driver.OptionLockDelay) != "" && slices.ContainsFunc(w.Parts, takesOver) {
		names = append(names, driver.OptionLockDelay)
	}
	if w.AboutSizing() {
		names = append(names, sessionTimeout)
	}
	if slices.ContainsFunc(runs, func(r *comparison.ComparedRun) bool { return r.ReservedMemory() != "" }) {
		names = append(names, heapOption)
	}
	return names
}

// optionsThatDiffer names the options for which another run of the same store had another value. Its plan does not
// reveal these if a driver's default has changed.
func optionsThatDiffer(r *comparison.ComparedRun, others []*comparison.ComparedRun) (names []string) {
	seen := map[*driver.Setup]bool{}
	for _, other := range others {
		if other.Store != r.Store || seen[other.Setup] {
			continue
		}
		seen[other.Setup] = true
		mayAdd := false
		for name := range other.Setup.Options {
			key := selection.OptionPrefix + name
			mayAdd = mayAdd || !slices.Contains(names, name) && r.Value(key) != other.Value(key)
		}
		if !mayAdd { // comparing all keys takes far longer
			continue
		}
		for _, row := range setupdiff.Between([]*comparison.ComparedRun{r}, []*comparison.ComparedRun{other}) {
			name, isOption := strings.CutPrefix(row.Key, selection.OptionPrefix)
			_, known := other.Setup.Options[name]
			if isOption && known {
				names = append(names, name)
			}
		}
	}
	return names
}

// describeSettings lists the options, the environment variables and the dimensions that are no defaults.
func describeSettings(runs []*comparison.ComparedRun, options []string, omittedKeys ...string) string {
	var keys, variables, settings []string
	for _, name := range slices.Compact(slices.Sorted(slices.Values(options))) {
		keys = append(keys, selection.OptionPrefix+name)
	}
	for _, r := range runs {
		for name := range r.Setup.Env {
			variables = append(variables, selection.EnvPrefix+name)
		}
	}
	slices.Sort(variables)
	keys = append(keys, slices.Compact(variables)...)
	for _, d := range dimension.All {
		chosen := func(r *comparison.ComparedRun) bool { return d.Of(r.Setup) != "" && d.Of(r.Setup) != d.Default }
		hasOwnFact := d.Condition != nil || d.Location || d == dimension.Reads
		if !hasOwnFact && slices.ContainsFunc(runs, chosen) {
			keys = append(keys, d.Key)
		}
	}
	keys = slices.DeleteFunc(keys, func(key string) bool { return slices.Contains(omittedKeys, key) })
	for _, key := range keys {
		text := describeSetting(runs, key)
		if key == selection.OptionPrefix+heapOption && !selection.Varies(runs, key) { // a JVM flag can override it
			text = cmp.Or(separately(distinct(runs, (*comparison.ComparedRun).ReservedMemory)), text)
		}
		settings = append(settings, text)
	}
	if slices.ContainsFunc(runs, (*comparison.ComparedRun).DefaultsToSerialGC) {
		settings = append(settings, "the serial collector (Java's choice for small nodes)")
	}
	// Some stores skip the fsync by default, which no option would reveal.
	mayFsync := slices.ContainsFunc(runs, func(r *comparison.ComparedRun) bool { return !skipsFsync(r) })
	return format.JoinNames(append(settings, format.If(!mayFsync, "no fsync per write"))...)
}

// describeSetting returns NAME=VALUE, or "" if no run has a value. Each of several values names its stores or its
// cluster sizes if it can, because a label may show only those.
func describeSetting(runs []*comparison.ComparedRun, key string) string {
	const maxValues = 8 // more are the axis of a sweep
	name := selection.Short(key)
	groups := selection.GroupBy(runs, key)
	switch {
	case len(groups) == 1 && groups[0].Values[0] == "":
		return ""
	case len(groups) > maxValues:
		return format.Integer(len(groups)) + " values of " + name
	}
	follows := func(other string) bool {
		return len(groups) > 1 && len(selection.GroupBy(runs, other)) == len(selection.GroupBy(runs, other, key))
	}
	byStore := follows("store")
	byNodes := follows("nodes")
	var texts []string
	for _, g := range groups {
		text := name + "=" + cmp.Or(shortSetting(name, g.Values[0]), dimension.Unset(key, "default"))
		switch {
		case byStore:
			text += " for " + finding.List(storename.Of(runs).Each(selection.ValuesOf(g.Rows, "store")))
		case byNodes:
			text += " on " + countOf(g.Rows, "nodes", "node")
		}
		texts = append(texts, text)
	}
	if byStore || byNodes {
		return strings.Join(texts, ", ")
	}
	return separately(texts)
}

// shortSetting masks a secret, and omits the directory of a file.
func shortSetting(name, value string) string {
	if filepath.IsAbs(value) {
		value = filepath.Base(value)
	}
	return secret.Value(name, value)
}

// describeMembers returns "" if all members vote, so that the node count says it all.
func describeMembers(runs []*comparison.ComparedRun) string {
	return separately(distinct(runs, func(r *comparison.ComparedRun) string {
		others := testbed.NonVoters(r.Run, r.Guarantees)
		if others == "" {
			return ""
		}
		return format.Count(r.Nodes, "voter") + " and " + others
	}))
}

func describeNodes(runs []*comparison.ComparedRun) string {
	if describeMembers(runs) != "" {
		return countOf(runs, "nodes", "voter")
	}
	return countOf(runs, "nodes", "node")
}

// describeClients returns "" unless the language of all clients is known.
func describeClients(runs []*comparison.ComparedRun) string {
	// A driver in another language runs in a process of its own, and the hop to it is recorded.
	if slices.ContainsFunc(runs, func(r *comparison.ComparedRun) bool { return r.Origin != nil || r.Client != nil && r.Client.Hop > 0 }) {
		return ""
	}
	return "Go clients"
}

// commonSharing names the shared connections if all runs have the same, or returns "".
func commonSharing(runs []*comparison.ComparedRun) string {
	if runs[0].SharesConnections() && !selection.Varies(runs, dimension.SharingKey) {
		return dimension.DescribeSharing(runs[0].Value(dimension.SharingKey))
	}
	return ""
}

// NameSetup words the values of some keys.
func NameSetup(names storename.Names, keys, values []string) string {
	var words []string
	for i, key := range keys {
		if key == dimension.SharingKey {
			words = append(words, format.If(values[i] != dimension.NoSharing, dimension.DescribeSharing(values[i])))
		} else {
			words = append(words, comparison.LabelOfValue(names, key, values[i]))
		}
	}
	return format.JoinNames(words...)
}

// Departures returns the settings of a store's servers that benchctl chose, and that are not their own defaults.
// Those that the user chose are the store's [Settings].
func Departures(w *concluded.Workload, store string) (texts []string) {
	runs := moreslices.Filter(w.Runs, func(r *comparison.ComparedRun) bool { return r.Store == store && r.Origin == nil })
	if len(runs) == 0 {
		return nil
	}
	given := changedOptions(w, runs, nil)
	add := func(text string) {
		if !slices.Contains(texts, text) {
			texts = append(texts, text)
		}
	}
	for _, r := range runs {
		departures, known := published.Departures(store, r.Setup)
		if r.Setup.External || !known {
			add("the server's settings are not recorded")
			continue
		}
		for _, d := range departures {
			if !slices.Contains(given, d.Option) {
				add(d.Key + "=" + d.Value)
			}
		}
	}
	return texts
}

package comparison

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// DescribeGuarantees returns one line for each store and set of guarantees. If a store's setups differ
// in their guarantees, each line names the setting that distinguishes them.
func DescribeGuarantees(runs []*ComparedRun) []string {
	declared := func(r *ComparedRun) string { return r.declared }
	overheads := map[[2]string][]time.Duration{} // by store and guarantees
	for _, r := range runs {
		if r.Client != nil && r.Client.Hop > 0 {
			of := [2]string{r.Store, r.declared}
			overheads[of] = append(overheads[of], r.Client.Hop)
		}
	}
	var lines []string
	names := storename.Of(runs)
	for _, store := range selection.GroupBy(OnePerConfiguration(runs), "store") {
		kinds := map[string][]*ComparedRun{}
		for _, r := range store.Rows {
			kinds[r.declared] = append(kinds[r.declared], r)
		}
		for _, kind := range slices.Sorted(maps.Keys(kinds)) {
			which, _ := distinction(names, kinds[kind], store.Rows, declared)
			line := format.JoinNames(names.Name(store.Values[0]), which.label)
			lines = append(lines, line+": "+kind+describeIPCOverhead(overheads[[2]string{store.Values[0], kind}]))
		}
	}
	return lines
}

// describeIPCOverhead describes the IPC overhead of a driver in another process, if there is any.
func describeIPCOverhead(times []time.Duration) string {
	if len(times) == 0 {
		return ""
	}
	return "; IPC overhead is " + spread(times)
}

// UnequalGuarantees is the result of difference.Cell.Incomparable for sides whose guarantees differ.
const UnequalGuarantees = "unequal guarantees"

// HasDifference reports whether the workload's runs have the difference of which c warns. The caveat may come from a
// wider selection. The result is true for a caveat that is not about a difference.
func (w *Workload) HasDifference(c Caveat) bool {
	check := map[string]func(storename.Names, []*ComparedRun) []Caveat{
		warning.UnequalGuarantees.Code:   unequal,
		warning.DifferentTransports.Code: mixedTransports,
		warning.MixedTLS.Code:            mixedTLS,
		warning.UnequalEffects.Code:      unequalEffects,
	}[c.Code]
	if check != nil {
		return check(w.Names, OnePerConfiguration(w.Runs)) != nil
	}
	return !IsAboutPremise(c) || selection.Varies(w.Runs, "store")
}

// unequal warns of series whose guarantees differ. Unknown guarantees count as equal only within one store.
func unequal(names storename.Names, runs []*ComparedRun) []Caveat {
	promises := selection.GroupBy(runs, PromiseKey)
	unknown := slices.ContainsFunc(runs, func(r *ComparedRun) bool { return !r.known })
	isOtherStore := func(r *ComparedRun) bool { return storename.Driver(r.Store) != storename.Driver(runs[0].Store) }
	if len(promises) < 2 && (!unknown || !slices.ContainsFunc(runs, isOtherStore)) {
		return nil
	}
	whole := map[string][]*ComparedRun{}
	for _, store := range selection.GroupBy(runs, "store") {
		whole[store.Values[0]] = store.Rows
	}
	var kinds []mention
	for _, g := range promises {
		var sides []mention
		for _, store := range selection.GroupBy(g.Rows, "store") {
			side := mentionStore(names, store.Values[0])
			which, unset := distinction(names, store.Rows, whole[store.Values[0]], func(r *ComparedRun) string { return r.Promise })
			if unset {
				side = joinMentions([]mention{side, which}, " ")
			} else if which.name != "" {
				side = joinMentions([]mention{side, which}, " with ")
			}
			sides = append(sides, side)
		}
		kinds = append(kinds, joinMentions(sides, ", ").before(": "+g.Rows[0].Promise))
	}
	guarantees := joinMentions(kinds, "; ")
	if unknown {
		guarantees = guarantees.before("; unknown guarantees count as unequal")
	}
	return NewCaveat(warning.UnequalGuarantees.New(guarantees.as("guarantees")), Everything)
}

// mixedTransports warns if in-process stores are compared with stores reached over
// sockets. A socket round trip adds latency regardless of the store.
func mixedTransports(names storename.Names, runs []*ComparedRun) []Caveat {
	called := moreslices.Filter(runs, func(r *ComparedRun) bool { return r.InProcess() })
	if len(called) == 0 || len(called) == len(runs) {
		return nil
	}
	return NewCaveat(warning.DifferentTransports.New(mentionStores(names, called).as("stores")), Everything)
}

// mixedTLS warns if only some of the runs over sockets use TLS.
func mixedTLS(names storename.Names, runs []*ComparedRun) []Caveat {
	if !slices.ContainsFunc(runs, (*ComparedRun).Encrypted) ||
		!slices.ContainsFunc(runs, func(r *ComparedRun) bool { return !r.Encrypted() && !r.InProcess() }) {
		return nil
	}
	encrypted := moreslices.Filter(runs, func(r *ComparedRun) bool { return r.Encrypted() })
	return NewCaveat(warning.MixedTLS.New(mentionStores(names, encrypted).as("stores")), Everything)
}

// unequalEffects warns if only some of the runs omitted an effect of their workload.
func unequalEffects(names storename.Names, runs []*ComparedRun) []Caveat {
	if !selection.Varies(runs, selection.Without) {
		return nil
	}
	reduced := moreslices.Filter(runs, func(r *ComparedRun) bool { return len(r.Setup.Without) > 0 })
	effects := strings.Join(selection.ValuesOf(reduced, selection.Without), ", ")
	return NewCaveat(warning.UnequalEffects.New(mentionStores(names, reduced).as("stores"), warning.String("effects", effects)), Everything)
}

// distinction names the setting that separates the runs in `some` from the store's runs
// that have other guarantees. The setting is the origin, the node count, an option or a
// label. It is empty if all runs have the same guarantees, and `unset` if the runs lack the setting.
func distinction(names storename.Names, some, all []*ComparedRun, promise func(*ComparedRun) string) (setting mention, unset bool) {
	some, all = OnePerConfiguration(some), OnePerConfiguration(all)
	var others []*ComparedRun
	for _, r := range all {
		if promise(r) != promise(some[0]) {
			others = append(others, r)
		}
	}
	if len(others) == 0 {
		return setting, false
	}
	from, otherOrigins := selection.ValuesOf(some, selection.Origin), selection.ValuesOf(others, selection.Origin)
	if !slices.ContainsFunc(from, func(v string) bool { return slices.Contains(otherOrigins, v) }) {
		return setting.before(strings.Join(from, " or ") + " results"), false
	}
	for _, key := range selection.Series(all) {
		isSetting := strings.HasPrefix(key, selection.OptionPrefix) || strings.HasPrefix(key, selection.EnvPrefix)
		decides := key == "nodes" || key == "reads" || isSetting || strings.HasPrefix(key, selection.LabelPrefix)
		values := selection.ValuesOf(some, key)
		if !decides || slices.ContainsFunc(selection.ValuesOf(others, key), func(v string) bool { return slices.Contains(values, v) }) {
			continue
		}
		if len(values) == 1 && values[0] == "" {
			return setting.before("without " + selection.Short(key)), true
		}
		if key != "nodes" {
			setting = setting.before(selection.Short(key) + " " + strings.Join(values, " or "))
			if len(values) == 1 {
				setting.label = LabelOfValue(names, key, values[0])
			}
			return setting, false
		}
		return setting.before(nodes(values)), false
	}
	return setting.before(nodes(selection.ValuesOf(some, "nodes"))), false
}

// nodes formats node counts, such as "1 node" or "3 or 5 nodes".
func nodes(numbers []string) string {
	if len(numbers) == 1 && numbers[0] == "1" {
		return "1 node"
	}
	return strings.Join(numbers, " or ") + " nodes"
}

package comparison

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// DescribeGuarantees returns one line for each store and set of guarantees. If a store's setups differ
// in their guarantees, each line names the setting that distinguishes them.
func DescribeGuarantees(runs []*Run) []string {
	declared := func(r *Run) string { return r.declared }
	overheads := map[[2]string][]time.Duration{} // by store and guarantees
	for _, r := range runs {
		if r.Client != nil && r.Client.Hop > 0 {
			of := [2]string{r.Store, r.declared}
			overheads[of] = append(overheads[of], r.Client.Hop)
		}
	}
	var lines []string
	for _, store := range selection.GroupBy(OnePerConfiguration(runs), "store") {
		kinds := map[string][]*Run{}
		for _, r := range store.Rows {
			kinds[r.declared] = append(kinds[r.declared], r)
		}
		for _, kind := range slices.Sorted(maps.Keys(kinds)) {
			line := store.Values[0]
			if which := distinction(kinds[kind], store.Rows, declared); which != "" {
				line += ", " + which
			}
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

// HasDifference is false if a caveat of a wider selection warns of a difference that the workload's runs do not have.
func (l *Workload) HasDifference(c Caveat) bool {
	check := map[string]func([]*Run) []Caveat{
		warning.UnequalGuarantees.Code:   unequal,
		warning.DifferentTransports.Code: mixedTransports,
		warning.MixedTLS.Code:            mixedTLS,
		warning.UnequalEffects.Code:      unequalEffects,
	}[c.Code]
	if check != nil {
		return check(OnePerConfiguration(l.Runs)) != nil
	}
	return !IsAboutPremise(c) || selection.Varies(l.Runs, "store")
}

// unequal warns of series whose guarantees differ. Unknown guarantees count as equal only within one store.
func unequal(runs []*Run) []Caveat {
	promises := selection.GroupBy(runs, PromiseKey)
	unknown := slices.ContainsFunc(runs, func(r *Run) bool { return !r.known })
	isOtherStore := func(r *Run) bool { return storename.Driver(r.Store) != storename.Driver(runs[0].Store) }
	if len(promises) < 2 && (!unknown || !slices.ContainsFunc(runs, isOtherStore)) {
		return nil
	}
	whole := map[string][]*Run{}
	for _, store := range selection.GroupBy(runs, "store") {
		whole[store.Values[0]] = store.Rows
	}
	var kinds []string
	for _, g := range promises {
		var names []string
		for _, store := range selection.GroupBy(g.Rows, "store") {
			name := store.Values[0]
			if which := distinction(store.Rows, whole[name], func(r *Run) string { return r.Promise }); strings.HasPrefix(which, "without ") {
				name += " " + which
			} else if which != "" {
				name += " with " + which
			}
			names = append(names, name)
		}
		kinds = append(kinds, strings.Join(names, ", ")+": "+g.Rows[0].Promise)
	}
	if unknown {
		kinds = append(kinds, "unknown guarantees count as unequal")
	}
	return NewCaveat(warning.UnequalGuarantees.New(warning.String("guarantees", strings.Join(kinds, "; "))), Everything)
}

// mixedTransports warns if in-process stores are compared with stores reached over
// sockets. A socket round trip adds latency regardless of the store.
func mixedTransports(runs []*Run) []Caveat {
	called := slices.DeleteFunc(slices.Clone(runs), func(r *Run) bool { return !r.InProcess() })
	if len(called) == 0 || len(called) == len(runs) {
		return nil
	}
	return NewCaveat(warning.DifferentTransports.New(warning.String("stores", strings.Join(selection.ValuesOf(called, "store"), ", "))), Everything)
}

// mixedTLS warns if only some of the runs over sockets use TLS.
func mixedTLS(runs []*Run) []Caveat {
	if !slices.ContainsFunc(runs, (*Run).Encrypted) || !slices.ContainsFunc(runs, func(r *Run) bool { return !r.Encrypted() && !r.InProcess() }) {
		return nil
	}
	encrypted := slices.DeleteFunc(slices.Clone(runs), func(r *Run) bool { return !r.Encrypted() })
	return NewCaveat(warning.MixedTLS.New(warning.String("stores", strings.Join(selection.ValuesOf(encrypted, "store"), ", "))), Everything)
}

// unequalEffects warns if only some of the runs omitted an effect of their workload.
func unequalEffects(runs []*Run) []Caveat {
	if !selection.Varies(runs, selection.Without) {
		return nil
	}
	reduced := slices.DeleteFunc(slices.Clone(runs), func(r *Run) bool { return len(r.Setup.Without) == 0 })
	values := func(key string) string { return strings.Join(selection.ValuesOf(reduced, key), ", ") }
	return NewCaveat(warning.UnequalEffects.New(warning.String("stores", values("store")), warning.String("effects", values(selection.Without))), Everything)
}

// distinction names the setting that separates the runs in `some` from the store's runs
// that have other guarantees. The setting is the origin, the node count, an option or a
// label. It returns "" if all runs have the same guarantees.
func distinction(some, all []*Run, promise func(*Run) string) string {
	some, all = OnePerConfiguration(some), OnePerConfiguration(all)
	var others []*Run
	for _, r := range all {
		if promise(r) != promise(some[0]) {
			others = append(others, r)
		}
	}
	if len(others) == 0 {
		return ""
	}
	from, otherOrigins := selection.ValuesOf(some, selection.Origin), selection.ValuesOf(others, selection.Origin)
	if !slices.ContainsFunc(from, func(v string) bool { return slices.Contains(otherOrigins, v) }) {
		return strings.Join(from, " or ") + " results"
	}
	for _, key := range selection.Series(all) {
		isSetting := strings.HasPrefix(key, selection.OptionPrefix) || strings.HasPrefix(key, selection.EnvPrefix)
		decides := key == "nodes" || key == "reads" || isSetting || strings.HasPrefix(key, selection.LabelPrefix)
		values := selection.ValuesOf(some, key)
		if !decides || slices.ContainsFunc(selection.ValuesOf(others, key), func(v string) bool { return slices.Contains(values, v) }) {
			continue
		}
		if len(values) == 1 && values[0] == "" {
			return "without " + selection.Short(key)
		}
		if key != "nodes" {
			return selection.Short(key) + " " + strings.Join(values, " or ")
		}
		return nodes(values)
	}
	return nodes(selection.ValuesOf(some, "nodes"))
}

// nodes formats node counts, such as "1 node" or "3 or 5 nodes".
func nodes(numbers []string) string {
	if len(numbers) == 1 && numbers[0] == "1" {
		return "1 node"
	}
	return strings.Join(numbers, " or ") + " nodes"
}

package comparison

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/warning"
)

// guarantees returns one line for each store and set of guarantees. If a store's setups differ
// in their guarantees, each line names the setting that distinguishes them.
func guarantees(runs []*Run) []string {
	declared := func(r *Run) string { return r.declared }
	overheads := map[[2]string][]time.Duration{} // by store and guarantees
	for _, r := range runs {
		if r.Client != nil && r.Client.Hop > 0 {
			of := [2]string{r.Store, r.declared}
			overheads[of] = append(overheads[of], r.Client.Hop)
		}
	}
	var lines []string
	for _, store := range selection.GroupBy(onePerConfiguration(runs), "store") {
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

// UnequalGuarantees is the result of Cell.Incomparable for sides whose guarantees differ.
const UnequalGuarantees = "unequal guarantees"

// unequal warns of series whose guarantees differ. Unknown guarantees never count as equal.
func unequal(runs []*Run, series int) []Caveat {
	promises := selection.GroupBy(runs, promiseWords)
	unknown := slices.ContainsFunc(runs, func(r *Run) bool { return !r.known })
	if len(promises) < 2 && (!unknown || series < 2) {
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
			if which := distinction(store.Rows, whole[name], func(r *Run) string { return r.promise }); strings.HasPrefix(which, "without ") {
				name += " " + which
			} else if which != "" {
				name += " with " + which
			}
			names = append(names, name)
		}
		kinds = append(kinds, strings.Join(names, ", ")+": "+g.Rows[0].promise)
	}
	if unknown {
		kinds = append(kinds, "unknown guarantees count as unequal")
	}
	return caveat(warning.UnequalGuarantees.New(warning.String("guarantees", strings.Join(kinds, "; "))), everything)
}

// mixedTransports warns if in-process stores are compared with stores reached over
// sockets. A socket round trip adds latency regardless of the store.
func mixedTransports(runs []*Run) []Caveat {
	called := slices.DeleteFunc(slices.Clone(runs), func(r *Run) bool { return !r.inProcess() })
	if len(called) == 0 || len(called) == len(runs) {
		return nil
	}
	return caveat(warning.DifferentTransports.New(warning.String("stores", strings.Join(selection.ValuesOf(called, "store"), ", "))), everything)
}

// mixedTLS warns if only some of the runs over sockets use TLS.
func mixedTLS(runs []*Run) []Caveat {
	if !slices.ContainsFunc(runs, (*Run).encrypted) || !slices.ContainsFunc(runs, func(r *Run) bool { return !r.encrypted() && !r.inProcess() }) {
		return nil
	}
	encrypted := slices.DeleteFunc(slices.Clone(runs), func(r *Run) bool { return !r.encrypted() })
	return caveat(warning.MixedTLS.New(warning.String("stores", strings.Join(selection.ValuesOf(encrypted, "store"), ", "))), everything)
}

// unequalEffects warns if only some of the runs omitted an effect of their workload.
func unequalEffects(runs []*Run) []Caveat {
	if !selection.Varies(runs, selection.Without) {
		return nil
	}
	reduced := slices.DeleteFunc(slices.Clone(runs), func(r *Run) bool { return len(r.Setup.Without) == 0 })
	values := func(key string) string { return strings.Join(selection.ValuesOf(reduced, key), ", ") }
	return caveat(warning.UnequalEffects.New(warning.String("stores", values("store")), warning.String("effects", values(selection.Without))), everything)
}

// distinction names the setting that separates the runs in `some` from the store's runs
// that have other guarantees. The setting is the origin, the node count, an option or a
// label. It returns "" if all runs have the same guarantees.
func distinction(some, all []*Run, promise func(*Run) string) string {
	some, all = onePerConfiguration(some), onePerConfiguration(all)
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
		decides := key == "nodes" || key == "reads" || strings.HasPrefix(key, selection.OptionPrefix) || strings.HasPrefix(key, selection.EnvPrefix) || strings.HasPrefix(key, selection.LabelPrefix)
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

// guarantees returns the summary's sentences on whether the sides are like for like.
func (w writer) guarantees() string {
	text := w.conditionsSentence()
	var unlike []string
	for _, c := range w.Differences.Caveats {
		if warning.UnlikeWork(c.Code) {
			unlike = append(unlike, c.Message)
		}
	}
	if len(unlike) > 0 {
		text += " The work differs: " + strings.Join(unlike, "; ") + "."
	}
	return text
}

// conditionsSentence returns the sentence on guarantees and transports. If the conclusion
// leaves out a side because of them, the sentence gives that side's ratio.
func (w writer) conditionsSentence() string {
	var all conditions
	var unequal, transports bool
	under := map[int]conditions{} // by side
	// Sides without a value count too, because the conclusion names them.
	for _, row := range w.Differences.table(w.Differences.Primary).Rows {
		first := slices.IndexFunc(row.Cells, func(c Cell) bool { return c.ran })
		for side, cell := range row.Cells {
			if !cell.ran || !row.Cells[len(row.Cells)-1].Primary {
				continue
			}
			own := row.samples[side].under
			g, t := own.differ(row.samples[first].under)
			unequal, transports, all.unknown = unequal || g, transports || t, all.unknown || own.unknown
			all.promises, all.inProcess = append(all.promises, own.promises...), all.inProcess || own.inProcess
			if g { // both sides must be described by the same case
				under[first] = row.samples[first].under
			}
			if _, seen := under[side]; !seen || g {
				under[side] = own
			}
		}
	}
	slices.Sort(all.promises)
	all.promises = slices.Compact(all.promises)
	w.unlike = unequal || transports
	var reason string
	switch {
	case all.unknown:
		reason = "some guarantees are unknown"
	case unequal && slices.Contains(w.Keys, "store") && selection.Varies(w.Differences.Workload.Runs, "store"): // each store has its own
		reason = "the guarantees differ"
	case unequal:
		reason = "the guarantees differ" + w.listGuarantees(under)
	case transports && !all.inProcess:
		reason = "only some connections use TLS"
	case transports:
		reason = "a store that is called in-process saves a network round trip"
		if sides := slices.DeleteFunc(slices.Sorted(maps.Keys(under)), func(side int) bool { return !under[side].inProcess }); len(sides) > 0 {
			reason += " (" + w.names(sides) + ")"
		}
	case len(all.promises) > 1:
		return "In each case the guarantees are the same."
	case len(w.Differences.Sides) == 2:
		return "Both have the same guarantees: " + all.promises[0] + "."
	default:
		return "All have the same guarantees: " + all.promises[0] + "."
	}
	if measured, name := w.outsider(); name != "" {
		return "As measured, " + measured + ", but " + name + " is ranked separately because " + reason + "."
	}
	return "This is not like for like: " + reason + "."
}

// listGuarantees lists, in parentheses, which sides give which guarantees. It omits the
// guarantees that all sides share, and returns "" if there are too many combinations for a
// sentence.
func (w writer) listGuarantees(under map[int]conditions) string {
	var kinds []string
	sides := map[string][]int{}
	for _, side := range slices.Sorted(maps.Keys(under)) {
		kind := strings.Join(under[side].promises, " or ")
		if sides[kind] == nil {
			kinds = append(kinds, kind)
		}
		sides[kind] = append(sides[kind], side)
	}
	if len(kinds) < 2 || len(kinds) > mostNamed {
		return ""
	}
	texts := make([]string, len(kinds))
	for i, kind := range kinds {
		own := slices.DeleteFunc(strings.Split(kind, ", "), func(part string) bool {
			return !slices.ContainsFunc(kinds, func(other string) bool { return !slices.Contains(strings.Split(other, ", "), part) })
		})
		texts[i] = w.names(sides[kind]) + ": " + cmp.Or(strings.Join(own, ", "), kind)
	}
	return " (" + strings.Join(texts, "; ") + ")"
}

// outsider compares the best side outside the first group with the best side in it, and returns
// the outsider's name. The name is empty if the conclusion already covers all sides.
func (w writer) outsider() (measured, outsider string) {
	var ratios []Ratio
	side, versus := -1, ""
	for _, r := range w.Ranking {
		i := slices.IndexFunc(r.Entries, func(e Entry) bool { return e.Group > 0 && e.Ratio != nil && (side < 0 || e.side == side) })
		if r.Metric != "" || r.Entries[0].Rank == 0 || i < 0 || r.Entries[i].Versus != r.Entries[0].Side {
			continue
		}
		if name := w.name(r.Entries[0].side); side < 0 {
			versus = name
		} else if name != versus {
			versus = "the best of the others"
		}
		side, ratios = r.Entries[i].side, append(ratios, *r.Entries[i].Ratio)
	}
	if !known(ratios) {
		return "", ""
	}
	ahead, behind := versus, w.name(side)
	if slices.MaxFunc(ratios, byValue).Value < 1 {
		ahead, behind = behind, ahead
		for i, r := range ratios {
			ratios[i] = r.Inverse()
		}
	}
	if slices.MinFunc(ratios, byValue).Value < 1 {
		return fmt.Sprintf("%s is ahead of %s in some cases and behind in others", behind, ahead), w.name(side)
	}
	return fmt.Sprintf("%s %s %s", ahead, w.words.verb, w.than(ratios, behind)), w.name(side)
}

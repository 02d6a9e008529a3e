package comparison

import (
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// unlikeWork warns of series that send other requests for an operation than the series that
// they are compared with. Equal guarantees do not rule that out.
func unlikeWork(l *Workload) []Caveat {
	reads := func(op string) bool { return usageOf(op)&usesReads != 0 }
	var caveats []Caveat
	if stores, affects := l.onlySome(driver.NoteSyncedReads, reads); len(affects) > 0 {
		caveats = caveat(warning.SyncedReads.New(warning.String("stores", stores)), affects...)
	}
	for _, ops := range [][]string{{sample.OpLock.String(), sample.OpUnlock.String()}, {sample.OpElection.String()}} {
		if stores, affects := l.onlySome(warning.NativeNote(ops[0]), func(op string) bool { return slices.Contains(ops, op) }); len(affects) > 0 {
			caveats = append(caveats, caveat(warning.NativeLock.New(warning.String("stores", stores), warning.String("primitive", ops[0])), affects...)...)
		}
	}
	return caveats
}

// onlySome returns the stores whose runs have a note in their guarantees, and their results
// for the matching operations. It returns no results if all runs have the note, or none.
func (l *Workload) onlySome(note string, matches func(op string) bool) (stores string, affects []Affected) {
	lacks := func(r *Run) bool { return !slices.Contains(r.Guarantees.Notes, note) }
	noted := slices.ContainsFunc(l.Runs, func(r *Run) bool { return !lacks(r) })
	if !noted || !slices.ContainsFunc(l.Runs, lacks) {
		return "", nil
	}
	for _, s := range l.Series {
		for _, o := range s.Operations {
			if matches(o.Op) && slices.ContainsFunc(o.Rows, func(r *Row) bool { return !lacks(r.Run) }) {
				affects = append(affects, Affected{Series: s.Name, Phase: o.Phase, Group: o.Group, Op: o.Op})
			}
		}
	}
	var names []string
	for _, store := range selection.GroupBy(l.Runs, "store") {
		name := store.Values[0]
		own := slices.DeleteFunc(slices.Clone(store.Rows), lacks)
		if len(own) == 0 {
			continue
		}
		if which := distinction(own, store.Rows, func(r *Run) string { return strconv.FormatBool(lacks(r)) }); which != "" {
			name += " (" + which + ")"
		}
		names = append(names, name)
	}
	return strings.Join(names, ", "), affects
}

package comparison

import (
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/archive/published"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// unlikeWork warns of series that send other requests for an operation than the series that
// they are compared with. Equal guarantees do not rule that out.
func unlikeWork(w *Workload) []Caveat {
	reads := func(op string) bool { return UsageOf(op)&UsesReads != 0 }
	var caveats []Caveat
	if stores, affects := w.onlySome(driver.NoteSyncedReads, reads); len(affects) > 0 {
		caveats = NewCaveat(warning.SyncedReads.New(stores.as("stores")), affects...)
	}
	return append(caveats, substitutes(w)...)
}

// substitutes warns of the operations that a driver or the recipe builds, if another series has them natively.
func substitutes(wl *Workload) (caveats []Caveat) {
	type provision struct {
		locks         bool
		native, built []string // stores
		affects       []Affected
	}
	var features []string
	provisions := map[string]*provision{}
	for _, part := range wl.Parts {
		op, err := sample.ParseOp(part.Op)
		if err != nil {
			continue
		}
		var feature string
		bySupport := map[driver.Support][]*Series{}
		for _, s := range wl.Series {
			var support driver.Support
			feature, support = s.Rows[0].featureOf(op, part)
			if support != "" && s.Operation(part) != nil {
				bySupport[support] = append(bySupport[support], s)
			}
		}
		if len(bySupport[driver.BuiltIn]) == 0 || len(bySupport[driver.ByDriver]) == 0 {
			continue
		}
		if provisions[feature] == nil {
			features = append(features, feature)
			provisions[feature] = &provision{locks: op.Locks()}
		}
		p := provisions[feature]
		for _, s := range bySupport[driver.BuiltIn] {
			p.native = append(p.native, s.Rows[0].Store)
		}
		for _, s := range bySupport[driver.ByDriver] {
			p.built = append(p.built, s.Rows[0].Store)
			p.affects = append(p.affects, Affected{Series: s.Name, Phase: part.Phase, Group: part.Group, Op: part.Op})
		}
	}
	for _, feature := range features {
		p := provisions[feature]
		built := listStores(wl.Names, p.built, p.native, "some")
		w := warning.BuiltByDriver.New(warning.String("feature", feature), built.as("stores"))
		if p.locks {
			native := listStores(wl.Names, p.native, p.built, "other")
			w = warning.NativeLock.New(warning.String("primitive", feature), native.as("stores"), built.as("others"))
		}
		caveats = append(caveats, NewCaveat(w, p.affects...)...)
	}
	return caveats
}

// listStores lists distinct stores. A store that is also among the others is listed as, for example, "some setups of a".
func listStores(names storename.Names, stores, others []string, determiner string) mention {
	var all []mention
	for _, store := range slices.Compact(slices.Sorted(slices.Values(stores))) {
		m := mentionStore(names, store)
		if slices.Contains(others, store) {
			m = m.after(determiner + " setups of ")
		}
		all = append(all, m)
	}
	return listMentions(all, finding.List)
}

// featureOf names the feature that an operation measures, and says who provided it in the run.
func (r *ComparedRun) featureOf(op sample.Op, part Part) (string, driver.Support) {
	if op.Locks() {
		return op.Primitive().String(), r.lockSupport(op, part)
	}
	return published.FeatureOf(op, published.Features(r.Run, r.Guarantees.Features))
}

// lockSupport says whether a lock or an election was native or the recipe. Runs from before the notes
// could only use the recipe, but an imported result may have used anything.
func (r *ComparedRun) lockSupport(op sample.Op, part Part) driver.Support {
	native := slices.Contains(r.Guarantees.Notes, warning.NativeNote(op.Primitive().String()))
	recipe := slices.Contains(r.Guarantees.Notes, warning.RecipeNote(op.Primitive().String()))
	switch {
	case native && recipe:
		return r.lockSupportIn(part)
	case native:
		return driver.BuiltIn
	case recipe || r.Origin == nil:
		return driver.ByDriver
	}
	return ""
}

// lockSupportIn asks the workload's definition, for a run that used both kinds of locks.
func (r *ComparedRun) lockSupportIn(part Part) driver.Support {
	_, phase, known := r.boundPhase(part.Phase)
	switch {
	case !known:
		return ""
	case phase.Native:
		return driver.BuiltIn
	}
	return driver.ByDriver
}

// onlySome returns the stores whose runs have a note in their guarantees, and their results
// for the matching operations. It returns no results if all runs have the note, or none.
func (w *Workload) onlySome(note string, matches func(op string) bool) (stores mention, affects []Affected) {
	lacks := func(r *ComparedRun) bool { return !slices.Contains(r.Guarantees.Notes, note) }
	noted := slices.ContainsFunc(w.Runs, func(r *ComparedRun) bool { return !lacks(r) })
	if !noted || !slices.ContainsFunc(w.Runs, lacks) {
		return stores, nil
	}
	for _, s := range w.Series {
		for _, o := range s.Operations {
			if matches(o.Op) && slices.ContainsFunc(o.Rows, func(r *Row) bool { return !lacks(r.ComparedRun) }) {
				affects = append(affects, Affected{Series: s.Name, Phase: o.Phase, Group: o.Group, Op: o.Op})
			}
		}
	}
	var names []mention
	for _, store := range selection.GroupBy(w.Runs, "store") {
		name := mentionStore(w.Names, store.Values[0])
		own := moreslices.Filter(store.Rows, func(r *ComparedRun) bool { return !lacks(r) })
		if len(own) == 0 {
			continue
		}
		which, _ := distinction(w.Names, own, store.Rows, func(r *ComparedRun) string { return strconv.FormatBool(lacks(r)) })
		if which.name != "" {
			name = joinMentions([]mention{name, which}, " (").before(")")
		}
		names = append(names, name)
	}
	return joinMentions(names, ", "), affects
}

package comparison

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/selection"
)

const storeVersion = "store-version"

// countedRuns omits the attempts that were interrupted, are in progress, or were replaced when
// their experiment was resumed. A run that violated a guarantee always counts.
func countedRuns(runs []*Run) []*Run {
	return slices.DeleteFunc(slices.Clone(runs), uncounted(runs))
}

// uncounted returns a function that reports whether countedRuns omits one of the runs.
func uncounted(runs []*Run) func(*Run) bool {
	type slot struct {
		repeat, position int
		store, workload  string
	}
	ended := func(r *Run) bool { return r.State == record.Complete || r.State == record.Failed }
	planned := slices.DeleteFunc(slices.Clone(runs), func(r *Run) bool { return !ended(r) || r.Experiment <= 0 || r.Position < 0 })
	slices.SortStableFunc(planned, func(a, b *Run) int { return cmp.Compare(a.Experiment, b.Experiment) })
	replaced := map[*Run]bool{}
	last := map[slot]*Run{} // in the current experiment
	for i, r := range planned {
		if i > 0 && r.Experiment != planned[i-1].Experiment {
			clear(last)
		}
		at := slot{r.Repeat, r.Position, r.Store, r.Workload}
		switch known := last[at]; {
		case known == nil:
			last[at] = r
		case known.State != record.Complete || r.State == record.Complete:
			last[at], replaced[known] = r, true
		default:
			replaced[r] = true
		}
	}
	return func(r *Run) bool { return r.Verified != record.Violated && (!ended(r) || replaced[r]) }
}

// undeployed reports whether a run ended before its store's version was known.
func (r *Run) undeployed() bool { return r.StoreVersion == "" && r.State != record.Complete }

// matches reports whether a run has these values of the keys. An unknown version matches any.
func (r *Run) matches(keys, values []string) bool {
	for i, key := range keys {
		if r.Value(key) != values[i] && (key != storeVersion || !r.undeployed()) {
			return false
		}
	}
	return true
}

// matchesExactly is like matches, but an unknown version matches only an unknown version.
func (r *Run) matchesExactly(keys, values []string) bool {
	return slices.EqualFunc(keys, values, func(key, value string) bool { return r.Value(key) == value })
}

// addColumns assigns the selected runs to columns. Only the runs that count or are compared can
// make a column.
func (b *scoring) addColumns(selected []*Run, loads []*Workload) {
	omitted := uncounted(selected)
	b.ownReadMode = hasOwnReadMode(loads)
	b.nameColumns(slices.DeleteFunc(slices.Clone(selected), func(r *Run) bool { return omitted(r) && r.workload == nil }), loads)
	for _, r := range selected {
		if _, known := b.column[r]; !known {
			b.column[r] = b.columnOf(r)
		}
		if !omitted(r) {
			b.runs[b.column[r]] = append(b.runs[b.column[r]], r)
		}
	}
}

// columnOf returns the first column that a run matches, or -1.
func (b *scoring) columnOf(r *Run) int {
	if !r.undeployed() || !slices.Contains(b.keys, storeVersion) {
		values := make([]string, len(b.keys))
		for i, key := range b.keys {
			values[i] = r.Value(key)
		}
		if column, known := b.byValues[valuesID(values)]; known {
			return column
		}
		return -1
	}
	return slices.IndexFunc(b.values, func(values []string) bool { return r.matches(b.keys, values) })
}

func valuesID(values []string) string { return strings.Join(values, "\x00") }

// nameColumns splits the runs by store, and by the keys that distinguish setups of a store.
func (b *scoring) nameColumns(runs []*Run, loads []*Workload) {
	stores := selection.GroupBy(runs, "store")
	b.keys = append([]string{"store"}, scoreSetupKeys(runs, stores, loads)...)
	groups := b.groups(runs)
	// The node count belongs to the column if nothing else varies, or if each column has a
	// fixed count. Otherwise it is a swept setting.
	swept := slices.ContainsFunc(groups, func(g selection.Group[*Run]) bool { return selection.Varies(g.Rows, "nodes") })
	if selection.Varies(runs, "nodes") && (len(groups) == 1 || !swept) {
		b.keys = append(b.keys, "nodes")
		groups = b.groups(runs)
	}
	b.runs = make([][]*Run, len(groups))
	varies := map[[2]string]bool{} // by store and key
	for _, store := range stores {
		for _, key := range b.keys[1:] {
			varies[[2]string{store.Values[0], key}] = setupVaries(store.Rows, key)
		}
	}
	for i, g := range groups {
		values := slices.Clone(g.Values)
		for k, key := range b.keys {
			if k > 0 && key != "nodes" && !varies[[2]string{g.Values[0], key}] {
				values[k] = "" // the key distinguishes the setups of another store
			}
		}
		column := ScorecardColumn{Name: selection.Name(b.keys, values), Store: g.Values[0]}
		for _, r := range g.Rows {
			if b.column[r] = i; !slices.Contains(b.keys, storeVersion) {
				column.Version = cmp.Or(column.Version, strings.TrimPrefix(r.StoreVersion, column.Store+" "))
			}
		}
		b.card.Columns, b.values = append(b.card.Columns, column), append(b.values, g.Values)
		b.byValues[valuesID(g.Values)] = i
	}
}

// groups splits runs by the columns' keys. It omits a group that differs from another only in
// that its version is unknown.
func (b *scoring) groups(runs []*Run) []selection.Group[*Run] {
	all := selection.GroupBy(runs, b.keys...)
	if !slices.Contains(b.keys, storeVersion) {
		return all
	}
	return slices.DeleteFunc(slices.Clone(all), func(g selection.Group[*Run]) bool {
		return !slices.ContainsFunc(g.Rows, func(r *Run) bool { return !r.undeployed() }) &&
			slices.ContainsFunc(all, func(o selection.Group[*Run]) bool {
				return o.Rows[0] != g.Rows[0] && g.Rows[0].matches(b.keys, o.Values)
			})
	})
}

// setupVaries reports whether the runs have several known values of a key.
func setupVaries(runs []*Run, key string) bool {
	if key == storeVersion {
		runs = slices.DeleteFunc(slices.Clone(runs), (*Run).undeployed)
	}
	return len(runs) > 1 && selection.Varies(runs, key)
}

// scoreSetupKeys returns the keys that distinguish several setups of one store.
func scoreSetupKeys(runs []*Run, stores []selection.Group[*Run], loads []*Workload) (keys []string) {
	for _, key := range selection.KeysOf(onePerConfiguration(runs)) {
		ofSetup := key == "reads" || key == storeVersion || key == selection.Origin || key == selection.Profile || key == selection.Without ||
			strings.HasPrefix(key, selection.OptionPrefix) || strings.HasPrefix(key, selection.EnvPrefix)
		// A label that only differs between workloads describes the experiment, not the setup.
		ofSetup = ofSetup || strings.HasPrefix(key, selection.LabelPrefix) && slices.ContainsFunc(loads, func(l *Workload) bool { return slices.Contains(l.Keys, key) })
		if ofSetup && slices.ContainsFunc(stores, func(g selection.Group[*Run]) bool {
			if key == readMode {
				g.Rows = slices.DeleteFunc(slices.Clone(g.Rows), hasOwnReadMode(loads))
			}
			return setupVaries(g.Rows, key)
		}) {
			keys = append(keys, key)
		}
	}
	if name := selection.LabelPrefix + selection.SetupLabel; slices.Contains(keys, name) && !slices.Contains(selection.ValuesOf(runs, name), "") {
		return []string{name}
	}
	return keys
}

package history

import (
	"slices"
	"strings"
)

// Recorded is a known difference between two experiments.
type Recorded struct {
	Store string // empty if it concerns all sides, as the machine does
	Key   string // a selection key, "kernel" or TargetKey
	From  string // empty if unset
	To    string
	Text  string // a clause, such as "etcd went from 3.5.21 to 3.6.4"
	Label string // for a table or a chart, such as "etcd 3.6.4"
}

// The keys of conditions that have a meaning of their own.
const (
	VersionKey = "store-version"
	TargetKey  = "target" // of a sizing
)

// findSides sets the sides of the table's setup, and the rows in which they join.
func (t *ResultTable) findSides() {
	for i := range t.Rows {
		row := &t.Rows[i]
		for _, s := range row.subjects(t.Setup) {
			if !slices.Contains(t.Sides, s.Side) {
				t.Sides = append(t.Sides, s.Side)
				row.Joined = append(row.Joined, s)
			}
		}
	}
	slices.Sort(t.Sides)
}

// Label returns the name of one of the Sides for a reader.
func (t *ResultTable) Label(side string) string {
	for _, row := range t.Rows {
		for _, s := range row.Joined {
			if s.Side == side {
				return s.Label()
			}
		}
	}
	return side
}

// measured is a side in one row.
type measured struct {
	Subject
	row int
}

// findChanges compares each side with the last row that has it in one of the same setups. It prefers the
// table's setup.
func (t *ResultTable) findChanges() {
	type place struct {
		side  string
		setup Setup
	}
	last := map[place]measured{}
	setups := slices.Insert(slices.DeleteFunc(t.Setups(), func(s Setup) bool { return s == t.Setup }), 0, t.Setup)
	for i := range t.Rows {
		row := &t.Rows[i]
		before := map[string]measured{}
		now := map[string]Subject{}
		for _, setup := range setups {
			for _, s := range row.subjects(setup) {
				if s.Conditions == nil { // a candidate without a complete run
					continue
				}
				earlier, seen := last[place{s.Side, setup}]
				nearest, found := before[s.Side]
				if seen && (!found || earlier.row > nearest.row) {
					before[s.Side] = earlier
					now[s.Side] = s
				}
				last[place{s.Side, setup}] = measured{s, i}
			}
		}
		for _, side := range t.Sides {
			row.Changed = addChanges(row.Changed, changesBetween(before[side].Subject, now[side])...)
		}
		if i > 0 && len(before) == 0 {
			row.Changed = sharedChanges(t.Rows[i-1].Candidates, row.Candidates)
		}
		slices.SortStableFunc(row.Changed, func(a, b Recorded) int { return CompareCauses(a.Key, b.Key) })
	}
}

// sharedChanges compares sizings that have no candidate in common, in the conditions that belong to no store.
func sharedChanges(before, now []Candidate) []Recorded {
	isMeasured := func(c Candidate) bool { return c.Conditions != nil }
	i := slices.IndexFunc(before, isMeasured)
	j := slices.IndexFunc(now, isMeasured)
	if i < 0 || j < 0 {
		return nil
	}
	return slices.DeleteFunc(changesBetween(before[i].Subject, now[j].Subject), func(r Recorded) bool { return r.Store != "" })
}

// addChanges appends the changes that a list lacks.
func addChanges(list []Recorded, more ...Recorded) []Recorded {
	for _, r := range more {
		if !slices.ContainsFunc(list, func(other Recorded) bool { return other.Text == r.Text }) {
			list = append(list, r)
		}
	}
	return list
}

func changesBetween(before, now Subject) (changes []Recorded) {
	if before.Conditions == nil {
		return nil
	}
	for _, key := range DifferingKeys(before.Conditions, now.Conditions) {
		changes = append(changes, newChange(now, key, before.Conditions[key], now.Conditions[key]))
	}
	return changes
}

func newChange(of Subject, key, from, to string) Recorded {
	r := Recorded{Key: key, From: from, To: to}
	store := of.Names.Name(of.Store)
	r.Text = DescribeEvent(key, store, from, to)
	r.Label = Event{Key: key, From: from, To: to}.Label(of.Names, of.Store)
	switch KindOf(key) {
	case EventVersion, EventSetup, EventPlugin:
		r.Store = of.Store
	}
	if key == "plugin" {
		r.Text = "the plugin of " + store + " was rebuilt"
	} else if r.Store != "" && key != VersionKey && key != endpointsKey { // their subject is the store
		r.Text += " for " + store
	}
	if r.Store != "" && !strings.HasPrefix(of.Side, of.Store) { // a named setup
		r.Text += " in " + of.Side
		r.Label = of.Side + ": " + r.Label
	}
	return r
}

// Marker lists what changed in a row, and the versions of the sides that it is the first to have.
func (r Row) Marker() string {
	var labels []string
	for _, s := range r.Joined {
		if s.Version != "" {
			labels = append(labels, s.Names.Versioned(s.Store, s.Version))
		}
	}
	for _, recorded := range r.Changed {
		labels = append(labels, recorded.Label)
	}
	var distinct []string
	for _, label := range labels {
		if !slices.Contains(distinct, label) {
			distinct = append(distinct, label)
		}
	}
	return strings.Join(distinct, ", ")
}

// StateChanged returns a clause on the first few changes of a row.
func (r Row) StateChanged() string { return listChanges(r.Changed) }

// changedIn returns the changes of the rows after one row, up to and including another.
func (t *ResultTable) changedIn(after, upTo int) (changes []Recorded) {
	for _, row := range t.Rows[after+1 : upTo+1] {
		changes = addChanges(changes, row.Changed...)
	}
	return changes
}

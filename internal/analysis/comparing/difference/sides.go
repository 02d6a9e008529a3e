package difference

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/secret"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// ErrSides is the error for sides that cannot be compared.
var ErrSides = errors.New("no sides to compare")

// Between compares the runs of two sides. `asked` lists the keys that are meant to differ
// between the sides.
func Between(c *comparison.Comparison, a, b string, asked []string, side func(run int64) int) ([]*Differences, error) {
	sidesOf := func(w *comparison.Workload) []*Side {
		sides := []*Side{{Name: a}, {Name: b}}
		for _, r := range w.Runs {
			of := sides[side(r.ID)]
			of.RunList = append(of.RunList, r)
		}
		return slices.DeleteFunc(sides, func(s *Side) bool { return len(s.RunList) == 0 })
	}
	var all []*Differences
	for _, w := range c.Workloads {
		if sides := sidesOf(w); len(sides) == 2 {
			all = append(all, compareSides(w, sides, asked))
		} else {
			c.NoteExcluded(w.Ref(), w.LeftOut)
		}
	}
	pins := versionsToPin(c, side)
	if len(all) == 0 {
		reasons := slices.Concat([]string{workloadsOf(c, side)}, warning.Texts(pins), comparison.CaveatMessages(comparison.WarnMemoryKills(c.SelectedRuns)))
		return nil, fmt.Errorf("%w: no workload has complete runs of both %q and %q: %s", ErrSides, a, b, strings.Join(reasons, "; "))
	}
	c.NoteSkipped(pins...)
	noteAbsent(c, all, sidesOf, sideNames{})
	return all, nil
}

// workloadsOf describes the workloads that each side has.
func workloadsOf(c *comparison.Comparison, side func(run int64) int) string {
	if len(c.Workloads) == 0 {
		return c.WhyEmpty()
	}
	has := make([][]string, 2)
	for _, w := range c.Workloads {
		for _, r := range w.Runs {
			if i := side(r.ID); !slices.Contains(has[i], w.Ref()) {
				has[i] = append(has[i], w.Ref())
			}
		}
	}
	for i := range has {
		if len(has[i]) == 0 {
			has[i] = []string{"none"}
		}
	}
	return fmt.Sprintf("the first has %s, the second %s", strings.Join(has[0], ", "), strings.Join(has[1], ", "))
}

// By groups the runs by the values of the keys. It compares each group with the group
// named `base`, or else with the first by [SideOrder].
func By(c *comparison.Comparison, keys []string, base string) ([]*Differences, error) {
	base = sideName(c, keys, base)
	masked := secret.GroupName(keys, base)
	var all []*Differences
	known, naming := map[string]bool{}, namesBy(keys, c.Workloads...)
	for _, w := range c.Workloads {
		sides := naming.sides(w)
		for _, s := range sides {
			known[s.Name] = true
		}
		if base != "" && !moveToFront(sides, base) && !moveToFront(sides, masked) {
			c.NoteExcluded(w.Ref(), w.LeftOut)
			continue
		}
		if base == "" && len(sides) > 1 {
			moveBaselineToFront(sides, keys, w.Basis(keys...))
		}
		if len(sides) > 1 {
			all = append(all, compareSides(w, sides, keys).splitAs(SplitByKeys, base))
		} else {
			c.NoteExcluded(w.Ref(), w.LeftOut)
		}
	}
	if len(all) > 0 {
		noteAbsent(c, all, naming.sides, naming)
		return all, nil
	}
	if len(c.Workloads) == 0 {
		return nil, fmt.Errorf("%w: %s", ErrSides, c.WhyEmpty())
	}
	kills := format.If(c.MemoryKills() != "", "; "+c.MemoryKills())
	names := slices.Sorted(maps.Keys(known))
	by := strings.Join(keys, ",")
	if base != "" && !known[base] && !known[masked] {
		unknown := secret.UnknownGroupName(keys, base)
		return nil, fmt.Errorf("%w: no complete run has %s %s; available values: %s%s", ErrSides, by, unknown, strings.Join(names, ", "), kills)
	}
	if base != "" && len(names) > 1 {
		return nil, fmt.Errorf("%w: no workload has complete runs of both %s %s and another %s%s", ErrSides, by, masked, by, kills)
	}
	return nil, fmt.Errorf("%w: the complete runs of each workload have only one %s: %s%s", ErrSides, by, strings.Join(names, ", "), kills)
}

// sideName returns the normal form of a side's name, unless a side has the name as it was written.
func sideName(c *comparison.Comparison, keys []string, written string) string {
	normal := selection.NormalName(keys, written)
	if normal == written {
		return written
	}
	if _, exists := namesBy(keys, c.Workloads...).ambiguous[written]; exists {
		return written
	}
	return normal
}

// moveToFront moves the named side to the front, and reports whether it exists.
func moveToFront(sides []*Side, name string) bool {
	i := slices.IndexFunc(sides, func(s *Side) bool { return s.Name == name })
	if i >= 0 {
		first := sides[i]
		copy(sides[1:], sides[:i])
		sides[0] = first
	}
	return i >= 0
}

// moveSideOfRunToFront moves the side that has a run's values of some keys to the front.
func moveSideOfRunToFront(sides []*Side, keys []string, r *comparison.ComparedRun) {
	values := valuesOf(r, keys)
	if i := slices.IndexFunc(sides, func(s *Side) bool { return maps.Equal(valuesOf(s.RunList[0], keys), values) }); i >= 0 {
		moveToFront(sides, sides[i].Name)
	}
}

// sideNames names sides by their values of some keys.
type sideNames struct {
	keys      []string
	ambiguous map[string]bool // names that would stand for several different values if the values were not quoted
}

// namesBy prepares a unique name for every side of the workloads.
func namesBy(keys []string, loads ...*comparison.Workload) sideNames {
	var runs []*comparison.ComparedRun
	for _, w := range loads {
		runs = append(runs, w.Runs...)
	}
	n, seen := sideNames{keys, map[string]bool{}}, map[string]bool{}
	for _, g := range selection.GroupBy(runs, keys...) {
		name := strings.Join(ValueNames(g.Values, false), ",")
		n.ambiguous[name], seen[name] = seen[name], true
	}
	return n
}

// sides returns the sides of a workload, ordered by their values.
func (n sideNames) sides(w *comparison.Workload) []*Side {
	var sides []*Side
	for _, g := range selection.GroupBy(w.Runs, n.keys...) {
		words := n.words(g.Values)
		sides = append(sides, &Side{Name: strings.Join(words, ","), RunList: g.Rows, label: selection.Name(n.keys, words), ofStore: n.beginWithStore()})
	}
	if n.areReleases(w, len(sides)) {
		for _, s := range sides {
			s.release = w.Names.Side(s.RunList[0].Store, s.RunList[0].StoreVersion)
		}
	}
	return sides
}

// areReleases reports whether the stores and their versions tell some number of sides apart, and any other key only follows from those.
func (n sideNames) areReleases(w *comparison.Workload, sides int) bool {
	release := []string{"store", "store-version"}
	withBinary := []string{"store", "store-version", selection.OptionPrefix + "binary"}
	isKnown := !slices.Contains(selection.ValuesOf(w.Runs, "store-version"), "")
	return (slices.Equal(n.keys, release) || slices.Equal(n.keys, withBinary)) && isKnown && len(selection.GroupBy(w.Runs, release...)) == sides
}

func (n sideNames) beginWithStore() bool { return len(n.keys) > 0 && n.keys[0] == "store" }

func (n sideNames) words(values []string) []string {
	return ValueNames(values, n.ambiguous[strings.Join(ValueNames(values, false), ",")])
}

// ValueNames replaces each missing value with the word "none". If `quoted` is set, it quotes
// values that could be mistaken for a missing value or for a list of values.
func ValueNames(values []string, quoted bool) []string {
	words := slices.Clone(values)
	for i, v := range words {
		switch {
		case v == "":
			words[i] = "none"
		case quoted && (v == "none" || strings.Contains(v, ",")):
			words[i] = strconv.Quote(v)
		}
	}
	return words
}

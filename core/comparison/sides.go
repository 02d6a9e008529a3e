package comparison

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/secret"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// ErrSides is the error for sides that cannot be compared.
var ErrSides = errors.New("no sides to compare")

// Sided selects the data needed to compare sides.
var Sided = Needs{Latency: true, Costs: true}

// SidedBy is like [Sided], for sides that are defined by the given keys. If the sides are
// defined by fault or by workload, workloads that differ only in their faults are merged.
func SidedBy(keys ...string) Needs {
	needs := Sided
	needs.Alike = slices.Contains(keys, selection.Fault) || slices.Contains(keys, "workload")
	return needs
}

// Versus compares the runs of two selections. It also compares the metrics named in the
// criteria.
func (k Criteria) Versus(ctx context.Context, from Source, a, b *selection.Expression) ([]*Differences, *Comparison, error) {
	ids, missing, err := findSides(ctx, from, a, b)
	if errors.Is(err, ErrSides) { // `machine:1` against `machine:1001` asks for local against remote runs
		overlap := err
		ids, missing, err = findSides(ctx, withoutControllers{from}, a, b)
		if _, empty := errors.AsType[*NoRuns](err); empty {
			err = overlap
		}
	}
	if err != nil {
		return nil, nil, err
	}
	both := slices.Concat(ids...)
	slices.Sort(both)
	keep := []func(*Row) bool{rowsOf(a), rowsOf(b)}
	side := func(run int64) int {
		if _, is := slices.BinarySearch(ids[0], run); is {
			return 0
		}
		return 1
	}
	asked := slices.Concat(a.Keys(), b.Keys())
	asked = slices.DeleteFunc(asked, func(key string) bool { return key == storedPhaseKey })
	of := Measured{Latency: true, Lost: slices.Contains(asked, selection.Lost), Alike: SidedBy(asked...).Alike}
	of.gated = k.Needs().gated
	of.requested.Pooled = of.gated
	of.twoSelections = true
	of.requested.Add(a)
	of.requested.Add(b)
	of.userOrder.selections = []*selection.Expression{a, b}
	if a.OfOperations() || b.OfOperations() {
		of.Keep = func(r *Row) bool { return keep[side(r.RunID)](r) }
	}
	if err := of.read(ctx, from, k.Needs(), both); err != nil {
		return nil, nil, err
	}
	if err := of.keepStoredValues(ctx, from, asked); err != nil {
		return nil, nil, err
	}
	c, err := of.compare(Sided)
	if err != nil {
		return nil, nil, err
	}
	err = c.surveyWith(ctx, from, nil)
	if err != nil {
		return nil, nil, err
	}
	c.Selection, c.Missing = fmt.Sprintf("(%s) and (%s)", a, b), missing
	if of.gated {
		c = c.forGate(asked, side)
	} else if current := c.Reconciled(); !c.sharesSeries(side) && current.hasBothSides(side) { // otherwise the sides ask what changed
		c = current
	}
	all, err := c.between(a.String(), b.String(), asked, side)
	for _, d := range all {
		d.split = splitBySelections
	}
	return all, c, err
}

// findSides returns the runs of two selections, which must not overlap, and the terms that match nothing.
func findSides(ctx context.Context, from Source, a, b *selection.Expression) ([][]int64, []selection.Missing, error) {
	var both []int64
	missing := []selection.Missing{}
	ids := make([][]int64, 2)
	for i, e := range []*selection.Expression{a, b} {
		if e.String() == "" {
			return nil, nil, fmt.Errorf("%w: one selection matches all runs, so it includes the other", ErrSides)
		}
		found, lacking, err := Find(ctx, from, e)
		if err != nil {
			return nil, nil, err
		}
		if found == nil { // the expression selects all runs
			if err := from.Values(ctx, nil, func(run int64, _ []string) { found = append(found, run) }); err != nil {
				return nil, nil, err
			}
		}
		ids[i] = found
		missing = append(missing, lacking...)
		both = append(both, found...)
	}
	slices.Sort(both)
	for i := 1; i < len(both); i++ {
		if both[i] == both[i-1] {
			return nil, nil, fmt.Errorf("%w: run %d is on both sides, %q and %q: exclude it from one selection", ErrSides, both[i], a, b)
		}
	}
	return ids, missing, nil
}

func (c *Comparison) hasBothSides(side func(run int64) int) bool {
	return slices.ContainsFunc(c.Workloads, func(l *Workload) bool {
		return slices.ContainsFunc(l.Runs, func(r *Run) bool { return side(r.ID) != side(l.Runs[0].ID) })
	})
}

// sharesSeries reports whether a series has runs on both sides.
func (c *Comparison) sharesSeries(side func(run int64) int) bool {
	for _, l := range c.Workloads {
		for _, r := range l.Runs {
			if side(r.ID) != side(l.Series[r.group].Rows[0].ID) {
				return true
			}
		}
	}
	return false
}

// between compares the runs of two sides. `asked` lists the keys that are meant to differ
// between the sides.
func (c *Comparison) between(a, b string, asked []string, side func(run int64) int) ([]*Differences, error) {
	sidesOf := func(l *Workload) []*Side {
		sides := []*Side{{Name: a}, {Name: b}}
		for _, r := range l.Runs {
			of := sides[side(r.ID)]
			of.runs = append(of.runs, r)
		}
		return slices.DeleteFunc(sides, func(s *Side) bool { return len(s.runs) == 0 })
	}
	var all []*Differences
	for _, l := range c.Workloads {
		if sides := sidesOf(l); len(sides) == 2 {
			all = append(all, compareSides(l, sides, asked))
		} else {
			c.noteExcluded(l.Ref(), l.LeftOut)
		}
	}
	pins := c.versionsToPin(side)
	if len(all) == 0 {
		reasons := slices.Concat([]string{c.workloadsOf(side)}, warning.Texts(pins), messages(warnMemoryKills(c.selected)))
		return nil, fmt.Errorf("%w: no workload has complete runs of both %q and %q: %s", ErrSides, a, b, strings.Join(reasons, "; "))
	}
	c.noteSkipped(pins...)
	c.noteAbsent(all, sidesOf, sideNames{})
	return all, nil
}

// workloadsOf describes the workloads that each side has.
func (c *Comparison) workloadsOf(side func(run int64) int) string {
	if len(c.Workloads) == 0 {
		return c.Nothing()
	}
	has := make([][]string, 2)
	for _, l := range c.Workloads {
		for _, r := range l.Runs {
			if i := side(r.ID); !slices.Contains(has[i], l.Ref()) {
				has[i] = append(has[i], l.Ref())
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
// named `base`, or else with the first by [Workload.SideOrder].
func (c *Comparison) By(keys []string, base string) ([]*Differences, error) {
	base = c.sideName(keys, base)
	masked := secret.GroupName(keys, base)
	var all []*Differences
	known, naming := map[string]bool{}, namesBy(keys, c.Workloads...)
	for _, l := range c.Workloads {
		sides := naming.sides(l)
		for _, s := range sides {
			known[s.Name] = true
		}
		if base != "" && !moveToFront(sides, base) && !moveToFront(sides, masked) {
			c.noteExcluded(l.Ref(), l.LeftOut)
			continue
		}
		if base == "" && len(sides) > 1 {
			moveBaselineToFront(sides, keys, l.Basis(keys...))
		}
		if len(sides) > 1 {
			all = append(all, compareSides(l, sides, keys).splitAs(splitByKeys, base))
		} else {
			c.noteExcluded(l.Ref(), l.LeftOut)
		}
	}
	if len(all) > 0 {
		c.noteAbsent(all, naming.sides, naming)
		return all, nil
	}
	if len(c.Workloads) == 0 {
		return nil, fmt.Errorf("%w: %s", ErrSides, c.Nothing())
	}
	kills := phrase.If(c.memoryKills() != "", "; "+c.memoryKills())
	var names []string
	for name := range known {
		names = append(names, name)
	}
	slices.Sort(names)
	by := strings.Join(keys, ",")
	if base != "" && !known[base] && !known[masked] {
		return nil, fmt.Errorf("%w: no complete run has %s %s; available values: %s%s", ErrSides, by, masked, strings.Join(names, ", "), kills)
	}
	return nil, fmt.Errorf("%w: the complete runs of each workload have only one %s: %s%s", ErrSides, by, strings.Join(names, ", "), kills)
}

// sideName returns the normal form of a side's name, unless a side has the name as it was written.
func (c *Comparison) sideName(keys []string, written string) string {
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
func moveSideOfRunToFront(sides []*Side, keys []string, r *Run) {
	values := valuesOf(r, keys)
	if i := slices.IndexFunc(sides, func(s *Side) bool { return maps.Equal(valuesOf(s.runs[0], keys), values) }); i >= 0 {
		moveToFront(sides, sides[i].Name)
	}
}

// sideNames names sides by their values of some keys.
type sideNames struct {
	keys      []string
	ambiguous map[string]bool // names that would stand for several different values if the values were not quoted
}

// namesBy prepares a unique name for every side of the workloads.
func namesBy(keys []string, loads ...*Workload) sideNames {
	var runs []*Run
	for _, l := range loads {
		runs = append(runs, l.Runs...)
	}
	n, seen := sideNames{keys, map[string]bool{}}, map[string]bool{}
	for _, g := range selection.GroupBy(runs, keys...) {
		name := strings.Join(named(g.Values, false), ",")
		n.ambiguous[name], seen[name] = seen[name], true
	}
	return n
}

// sides returns the sides of a workload, ordered by their values.
func (n sideNames) sides(l *Workload) []*Side {
	var sides []*Side
	for _, g := range selection.GroupBy(l.Runs, n.keys...) {
		words := n.words(g.Values)
		sides = append(sides, &Side{Name: strings.Join(words, ","), runs: g.Rows, label: selection.Name(n.keys, words)})
	}
	return sides
}

func (n sideNames) words(values []string) []string {
	return named(values, n.ambiguous[strings.Join(named(values, false), ",")])
}

// named replaces each missing value with the word "none". If `quoted` is set, it quotes
// values that could be mistaken for a missing value or for a list of values.
func named(values []string, quoted bool) []string {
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

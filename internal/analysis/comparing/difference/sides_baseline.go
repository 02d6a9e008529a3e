package difference

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file has the rule that chooses a baseline, for every output. docs/reference/selections.md states it.

// SetupKey is the key of the label that names a run's setup.
const SetupKey = selection.LabelPrefix + selection.SetupLabel

// SideOrder compares the sides that some keys define, each given by one of its runs. The least is the baseline, unless
// one is requested. For each key, the order of the selection comes first, then the setup that an experiment lists
// first, then the key's default or first value, and last the sorted order.
func SideOrder(w *comparison.Workload, keys []string) func(a, b *comparison.ComparedRun) int {
	setup := firstSetup(w.UserOrder, selection.GroupBy(w.Runs, keys...))
	var orders []func(a, b *comparison.ComparedRun) int
	for _, key := range keys {
		for _, selects := range listedValues(w.UserOrder, w.Runs, key) {
			orders = append(orders, preferring(selects))
		}
		if setup != "" {
			orders = append(orders, preferring(hasValue(SetupKey, setup)))
		}
		if value, found := firstValue(w.UserOrder, w.Runs, key); found {
			orders = append(orders, preferring(hasValue(key, value)))
		}
		orders = append(orders, func(a, b *comparison.ComparedRun) int {
			return selection.Order([]string{key}, []string{a.Value(key)}, []string{b.Value(key)})
		})
	}
	return func(a, b *comparison.ComparedRun) int {
		for _, compare := range orders {
			if order := compare(a, b); order != 0 {
				return order
			}
		}
		return 0
	}
}

func hasValue(key, value string) func(*comparison.ComparedRun) bool {
	return func(r *comparison.ComparedRun) bool { return r.Value(key) == value }
}

// preferring returns an order in which the runs with some property come first.
func preferring(has func(*comparison.ComparedRun) bool) func(a, b *comparison.ComparedRun) int {
	place := func(r *comparison.ComparedRun) int {
		if has(r) {
			return 0
		}
		return 1
	}
	return func(a, b *comparison.ComparedRun) int { return place(a) - place(b) }
}

// moveBaselineToFront chooses the baseline among the runs of a basis, because an answer shows only those.
func moveBaselineToFront(sides []*Side, keys []string, basis *comparison.Workload) {
	order := SideOrder(basis, keys)
	first := slices.MinFunc(selection.GroupBy(basis.Runs, keys...), func(a, b selection.Group[*comparison.ComparedRun]) int {
		return order(a.Rows[0], b.Rows[0])
	})
	moveSideOfRunToFront(sides, keys, first.Rows[0])
}

// listedBaseline returns the name of the side that the selection lists first, or "" if it lists none. A gate accepts
// no substitute for that side.
func listedBaseline(c *comparison.Comparison, keys []string) (string, error) {
	naming := namesBy(keys, c.Workloads...)
	var runs []*comparison.ComparedRun
	var sides []*Side
	for _, w := range c.Workloads {
		runs = append(runs, w.Runs...)
		sides = append(sides, naming.sides(w)...)
	}
	if len(sides) == 0 {
		return "", nil
	}
	listed := listedValues(c.Workloads[0].UserOrder, runs, keys[0])
	if len(listed) == 0 {
		return "", nil
	}
	i := slices.IndexFunc(sides, func(s *Side) bool { return listed[0](s.RunList[0]) })
	if i < 0 {
		return "", fmt.Errorf("%w: the baseline, which is the first %s in %q, has no complete run", ErrSides, keys[0], c.Selection)
	}
	return sides[i].Name, nil
}

// listedValues returns a test for each value of a key that the selections name, except for those that all runs pass.
func listedValues(u comparison.UserOrder, runs []*comparison.ComparedRun, key string) (tests []func(*comparison.ComparedRun) bool) {
	for _, e := range u.Selections {
		for _, term := range e.Listed(key) {
			match, keys := term.Matcher(), term.Keys()
			selects := func(r *comparison.ComparedRun) bool { return match(moreslices.Map(keys, r.Value)) }
			if slices.ContainsFunc(runs, func(r *comparison.ComparedRun) bool { return !selects(r) }) {
				tests = append(tests, selects)
			}
		}
	}
	return tests
}

// firstSetup returns the name of the setup that came first, if each side is another named setup, and otherwise "".
func firstSetup(u comparison.UserOrder, sides []selection.Group[*comparison.ComparedRun]) string {
	seen := map[string]bool{"": true}
	for _, s := range sides {
		name := s.Rows[0].Value(SetupKey)
		if seen[name] || selection.Varies(s.Rows, SetupKey) {
			return ""
		}
		seen[name] = true
	}
	first := sides[0].Rows
	for _, other := range sides[1:] {
		if slices.Contains(other.Rows, firstOfTwoSetups(u, slices.Concat(first, other.Rows))) {
			first = other.Rows
		}
	}
	return first[0].Value(SetupKey)
}

// firstOfTwoSetups returns the run that the newest experiment of both setups lists first, or else the one that was
// measured first. An import lists nothing, because a table may be sorted in any way.
func firstOfTwoSetups(u comparison.UserOrder, runs []*comparison.ComparedRun) *comparison.ComparedRun {
	experiments := inOrderOfMeasurement(runs)
	for _, own := range slices.Backward(experiments) {
		if own[0].Origin == nil && selection.Varies(own, SetupKey) {
			return firstInPlan(u, own)
		}
	}
	return experiments[0][0]
}

// firstValue returns the default of a setting, which is its value in a command that does not set it, or else the value
// that the earliest experiment lists first. Stores, workloads, faults and amounts have no such value.
func firstValue(u comparison.UserOrder, runs []*comparison.ComparedRun, key string) (value string, found bool) {
	if key == "store" || SideNeedsBy(key).Alike || runchoice.IsAxis(key) || !runchoice.IsSetting(key) {
		return "", false
	}
	_, name, _ := strings.Cut(key, ".")
	assignment := regexp.MustCompile(`[ .='"]` + regexp.QuoteMeta(name) + "=")
	for _, own := range inOrderOfMeasurement(runs) {
		sweeps := selection.Varies(own, key)
		switch {
		case !sweeps && !assignment.MatchString(u.Experiments[own[0].Experiment].Command):
			return own[0].Value(key), true
		case !found && (!sweeps || own[0].Origin == nil || endsBeforeOthers(own, key)): // the rows of an import may be shuffled
			value = firstInPlan(u, own).Value(key)
			found = true
		}
	}
	return value, found
}

// endsBeforeOthers reports whether all runs with the first value of a key started before the other runs. The runs are
// in the order of measurement, and have several values.
func endsBeforeOthers(runs []*comparison.ComparedRun, key string) bool {
	isFirst := hasValue(key, runs[0].Value(key))
	next := slices.IndexFunc(runs, func(r *comparison.ComparedRun) bool { return !isFirst(r) })
	return runs[next-1].StartedAt.Before(runs[next].StartedAt) && !slices.ContainsFunc(runs[next:], isFirst)
}

// firstInPlan returns the run that their experiment lists first. Runs are executed in a shuffled order, so only the plan
// knows it. Runs without a readable plan keep the given order.
func firstInPlan(u comparison.UserOrder, runs []*comparison.ComparedRun) *comparison.ComparedRun {
	plan := comparison.ParsePlan(u.Experiments[runs[0].Experiment].Plan)
	if plan.Err != nil {
		return runs[0]
	}
	ranks := plan.ListedRanks()
	rank := func(r *comparison.ComparedRun) int {
		if r.Position < 0 || r.Position >= len(ranks) {
			return len(ranks)
		}
		return ranks[r.Position]
	}
	return slices.MinFunc(runs, func(a, b *comparison.ComparedRun) int { return rank(a) - rank(b) })
}

// inOrderOfMeasurement groups runs by their experiments. The groups, and the runs of each, begin with the earliest.
func inOrderOfMeasurement(runs []*comparison.ComparedRun) [][]*comparison.ComparedRun {
	measured := func(a, b *comparison.ComparedRun) int {
		return cmp.Or(a.StartedAt.Compare(b.StartedAt), cmp.Compare(a.ID, b.ID))
	}
	return selection.Partition(slices.SortedFunc(slices.Values(runs), measured), func(r *comparison.ComparedRun) int64 { return r.Experiment })
}

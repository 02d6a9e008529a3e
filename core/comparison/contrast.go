package comparison

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/selection"
)

// Contrast returns the default key to compare by. This is the first key that varies, in
// this order: store, nodes, other setup keys, parameters, threads. It returns "" if
// nothing varies.
func (l *Workload) Contrast() string {
	of := l.varying()
	if all := slices.Concat(of[:]...); len(all) > 0 {
		return all[0]
	}
	return ""
}

// The kinds of keys, in Contrast's order of preference.
const (
	byStore = iota
	byNodes
	bySetup
	byParam
	byThreads
)

// varying returns the keys that vary between the runs, by their kind.
func (l *Workload) varying() (of [byThreads + 1][]string) {
	for _, key := range l.Keys {
		if !selection.Differs(l.Runs, key) {
			continue
		}
		rank := bySetup
		switch {
		case key == "store":
			rank = byStore
		case key == "nodes":
			rank = byNodes
		case strings.HasPrefix(key, selection.ParamPrefix):
			rank = byParam
		case key == "threads":
			rank = byThreads
		}
		of[rank] = append(of[rank], key)
	}
	return of
}

// BetweenSetups compares the stores of each workload and judges the differences. If a
// workload ran on only one store, it compares that store's setups. Nodes, threads and
// parameters become rows, never sides. Runs that lost a node get no verdict.
func (c *Comparison) BetweenSetups() []*Differences {
	var all []*Differences
	for _, l := range c.Workloads {
		if slices.ContainsFunc(l.Runs, func(r *Run) bool { return r.LostNodes > 0 }) {
			continue
		}
		of := l.varying()
		if name := selection.LabelPrefix + selection.SetupLabel; slices.Contains(of[bySetup], name) {
			of[bySetup] = []string{name}
		}
		if keys := slices.Concat(of[byStore], of[bySetup]); len(keys) > 0 {
			all = append(all, differ(l, namesBy(keys[:1], l).sides(l), keys[:1]))
		}
	}
	Judge(all)
	return all
}

// Contrasts splits each workload into sides by its [Workload.Contrast] key. It judges the
// difference of each side from the side named `base`, or from the first side if `base` is
// empty. It skips workloads in which nothing varies.
func (c *Comparison) Contrasts(base string) ([]*Differences, error) {
	var all []*Differences
	var names []string
	found := base == ""
	for _, l := range c.Workloads {
		key := l.Contrast()
		if key == "" {
			continue
		}
		sides := namesBy([]string{key}, l).sides(l)
		for _, s := range sides {
			names = append(names, s.Name)
		}
		found = lead(sides, base) || found
		all = append(all, differ(l, sides, []string{key}))
	}
	if !found {
		slices.Sort(names)
		return nil, fmt.Errorf("%w: %s is not among the compared groups: %s", ErrSides, base, strings.Join(slices.Compact(names), ", "))
	}
	Judge(all)
	return all, nil
}

package difference

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/secret"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Contrast returns the default key to compare by. This is the first key that varies, in
// this order: store, nodes, other setup keys, parameters, threads. The read mode comes first
// if stale reads are a primary metric. It returns "" if nothing varies.
func Contrast(w *comparison.Workload) string {
	of := VaryingKeysByKind(w)
	if w.AboutFreshness() && slices.Contains(of[BySetup], ReadModeKey) {
		return ReadModeKey
	}
	if all := slices.Concat(of[:]...); len(all) > 0 {
		return all[0]
	}
	return ""
}

// The kinds of keys, in Contrast's order of preference.
const (
	byStore = iota
	byNodes
	BySetup
	byParam
	byThreads
)

// VaryingKeysByKind returns the keys that vary between the runs, by their kind.
func VaryingKeysByKind(w *comparison.Workload) (of [byThreads + 1][]string) {
	runs := comparison.OnePerConfiguration(w.Runs)
	for _, key := range w.Keys {
		if !selection.Differs(runs, key) {
			continue
		}
		rank := BySetup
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
	if name := selection.LabelPrefix + selection.SetupLabel; slices.Contains(of[BySetup], name) {
		of[BySetup] = []string{name} // the name stands for all settings of the setup
	}
	return of
}

// contrasts splits each workload into sides by its [Contrast] key, with the side named `base`
// as the baseline. It skips workloads in which nothing varies.
func contrasts(c *comparison.Comparison, base string) ([]*Differences, error) {
	var all []*Differences
	var names, keys []string
	found := base == ""
	for _, w := range c.Workloads {
		keys = append(keys, w.Keys...)
		key := Contrast(w)
		if key == "" {
			continue
		}
		sides := sidesBy(w, key)
		for _, s := range sides {
			names = append(names, s.Name)
		}
		baseline := ""
		if moveToFront(sides, base) {
			found, baseline = true, base
		}
		all = append(all, compareSides(w, sides, []string{key}).splitAs(splitByDefault, baseline))
	}
	if !found {
		slices.Sort(names)
		unknown := secret.UnknownGroupName(keys, base)
		return nil, fmt.Errorf("%w: %s is not among the compared groups: %s", ErrSides, unknown, strings.Join(slices.Compact(names), ", "))
	}
	return all, nil
}

// sidesBy splits the workload into sides by one of its keys, with the baseline first.
func sidesBy(w *comparison.Workload, key string) []*Side {
	keys := []string{key}
	sides := namesBy(keys, w).sides(w)
	moveBaselineToFront(sides, keys, w.Basis())
	return sides
}

// Compare judges the sides that some keys define, for an answer that has not asked for sides. It returns nil if there
// is only one. A margin of 0 selects the default.
func Compare(w *comparison.Workload, keys []string, margin float64) *Differences {
	if len(keys) == 0 {
		return nil
	}
	sides := namesBy(keys, w).sides(w)
	if len(sides) < 2 {
		return nil
	}
	moveBaselineToFront(sides, keys, w.Basis(keys...))
	d := compareSides(w, sides, keys)
	d.Default = true
	// Resource usage was not asked for, and may not have been read.
	d.Caveats = slices.DeleteFunc(d.Caveats, func(c comparison.Caveat) bool { return c.Code == warning.UsageUnknown.Code })
	Criteria{Margin: margin}.Judge([]*Differences{d})
	return d
}

package difference

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Contrast returns the default key to compare by. This is the first key that varies, in
// this order: store, nodes, other setup keys, parameters, threads. The read mode comes first
// if stale reads are a primary metric. It returns "" if nothing varies.
func Contrast(l *comparison.Workload) string {
	of := VaryingKeysByKind(l)
	if l.AboutFreshness() && slices.Contains(of[BySetup], ReadModeKey) {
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
func VaryingKeysByKind(l *comparison.Workload) (of [byThreads + 1][]string) {
	runs := comparison.OnePerConfiguration(l.Runs)
	for _, key := range l.Keys {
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
func contrasts(c *comparison.Comparison, base string, fromLeader bool) ([]*Differences, error) {
	var all []*Differences
	var names []string
	found := base == ""
	for _, l := range c.Workloads {
		key := Contrast(l)
		if key == "" {
			continue
		}
		sides := SidesBy(l, key, fromLeader)
		for _, s := range sides {
			names = append(names, s.Name)
		}
		baseline := ""
		if moveToFront(sides, base) {
			found, baseline = true, base
		}
		all = append(all, compareSides(l, sides, []string{key}).splitAs(splitByDefault, baseline))
	}
	if !found {
		slices.Sort(names)
		return nil, fmt.Errorf("%w: %s is not among the compared groups: %s", ErrSides, base, strings.Join(slices.Compact(names), ", "))
	}
	return all, nil
}

// SidesBy splits the workload into sides by one of its keys, with the baseline first. See [Criteria.FromLeader].
func SidesBy(l *comparison.Workload, key string, fromLeader bool) []*Side {
	keys := []string{key}
	sides := namesBy(keys, l).sides(l)
	if fromLeader && key == "store" {
		moveToFront(sides, leadingStore(l))
	} else {
		moveBaselineToFront(sides, keys, l.Basis())
	}
	return sides
}

// leadingStore returns the store that most often has the best median in the primary
// metric. Only the stores with the most results are candidates, because a result that the
// baseline lacks is not compared. The geometric mean breaks a tie, so that names do not.
func leadingStore(l *comparison.Workload) string {
	type result struct {
		settings string
		part     comparison.Part
	}
	type best struct {
		store string
		value float64
	}
	m, f := l.Primary(), l.PrimaryFigure()
	parts := l.AnsweringOf(f)
	bests, results, wins := map[result]best{}, map[string]int{}, map[string]int{}
	logs := map[string]float64{}
	for _, s := range l.Series {
		settings := fmt.Sprintf("%q", s.Values[1:])
		for _, part := range parts {
			e := s.Answer(f, part)
			if e.N == 0 {
				continue
			}
			results[s.Store]++
			logs[s.Store] += math.Log(e.Value)
			if b, known := bests[result{settings, part}]; !known || m.Order(e.Value, b.value) < 0 {
				bests[result{settings, part}] = best{s.Store, e.Value}
			}
		}
	}
	for _, b := range bests {
		wins[b.store]++
	}
	return slices.MaxFunc(l.Series, func(a, b *comparison.Series) int {
		return cmp.Or(results[a.Store]-results[b.Store], wins[a.Store]-wins[b.Store], m.Order(logs[b.Store], logs[a.Store]))
	}).Store
}

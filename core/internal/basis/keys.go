package basis

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/dimension"
)

const (
	storeKey   = "store"
	versionKey = "store-version"
	machineKey = "machine"
)

// mostLabelValues is the number of values up to which a label describes the setup, as in
// disk=ssd. A label with more values numbers the jobs, as a commit does.
const mostLabelValues = 4

// keys names the values of a cell.
type keys []string

// IsSubject reports whether a key describes what was measured, and not how or where. Only such
// keys are compared by default.
func IsSubject(key string) bool {
	return isContinuable(key) || key == versionKey || key == "plugin-version" || key == "endpoints"
}

// isContinuable reports whether experiments that differ only in this key can be parts of one
// comparison or sweep.
func isContinuable(key string) bool {
	if d := dimension.Find(key); d != nil {
		return !d.Location
	}
	switch key {
	case storeKey, "nodes", "threads":
		return true
	case selection.ParamPrefix + "duration", selection.ParamPrefix + "warmup":
		return false
	}
	prefixes := []string{selection.ParamPrefix, selection.OptionPrefix, selection.EnvPrefix, selection.LabelPrefix}
	return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(key, prefix) })
}

// belongsToStore reports whether different stores, or builds of one, can be expected to differ in a key.
func belongsToStore(name string) bool {
	key, _ := selection.Lookup(name)
	return key.Role == selection.Property || name == "endpoints" || name == "filesystem" || strings.HasPrefix(name, selection.EnvPrefix)
}

// follows reports whether a key can change merely because another key does.
func follows(key, other string) bool {
	switch key {
	case other, "durability", "held-by", "promised", selection.LabelPrefix + selection.SetupLabel:
		return true
	case selection.NodeHosts:
		return other == "nodes" || other == selection.Distance
	}
	if key == "endpoints" && other == "nodes" {
		return true
	}
	return belongsToStore(key) && (other == storeKey || belongsToStore(other) || strings.HasPrefix(other, selection.LabelPrefix))
}

// indexes returns the positions of those names that are among the keys.
func (k keys) indexes(names ...string) (found []int) {
	for _, name := range names {
		if i := slices.Index(k, name); i >= 0 {
			found = append(found, i)
		}
	}
	return found
}

// sides splits cells into the sides of a question, and into the cases in which those are compared.
type sides struct {
	keys, cases []int
	baseline    string // empty if any sides will do
}

func (k keys) sidesOf(q Question) sides {
	s := sides{keys: k.indexes(q.Keys...)}
	for i, key := range k {
		if !slices.ContainsFunc(q.Keys, func(asked string) bool { return follows(key, asked) }) {
			s.cases = append(s.cases, i)
		}
	}
	if q.Baseline != nil && len(s.keys) == len(q.Keys) {
		s.baseline = encode(q.Baseline)
	}
	return s
}

func (s sides) hasBaseline(g *group) bool { return s.baseline == "" || g.distinct(s.keys)[s.baseline] }

// addByCase adds a group's sides to the sets of their cases.
func (s sides) addByCase(g *group, sets map[string]map[string]bool) {
	for _, c := range g.cells {
		in := project(c, s.cases)
		if sets[in] == nil {
			sets[in] = map[string]bool{}
		}
		sets[in][project(c, s.keys)] = true
	}
}

// compared reports whether a group compares several sides. They need no common case, because an
// experiment file can give each side its own settings.
func (s sides) compared(g *group) bool { return len(g.distinct(s.keys)) > 1 && s.hasBaseline(g) }

// joinAlong joins the groups that differ only in one key, such as the same command for another
// store. If two of them have a value in common, only the newer one joins. The groups must be
// sorted with the newest first, and stay so.
func (k keys) joinAlong(key int, groups []*group) []*group {
	sides := k.sidesOf(Question{Keys: k[key : key+1]})
	families, family := map[string][]*group{}, make([]string, len(groups))
	for i, g := range groups {
		if k.isSimple(g) {
			family[i] = fmt.Sprintf("%d %t %q", g.soundness, g.imported, slices.Sorted(maps.Keys(g.distinct(sides.cases))))
			families[family[i]] = append(families[family[i]], g)
		}
	}
	var all []*group
	taken := map[*group]bool{}
	for i, g := range groups {
		if taken[g] {
			continue
		}
		relatives := families[family[i]]
		numbersJobs := strings.HasPrefix(k[key], selection.LabelPrefix) && len(relatives) > mostLabelValues
		if len(relatives) > 1 && relatives[0] == g && !numbersJobs {
			have := g.distinct(sides.keys)
			for _, other := range relatives[1:] {
				if own := other.distinct(sides.keys); !overlap(own, have) {
					g, have, taken[other] = join(g, other), union(have, own), true
				}
			}
		}
		all = append(all, g)
	}
	return all
}

// isSimple reports whether other designs may continue a group. They may not continue a paired
// experiment or a matrix, whose findings need every cell in every round.
func (k keys) isSimple(g *group) bool {
	varying := 0
	for _, key := range k.indexes(storeKey, "nodes", "threads") {
		if len(g.distinct([]int{key})) > 1 {
			varying++
		}
	}
	return !g.paired && (g.joined || g.imported || varying < 2)
}

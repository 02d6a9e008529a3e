package basis

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// group is a set of experiments that can be analyzed together.
type group struct {
	experiments      []int64
	cells            []Cell
	newest           time.Time
	soundness        Soundness
	imported, paired bool
	joined           bool // it consists of several designs
}

func newerFirst(a, b *group) int {
	return cmp.Or(b.newest.Compare(a.newest), cmp.Compare(slices.Max(b.experiments), slices.Max(a.experiments)))
}

// pool makes a group of the repeats of each design, and returns the newest first. An invalid
// experiment does not join valid ones, so that repeating it gives a valid conclusion.
func pool(experiments []Experiment) []*group {
	var groups []*group
	known := map[string]*group{}
	for _, e := range experiments {
		cells := slices.SortedFunc(slices.Values(e.Cells), func(a, b Cell) int { return slices.Compare(a.Values, b.Values) })
		var design strings.Builder
		fmt.Fprint(&design, e.Invalid, e.Imported, e.Paired)
		for _, c := range cells {
			design.WriteString(encode(c.Values) + "\n")
		}
		g := known[design.String()]
		if g == nil {
			g = &group{cells: cells, imported: e.Imported, paired: e.Paired}
			known[design.String()], groups = g, append(groups, g)
		} else {
			for i, c := range cells {
				g.cells[i].Runs += c.Runs
			}
		}
		g.experiments, g.newest = append(g.experiments, e.ID), later(g.newest, e.Newest)
		g.soundness = max(g.soundness, grade(e, g.cells))
	}
	slices.SortFunc(groups, newerFirst)
	return groups
}

// grade returns the soundness of an experiment together with the pooled cells of its design.
func grade(e Experiment, pooled []Cell) Soundness {
	switch {
	case e.Invalid:
		return Invalid
	case !e.Imported && medianRuns(e.Cells) >= enoughRepeats:
		return Sound
	case medianRuns(pooled) >= enoughRepeats:
		return Pooled
	}
	return FewRepeats
}

// medianRuns returns the typical repeats of some cells. The minimum would let a few failed runs
// disqualify a whole experiment.
func medianRuns(cells []Cell) int {
	runs := make([]int, len(cells))
	for i, c := range cells {
		runs[i] = c.Runs
	}
	slices.Sort(runs)
	return runs[len(runs)/2]
}

// join returns the union of two groups that have no cell in common.
func join(a, b *group) *group {
	return &group{
		experiments: slices.Concat(a.experiments, b.experiments), cells: slices.Concat(a.cells, b.cells), newest: later(a.newest, b.newest),
		soundness: min(a.soundness, b.soundness), imported: a.imported, paired: a.paired, joined: true,
	}
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

func (g *group) runs() (n int) {
	for _, c := range g.cells {
		n += c.Runs
	}
	return n
}

// distinct returns the combinations of values that the group has for some keys.
func (g *group) distinct(keys []int) map[string]bool {
	found := map[string]bool{}
	for _, c := range g.cells {
		found[project(c, keys)] = true
	}
	return found
}

// project encodes a cell's values of some keys.
func project(c Cell, keys []int) string {
	values := make([]string, len(keys))
	for i, key := range keys {
		values[i] = c.Values[key]
	}
	return encode(values)
}

func encode(values []string) string { return strings.Join(values, "\x00") }

func overlap(a, b map[string]bool) bool {
	if len(b) < len(a) {
		a, b = b, a
	}
	for value := range a {
		if b[value] {
			return true
		}
	}
	return false
}

// union adds the elements of b to a, and returns a.
func union(a, b map[string]bool) map[string]bool {
	maps.Copy(a, b)
	return a
}

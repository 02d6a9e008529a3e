package difference

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file chooses the runs that the thresholds of a query judge, and the baseline of each result.

// ForGate returns the comparison without the results that a repeat under the same conditions has
// superseded. `by` names the keys that are meant to differ between the sides. If `side` is nil, they define them.
func ForGate(c *comparison.Comparison, by []string, side func(run int64) int) *comparison.Comparison {
	numbers := map[int64]int{}
	kept := c.SelectedIDs()
	superseded := false
	for _, w := range c.Workloads {
		keys := by
		if len(keys) == 0 && side == nil {
			keys = []string{Contrast(w)}
		}
		chosen := surveyForGate(w, keys, side)
		for _, r := range w.Runs {
			numbers[r.ID], kept[r.ID] = chosen[r.ID]
		}
		superseded = superseded || len(chosen) < len(w.Runs)
	}
	current := c
	if superseded {
		current = c.Restricted(c.GateInput, kept)
	}
	for _, w := range current.Workloads {
		w.GatedResults = numbers
	}
	return current
}

// surveyForGate returns the result of [runchoice.ForGate].
func surveyForGate(w *comparison.Workload, by []string, side func(run int64) int) map[int64]int {
	if side == nil {
		sides := map[int64]int{}
		for i, g := range selection.GroupBy(w.Runs, by...) {
			for _, r := range g.Rows {
				sides[r.ID] = i
			}
		}
		side = func(run int64) int { return sides[run] }
	}
	found := w.DescribeExperiments(side)
	primary := w.Primary()
	for _, m := range w.Metrics() { // a repeat that is worse in a gated metric must not be diluted by older ones
		if m.Name == primary.Name || slices.Contains(w.Requested, m.Name) {
			w.SurveyResults(m, found.Runs, func(*comparison.Row) bool { return true })
		}
	}
	return runchoice.ForGate(found.Settings, found.Experiments, by)
}

// sideResult describes the runs of one side that a gate judges together.
type sideResult struct {
	side   int
	newest *comparison.ComparedRun
	parts  []comparison.Part
}

// resultPairs finds the results that a gate compares with each other.
type resultPairs struct {
	*Differences
	results []sideResult
	owned   []string           // the keys of the rows that can differ merely because the sides do
	cases   map[string][]int32 // the results that agree in all other keys
}

// pairResults replaces the rows of the index, so that no result of a gate is pooled with another, and
// each meets its counterparts even if, for example, the versions of two stores differ.
func (d *Differences) pairResults() {
	p := newResultPairs(d)
	index := d.Index
	index.Rows = nil
	placed := make([]bool, len(p.results))
	for i, r := range p.results {
		if placed[i] || p.isCopy(r) {
			continue
		}
		row := make([]int32, len(d.Sides))
		row[0] = p.counterpart(int32(i), 0)
		for side := 1; side < len(row); side++ {
			if side == r.side || row[0] < 0 {
				row[side] = p.counterpart(int32(i), side)
			} else {
				row[side] = p.counterpart(row[0], side)
			}
			if row[side] >= 0 {
				placed[row[side]] = true
			}
		}
		index.Rows = append(index.Rows, row)
	}
	p.pairBuilds()
	for _, key := range slices.Concat(d.By, []string{"experiment"}) {
		varies := func(s *Side) bool { return selection.Varies(s.RunList, key) }
		if !p.nameRows() && !slices.Contains(d.Keys, key) && slices.ContainsFunc(d.Sides, varies) {
			d.Keys = append(d.Keys, key)
		}
	}
	p.nameRows()
}

// newResultPairs divides the sides into results, those of the baseline first. It gives each a series of the index.
func newResultPairs(d *Differences) *resultPairs {
	p := &resultPairs{Differences: d, cases: map[string][]int32{}}
	for _, key := range d.Keys {
		if slices.ContainsFunc(d.By, func(by string) bool { return runchoice.Follows(key, by) }) {
			p.owned = append(p.owned, key)
		}
	}
	places := d.Index.Places
	for side, s := range d.Sides {
		bySeries := func(a, b *comparison.ComparedRun) int { return int(places[a].Series - places[b].Series) }
		known := map[[2]int]int{}
		for _, r := range slices.SortedStableFunc(slices.Values(s.RunList), bySeries) {
			at := places[r]
			id := [2]int{int(at.Series), d.Workload.GatedResults[r.ID]}
			if side > 0 && r.Copied {
				id[1] = -1 // copies are not pooled with the candidate's own runs
			}
			i, seen := known[id]
			if !seen {
				i = len(p.results)
				known[id] = i
				p.results = append(p.results, sideResult{side: side, newest: r})
				p.cases[p.caseOf(r, p.Keys)] = append(p.cases[p.caseOf(r, p.Keys)], int32(i))
			}
			result := &p.results[i]
			if r.StartedAt.After(result.newest.StartedAt) {
				result.newest = r
			}
			at.Series = int32(i)
			places[r] = at
		}
	}
	return p
}

func (p *resultPairs) caseOf(r *comparison.ComparedRun, keys []string) string {
	var values []string
	for _, key := range keys {
		if !slices.Contains(p.owned, key) {
			values = append(values, r.Value(key))
		}
	}
	return strings.Join(values, "\x00")
}

// counterpart returns the result of a side that was measured under the same conditions as another, or -1.
func (p *resultPairs) counterpart(of int32, side int) int32 {
	own := p.results[of]
	if own.side == side {
		return of
	}
	return p.closest(own, moreslices.Filter(p.cases[p.caseOf(own.newest, p.Keys)], func(i int32) bool {
		other := p.results[i]
		return other.side == side && !p.isCopy(other) && p.comparable(own, other, p.owned)
	}))
}

// closest returns one of some results, or -1. It prefers one of the same experiment, then the most similar,
// and then the nearest in time.
func (p *resultPairs) closest(own sideResult, among []int32) int32 {
	best := int32(-1)
	var minDistance []int64
	for _, i := range among {
		other := p.results[i]
		// The elements are 1 for another experiment, the number of differing keys, and the time between the runs.
		distance := []int64{0, 0, int64(own.newest.StartedAt.Sub(other.newest.StartedAt).Abs())}
		if other.newest.Experiment != own.newest.Experiment {
			distance[0]++
		}
		for _, key := range slices.Concat(p.Keys, p.By) {
			if other.newest.Value(key) != own.newest.Value(key) {
				distance[1]++
			}
		}
		if best < 0 || slices.Compare(distance, minDistance) < 0 {
			best = i
			minDistance = distance
		}
	}
	return best
}

// comparable reports whether two results of one case differ in some keys only because their sides do. Two
// values of an option that was swept are different measurements.
func (p *resultPairs) comparable(a, b sideResult, keys []string) bool {
	for _, key := range keys {
		first, second := a.newest.Value(key), b.newest.Value(key)
		chosen := strings.HasPrefix(key, selection.OptionPrefix) || strings.HasPrefix(key, selection.EnvPrefix)
		switch {
		case first == second:
		case a.newest.Store != b.newest.Store && (!chosen || first == "" || second == ""):
		case a.newest.Experiment == b.newest.Experiment && !p.swept(a, key) && !p.swept(b, key):
		default:
			return false
		}
	}
	return true
}

// swept reports whether a result's experiment has measured its side with another value of a key too.
func (p *resultPairs) swept(r sideResult, key string) bool {
	return slices.ContainsFunc(p.cases[p.caseOf(r.newest, p.Keys)], func(i int32) bool {
		other := p.results[i]
		return other.side == r.side && other.newest.Experiment == r.newest.Experiment && other.newest.Value(key) != r.newest.Value(key)
	})
}

// nameRows sets the values of the rows, and reports whether they tell all rows apart.
func (p *resultPairs) nameRows() (distinct bool) {
	index := p.Index
	index.series = nil
	names := map[string]bool{}
	for _, row := range index.Rows {
		values := make([]string, len(p.Keys))
		for k, key := range p.Keys {
			var own []string
			for _, i := range row {
				if i < 0 {
					continue
				}
				if value := p.results[i].newest.Value(key); value != "" && !slices.Contains(own, value) {
					own = append(own, value)
				}
			}
			values[k] = strings.Join(own, " / ")
		}
		index.series = append(index.series, values)
		names[strings.Join(values, "\x00")] = true
	}
	return len(names) == len(index.Rows)
}

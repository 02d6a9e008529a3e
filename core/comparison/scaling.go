package comparison

import (
	"slices"

	"github.com/benchctl/benchctl/core/internal/finding"
	"github.com/benchctl/benchctl/core/internal/hardware"
)

// scaling compares the main setup with the lowest count of nodes or threads, for each store. If the
// main setup has the lowest count, the highest takes its place.
func (g *setupGrid) scaling(dim finding.Dimension, main finding.Setup) (s finding.Scaling, tests []pairTest) {
	key := finding.MatrixKeys[dim]
	rows := slices.DeleteFunc(g.alongside(key), func(r *setupRow) bool { return sizeOf(r.run.Nodes, r.run.Threads)[dim] == "" })
	if at := slices.Index(rows, g.main); at > 0 {
		rows = rows[:at+1]
	}
	if len(rows) < 2 {
		return s, nil
	}
	fewer, more := rows[0], rows[len(rows)-1]
	main.Size[dim] = ""
	if len(g.stores) > 1 {
		main.Shared = "" // the finding about the stores has said it
	}
	s = finding.Scaling{Dimension: dim, Fewer: fewer.run.Value(key), More: more.run.Value(key), Where: main.String()}
	measured, saturated := 0, 0
	for store := range g.stores {
		pairs, own := g.compareCounts(key, store, fewer, more)
		if len(pairs) == 0 {
			s.Partial = true
			continue
		}
		s.Pairs = append(s.Pairs, pairs...)
		s.Peaks = append(s.Peaks, g.peak(key, store, rows)...)
		tests = append(tests, own...)
		measured++
		if dim == finding.Nodes && g.Workload.hasEvidence() && more.series[store].Limit() == string(hardware.CPU) {
			saturated++
		}
	}
	if dim == finding.Nodes {
		s.SharedCores = sharedCores(g.Workload.Runs)
		s.Saturated = 2*saturated >= measured
	}
	return s, tests
}

// compareCounts compares two setups of one store. It omits the operations that have no ratio.
func (g *setupGrid) compareCounts(key string, store int, a, b *setupRow) (pairs []finding.Pair, tests []pairTest) {
	results := g.compare([]*Series{a.series[store], b.series[store]})
	tests = testsOf(results)
	judgeTests(tests, Significance)
	for _, r := range results {
		for _, p := range r.pairs([]string{a.run.Value(key), b.run.Value(key)}) {
			p.At[finding.Stores] = g.stores[store]
			p.Operation = nameIf(len(results) > 1, r.Name)
			if p.Ratio.Known() {
				pairs = append(pairs, p)
			}
		}
	}
	return pairs, tests
}

// peak returns the best count of a store that is clearly ahead of the lowest and the highest, as
// its pair with the highest. The result is empty if there is no such count.
func (g *setupGrid) peak(key string, store int, rows []*setupRow) (best []finding.Pair) {
	for _, row := range rows[1 : len(rows)-1] {
		notAhead := func(p finding.Pair) bool { return p.Ahead != row.run.Value(key) || !p.Ratio.Behind() }
		overHighest, _ := g.compareCounts(key, store, row, rows[len(rows)-1])
		for _, p := range slices.DeleteFunc(overHighest, notAhead) {
			overLowest, _ := g.compareCounts(key, store, rows[0], row)
			if !slices.ContainsFunc(overLowest, notAhead) && (best == nil || p.Ratio.Value > best[0].Ratio.Value) {
				best = []finding.Pair{p}
			}
		}
	}
	return best
}

package summary

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/targetcheck"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload"
)

// scaling compares the main setup with the lowest count of nodes or threads, for each store. If the
// main setup has the lowest count, the highest takes its place.
func (g *setupGrid) scaling(dim finding.Dimension, main finding.Setup) (s finding.Scaling, tests []pairTest) {
	key := finding.MatrixKeys[dim]
	rows := slices.DeleteFunc(g.alongside(key), func(r *setupRow) bool { return targetcheck.SizeOf(g.nodesOf(r.run), r.run.Threads)[dim] == "" })
	line := rows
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
	line = alignRounds(g.Workload, line)
	if !g.agreesAlong(line, fewer, more) {
		separate := *g
		separate.uncombined = true
		g = &separate
	}
	for _, row := range line {
		s.Setups = append(s.Setups, g.describeValues(row))
	}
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
		if dim == finding.Nodes && g.Workload.HasEvidence() && more.series[store].Limit() == string(hardware.CPU) {
			saturated++
		}
	}
	if dim == finding.Nodes {
		s.SharedCores = comparison.SharedCores(g.Workload.Runs)
		s.Saturated = 2*saturated >= measured
	}
	return s, tests
}

// agreesAlong reports whether one value can stand for all operations in some setups, and in each
// store's comparison of two of them. It never stands for both writes and reads.
func (g *setupGrid) agreesAlong(line []*setupRow, fewer, more *setupRow) bool {
	reads := func(u resultUnit) bool {
		op, err := sample.ParseOp(u[0].Op)
		return err == nil && op.DependsOn() == sample.OnReads
	}
	otherAccess := func(u resultUnit) bool { return reads(u) != reads(g.units[0]) }
	disagrees := func(row *setupRow) bool { return len(g.compare(row.series)) > 1 }
	if slices.ContainsFunc(g.units, otherAccess) || slices.ContainsFunc(line, disagrees) {
		return false
	}
	for store := range g.stores {
		if len(g.compareSetups(store, fewer, more)) > 1 {
			return false
		}
	}
	return true
}

// describeValues describes a setup without comparing its stores.
func (g *setupGrid) describeValues(row *setupRow) finding.Setup {
	untested := *row
	untested.results = g.compare(row.series)
	for _, r := range untested.results {
		r.tests = nil
	}
	setup, _ := g.describe(&untested, emulatedKeys(g.Workload))
	return setup
}

// compareSetups compares two setups of one store in the rounds that have both.
func (g *setupGrid) compareSetups(store int, a, b *setupRow) []*unitResult {
	return g.compare(inSameRounds(g.Workload, []*comparison.Series{a.series[store], b.series[store]}))
}

// compareCounts compares two setups of one store. It omits the operations that have no ratio.
func (g *setupGrid) compareCounts(key string, store int, a, b *setupRow) (pairs []finding.Pair, tests []pairTest) {
	results := g.compareSetups(store, a, b)
	tests = testsOf(results)
	looks := 1
	if len(g.stores) == 1 { // these tests are then the headline
		looks = difference.MostLooks(cellsOf(tests))
	}
	var lenders []difference.Compared
	for _, row := range g.setups {
		lenders = append(lenders, cellsOf(testsOf(row.results))...)
	}
	difference.LendNoise(lenders, cellsOf(tests))
	judgeTests(tests, comparison.Significance/float64(looks))
	for _, r := range results {
		for _, p := range r.pairs([]string{a.run.Value(key), b.run.Value(key)}) {
			p.At[finding.Stores] = g.stores[store]
			p.Operation = format.If(len(results) > 1, r.label)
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
			overLowest = slices.DeleteFunc(overLowest, func(other finding.Pair) bool { return g.uncombined && other.Operation != p.Operation })
			if !slices.ContainsFunc(overLowest, notAhead) && (best == nil || p.Ratio.Value > best[0].Ratio.Value) {
				best = []finding.Pair{p}
			}
		}
	}
	return best
}

// replication returns the results of the main setup on each cluster size, or nil if no store has them on several.
func (g *setupGrid) replication(main finding.Setup) *finding.Replication {
	const mostPhases = 3
	sizes := slices.DeleteFunc(g.alongside("nodes"), func(r *setupRow) bool { return g.nodesOf(r.run) == 0 })
	var phases []string
	for _, part := range g.Workload.RankedParts() {
		phases = append(phases, part.Phase)
	}
	phases = slices.Compact(phases)
	if len(sizes) < 2 || len(phases) > mostPhases || g.main.run.Threads == 0 {
		return nil
	}
	r := &finding.Replication{Threads: g.main.run.Value("threads"), Settings: main.Settings}
	for _, row := range sizes {
		r.Nodes = append(r.Nodes, row.run.Value("nodes"))
	}
	r.ByCost = comparison.SharedCores(g.Workload.Runs) > 0
	leading := workload.Figure(g.table.Name)
	if r.ByCost {
		leading = metric.NodeCPU
	}
	for _, phase := range phases {
		results := g.resultsBySize(sizes, leading, g.Workload.SoleOperationIn(phase))
		if results.Stores() > 0 {
			r.Results = append(r.Results, results)
		}
	}
	if len(r.Results) == 0 {
		return nil
	}
	latency := g.loneWrites(sizes)
	if latency != nil && latency.Stores() > 0 {
		r.Results = append(r.Results, *latency)
	}
	return r
}

// resultsBySize returns a metric of a part in some setups, of which any may be nil.
func (g *setupGrid) resultsBySize(sizes []*setupRow, name workload.Figure, part comparison.Part) finding.SizeResults {
	operations := map[string]string{finding.Writes: finding.AWrite, finding.Reads: finding.ARead}
	results := finding.SizeResults{Metric: metric.Of(name), Operation: cmp.Or(operations[part.Phase], part.Name, "operation")}
	for store := range g.stores {
		own := make([]*comparison.Series, len(sizes))
		for i, row := range sizes {
			if row != nil {
				own[i] = row.series[store]
			}
		}
		values := make([]stats.Estimate, len(sizes))
		for i, series := range inSameRounds(g.Workload, own) {
			results.Narrowed = results.Narrowed || series != own[i]
			if series != nil {
				values[i] = series.Answer(name, part)
			}
		}
		results.Values = append(results.Values, values)
	}
	return results
}

// loneWrites returns the median latency of the first write operation with one thread, or nil if nothing writes.
func (g *setupGrid) loneWrites(sizes []*setupRow) *finding.SizeResults {
	parts := g.Workload.RankedParts()
	write := slices.IndexFunc(parts, func(p comparison.Part) bool {
		op, err := sample.ParseOp(p.Op)
		return err == nil && op.Writes()
	})
	if write < 0 {
		return nil
	}
	lone := make([]*setupRow, len(sizes))
	for _, row := range g.alongside("nodes", "threads") {
		i := slices.IndexFunc(sizes, func(size *setupRow) bool { return size.run.Nodes == row.run.Nodes })
		if i >= 0 && row.run.Threads == 1 {
			lone[i] = row
		}
	}
	results := g.resultsBySize(lone, workload.FigureP50, parts[write])
	results.OneThread = true
	return &results
}

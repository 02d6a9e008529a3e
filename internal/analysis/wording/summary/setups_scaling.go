package summary

import (
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/text/format"
)

// scaling compares the main setup with the lowest count of nodes or threads, for each store. If the
// main setup has the lowest count, the highest takes its place.
func (g setupGrid) scaling(dim finding.Dimension, main finding.NamedSetup) (s finding.Scaling, tests []difference.Compared) {
	key := finding.MatrixKeys[dim]
	rows := slices.DeleteFunc(g.Alongside(g.Main, key), func(setup *difference.Setup) bool {
		return targetcheck.SizeOf(g.NodesOf(setup.Run), setup.Run.Threads)[dim] == ""
	})
	line := rows // keeps the counts above the main setup's, which rows drops
	if at := slices.Index(rows, g.Main); at > 0 {
		rows = rows[:at+1]
	}
	if len(rows) < 2 {
		return s, nil
	}
	fewer, more := rows[0], rows[len(rows)-1]
	main.Size[dim] = ""
	if len(g.Stores) > 1 {
		main.Shared = "" // the finding about the stores has said it
	}
	s = finding.Scaling{Dimension: dim, Fewer: fewer.Run.Value(key), More: more.Run.Value(key), Where: main.String()}
	line, _ = alignRounds(g.Workload, line)
	separately := !g.agreesAlong(line, fewer, more)
	for _, row := range line {
		row.Results = g.Tabulate(row.Series, separately)
		s.Setups = append(s.Setups, g.describe(row))
	}
	measured, saturated := 0, 0
	for store := range g.Stores {
		pairs, own := g.compareCounts(key, store, fewer, more, separately)
		if len(pairs) == 0 {
			s.Partial = true
			continue
		}
		s.Pairs = append(s.Pairs, pairs...)
		s.Peaks = append(s.Peaks, g.peak(key, store, rows, separately)...)
		tests = append(tests, own...)
		measured++
		if dim == finding.Nodes && g.Workload.HasEvidence() && more.Series[store].Limit() == string(hardware.CPU) {
			saturated++
		}
	}
	if dim == finding.Nodes {
		s.SharedCores = comparison.SharedCores(g.Workload.Runs)
		s.Saturated = 2*saturated >= measured // at least half of the stores
	}
	return s, tests
}

// agreesAlong reports whether one value can stand for all operations in some setups, and in each
// store's comparison of two of them. It never stands for both writes and reads.
func (g setupGrid) agreesAlong(line []*difference.Setup, fewer, more *difference.Setup) bool {
	reads := func(u difference.Unit) bool {
		op, err := sample.ParseOp(u[0].Op)
		return err == nil && op.DependsOn() == sample.OnReads
	}
	otherAccess := func(u difference.Unit) bool { return reads(u) != reads(g.Units[0]) }
	disagrees := func(row *difference.Setup) bool { return len(g.Tabulate(row.Series, false)) > 1 }
	if slices.ContainsFunc(g.Units, otherAccess) || slices.ContainsFunc(line, disagrees) {
		return false
	}
	for store := range g.Stores {
		if len(g.CompareSetups(store, fewer, more, false)) > 1 {
			return false
		}
	}
	return true
}

// compareCounts compares two setups of one store. It omits the operations that have no ratio.
func (g setupGrid) compareCounts(key string, store int, a, b *difference.Setup, separately bool) (pairs []finding.Pair, tests []difference.Compared) {
	results := g.CompareSetups(store, a, b, separately)
	for _, r := range results {
		for _, p := range namePairs(r, []string{a.Run.Value(key), b.Run.Value(key)}) {
			p.At[finding.Stores] = g.Stores[store]
			p.Operation = format.If(len(results) > 1, r.Label)
			if p.Ratio.Known() {
				pairs = append(pairs, p)
			}
		}
	}
	return pairs, difference.PairsOf(results)
}

// peak returns the best count of a store that is clearly ahead of the lowest and the highest, as
// its pair with the highest. The result is empty if there is no such count.
func (g setupGrid) peak(key string, store int, rows []*difference.Setup, separately bool) (best []finding.Pair) {
	for _, row := range rows[1 : len(rows)-1] {
		notAhead := func(p finding.Pair) bool { return p.Ahead != row.Run.Value(key) || !p.Ratio.Behind() }
		overHighest, _ := g.compareCounts(key, store, row, rows[len(rows)-1], separately)
		for _, p := range slices.DeleteFunc(overHighest, notAhead) {
			overLowest, _ := g.compareCounts(key, store, rows[0], row, separately)
			overLowest = slices.DeleteFunc(overLowest, func(other finding.Pair) bool { return separately && other.Operation != p.Operation })
			if !slices.ContainsFunc(overLowest, notAhead) && (best == nil || p.Ratio.Value > best[0].Ratio.Value) {
				best = []finding.Pair{p}
			}
		}
	}
	return best
}

// alignRounds narrows each store's series in some setups to the same rounds. It returns new setups without
// results, and the runs that each has lost.
func alignRounds(w *comparison.Workload, rows []*difference.Setup) (aligned []*difference.Setup, omitted [][]int64) {
	omitted = make([][]int64, len(rows))
	for _, row := range rows {
		aligned = append(aligned, &difference.Setup{Run: row.Run})
	}
	for store := range rows[0].Series {
		var own []*comparison.Series
		for _, row := range rows {
			own = append(own, row.Series[store])
		}
		for i, s := range difference.InSameRounds(w, own) {
			aligned[i].Series = append(aligned[i].Series, s)
			omitted[i] = append(omitted[i], omittedRuns(own[i], s)...)
		}
	}
	return aligned, omitted
}

func omittedRuns(whole, narrowed *comparison.Series) (ids []int64) {
	if whole == narrowed {
		return nil
	}
	for _, run := range comparison.RunsOf(whole.Rows) {
		if narrowed == nil || !slices.ContainsFunc(narrowed.Rows, func(r *comparison.Row) bool { return r.ComparedRun == run }) {
			ids = append(ids, run.ID)
		}
	}
	return ids
}

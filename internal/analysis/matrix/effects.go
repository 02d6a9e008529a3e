package matrix

import (
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/analysis/finding"
)

// Effect compares the values of one dimension, averaged over the other two.
type Effect struct {
	Dimension finding.Dimension
	Values    []string // in ascending order
	// Over holds the combinations of the other dimensions that are averaged, and All holds those
	// that were measured.
	Over, All  []finding.Position
	Pairs      []finding.Pair // all pairs of stores, or each count with the lowest
	PerThread  *finding.Pair  // the widest pair of thread counts, in throughput per thread
	Departures []Departure    // reversed orders first, then the largest
}

// widest returns the pair of the lowest and the highest count.
func (e Effect) widest() finding.Pair { return e.Pairs[len(e.Pairs)-1] }

// Scope describes the cells that the effect averages, or returns "" if these are all.
func (e Effect) Scope() string {
	some, all := e.Over, e.All
	if len(some) == len(all) {
		return ""
	}
	for other := range finding.MatrixKeys {
		var values []string
		for _, at := range some {
			if !slices.Contains(values, at[other]) {
				values = append(values, at[other])
			}
		}
		if !slices.ContainsFunc(all, func(at finding.Position) bool { return slices.Contains(values, at[other]) != slices.Contains(some, at) }) {
			return finding.Dimension(other).Place(values...)
		}
	}
	if len(some) == 1 {
		return some[0].String()
	}
	return fmt.Sprintf("in %d of %d cases", len(some), len(all))
}

// significance is the level to which stats.FamilyLevel holds a family of tests.
const significance = 1 - stats.Confidence

// The findings of a matrix share one false positive rate of 5 %. These are their shares, by
// dimension. The ranking of stores gets the most, because it needs the narrowest intervals.
var (
	findingLevels   = [...]float64{0.02, 0.01, 0.01}
	departureLevels = [...]float64{0.006, 0.002, 0.002}
)

// sharedLevel is like stats.FamilyLevel, for a family whose false discovery rate is `level`.
func (g *grid) sharedLevel(ps []float64, level float64) float64 {
	if fixed := level / float64(max(1, len(ps))); stats.LogRatiosLevelAfter(g.Looks, fixed) < fixed {
		return stats.LogRatiosLevelAfter(g.Looks, fixed) // the earlier looks' share is known only for a fixed level
	}
	scaled := make([]float64, len(ps))
	for i, p := range ps {
		scaled[i] = p * significance / level
	}
	return stats.FamilyLevel(scaled) * level / significance
}

// ratio tests the log-ratios of rounds.
func (g *grid) ratio(logs []float64, level float64) finding.Ratio {
	d := stats.CompareLogRatios(logs, level)
	r := finding.Ratio{Value: 1 + d.Effect, Low: max(0, 1+d.Low), High: 1 + d.High, Confidence: 1 - level}
	switch d.Decide(g.Margin) {
	case stats.Different:
		r.Outcome = finding.Differs
	case stats.Equal:
		r.Outcome = finding.Equivalent
	default:
		r.Outcome, r.Repeats = finding.Inconclusive, d.RepeatsToDecide(g.Margin)
	}
	return r
}

// compare compares two values of a dimension, and puts the one that measured better first.
func (g *grid) compare(dim finding.Dimension, a, b string, over []finding.Position, level float64) finding.Pair {
	if average(g.leads(dim, a, b, over)) < 0 {
		a, b = b, a
	}
	return finding.Pair{Ahead: a, Behind: b, Ratio: g.ratio(g.leads(dim, a, b, over), level),
		Incomparable: g.incomparable(dim, a, b, over)}
}

// effect compares the values of a dimension. All ratios average over the same cells.
func (g *grid) effect(dim finding.Dimension, over []finding.Position) Effect {
	f := Effect{Dimension: dim, Values: g.Values[dim], Over: over, All: g.commonCells(dim)}
	var pairs [][2]string
	var ps []float64
	for i, a := range g.Values[dim] {
		for _, b := range g.Values[dim][i+1:] {
			if i == 0 || dim == finding.Stores {
				pairs, ps = append(pairs, [2]string{a, b}), append(ps, stats.CompareLogRatios(g.leads(dim, a, b, over), significance).P)
			}
		}
	}
	level := g.sharedLevel(ps, findingLevels[dim])
	for _, p := range pairs {
		f.Pairs = append(f.Pairs, g.compare(dim, p[0], p[1], over, level))
	}
	if dim == finding.Threads && g.sign > 0 {
		f.PerThread = g.perThread(f.widest(), over)
	}
	f.Departures = g.departures(f)
	return f
}

// perThread converts a ratio of total throughputs to one of throughputs per thread.
func (g *grid) perThread(total finding.Pair, over []finding.Position) *finding.Pair {
	logs := g.leads(finding.Threads, total.Ahead, total.Behind, over)
	ahead, _ := strconv.ParseFloat(total.Ahead, 64) // positions hold valid counts
	behind, _ := strconv.ParseFloat(total.Behind, 64)
	for round := range logs {
		logs[round] += math.Log(behind / ahead)
	}
	each := total
	if average(logs) < 0 {
		each.Ahead, each.Behind = total.Behind, total.Ahead
		for round := range logs {
			logs[round] = -logs[round]
		}
	}
	each.Ratio = g.ratio(logs, 1-total.Ratio.Confidence)
	return &each
}

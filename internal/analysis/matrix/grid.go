package matrix

import (
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/finding"
)

// grid holds the rounds in which every cell was measured.
type grid struct {
	Input
	order   []finding.Position
	cells   map[finding.Position][]float64 // the logarithm of each round's value
	rounds  int
	omitted int     // runs in incomplete rounds
	sign    float64 // 1 if higher is better, otherwise -1
}

func newGrid(in Input) *grid {
	g := &grid{Input: in, cells: map[finding.Position][]float64{}, omitted: len(in.Runs), sign: -1}
	if in.HigherIsBetter {
		g.sign = 1
	}
	var rounds []map[finding.Position][]float64
	for _, r := range in.Runs {
		if g.cells[r.At] == nil {
			g.order, g.cells[r.At] = append(g.order, r.At), []float64{}
		}
		for len(rounds) <= r.Round {
			rounds = append(rounds, map[finding.Position][]float64{})
		}
		rounds[r.Round][r.At] = append(rounds[r.Round][r.At], math.Log(r.Value))
	}
	for _, round := range rounds {
		if len(round) < len(g.cells) {
			continue
		}
		g.rounds++
		for at, logs := range round {
			g.cells[at] = append(g.cells[at], average(logs))
			g.omitted -= len(logs)
		}
	}
	return g
}

func average(values []float64) (sum float64) {
	for _, v := range values {
		sum += v
	}
	return sum / float64(len(values))
}

// commonCells returns the combinations of the other two keys at which all the given values of a
// dimension were measured.
func (g *grid) commonCells(dim finding.Dimension, values ...string) (all []finding.Position) {
	for _, at := range g.order {
		at = at.With(dim, "")
		if !slices.Contains(all, at) && !slices.ContainsFunc(values, func(v string) bool { return g.cells[at.With(dim, v)] == nil }) {
			all = append(all, at)
		}
	}
	return all
}

// means returns the mean logarithm of each round, for one value of a dimension.
func (g *grid) means(dim finding.Dimension, value string, over []finding.Position) []float64 {
	means := make([]float64, g.rounds)
	for _, at := range over {
		for round, v := range g.cells[at.With(dim, value)] {
			means[round] += v / float64(len(over))
		}
	}
	return means
}

// leads returns the log-ratio of each round by which a is better than b.
func (g *grid) leads(dim finding.Dimension, a, b string, over []finding.Position) []float64 {
	logs := g.means(dim, a, over)
	for round, v := range g.means(dim, b, over) {
		logs[round] = g.sign * (logs[round] - v)
	}
	return logs
}

// incomparable returns the reason why neither a nor b can be called better, or "".
func (g *grid) incomparable(dim finding.Dimension, a, b string, over []finding.Position) string {
	var ofA, ofB []finding.Position
	for _, at := range over {
		ofA, ofB = append(ofA, at.With(dim, a)), append(ofB, at.With(dim, b))
	}
	return g.Incomparable(ofA, ofB)
}

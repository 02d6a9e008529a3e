package difference

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/plan/design"
)

// This file judges the ratios of an experiment that repeats until its headline is decided. Such an
// experiment has few rounds, so its rows share their noise. Every interval has the usual confidence
// level, and only the verdicts are corrected for many rows and for the interim analyses.

// headlineShare is the part of the false positive rate that the main setup gets.
const headlineShare = 0.8

// roundRatios holds the ratio of two sides in each round that both completed.
type roundRatios struct {
	rounds    []int
	logs      []float64
	tookTurns bool
	limit     time.Duration // of the measured phases, or 0; shorter rows are noisier
	seconds   float64       // of a measured phase
	looks     int           // the interim analyses that the experiment could have made
	estimate  stats.PooledEstimate
}

// noteRounds keeps the ratios of the cell's rounds, if there are enough for an interval.
func (c *Cell) noteRounds(unit metric.Unit, baseline, side Sampled) {
	if !c.untilHeadline || unit == metric.Fraction || c.fixed || slices.ContainsFunc(slices.Concat(baseline.Rows, side.Rows), hasNoBudget) {
		return
	}
	blocks := c.sharedBlocks()
	r := &roundRatios{tookTurns: tookTurns(baseline.Rows, side.Rows)}
	r.limit = max(baseline.Rows[0].MeasureFor, side.Rows[0].MeasureFor)
	r.seconds = min(baseline.Rows[0].Seconds, side.Rows[0].Seconds)
	for i, before := range blocks[0] {
		after := blocks[1][i].Value
		log := math.Log(after / before.Value)
		if before.Block < 0 || after <= 0 || math.IsNaN(log) || math.IsInf(log, 0) {
			return
		}
		r.rounds = append(r.rounds, before.Block)
		r.logs = append(r.logs, log)
	}
	fewest := design.FewestRounds(r.tookTurns)
	r.looks = max(maxRounds(side.Rows)-fewest+1, 1)
	if len(r.logs) < fewest {
		if len(r.logs) > 0 && r.tookTurns && (borrowsNoise(baseline.Rows[0]) || borrowsNoise(side.Rows[0])) {
			c.onlyRound = r // of each experiment, if two are pooled
		}
		return
	}
	r.estimate = stats.PooledEstimates([][]float64{r.logs}, r.freedom())[0]
	c.ratios = r
}

func borrowsNoise(r *comparison.Row) bool { return r.Once && !r.ShowsTrend }

func hasNoBudget(r *comparison.Row) bool { return r.ComparedRun == nil || r.Budget == 0 }

// tookTurns reports whether each run of b was measured in alternating slices with one of a, as far as
// a has that repeat.
func tookTurns(a, b []*comparison.Row) bool {
	for _, x := range a {
		for _, y := range b {
			sameRepeat := x.Experiment == y.Experiment && x.Repeat == y.Repeat
			apart := x.EndedAt.Before(y.StartedAt) || y.EndedAt.Before(x.StartedAt)
			if !x.Setup.Paired || !y.Setup.Paired || sameRepeat && apart {
				return false
			}
		}
	}
	return true
}

// maxRounds returns how many rounds the experiments of some rows could have had within their budgets.
func maxRounds(rows []*comparison.Row) (rounds int) {
	for _, r := range rows {
		took := max(r.EndedAt.Sub(r.StartedAt), 1)
		rounds = max(rounds, min(r.Adaptive, int(r.Budget/took)))
	}
	return rounds
}

// freedom returns the degrees of freedom of the ratios' variance. Sides that ran one after the other
// lose one more, because a drift then favours whichever ran last.
func (r *roundRatios) freedom() int {
	if r.tookTurns {
		return len(r.logs) - 1
	}
	return len(r.logs) - 2
}

// shareNoise lets cells share their noise. They must compare the same two sides in one metric.
func shareNoise(cells []Compared) {
	groups := map[string][]*roundRatios{}
	for _, c := range cells {
		if c.ratios != nil && c.onlyRound == nil {
			key := fmt.Sprint(c.ratios.rounds, c.ratios.tookTurns, c.ratios.limit)
			groups[key] = append(groups[key], c.ratios)
		}
	}
	for _, group := range groups {
		rows := make([][]float64, len(group))
		for i, r := range group {
			rows[i] = r.logs
		}
		for i, estimate := range stats.PooledEstimates(rows, group[0].freedom()) {
			group[i].estimate = estimate
		}
	}
	lendNoise(cells, cells)
}

// lendNoise gives an interval to the borrowers that were planned for one round. They get the noise of the
// lenders whose phases were as short. Failing those, they get that of the longer ones, scaled up.
func lendNoise(lenders, borrowers []Compared) {
	for _, c := range borrowers {
		if c.onlyRound == nil {
			continue
		}
		var alike, scaled []stats.PooledEstimate
		for _, lender := range lenders {
			switch r := lender.ratios; {
			case r == nil || lender.onlyRound != nil:
			case r.limit == c.onlyRound.limit:
				alike = append(alike, r.estimate)
			default:
				noise := r.estimate
				noise.Deviation *= math.Sqrt(max(r.seconds/c.onlyRound.seconds, 1))
				scaled = append(scaled, noise)
			}
		}
		if len(alike) == 0 {
			alike = scaled
		}
		if len(alike) > 0 {
			c.ratios = c.onlyRound
			c.ratios.estimate = stats.BorrowVariance(c.ratios.logs, alike)
		}
	}
}

// ShareNoiseInTables applies shareNoise to each pair of sides in each table.
func ShareNoiseInTables(cells []Compared) {
	type column struct {
		table *Table
		sides sidePair
	}
	columns := map[column][]Compared{}
	for _, c := range cells {
		at := column{c.Table, c.sides()}
		columns[at] = append(columns[at], c)
	}
	for _, own := range columns {
		shareNoise(own)
	}
}

// hasRoundRatios reports whether a cell is judged by its ratios in each round, and can therefore share its noise.
func hasRoundRatios(c Compared) bool { return c.ratios != nil }

// judgeLeaders judges a table so that the probability of a false leader anywhere is at most
// [comparison.Significance]. Only the main setup can stop the experiment, so only it pays for the interim analyses.
// Each of its results that differs passes its part of the rate on to the other setups.
func judgeLeaders(main, others []Compared) {
	judgeTogether(main, headlineShare*comparison.Significance/float64(maxLooks(main)), stats.Hochberg)
	share := 1 - headlineShare
	for _, c := range main {
		if c.Outcome == finding.Differs {
			share += headlineShare / float64(len(main))
		}
	}
	judgeTogether(others, share*comparison.Significance, stats.Hochberg)
}

// maxLooks returns the largest number of looks that any of the cells with round ratios allows for, and at least 1.
func maxLooks(cells []Compared) int {
	looks := 1
	for _, c := range cells {
		if c.ratios != nil {
			looks = max(looks, c.ratios.looks)
		}
	}
	return looks
}

// splitMain separates the cells of the main setup from the others.
func splitMain(cells []Compared) (main, others []Compared) {
	size := func(c Compared) design.Size {
		run := c.Row.Samples[c.Side].Rows[0]
		return design.Size{Nodes: run.Nodes, Threads: run.Threads, Once: run.Once}
	}
	first := slices.MinFunc(cells, func(a, b Compared) int { return design.MainFirst(size(a), size(b)) })
	shares := func(c Compared) bool { return c.Row.Samples[c.Side].Rows[0].SharesConnections() }
	onlyShared := !slices.ContainsFunc(cells, func(c Compared) bool { return !shares(c) })
	for _, c := range cells {
		if size(c) == size(first) && shares(c) == onlyShared {
			main = append(main, c)
		} else {
			others = append(others, c)
		}
	}
	return main, others
}

// judgeTogether judges a family of cells at an error rate, with a method that adjusts their p-values.
// A cell without the ratios of its rounds gets its usual test, and an equal part of the rate.
func judgeTogether(cells []Compared, rate float64, adjust func([]float64) []float64) {
	tests := 0
	ps := make([]float64, len(cells))
	for i, c := range cells {
		switch {
		case c.ratios != nil:
			ps[i] = c.ratios.estimate.P()
		case c.Difference.At(comparison.Significance).Enough:
			ps[i] = 1
		default:
			ps[i] = math.NaN()
			continue
		}
		tests++
	}
	strictest := rate / float64(max(tests, 1))
	for i, p := range adjust(ps) {
		c := cells[i]
		if c.ratios != nil {
			c.Adjusted = min(1, p*comparison.Significance/rate)
			c.concludeModerated(strictest)
			continue
		}
		c.Adjusted = math.NaN()
		c.conclude(strictest)
	}
}

// concludeModerated sets the cell's interval, and the verdict that follows from its adjusted p-value.
// `strictest` is the level at which a difference is significant whatever the other cells show.
func (c Compared) concludeModerated(strictest float64) {
	e := c.ratios.estimate
	half := e.HalfWidth(comparison.Significance)
	c.concludeEstimate(e, math.Expm1(e.Mean-half), math.Expm1(e.Mean+half), c.Adjusted <= comparison.Significance, strictest)
}

// concludeEstimate sets the cell's difference to an estimate with a given interval, and draws its verdict.
func (c Compared) concludeEstimate(e stats.PooledEstimate, low, high float64, significant bool, strictest float64) {
	d := c.Difference
	d.Paired = true
	d.A, d.B = e.Rounds, e.Rounds
	d.Effect = math.Expm1(e.Mean)
	d.Low, d.High = low, high
	d.P = e.P()
	d.Enough = true
	d.Needed = design.FewestRounds(c.ratios.tookTurns)
	d.Spread = e.Deviation
	d.Detectable = math.Expm1(e.Detectable(strictest))
	c.Confidence = stats.Confidence
	c.Test = stats.PooledTest

	margin := cmp.Or(c.Of.Margin, stats.DefaultMargin)
	decision := stats.Undecided
	switch {
	case significant:
		decision = stats.Different
	case -margin <= d.Low && d.High <= margin:
		decision = stats.Equal
	}
	c.setVerdict(decision, func() int { return e.RoundsToDecide(strictest, margin) })
}

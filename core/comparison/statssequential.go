package comparison

import (
	"maps"
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/target"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// TestsPerPair returns an upper bound on the number of primary results of a workload, which a
// sequential experiment tests for each pair. It does not depend on any run, so every replay of
// the experiment uses the same significance level.
func TestsPerPair(d *workload.Definition, l *load.Load, threads int) int {
	answers := d.Answers()
	all, asked, grouped, phases := 0, 0, false, map[string]bool{}
	for _, clients := range target.ClientsOf(l, threads) {
		grouped = grouped || clients.Group != ""
		for _, op := range clients.Ops {
			if all++; answers.Of(clients.Phase, op) {
				asked, phases[clients.Phase] = asked+1, true
			}
		}
	}
	faults := 0
	for _, p := range l.Phases {
		faults += len(p.Faults)
	}
	switch first := metricOf(answers.Figures[0]); {
	case asked == 0:
		return all
	case grouped || answers.Has(workload.FigureOffered): // a latency metric may take the place of the first
		return max(asked, faults)
	case first.fault && faults > 0:
		return faults
	case first.phase && !first.fault:
		return len(phases)
	}
	return asked
}

// sequentialResult is the result of the interim analyses of a cell's two sides.
type sequentialResult struct {
	test     *sequentialTest
	decision stats.Decision
	blocks   int // that both sides completed
}

// plannedSideOf returns the side of a sequential experiment whose results the rows are, or nil
// if they are only some of its results, or include others.
func plannedSideOf(rows []*Row) *plannedSide {
	side := rows[0].planned
	if side == nil || side.partial || len(side.test.looks.At) == 0 {
		return nil
	}
	foreign := func(r *Row) bool { return r.planned != side || r.LostNodes > 0 }
	elsewhere := func(r *Run) bool { return r.workload != nil && r.series != rows[0].series }
	if slices.ContainsFunc(rows, foreign) || slices.ContainsFunc(side.runs, elsewhere) {
		return nil
	}
	return side
}

// noteSequential marks the samples that the sequential test of an experiment has analyzed.
func (s *sampled) noteSequential(m Metric) {
	if len(s.values) == 0 || len(s.values) != len(s.rows) && !m.phase {
		return
	}
	first := s.rows[0]
	if side := plannedSideOf(s.rows); side != nil && first.workload.primaryFor(m)(first.part()) {
		s.planned = side
		m.repeats(s.rows, func(r *Run) int {
			s.blocks = append(s.blocks, inBlock{r.ID, r.Repeat, s.values[len(s.blocks)].Value})
			return 0
		})
	}
}

// replay gives a cell the result of the interim analyses if its sides are a pair of a sequential
// experiment. A fixed-sample test is not valid for data that decided when to stop.
func (c *Cell) replay(unit metric.Unit, baseline, side sampled) {
	a, b := baseline.planned, side.planned
	if a == nil || b == nil || a == b || a.test != b.test || a.comparison != b.comparison || a.deployment != b.deployment {
		return
	}
	difference, decision, blocks := analyze(baseline.blocks, side.blocks, a.test.looks, a.test.margin)
	if blocks == 0 {
		return
	}
	*c.Difference, c.Confidence = difference, 1-a.test.looks.Level
	c.sequential = &sequentialResult{a.test, decision, blocks}
	if unit == metric.Fraction {
		c.Absolute = nil // the sequential test has only the relative difference
	}
}

// analyze tests two sides at each planned number of blocks, and stops at the first decision. It
// also counts the blocks that both sides have. Before the first analysis, the difference has no
// interval.
func analyze(a, b []inBlock, looks stats.Looks, margin float64) (d stats.Difference, decision stats.Decision, blocks int) {
	var valuesOfA, valuesOfB []stats.Value
	for _, block := range common(a, b) {
		valuesOfA = append(valuesOfA, stats.Value{Block: block[0].repeat, Value: block[0].value})
		valuesOfB = append(valuesOfB, stats.Value{Block: block[0].repeat, Value: block[1].value})
	}
	blocks = len(valuesOfA)
	if blocks == 0 || len(looks.At) == 0 {
		return d, stats.Undecided, blocks
	}
	if blocks < looks.At[0] {
		d, _ = looks.Decide(valuesOfA, valuesOfB, margin)
		d.Low, d.High, d.Enough, d.Needed = math.Inf(-1), math.Inf(1), false, max(d.Needed, looks.At[0])
		return d, stats.Undecided, blocks
	}
	for _, n := range looks.At {
		if n > blocks || decision != stats.Undecided {
			break
		}
		d, decision = looks.Decide(valuesOfA[:n], valuesOfB[:n], margin)
	}
	return d, decision, blocks
}

// decision returns the decision that follows from a cell's interval. A sequential test keeps its
// own decision, unless another margin is asked for.
func (c Cell) decision(margin float64) stats.Decision {
	if s := c.sequential; s != nil && s.test.margin == margin {
		return s.decision
	}
	return c.Difference.Decide(margin)
}

// plannedMargin returns the widest margin of the sequential tests in the tables, or 0.
func (d *Differences) plannedMargin() (margin float64) {
	for _, c := range d.Compared() {
		if c.sequential != nil {
			margin = max(margin, c.sequential.test.margin)
		}
	}
	return margin
}

// stoppedEarly notes that some runs of a workload come from a sequential experiment.
func stoppedEarly(l *Workload) []Caveat {
	blocks := map[*plannedSide]int{}
	for _, r := range l.Runs {
		if r.planned != nil {
			blocks[r.planned] = max(blocks[r.planned], r.Repeat+1)
		}
	}
	if len(blocks) == 0 {
		return nil
	}
	most := 0
	for side := range blocks {
		most = max(most, side.test.most)
	}
	return caveat(warning.StoppedEarly.New(warning.String("repeats", finding.CountRange(slices.Collect(maps.Values(blocks)))), warning.Int("most", most)))
}

// uncorrectedStopping warns of primary results that rest on runs of a sequential experiment, but
// are not those that it tested.
func (d *Differences) uncorrectedStopping() []Caveat {
	planned := func(r *Row) bool { return r.planned != nil }
	var names []string
	for _, c := range d.Compared() {
		if !c.Primary || c.sequential != nil || !c.Difference.Enough || slices.Contains(names, d.Label(c.Side)) {
			continue
		}
		if slices.ContainsFunc(c.Row.samples[0].rows, planned) || slices.ContainsFunc(c.Row.samples[c.Side].rows, planned) {
			names = append(names, d.Label(c.Side))
		}
	}
	if len(names) == 0 {
		return nil
	}
	return caveat(warning.UncorrectedStopping.New(warning.String("baseline", d.Label(0)), warning.String("sides", joinFew(names, ", "))), everything)
}

// stopping returns the sequential test from which all primary results come, or nil.
func (d *Differences) stopping() *finding.Stopping {
	var test *sequentialTest
	var blocks []int
	decided := true
	for _, c := range d.Compared() {
		if !c.Primary {
			continue
		}
		if c.sequential == nil || test != nil && test != c.sequential.test {
			return nil
		}
		test, blocks = c.sequential.test, append(blocks, c.sequential.blocks)
		decided = decided && c.sequential.decision != stats.Undecided
	}
	if test == nil {
		return nil
	}
	return &finding.Stopping{Repeats: blocks, Limit: test.most, Decided: decided}
}

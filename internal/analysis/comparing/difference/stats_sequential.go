package difference

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// TestsPerPair returns an upper bound on the number of primary results of a workload, which a
// sequential experiment tests for each pair. It does not depend on any run, so every replay of
// the experiment uses the same significance level.
func TestsPerPair(d *workload.Definition, l *load.Load, threads int) int {
	answers := d.Answers()
	all := 0
	asked := 0
	grouped := false
	phases := map[string]bool{}
	for _, clients := range target.ClientsOf(l, threads) {
		grouped = grouped || clients.Group != ""
		for _, op := range clients.Ops {
			all++
			if answers.Of(clients.Phase, op) {
				asked, phases[clients.Phase] = asked+1, true
			}
		}
	}
	faults := 0
	for _, p := range l.Phases {
		faults += len(p.Faults)
	}
	switch first := comparison.MetricOf(answers.Figures[0]); {
	case asked == 0:
		return all
	case grouped || answers.Has(workload.FigureOffered): // a latency metric may take the place of the first
		return max(asked, faults)
	case first.Fault && faults > 0:
		return faults
	case first.Phase && !first.Fault:
		return len(phases)
	}
	return asked
}

// sequentialResult is the result of the interim analyses of a cell's two sides.
type sequentialResult struct {
	test     *comparison.SequentialTest
	decision stats.Decision
	blocks   int // that both sides completed
}

// plannedSideOf returns the side of a sequential experiment whose results the rows are, or nil
// if they are only some of its results, or include others.
func plannedSideOf(rows []*comparison.Row) *comparison.PlannedSide {
	side := rows[0].Planned
	if side == nil || side.Partial || len(side.Test.Looks.At) == 0 {
		return nil
	}
	foreign := func(r *comparison.Row) bool { return r.Planned != side || r.LostNodes > 0 }
	elsewhere := func(r *comparison.ComparedRun) bool { return r.ComparedIn != nil && r.Series != rows[0].Series }
	if slices.ContainsFunc(rows, foreign) || slices.ContainsFunc(side.Runs, elsewhere) {
		return nil
	}
	return side
}

// noteSequential marks the samples that the sequential test of an experiment has analyzed.
func (s *Sampled) noteSequential(m comparison.RunMetric) {
	if len(s.Values) == 0 || len(s.Values) != len(s.Rows) && !m.Phase {
		return
	}
	first := s.Rows[0]
	if side := plannedSideOf(s.Rows); side != nil && first.ComparedIn.PrimaryFor(m)(first.Part()) {
		s.planned = side
		m.Repeats(s.Rows, func(r *comparison.ComparedRun) int {
			s.blocks = append(s.blocks, inBlock{r.ID, r.Repeat, s.Values[len(s.blocks)].Value})
			return 0
		})
	}
}

// replay gives a cell the result of the interim analyses if its sides are a pair of a sequential
// experiment. A fixed-sample test is not valid for data that decided when to stop.
func (c *Cell) replay(unit metric.Unit, baseline, side Sampled) {
	a, b := baseline.planned, side.planned
	if a == nil || b == nil || a == b {
		return
	}
	isPair := a.Test == b.Test && a.Comparison == b.Comparison && a.Deployment == b.Deployment
	if !isPair {
		return
	}
	difference, decision, blocks := analyze(baseline.blocks, side.blocks, a.Test.Looks, a.Test.Margin)
	if blocks == 0 {
		return
	}
	*c.Difference, c.Confidence = difference, 1-a.Test.Looks.Level
	c.sequential = &sequentialResult{a.Test, decision, blocks}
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
		withdrawInterval(&d, looks.At[0])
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
	if s := c.sequential; s != nil && s.test.Margin == margin {
		return s.decision
	}
	return c.Difference.Decide(margin)
}

// plannedMargin returns the widest margin of the sequential tests in the tables, or 0.
func (d *Differences) plannedMargin() (margin float64) {
	for _, c := range d.Compared() {
		if c.sequential != nil {
			margin = max(margin, c.sequential.test.Margin)
		}
	}
	return margin
}

// uncorrectedStopping warns of primary results that rest on runs of a sequential experiment, but
// are not those that it tested.
func (d *Differences) uncorrectedStopping() []comparison.Caveat {
	planned := func(r *comparison.Row) bool { return r.Planned != nil }
	return d.warnOfSides(warning.UncorrectedStopping, func(c Compared) bool {
		hasPlannedRuns := slices.ContainsFunc(c.RowsOf(0), planned) || slices.ContainsFunc(c.RowsOf(c.Side), planned)
		return c.Primary && c.sequential == nil && c.Difference.Enough && hasPlannedRuns
	})
}

// Stopping returns the sequential test from which all primary results come, or nil.
func (d *Differences) Stopping() *finding.Stopping {
	var test *comparison.SequentialTest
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
	return &finding.Stopping{Repeats: blocks, Limit: test.Max, Decided: decided}
}

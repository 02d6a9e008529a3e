package comparison

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/analysis/finding"
)

// Compared is a cell that has a difference from the baseline, with its position in the tables.
type Compared struct {
	*Cell
	Of    *Differences
	Table *Table
	Row   *Cells
	Side  int
}

// Compared returns all cells that have a difference from the baseline.
func (d *Differences) Compared() []Compared {
	cells := 0
	for _, t := range d.Tables {
		cells += len(t.Rows) * max(len(d.Sides)-1, 0)
	}
	all := slices.Grow([]Compared(nil), cells)
	for i := range d.Tables {
		for _, row := range d.Tables[i].Rows {
			for side := range row.Cells {
				if cell := &row.Cells[side]; cell.Difference != nil {
					all = append(all, Compared{cell, d, &d.Tables[i], row, side})
				}
			}
		}
	}
	return all
}

// TooFew returns a message with the actual and required numbers of repeats.
func (c Cell) TooFew() string {
	noun := "repeats"
	if c.merged {
		noun = "clusters"
	}
	return fmt.Sprintf("too few %s: %d of %d needed", noun, min(c.Difference.A, c.Difference.B), c.Difference.Needed)
}

// Criteria configure how differences are judged.
type Criteria struct {
	Margin float64 // for equivalence, as a fraction; 0 means that of a sequential experiment, or stats.DefaultMargin
	// Thresholds apply to all workloads, and ByWorkload to one workload (name@version) each.
	// [Criteria.Judge] gives their results the same intervals as [Criteria.Gate].
	Thresholds []Threshold
	ByWorkload map[string][]Threshold
	// Accept names the differences between the sides despite which thresholds are judged:
	// durability, held-by, reads or transport.
	Accept []string
	// FailOnInconclusive makes an inconclusive result fail the gate.
	FailOnInconclusive bool
	// Metrics lists metrics to compare in addition to the default metrics and those named
	// in the thresholds.
	Metrics []string
	// Targets lead the conclusions and charts: see [Needs.Targets].
	Targets []string
	// Nightly makes a history choose its runs as a gate does, even without thresholds.
	Nightly bool
	// FromLeader makes the leading store the baseline of the default sides, as in a ranking.
	FromLeader bool
}

// Needs returns the data required to judge sides by the criteria. `keys`, if given, are
// the keys that define the sides.
func (k Criteria) Needs(keys ...string) Needs {
	names := slices.Clone(k.Metrics)
	for _, t := range slices.Concat(k.Thresholds, slices.Concat(slices.Collect(maps.Values(k.ByWorkload))...)) {
		names = append(names, t.metric)
	}
	needs := SidedBy(keys...)
	needs.gated = len(k.Thresholds) > 0
	needs.Metrics = strings.Join(names, ",")
	needs.Targets = strings.Join(k.Targets, "\n")
	return needs
}

// WithMargin returns the criteria for a margin such as "5%". Empty text selects the
// default margin.
func WithMargin(text string) (Criteria, error) {
	if text == "" {
		return Criteria{}, nil
	}
	margin, err := stats.ParseMargin(text)
	if err != nil {
		return Criteria{}, fmt.Errorf("invalid margin: %w", err)
	}
	return Criteria{Margin: margin}, nil
}

// Judge sets the interval and the verdict of every difference, and returns the number of tests.
//
// The results that have a threshold are one family of tests, the primary metric of each
// workload is another, and its other metrics are a third. Secondary metrics therefore cannot
// make the primary metric or a threshold less sensitive.
func (k Criteria) Judge(all []*Differences) (tests int) {
	for _, d := range all {
		d.Margin = cmp.Or(k.Margin, d.plannedMargin(), stats.DefaultMargin)
		d.askedMargin, d.gated = k.Margin, len(k.Thresholds) > 0
		if d.gated || len(k.ByWorkload[d.Ref]) > 0 {
			d.ignorePremises()
		}
		shareNoiseInTables(d.Compared())
	}
	thresholds, gated := k.tests(all), map[*Cell]bool{}
	level := gateLevel(thresholds)
	for _, t := range thresholds {
		for _, c := range t.cells {
			c.Table.limitedBy(t.threshold)
			if t.threshold.implied || gated[c.Cell] {
				continue
			}
			gated[c.Cell] = true
			c.hasThreshold = true
			c.Adjusted = math.NaN()
			tested := c.concludeGated(t.threshold, t.levelOf(c, level))
			if c.Difference.Enough {
				c.Adjusted = min(1, c.Difference.P*Significance/tested)
				tests++
			}
		}
	}
	for _, d := range all {
		tests += judgeUngated(slices.DeleteFunc(d.Compared(), func(c Compared) bool { return gated[c.Cell] }))
	}
	return tests
}

// judgeUngated judges cells of one workload that have no threshold. They must have shared their noise.
func judgeUngated(cells []Compared) (tests int) {
	var primary, others []Compared
	for _, c := range cells {
		switch {
		case c.sequential != nil: // its level is already corrected
			c.Adjusted = math.NaN()
			if c.conclude(Significance); c.Difference.Enough {
				c.Adjusted = min(1, c.Difference.P*Significance/(1-c.Confidence))
				tests++
			}
		case c.fixed:
			c.leaveUntested()
		case c.Primary:
			primary = append(primary, c)
		default:
			others = append(others, c)
		}
	}
	tests += judgeFamily(others, Significance)
	if slices.ContainsFunc(primary, hasRoundRatios) {
		return tests + judgeLeaders(splitMain(primary))
	}
	return tests + judgeFamily(primary, Significance)
}

// Split splits each workload into sides by the given keys, as [Comparison.By] does, or else by
// its [Workload.Contrast] key. It judges the differences by the criteria.
func (k Criteria) Split(c *Comparison, keys []string, base string) (all []*Differences, err error) {
	if base == "" && len(keys) > 0 && len(k.Thresholds) > 0 {
		base, err = c.listedBaseline(keys)
		if err != nil {
			return nil, err
		}
	}
	if len(keys) == 0 {
		all, err = c.contrasts(base, k.FromLeader)
	} else {
		all, err = c.By(keys, base)
	}
	k.Judge(all)
	return all, err
}

// leaveUntested keeps the measured effect and drops the result of the statistical test.
func (c *Cell) leaveUntested() {
	c.Difference.Low, c.Difference.High = math.Inf(-1), math.Inf(1)
	c.Outcome, c.Verdict, c.Adjusted, c.Confidence, c.RepeatsNeeded = finding.NotTested, Same, math.NaN(), 0, 0
}

// judgeFamily computes the intervals of all cells at one significance level, and derives
// each verdict from the cell's interval. Cells with too few repeats even for a single test
// do not count towards the correction. `rate` is the family's false discovery rate.
func judgeFamily(cells []Compared, rate float64) (tests int) {
	if slices.ContainsFunc(cells, hasRoundRatios) {
		return judgeTogether(cells, rate, stats.Adjust)
	}
	scale := rate / Significance
	ps := make([]float64, len(cells))
	for i, c := range cells {
		ps[i] = math.NaN()
		if alone := c.Difference.At(Significance); alone.Enough {
			ps[i] = min(1, alone.P/scale)
			tests++
		}
	}
	shared := scale * stats.FamilyLevel(ps)
	for i, p := range stats.Adjust(ps) {
		level := shared
		if math.IsNaN(p) {
			level = Significance / float64(len(cells)) // the strictest level, so that Difference.Needed does not depend on the other results
		}
		c, extended := cells[i], !math.IsNaN(p) && (cells[i].followsVerdict() || cells[i].adaptive > 0)
		if extended {
			level = rate / float64(tests) // what the first look spent is known only for a fixed level
		}
		c.Adjusted = p
		if c.conclude(level); extended {
			c.Adjusted = min(1, c.Difference.P*Significance/(1-c.Confidence))
		}
	}
	return tests
}

// conclude computes the interval at a significance level, and the verdict that follows.
func (c Compared) conclude(level float64) {
	d := c.Difference
	if level = c.looks().level(d, level); c.adaptive > 0 {
		level = c.levelPerLook(level)
	}
	switch {
	case c.sequential != nil: // only the interval of the interim analysis is valid
	case c.values == nil: // a cell that the caller built keeps its interval
		*d, c.Confidence = d.At(level), cmp.Or(c.Confidence, stats.Confidence)
	case c.Confidence != 1-level:
		c.compare(c.Table.Unit, level)
		c.Confidence = 1 - level
	}
	c.drawVerdict()
}

// drawVerdict sets the verdict that follows from the cell's interval.
func (c Compared) drawVerdict() {
	d, margin := c.Difference, cmp.Or(c.Of.Margin, stats.DefaultMargin)
	c.Test = d.Test()
	c.setVerdict(c.decision(margin), func() int { return d.RepeatsToDecide(margin) })
}

// setVerdict sets the verdict of a decision. `repeats` estimates how many would settle an undecided cell.
func (c Compared) setVerdict(decision stats.Decision, repeats func() int) {
	d := c.Difference
	c.RepeatsNeeded = 0
	switch decision {
	case stats.Different:
		c.Outcome, c.Verdict = finding.Differs, Worse
		if c.Incomparable() != "" || c.Table.server && c.Table.Better == "" {
			c.Verdict = Different
		} else if d.Low > 0 == (c.Table.Better == "higher") {
			c.Verdict = Better
		}
	case stats.Equal:
		c.Outcome, c.Verdict = finding.Equivalent, Same
	default:
		c.Outcome, c.Verdict = finding.Inconclusive, Same
		c.RepeatsNeeded = repeats()
		if !d.Enough {
			c.Verdict = TooFew
		}
		if c.merged {
			c.RepeatsNeeded = 0 // more runs on the same clusters would not help
		}
	}
	c.respectCeilings()
	c.withholdLead()
}

// Significance is the significance level: the accepted false positive rate.
const Significance = 1 - stats.Confidence

package difference

import (
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Result names the metric and the operation or phase of a cell.
func (c Compared) Result() string {
	return c.Table.Noun() + format.If(!c.Table.Phase || len(c.Table.Rows) > 1, " of "+c.Of.RowLabel(c.Row))
}

// Subject names the result of a cell, and its side if there are several.
func (c Compared) Subject() string {
	return c.Result() + format.If(len(c.Of.Sides) > 2, " on "+c.Of.Label(c.Side))
}

// ThresholdTest is a threshold with the differences that it applies to.
type ThresholdTest struct {
	Threshold comparison.Threshold
	Ref       string // the workload; empty for all
	Of        []*Differences
	Cells     []Compared
	weights   map[*roundRatios]float64 // see weighSetups
	// unneeded counts the cells in which only the baseline had failures. They count towards the
	// correction, or else one failure on the candidate would make every other test less sensitive.
	unneeded int
}

// Tests returns a test for each threshold, followed by the default tests of the error rate.
func (criteria Criteria) Tests(all []*Differences) (tests []ThresholdTest) {
	for _, t := range criteria.Thresholds {
		tests = append(tests, ThresholdTest{Threshold: t})
	}
	for _, ref := range slices.Sorted(maps.Keys(criteria.ByWorkload)) {
		for _, t := range criteria.ByWorkload[ref] {
			tests = append(tests, ThresholdTest{Threshold: t, Ref: ref})
		}
	}
	if len(tests) == 0 {
		return nil
	}
	for _, d := range all {
		cells := d.Compared()
		for i := range tests {
			if t := &tests[i]; t.Covers(d) {
				t.Of = append(t.Of, d)
				t.Cells = append(t.Cells, moreslices.Filter(cells, func(c Compared) bool { return Applies(t.Threshold, c) })...)
			}
		}
	}
	for i, t := range tests {
		tests[i].weights = weighSetups(t.Cells)
	}
	for _, d := range all {
		tests = append(tests, defaultErrorTest(d, slices.Concat(criteria.Thresholds, criteria.ByWorkload[d.Ref])))
	}
	return tests
}

// Covers reports whether the test applies to the workload of the differences.
func (t ThresholdTest) Covers(d *Differences) bool { return t.Ref == "" || t.Ref == d.Ref }

// Shares reports whether a cell counts towards the gate's correction. New failures of an
// operation that never failed on the baseline do not: identical sides hardly ever show them,
// and the correction could leave too few repeats to judge them.
func (t ThresholdTest) Shares(c Compared) bool {
	return !t.Threshold.Implied || c.failures(0).Failed > 0
}

// Prefix names the workload of a result if the test covers several.
func (t ThresholdTest) Prefix(d *Differences) string {
	if t.Ref == "" && (len(t.Of) > 1 || len(t.Of[0].Absent) > 0) {
		return d.Ref + ", "
	}
	return ""
}

// InUnitOf returns the cell's difference in the threshold's unit.
func InUnitOf(t comparison.Threshold, c Compared) *stats.Difference {
	if t.Points && c.Absolute != nil {
		return c.Absolute
	}
	return c.Difference
}

// Locate returns the position of a cell's interval.
func Locate(t comparison.Threshold, c Compared) judge.Position {
	d := InUnitOf(t, c)
	return t.Limit().Locate(d.Low, d.High, c.Outcome == finding.Differs)
}

// IsClearLoss reports whether a cell is significantly worse, and its estimate is beyond the threshold.
func IsClearLoss(t comparison.Threshold, c Compared) bool {
	d := InUnitOf(t, c)
	return c.Outcome == finding.Differs && t.Limit().ClearlyExceededBy(d.Effect, d.Low, d.High)
}

// LevelOf returns the significance level of a cell in a gate with the given level.
func (t ThresholdTest) LevelOf(c Compared, level float64) float64 {
	if weight, has := t.weights[c.ratios]; has {
		return min(weight*level, comparison.Significance)
	}
	if t.Shares(c) {
		return level
	}
	return comparison.Significance
}

// GateLevel returns the significance level of the two-sided intervals of a gate.
func GateLevel(tests []ThresholdTest) float64 {
	count := 0
	for _, t := range tests {
		count += t.unneeded
		for _, c := range t.Cells {
			if t.Shares(c) {
				count++
			}
		}
	}
	return judge.Level(count)
}

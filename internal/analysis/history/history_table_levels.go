package history

import (
	"cmp"
	"math"
	"slices"

	"gonum.org/v1/gonum/stat"

	"github.com/benchctl/benchctl/internal/model/stats"
)

// This file computes the values of a comparison's cells, which are the levels on both sides of a step.

// cellOf returns a cell without its mark, and the controls that have its metric, or else the empty one.
func (t *Table) cellOf(o *OldAndNew, line ComparedRow, metric int) (cell Cell, controls []string) {
	before, after := t.meansOf(o, line, o.Side, metric)
	cell = Cell{Metric: t.Metrics[metric].Name, Before: before.value(), After: after.value()}
	if before.usable() && after.usable() {
		cell.Change = new(math.Expm1(logRatio(before, after)))
	}
	var shifts []float64
	for _, control := range o.Controls {
		before, after := t.meansOf(o, line, control, metric)
		if before.usable() && after.usable() {
			shifts = append(shifts, logRatio(before, after))
			controls = append(controls, control)
		}
	}
	if controls == nil {
		return cell, []string{""}
	}
	cell.Control = new(math.Expm1(stat.Mean(shifts, nil)))
	return cell, controls
}

// meansOf returns a side's values in the two levels of a comparison.
func (t *Table) meansOf(o *OldAndNew, line ComparedRow, side string, metric int) (before, after series) {
	return t.meanOf(o.OldLevel, line, side, metric), t.meanOf(o.NewLevel, line, side, metric)
}

func logRatio(before, after series) float64 {
	return math.Log(after.Estimate.Value / before.Estimate.Value)
}

// meanOf returns the geometric mean of a side's usable values in some rows. A single value is returned as it is.
func (t *Table) meanOf(rows []int, line ComparedRow, side string, metric int) (mean series) {
	var values []float64
	for _, row := range rows {
		s := t.Rows[row].Case(line.Setup, line.Operation).series(side, metric)
		if s.usable() {
			values = append(values, s.Estimate.Value)
		}
		if s.usable() || mean.Estimate.N == 0 {
			mean = s
		}
	}
	if len(values) < 2 {
		return mean
	}
	return series{Estimate: stats.Estimate{Value: stat.GeometricMean(values, nil), N: len(values)}}
}

// speed is the mean logarithm of the primary metric of a side and its controls, relative to another row.
type speed struct {
	row   int
	value float64
}

// chooseLevels returns the rows to average before and after a step. It omits those in which the machine was
// unusually slow or fast, because they would change the size of the step, or make the control seem to have moved.
func (t *Table) chooseLevels(o *OldAndNew, before, after []int) (oldLevel, newLevel []int) {
	const leastTolerance = 0.1
	const farthest = 3 // standard deviations
	before = slices.Clone(before)
	slices.Reverse(before)
	old, now := t.speedsOf(o, before), t.speedsOf(o, after)
	var steps []float64
	for _, level := range [][]speed{old, now} {
		for i, next := range level[1:] {
			steps = append(steps, math.Abs(next.value-level[i].value))
		}
	}
	tolerance := leastTolerance
	if len(o.Controls) == 0 { // nothing tells the machine from the store
		tolerance = math.Inf(1)
	} else if len(steps) >= fewestForScatter {
		tolerance = max(tolerance, farthest*math.Sqrt(2*varianceOf(steps)))
	}
	return typicalRows(old, tolerance), typicalRows(now, tolerance)
}

// speedsOf returns the speeds relative to the first of some rows. It omits those that lack a side or enough runs.
func (t *Table) speedsOf(o *OldAndNew, rows []int) []speed {
	sides := append([]string{o.Side}, o.Controls...)
	speeds := []speed{{row: rows[0]}}
	for _, row := range rows[1:] {
		var shifts []float64
		measured := map[string]bool{}
		for _, side := range sides {
			all := t.observe(contrast{side: side})
			for k, first := range all[rows[0]] {
				if first.known && all[row][k].known {
					shifts = append(shifts, all[row][k].value-first.value)
					measured[side] = true
				}
			}
		}
		if len(measured) == len(sides) {
			speeds = append(speeds, speed{row, stat.Mean(shifts, nil)})
		}
	}
	return speeds
}

// typicalRows returns, in time order, the rows whose speed is close to the median of the first three. Of fewer
// rows, the first is the typical one.
func typicalRows(speeds []speed, tolerance float64) (rows []int) {
	typical := speeds[0]
	if len(speeds) >= 3 {
		typical = slices.SortedFunc(slices.Values(speeds[:3]), func(a, b speed) int { return cmp.Compare(a.value, b.value) })[1]
	}
	for _, s := range speeds {
		if math.Abs(s.value-typical.value) <= tolerance {
			rows = append(rows, s.row)
		}
	}
	slices.Sort(rows)
	return rows
}

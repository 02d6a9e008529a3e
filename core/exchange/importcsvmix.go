package exchange

import (
	"cmp"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/execution/nextcommand"
	"github.com/benchctl/benchctl/internal/values/heading"
	"github.com/benchctl/benchctl/internal/values/input"
)

// adviseMix warns if a total is the sum of the operations' rates. They then ran concurrently, but without a phase each
// is stored as a phase of its own. Only the fastest run is tried, because the total of consecutive operations could
// equal the sum of a slower run by chance.
func (t *csvTable) adviseMix() {
	if t.has("phase") {
		return
	}
	var fastest *pendingRun
	totals := slices.Clone(t.skipped.lines[totalRow])
	for _, r := range t.runs {
		for i, s := range r.Summaries {
			if heading.IsTotal(s.Op) { // under the exact heading op, it was read as an operation
				totals = append(totals, r.lines[i])
			}
		}
		hasPhases := r.common.Load.Version > 0 // a known workload gives them
		if !hasPhases && len(r.Summaries) > 1 && (fastest == nil || r.summedRate() > fastest.summedRate()) {
			fastest = r
		}
	}
	if fastest == nil || len(totals) == 0 {
		return
	}
	slices.Sort(totals)
	line := cmp.Or(t.findSum(totals, []*pendingRun{fastest}), t.findSum(totals, t.runsWith(fastest, totals)))
	if line == 0 {
		return
	}
	remedy := "add `" + nextcommand.SetFlag("phase", "mix") + "`"
	if t.byLine[line] != nil {
		remedy = "delete the total and " + remedy
	}
	t.warn("mixes", "%s:%d: this total is the sum of the operations' rates, but each operation is read as a phase of its own; "+
		"if they ran as one mix, %s", t.file, line, remedy)
}

func (r *pendingRun) summedRate() (sum float64) {
	for _, s := range r.Summaries {
		sum += s.Throughput
	}
	return sum
}

// runsWith returns the runs of one store and thread count that no total separates from a run. A parameter, such as
// the HTTP method in Locust's tables, splits one mix into such runs.
func (t *csvTable) runsWith(run *pendingRun, totals []int) []*pendingRun {
	block, _ := slices.BinarySearch(totals, run.lines[0])
	return slices.DeleteFunc(slices.Clone(t.runs), func(other *pendingRun) bool {
		own, _ := slices.BinarySearch(totals, other.lines[0])
		return own != block || other.common != run.common || other.Threads != run.Threads
	})
}

// findSum returns the line of a total that is the sum of the runs' rates, or 0.
func (t *csvTable) findSum(totals []int, runs []*pendingRun) int {
	const tolerance = 0.02 // a tool may time each operation from its own first request
	var sum, highest float64
	for _, r := range runs {
		for i, s := range r.Summaries {
			if !s.Warmup && !heading.IsTotal(s.Op) {
				rate := t.writtenRate(r.lines[i])
				sum += rate
				highest = max(highest, rate)
			}
		}
	}
	for _, line := range totals {
		total := t.writtenRate(line)
		if sum > highest && total > highest && math.Abs(total-sum) <= tolerance*sum {
			return line
		}
	}
	return 0
}

// writtenRate returns the rate that a row states, before any failed requests are subtracted, or 0.
func (t *csvTable) writtenRate(line int) float64 {
	row := t.unpack(t.rowAt(line))
	rate := cmp.Or(t.writtenNumber(row, "throughput"), t.writtenNumber(row, "throughput_per_thread"))
	seconds := t.writtenNumber(row, "seconds")
	if rate == 0 && seconds > 0 {
		return t.writtenNumber(row, "ops") / seconds
	}
	return rate
}

// writtenNumber returns a cell in its column's unit. It returns 0 if the cell is unreadable, which is no error in a total.
func (t *csvTable) writtenNumber(row []string, column string) float64 {
	i := slices.IndexFunc(t.columns, func(c csvColumn) bool { return c.name == column })
	if i < 0 {
		return 0
	}
	number, unit := heading.SplitCell(t.cellOf(row, i))
	x, err := cmp.Or(t.decimal, input.Point).Number(number)
	if err != nil {
		return 0
	}
	scale := 1.0
	switch stated := t.columns[i].unit; {
	case unit != "":
		scale, err = heading.CellScale(column, stated, unit)
	case stated != "":
		scale, err = heading.Scale(column, stated)
	}
	if err != nil {
		return 0
	}
	return x * scale
}

package exchange

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/input"
)

// mixPhase is the phase of operations that a total shows to be concurrent.
const mixPhase = "mix"

// isMix reports whether a run's operations share [mixPhase]. A known workload gives the phases itself.
func (c *collector) isMix(r *importedRun) bool {
	return c.table != nil && c.table.isMix && r.Load.Version == 0
}

// detectMix looks for a total that is the sum of the operations' rates. Only the fastest run is tried, because the total
// of consecutive operations could equal the sum of a slower run by chance.
func (t *csvTable) detectMix() {
	if t.has("phase") {
		return
	}
	var fastest *pendingRun
	totals := slices.Clone(t.skipped.lines[totalRow])
	for _, r := range t.runs {
		for i, s := range r.Summaries {
			if isTotalCell(s.Op) { // under the exact heading op, it was read as an operation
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
	t.isMix = true
	t.readings = append(t.readings, fmt.Sprintf("%s:%d: read the operations as one mix, because this total is the sum of their rates", t.file, line))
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
	return moreslices.Filter(t.runs, func(other *pendingRun) bool {
		own, _ := slices.BinarySearch(totals, other.lines[0])
		return own == block && other.common == run.common && other.Threads == run.Threads
	})
}

// findSum returns the line of a total that is the sum of the runs' rates, or 0.
func (t *csvTable) findSum(totals []int, runs []*pendingRun) int {
	const tolerance = 0.02 // a tool may time each operation from its own first request
	var sum, highest float64
	for _, r := range runs {
		for i, s := range r.Summaries {
			if !s.Warmup && !isTotalCell(s.Op) {
				rate, _ := t.writtenRate(t.unpack(t.rowAt(r.lines[i])))
				sum += rate
				highest = max(highest, rate)
			}
		}
	}
	for _, line := range totals {
		total, _ := t.writtenRate(t.unpack(t.rowAt(line)))
		if sum > highest && total > highest && math.Abs(total-sum) <= tolerance*sum {
			return line
		}
	}
	return 0
}

// writtenRate returns the rate of a row, before any failed requests are subtracted, and whether the row states one.
func (t *csvTable) writtenRate(row []string) (rate float64, stated bool) {
	for _, column := range []string{"throughput", "throughput_per_thread"} {
		x, readable := t.writtenNumber(row, column)
		rate = cmp.Or(rate, x)
		stated = stated || readable
	}
	ops, counted := t.writtenNumber(row, "ops")
	seconds, _ := t.writtenNumber(row, "seconds")
	if rate == 0 && counted && seconds > 0 {
		return ops / seconds, true
	}
	return rate, stated
}

// writtenNumber returns a cell in its column's unit. An unreadable cell is no error in a row that is skipped.
func (t *csvTable) writtenNumber(row []string, column string) (x float64, readable bool) {
	i := slices.IndexFunc(t.columns, func(c csvColumn) bool { return c.name == column })
	if i < 0 {
		return 0, false
	}
	number, unit := splitCell(t.cellOf(row, i))
	x, err := cmp.Or(t.decimal, input.Point).Number(number)
	if err != nil {
		return 0, false
	}
	scale := 1.0
	switch stated := t.columns[i].unit; {
	case unit != "":
		scale, err = cellScale(column, stated, unit)
	case stated != "":
		scale, err = unitScale(column, stated)
	}
	if err != nil {
		return 0, false
	}
	return x * scale, true
}

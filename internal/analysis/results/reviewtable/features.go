package reviewtable

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/scorecard"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/ramp"
)

// addFeatures adds the rows on the stores' features and reads, and names the clients.
func (b *reviewBuilder) addFeatures() {
	b.group = "Features"
	runs := make([][]*scorecard.DeclaredRun, len(b.runs))
	libraries := map[int]scorecard.Cell{}
	for column, own := range b.runs {
		var names []string
		for _, r := range own {
			runs[column] = append(runs[column], &scorecard.DeclaredRun{Run: r.Run, Guarantees: r.Guarantees})
			if r.Guarantees.ClientLibrary != "" {
				names = append(names, r.Guarantees.ClientLibrary)
			}
		}
		slices.Sort(names)
		libraries[column] = measured(strings.Join(slices.Compact(names), " and "))
	}
	columns := scorecard.ColumnsOf(runs)
	for _, p := range slices.Concat(columns.Capabilities(), columns.ReadConsistency()) {
		cells := map[int]scorecard.Cell{}
		for column, cell := range p.Cells {
			if cell.State != scorecard.NotMeasured {
				cells[column] = scorecard.Cell{State: cell.State, Text: cell.Text}
			}
		}
		b.addRow(minor, strings.ToLower(p.Name), cells)
	}
	b.addRow(minor, "measured client library", libraries)
}

// markUnsupported tells the stores that cannot run a row's workload from those that were not asked to.
func (b *reviewBuilder) markUnsupported() {
	for _, row := range b.Rows {
		i := slices.IndexFunc(b.parts, func(p *reviewPart) bool { return p.Workload != nil && p.Workload.Ref() == row.Ref })
		for column, cell := range row.Cells {
			if i >= 0 && cell == absent && lacksOperation(b.runs[column], b.parts[i].Workload.Parts) {
				row.Cells[column] = scorecard.Cell{State: scorecard.NotSupported, Text: string(scorecard.NotSupported)}
			}
		}
	}
}

// lacksOperation reports whether all runs of a store declare that it lacks what some operation needs.
func lacksOperation(runs []*comparison.ComparedRun, parts []comparison.Part) bool {
	lacks := func(c driver.Capability) bool {
		mayHave := func(r *comparison.ComparedRun) bool {
			return !slices.Contains(r.Guarantees.Lacks, c) && (r.Capabilities == nil || slices.Contains(r.Capabilities, string(c)))
		}
		return len(runs) > 0 && !slices.ContainsFunc(runs, mayHave)
	}
	for _, part := range parts {
		op, err := sample.ParseOp(part.Op)
		if err != nil || op == sample.OpPut { // a store without put can execute most workloads that have it
			continue
		}
		native := protocol.NativeLockCapability(op)
		if (native == "" || lacks(native)) && slices.ContainsFunc(op.Needs(), lacks) {
			return true
		}
	}
	return false
}

// watchDelayRow names the row of [watchDelay].
const watchDelayRow = "watch delay, p99 of worst run"

// watchDelay returns the highest p99 of the watch delay in a candidate's runs at the stated load. It
// returns "" if they had no watchers.
func watchDelay(w *concluded.Workload, c *sizing.Candidate) (text string, value *float64) {
	runs := c.Stated().Runs
	measuredRuns := map[int64]bool{}
	var rows []*comparison.Row
	for _, row := range w.Selected().Rows {
		own := slices.ContainsFunc(runs, func(r sizing.CapacityRun) bool { return r.ID == row.ID })
		if own && row.Op == sample.OpWatch.String() && !row.Warmup && !ramp.RoleOf(row.Phase).Added() {
			rows = append(rows, row)
			measuredRuns[row.ID] = true
		}
	}
	if len(rows) == 0 {
		return "", nil
	}
	// A percentile of the other events would hide those that never arrived.
	if slices.ContainsFunc(rows, func(row *comparison.Row) bool { return row.Errors > 0 }) {
		return "some events lost", nil
	}
	p99, _ := comparison.FindMetric(string(workload.FigureP99))
	values := p99.Values(rows)
	if len(values) == 0 {
		return "too few samples", nil
	}
	// A run that failed later has no rows, and may have been the worst.
	return format.If(len(measuredRuns) < len(runs), "≥ ") + metric.Nanoseconds.Format(slices.Max(values)), new(slices.Max(values))
}

// unlikeWatches returns the code of the warning that only some stores have native watches, if a store has none, or "".
func unlikeWatches(w *concluded.Workload, store string) (code string) {
	for _, s := range w.Series {
		if s.Store == store {
			code = cmp.Or(code, unlikeWork(w, s.Name, comparison.Part{Op: sample.OpWatch.String()}))
		}
	}
	return code
}

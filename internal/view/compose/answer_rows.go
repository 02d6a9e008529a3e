package compose

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/answer"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file decides which rows a table has, and in which order.

// tables returns the table of faults and that of operations, as far as they have rows. The one with the primary
// metric comes first.
func (g *Grid) tables(named []workload.MetricName) (tables []answer.ValueTable) {
	if len(g.faults) > 0 {
		tables = append(tables, g.table(g.FaultMetrics()))
	}
	if len(named) > 0 || !g.onlyAboutHeldFaults() {
		tables = append(tables, g.operationsTable(g.operationMetrics(named)))
	}
	if !g.Primary().OfFaults() && g.Answers.Declared {
		slices.Reverse(tables)
	}
	return moreslices.Filter(tables, func(t answer.ValueTable) bool { return len(t.Rows) > 0 })
}

// onlyAboutHeldFaults reports whether the operations are left to the details. The phase of a held fault lasts
// as long as benchctl waits, which decides its throughput.
func (g *Grid) onlyAboutHeldFaults() bool {
	aboutLoad := slices.ContainsFunc(g.Answers.Figures, func(f workload.MetricName) bool { return !f.OfFaults() })
	if g.detailed || g.gate != nil || len(g.faults) == 0 || aboutLoad || !g.Answers.Declared {
		return false
	}
	return !slices.ContainsFunc(g.Runs, func(r *comparison.ComparedRun) bool { return !r.HeldFault() })
}

// operationsTable has metrics beside the value only if all rows have the same metric, which then heads its column.
func (g *Grid) operationsTable(choice MetricChoice) answer.ValueTable {
	before := g.shown
	t := g.table(choice)
	if g.detailed || t.HasOneMetric() {
		return t
	}
	g.shown = before
	return g.table(choice.withoutBeside(!choice.omitsKeptRates || g.missedAnyRate()))
}

// withoutEmptyRows omits a row without any value, unless its operation would then have no row in that setup.
func withoutEmptyRows(rows []answer.ValueRow) []answer.ValueRow {
	lineOf := func(r answer.ValueRow) string { return strings.Join(r.Setup, "\x00") + "\x00" + r.Op }
	hasRow := map[string]bool{}
	for _, r := range rows {
		hasRow[lineOf(r)] = hasRow[lineOf(r)] || !isEmpty(r)
	}
	return moreslices.Filter(rows, func(r answer.ValueRow) bool {
		omitted := isEmpty(r) && hasRow[lineOf(r)]
		hasRow[lineOf(r)] = true
		return !omitted
	})
}

// isEmpty reports whether a row has nothing but dashes, and counts of no failed request.
func isEmpty(r answer.ValueRow) bool {
	hasValue := func(v answer.Value) bool { return v.IsFilled() && v.Instead != tables.UnknownCell && v.Instead != "0" }
	return !slices.ContainsFunc(r.Cells, func(c answer.ValueCell) bool { return hasValue(c.Value) || slices.ContainsFunc(c.Beside, hasValue) })
}

// table returns rows by title, metric and line, and then by the key with the most values.
func (g *Grid) table(choice MetricChoice) answer.ValueTable {
	t := answer.ValueTable{Subject: "op", Sides: g.Names, Beside: choice.beside, ValueAt: choice.valueAt, Leads: g.asLeads, Intervals: g.detailed}
	needsKey := func(name string) bool { return name == "none" || strings.IndexAny(name, "0123456789") == 0 }
	namedBySetting := len(g.NamedBy) > 0 && g.NamedBy[0] != "store"
	if namedBySetting && (!strings.HasPrefix(g.NamedBy[0], selection.LabelPrefix) || slices.ContainsFunc(g.Names, needsKey)) {
		t.By = strings.Join(moreslices.Map(g.NamedBy, selection.Short), ", ")
	}
	isGiven := func(r storename.Rename) bool { return slices.Contains(g.Names, r.Name) }
	if slices.ContainsFunc(storename.SidesOf(g.Runs).Renames, isGiven) { // the user's name is no value of the key
		t.By = ""
	}
	lines := g.lines
	metrics := slices.Concat(choice.rows, choice.further)
	if metrics[0].Scope == metric.Fault {
		t.Subject = "fault"
		lines = g.faults
	}
	keys := g.shownKeys()
	for _, key := range keys {
		t.Keys = append(t.Keys, headingOfKey(key))
	}
	for _, setups := range g.byTitle(keys) {
		for i, m := range metrics {
			beside := choice.beside
			if i > 0 {
				beside = nil
			}
			for _, at := range positionsOf(lines) {
				for _, setup := range setups {
					at.setup = setup
					// A row of its own for throughput adds nothing if it is the offered rate, or a share of the total.
					isShare := i > 0 && at.Op != "" && !at.opensGroup && g.asLeads
					mayOmit := choice.omitsKeptRates && m.Additive && len(beside) == 0
					repeatsRate := mayOmit && (isShare || keptRate(at))
					if !repeatsRate && g.hasRow(at, m, i < len(choice.rows), choice.rows) {
						t.Rows = g.appendRow(t.Rows, keys, at, m, beside)
					}
				}
			}
		}
	}
	if !g.detailed && g.gate == nil {
		t.Rows = withoutEmptyRows(t.Rows)
	}
	return t
}

// position is a line of a setup.
type position struct {
	setup *gridSetup
	comparison.Part
	opensPhase, opensGroup bool // it has the metrics of the whole phase or client group
}

// meanLine has the one result that stands for operations that agree, which the finding quotes.
var meanLine = comparison.Part{Name: "mean"}

func positionsOf(lines []comparison.Part) (all []position) {
	for i, line := range lines {
		at := position{Part: line}
		at.opensPhase = i == 0 || lines[i-1].Phase != line.Phase
		at.opensGroup = i == 0 || totalOf(lines[i-1]) != totalOf(line)
		all = append(all, at)
	}
	return append(all, position{Part: meanLine})
}

func headingOfKey(key string) string {
	d := dimension.Find(key)
	return format.If(d != nil && d.Preset, "emulated ") + selection.Short(key)
}

// shownKeys returns the keys that the heading cannot state. The one with the most values is last.
func (g *Grid) shownKeys() (keys []string) {
	counts := map[string]int{}
	for i, key := range g.keys {
		var values []string
		for _, setup := range g.setups {
			values = append(values, setup.values[i])
		}
		counts[key] = countDistinct(values)
		inHeading := g.Whole != nil && (g.Sides == nil || slices.Contains(finding.MatrixKeys[:], key))
		if counts[key] > 1 || !inHeading && !slices.Contains(values, "") {
			keys = append(keys, key)
		}
	}
	if len(keys) == 0 {
		return nil
	}
	last := keys[0]
	for _, key := range keys {
		if counts[key] > counts[last] || counts[key] == counts[last] && condition.IsAxis(key) {
			last = key
		}
	}
	return append(moreslices.Filter(keys, func(key string) bool { return key != last }), last)
}

func (g *Grid) valuesOf(setup *gridSetup, keys []string) []string {
	return moreslices.Map(keys, func(key string) string { return setup.values[slices.Index(g.keys, key)] })
}

// byTitle sorts the setups, and groups them by all keys but the last.
func (g *Grid) byTitle(keys []string) [][]*gridSetup {
	outer := keys[:max(0, len(keys)-1)]
	order := func(a, b *gridSetup) int { return g.Order(keys, g.valuesOf(a, keys), g.valuesOf(b, keys)) }
	title := func(setup *gridSetup) string { return strings.Join(g.valuesOf(setup, outer), "\x00") }
	return selection.Partition(slices.SortedStableFunc(slices.Values(g.setups), order), title)
}

// hasRow reports whether a result is shown. A `main` metric has a row for each line that the workload asks about.
func (g *Grid) hasRow(at position, m metric.Metric, isMain bool, main []metric.Metric) bool {
	row := at.setup.judged[keyOf(m, at.Part)].Row
	switch {
	case at.Part == meanLine:
		return g.statesFinding() && row != nil
	case isMain && (g.detailed || m.Scope == metric.Fault || g.isAskedAbout(at)):
		return true
	case row == nil || m.Scope == metric.Phase && !at.opensPhase:
		return false
	case g.detailed || len(g.gated[row]) > 0:
		return true
	case len(main) == 0:
		return false
	}
	for side, c := range row.Cells {
		if c.Primary || c.Outcome == finding.Differs && !g.comparesProducts() && !g.changesAlike(at.setup, side, c.Verdict, main) {
			return true
		}
	}
	if slices.ContainsFunc(row.Cells, func(c difference.Cell) bool { return c.Verdict == difference.Worse }) {
		g.shown.alsoWorse = append(g.shown.alsoWorse, m.Name)
	}
	return false
}

// isAskedAbout reports whether the workload's `answers` cover a line, or requests failed there. A workload
// without `answers` asks about every line.
func (g *Grid) isAskedAbout(at position) bool {
	covers := func(p comparison.Part) bool {
		return totalOf(p) == totalOf(at.Part) && (g.Answers.Of(p.Phase, p.Op) || !g.Answers.Declared && g.gate == nil)
	}
	fails := func(s *comparison.Series) bool { return s.Operation(at.Part) != nil && s.Operation(at.Part).Errors > 0 }
	if at.Op == "" {
		return slices.ContainsFunc(g.Parts, covers)
	}
	return covers(at.Part) || slices.ContainsFunc(slices.Concat(at.setup.series...), fails)
}

// changesAlike reports whether one of a setup's main rows has a verdict.
func (g *Grid) changesAlike(setup *gridSetup, side int, verdict difference.Verdict, main []metric.Metric) bool {
	for _, m := range main {
		for _, line := range g.lines {
			row := setup.judged[keyOf(m, line)].Row
			if row != nil && row.Cells[side].Verdict == verdict && g.isAskedAbout(position{setup: setup, Part: line}) {
				return true
			}
		}
	}
	return false
}

// appendRow adds a row, unless no side has anything to show in it.
func (g *Grid) appendRow(rows []answer.ValueRow, keys []string, at position, m metric.Metric, beside []answer.Column) []answer.ValueRow {
	names := g.Workload.Names
	values := g.valuesOf(at.setup, keys)
	row := answer.ValueRow{Setup: make([]string, len(values)), Op: at.Name, Metric: m}
	for i, value := range names.Values(keys, values) {
		row.Setup[i] = cmp.Or(value, dimension.Unset(keys[i], "–"))
	}
	if len(keys) > 1 {
		row.Title = cmp.Or(condition.NameSetup(names, keys[:len(keys)-1], values), "default settings")
	}
	if m.Scope == metric.Phase && !slices.ContainsFunc(beside, func(c answer.Column) bool { return c.Scope != metric.Phase }) {
		row.Op = format.If(len(g.Phases) > 1, at.Phase)
	}
	filled := false
	for side := range g.Names {
		cell := answer.ValueCell{Value: g.withUnpooled(at, side, m, true)}
		if !g.unpooled.HasRange() {
			cell.Change = g.change(at, side, m)
		}
		cell.Ran = len(at.setup.series[side]) > 0 || cell.Value.N > 0
		for _, column := range beside {
			cell.Beside = append(cell.Beside, g.withUnpooled(at, side, column.Metric, false))
		}
		filled = filled || cell.Value.IsFilled() || slices.ContainsFunc(cell.Beside, answer.Value.IsFilled)
		row.Cells = append(row.Cells, cell)
	}
	if !filled {
		return rows
	}
	g.addMarks(&row, at)
	return append(rows, row)
}

package report

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
)

// changeTable has the value of each side and its signed change from the baseline.
type changeTable struct {
	*comparison.Differences
	sides    []string                 // the names of the sides
	notes    *footnotes               // may be nil
	verdict  *comparison.FinalVerdict // nil unless its gate has judged these differences
	detailed bool                     // adds the intervals of the values, and the tests
	asLeads  bool                     // states by which factor a store leads, as the conclusion does
	untested bool                     // no difference has enough repeats, which the caller says once
}

// metricRow is a row of one metric's table.
type metricRow struct {
	*comparison.Cells
	table *comparison.Table
}

func changeTableOf(d *comparison.Differences, notes *footnotes) changeTable {
	t := changeTable{Differences: d, sides: sideNames(d), notes: notes, detailed: notes == nil, asLeads: comparesStores(d)}
	for i, side := range t.sides {
		id, isExperiment := strings.CutPrefix(side, "experiment:")
		if isExperiment && isNumber(id) && !t.asLeads { // a lead repeats the selection
			t.sides[i] = "experiment " + id
		}
	}
	if d.HasLongNames() {
		t.sides = []string{"baseline", "candidate"}
	}
	return t
}

func rowsOfMetric(table *comparison.Table) (rows []metricRow) {
	for _, row := range table.Rows {
		rows = append(rows, metricRow{row, table})
	}
	return rows
}

// ofMetric returns the table of one metric.
func (t changeTable) ofMetric(table comparison.Table) Table {
	return t.build(rowsOfMetric(&table), rowHeading(table), func(r metricRow) string { return r.Name })
}

// build returns a table of some rows. Two sides share a line. Of more sides, each has its own, to limit the width.
func (t changeTable) build(rows []metricRow, heading string, name func(metricRow) string) Table {
	type line struct {
		metricRow
		side    int
		isFirst bool
	}
	var lines []line
	for _, r := range rows {
		for side := range t.Sides {
			if len(t.Sides) != 2 || side == 1 {
				lines = append(lines, line{r, side, len(t.Sides) == 2 || side == 0})
			}
		}
	}
	out := tableOf(lines)
	names := storename.Of(t.Workload.Runs)
	for i, key := range t.Keys {
		hasText := slices.ContainsFunc(rows, func(r metricRow) bool { return !isNumber(r.Values[i]) })
		out.add(Column{selection.Short(key), !hasText}, func(l line) string { return phrase.If(l.isFirst, names.Values(t.Keys, l.Values)[i]) })
	}
	out.add(Column{Name: heading}, func(l line) string { return phrase.If(l.isFirst, name(l.metricRow)) })
	if len(t.Sides) == 2 {
		for side, name := range t.sides {
			out.addValues(name, func(l line) (string, string) { return t.value(l.metricRow, side) })
		}
	} else {
		out.add(Column{Name: sideKeys(t.Differences)}, func(l line) string { return t.sides[l.side] })
		out.addValues("value", func(l line) (string, string) { return t.value(l.metricRow, l.side) })
	}
	for i, column := range t.changeColumns() {
		out.add(column, func(l line) string { return t.change(l.metricRow, l.side)[i] })
	}
	return out.Table
}

func (t changeTable) value(r metricRow, side int) (value, suffix string) {
	cells := estimateCells(r.table.Unit, r.Cells.Cells[side].Estimate)
	if !t.detailed {
		cells[1] = ""
	}
	cells = t.notes.marked(cells, t.Workload, comparison.Part{Phase: r.Phase, Group: r.Group, Op: r.Op}, t.SeriesOf(r.Cells, side)...)
	return cells[0], cells[1]
}

func (t changeTable) changeColumns() []Column {
	columns := []Column{{"change", true}, intervalColumn}
	if t.asLeads {
		columns[0] = Column{Name: "difference"}
	}
	switch {
	case t.detailed:
		return append(columns, Column{"CI", true}, Column{"p", true}, Column{Name: "of"}, Column{})
	case t.verdict != nil:
		return append(columns, Column{Name: "status"}, Column{"limit", true})
	}
	return append(columns, Column{})
}

// compared returns a side's cell, and the gate's results on it. A gated cell has the interval that the gate has used.
func (t changeTable) compared(r metricRow, side int) (c comparison.Compared, gated []comparison.GateResult) {
	c = comparison.Compared{Cell: &r.Cells.Cells[side], Of: t.Differences, Table: r.table, Row: r.Cells, Side: side}
	if t.verdict == nil {
		return c, nil
	}
	for _, result := range t.verdict.Gate.Results {
		if result.Row == r.Cells && result.Side == side {
			gated = append(gated, result)
			c = result.Compared
		}
	}
	return c, gated
}

// change returns the cells of [changeTable.changeColumns].
func (t changeTable) change(r metricRow, side int) []string {
	c, gated := t.compared(r, side)
	if t.detailed {
		return differenceCells(c, !t.asLeads)
	}
	cells := make([]string, len(t.changeColumns()))
	if side == 0 {
		return cells
	}
	if c.Difference == nil {
		if t.asLeads {
			cells[0] = "not compared"
		} else {
			cells[2] = "not compared"
		}
		return cells
	}
	cells[0], cells[1] = signedChange(*c.Cell)
	cells[2] = t.status(*c.Cell)
	switch {
	case len(gated) > 0:
		cells[2], cells[3] = t.gateStatus(gated)
	case t.asLeads:
		lead, interval := c.Lead()
		cells[0] = lead + phrase.If(interval != "", " ("+interval+")")
		cells[1] = ""
		cells[2] = leadVerdict(c)
	}
	return cells
}

// gateStatus returns the status of a cell for each of its thresholds, and those thresholds.
func (t changeTable) gateStatus(results []comparison.GateResult) (status, limit string) {
	var statuses, limits []string
	for _, r := range results {
		text := t.verdict.Label(r.Status)
		switch {
		case r.FarBeyond():
			text += ", far beyond"
		case r.Suspect():
			text += ", but " + string(r.Verdict)
		}
		statuses = append(statuses, text)
		limits = append(limits, limitOf(r.Threshold))
	}
	return strings.Join(statuses, "; "), strings.Join(limits, "; ")
}

// limitOf returns a threshold without its metric, such as "-10%".
func limitOf(t comparison.Threshold) string {
	text := t.String()
	return strings.TrimSpace(text[strings.IndexAny(text, "<>")+1:])
}

// signedChange formats a difference as "−54 %" and "(−61 to −47)". That of a fraction is in percentage points.
func signedChange(c comparison.Cell) (effect, interval string) {
	effect, interval = finding.SignedChange(c.Difference, c.Absolute)
	return cmp.Or(effect, unknownCell), interval
}

// allRows returns the rows of all metrics, and the error rates that a gate has judged by default.
func (t changeTable) allRows() (all []metricRow) {
	for i := range t.Tables {
		all = append(all, rowsOfMetric(&t.Tables[i])...)
	}
	if t.verdict == nil {
		return all
	}
	for _, result := range t.verdict.Gate.Results {
		if isDefaultResult(result, t.Differences) {
			all = slices.DeleteFunc(all, func(r metricRow) bool {
				return r.table.Name == result.Table.Name && r.Name == result.Row.Name && slices.Equal(r.Values, result.Row.Values)
			})
			all = append(all, metricRow{result.Row, result.Table})
		}
	}
	return all
}

// mainRows returns the rows of the throughput, the p99, the primary and the `named` metrics, and all that a gate has judged.
// Another row is among them if it clearly changed, and no main row of its setup changed in the same way.
func (t changeTable) mainRows(named []string) (main, omitted []metricRow) {
	named = append(named, string(workload.FigureThroughput), string(workload.FigureP99), t.Primary)
	all := t.allRows()
	isMain := func(r metricRow) bool {
		f := workload.Figure(r.table.Name)
		return slices.Contains(named, r.table.Name) || r.table.OfFaults() || t.Workload.Answers.Has(f) && !f.OfLatency() || t.isGated(r)
	}
	type change struct {
		setup   string
		side    int
		verdict comparison.Verdict
	}
	setupOf := func(r metricRow) string { return strings.Join(r.Values, "\x00") }
	shown := map[change]bool{}
	place := map[string]int{} // the first row of each setup
	first := map[string]int{} // and of each metric
	for i, r := range slices.Backward(all) {
		place[setupOf(r)] = i
		first[r.table.Name] = i
		for side, c := range r.Cells.Cells {
			if isMain(r) {
				shown[change{setupOf(r), side, c.Verdict}] = true
			}
		}
	}
	for _, r := range all {
		alone := false
		for side, c := range r.Cells.Cells {
			alone = alone || c.Outcome == comparison.Differs && !shown[change{setupOf(r), side, c.Verdict}]
		}
		if alone || isMain(r) {
			main = append(main, r)
		} else {
			omitted = append(omitted, r)
		}
	}
	rank := func(r metricRow) int { return 2*first[r.table.Name] + min(len(r.Op), 1) } // a total precedes its operations
	slices.SortStableFunc(main, func(a, b metricRow) int { return cmp.Or(place[setupOf(a)]-place[setupOf(b)], rank(a)-rank(b)) })
	return main, omitted
}

func (t changeTable) isGated(r metricRow) bool {
	return t.verdict != nil && slices.ContainsFunc(t.verdict.Gate.Results, func(result comparison.GateResult) bool { return result.Row == r.Cells })
}

// nameResult names a row in a table of several metrics, such as "writes/s" or "write p99".
func (t changeTable) nameResult(r metricRow) string {
	singular, plural := r.Name, r.Name
	parts := t.Workload.Executed()
	if len(parts) == 2 && r.Name == r.Op {
		kinds := map[string]string{sample.OpPut.String(): "write", sample.OpGet.String(): "read"}
		if parts[0].Op != parts[1].Op && kinds[parts[0].Op] != "" && kinds[parts[1].Op] != "" {
			singular = kinds[r.Op]
			plural = singular + "s"
		}
	}
	f := workload.Figure(r.table.Name)
	if f == workload.FigureThroughput {
		return plural + "/s"
	}
	heading := figureHeading(f)
	if r.Op == "" && !slices.ContainsFunc(r.table.Rows, func(other *comparison.Cells) bool { return other.Name != r.Name }) {
		return heading
	}
	return singular + " " + heading
}

package tables

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/text/format"
)

// SizingsOverTime has a line for each candidate of each sizing. Of several targets, it shows the values of the first, and
// of those that moved or that some candidate missed.
func SizingsOverTime(t *history.ResultTable) Table {
	targets := shownTargets(t)
	withHeadroom := anyCandidate(t, func(c history.Candidate) bool { return c.TellsHeadroom })
	withFailover := anyCandidate(t, func(c history.Candidate) bool { return c.Crash != nil || c.Silence != nil })
	table := Table{Columns: []Column{{"candidate", false}, {"exp", true}, {"meets", false}}}
	for _, name := range targets {
		table.Columns = append(table.Columns, Column{name, true})
	}
	table.Columns = append(table.Columns, Column{"headroom", true}, Column{"failover", true}, Column{"cores", true}, Column{"memory", true})
	for _, side := range t.Sides {
		label := t.Label(side)
		for _, row := range t.Rows {
			c := row.Candidate(side)
			if c == nil {
				continue
			}
			cells := []string{label, row.Name(), c.Cells.Meets}
			for _, name := range targets {
				cells = append(cells, cmp.Or(c.Metric(name), &history.CandidateMetric{Text: UnknownCell}).Text)
			}
			cells = append(cells, c.Cells.Headroom, c.Cells.Failover, cmp.Or(c.Cells.Cores, UnknownCell), cmp.Or(c.Cells.Memory, UnknownCell))
			table.Rows = append(table.Rows, cells)
			label = ""
		}
	}
	if !withHeadroom {
		table = table.withoutColumn("headroom")
	}
	if !withFailover {
		table = table.withoutColumn("failover")
	}
	return table
}

func anyCandidate(t *history.ResultTable, is func(history.Candidate) bool) bool {
	return slices.ContainsFunc(t.Rows, func(row history.Row) bool { return slices.ContainsFunc(row.Candidates, is) })
}

func shownTargets(t *history.ResultTable) (names []string) {
	moved := t.MovedSubjects()
	for _, row := range t.Rows {
		for _, c := range row.Candidates {
			for _, m := range c.Metrics {
				if m.Limit != nil && (m.Main || slices.Contains(moved, m.Name)) && !slices.Contains(names, m.Name) {
					names = append(names, m.Name)
				}
			}
		}
	}
	return names
}

// DescribeSizings returns the caption of [SizingsOverTime].
func DescribeSizings(t *history.ResultTable) string {
	last := t.Newest()
	text := last.Load
	if slices.ContainsFunc(t.Rows, func(row history.Row) bool { return row.Load != last.Load }) {
		text = "Experiment " + last.Name() + ": " + text
	}
	if anyCandidate(t, func(c history.Candidate) bool { return c.Silence != nil }) {
		text += " " + bothFailovers + "."
	}
	return text + " Cores and memory are those of the busiest node. Dates are in " + format.Zones(t.Rows[0].Started, last.Started) + "."
}

// DatesOfSizings has a line for each sizing, with its date and what changed.
func DatesOfSizings(t *history.ResultTable) (lines []string) {
	for i, row := range t.Rows {
		remarks := remarksOn(row)
		lines = append(lines, "Experiment "+row.Name()+format.If(row.OfBaseline, " of the baseline")+", "+t.Date(i)+format.If(remarks != "", ": "+remarks))
	}
	return lines
}

package report

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
	"github.com/benchctl/benchctl/internal/values/calendar"
	"github.com/benchctl/benchctl/internal/values/display"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
	"github.com/benchctl/benchctl/internal/views/answer"
	"github.com/benchctl/benchctl/internal/views/document"
)

// This file prints the tables that say what changed between experiments.

// changesDocument returns the list of changes for some tables of a comparison.
func changesDocument(c *conclusion.Comparison, tables []*overtime.Table) (doc document.Document) {
	measured := without(tables, (*overtime.Table).OfSizings)
	if len(measured) > 0 {
		list := changesIn(c.OverTimeHistory, measured...)
		doc.Add(document.Paragraph(list.Headline+"."), list.document())
		doc.Add(optionalList(answer.RankFindings, "", list.notes(measured...)), document.Paragraph(list.footer()))
	}
	return append(doc, sizingsDocument(tables))
}

// sizingsDocument returns the sentences and the verdicts of those tables that have sizings.
func sizingsDocument(tables []*overtime.Table) (doc document.Document) {
	for _, t := range without(tables, func(t *overtime.Table) bool { return !t.OfSizings() }) {
		sentences := document.Sentences(slices.Clone(t.Sentences))
		sentences[0] = phrase.If(len(tables) > 1, t.Title()+": ") + sentences[0]
		table := document.Compact{sizingsOverTime(t).keyedBlock(2), document.Paragraph(overTimeCaption(t) + ".")}
		doc.Add(optional(answer.RankHeadline, sentences), optionalTable(answer.RankMainTable, table))
		doc.Add(optional(answer.RankFindings, document.Facts(t.Limits...)))
	}
	return doc
}

// openingTables omits the tables of experiments that merely have too few repeats, because the conclusion pools those.
func openingTables(c *conclusion.Comparison) []*overtime.Table {
	return slices.DeleteFunc(c.OverTime.ByFirstChange(), func(t *overtime.Table) bool {
		flawed := slices.ContainsFunc(t.Rows, func(row overtime.Row) bool { return row.Invalid != "" || row.Incomplete })
		return c.OverTimeOfSuite || !t.Tested() && !flawed && !t.Changed() || t.List != nil && t.List.Period == ""
	})
}

// sincePrevious returns the sentence that ends the answer of a suite that has run before. Of several
// workloads, it is about the worst change of a newest result, if there is one.
func sincePrevious(c *conclusion.Comparison) document.Block {
	if c == nil || len(c.OverTime) == 0 || !c.OverTimeOfSuite {
		return nil
	}
	tables := c.OverTime.ByFirstChange()
	t := tables[max(0, slices.IndexFunc(tables, func(t *overtime.Table) bool { return t.NewestChange() >= 0 }))]
	return document.Paragraph(phrase.If(len(tables) > 1 && !t.Changed(), t.Workload+": ") + t.SincePrevious)
}

func overTimeCaption(t *overtime.Table) string {
	text := strings.TrimSpace("Each line has one experiment's own results of " + t.Title() + " " + t.Setup.String())
	return text + phrase.If(t.Reference != "", ", with confidence intervals") + ". Dates are in " + calendar.Zones(t.Rows[0].Started, t.Newest().Started)
}

// timeline has a line for each experiment.
func timeline(of *overtime.Table, typed display.Sides) *document.Columns[int] {
	t := document.ColumnsOf(of.AllRows())
	t.AddNumbers("date", of.ShortDate)
	t.AddNumbers("exp", func(i int) string { return format.Integer(of.Rows[i].Experiment) })
	for _, op := range of.Operations {
		for _, side := range typed.Stores(of.Sides) {
			t.AddNumbers(storename.Label(side)+"\n"+overtime.ValueHeading(of.Metric, op), func(i int) string {
				return estimateCells(of.Metric.Unit, of.Rows[i].Case(of.Setup, op).Value(side))[0]
			})
		}
		for _, rival := range typed.Stores(of.Rivals()) {
			pair := phrase.If(len(of.Sides) > 2, " of "+storename.Label(of.Reference)+" or "+storename.Label(rival))
			t.AddText("lead"+pair+"\nin "+op.Name, func(i int) string { return leadBetween(of.Rows[i].Case(of.Setup, op), of.Reference, rival) })
		}
	}
	t.AddText("changed", func(i int) string { return remarksOn(of.Rows[i]) })
	return t
}

func leadBetween(c overtime.Case, side, rival string) string {
	r := c.Lead(side, rival)
	if r.Flaw != "" {
		return r.Flaw.NoLead()
	}
	if !r.Known() {
		return unknownCell
	}
	if r.Value < 1 {
		r = r.Inverse()
		side = rival
	}
	text := storename.Label(side) + " " + r.Factor()
	switch {
	case !r.Bounded():
		return text + " (too few runs)"
	case r.Outcome == finding.Equivalent:
		return "tied"
	}
	return text + r.ShortInterval() + phrase.If(r.Outcome != finding.Differs, ", unclear")
}

func remarksOn(row overtime.Row) string {
	return phrase.JoinNames(
		phrase.If(row.Invalid != "", "invalid"),
		phrase.If(row.Incomplete, "incomplete"),
		phrase.If(row.Failures != "", "failed requests"),
		row.Marker(),
	)
}

// sizingsOverTime has a line for each candidate of each sizing.
func sizingsOverTime(t *overtime.Table) Table {
	measure := t.Newest().Candidates
	name := "value"
	if len(measure) > 0 {
		name = cmp.Or(measure[0].Measure, name)
	}
	table := Table{Columns: []Column{
		{"candidate", false}, {"date", true}, {"exp", true}, {"meets", false}, {name, true}, {"headroom", true}, {"failover", true}, {"changed", false},
	}}
	for _, side := range t.Sides {
		label := storename.Label(side)
		for i, row := range t.Rows {
			at := slices.IndexFunc(row.Candidates, func(c overtime.Candidate) bool { return c.Side == side })
			if at < 0 {
				continue
			}
			c := row.Candidates[at]
			value := strings.TrimSpace(phrase.If(c.Measure != name, c.Measure) + " " + c.Cells.Value)
			remarks := remarksOn(row.Of(c.Store))
			cells := []string{label, t.ShortDate(i), format.Integer(row.Experiment), c.Cells.Meets, value, c.Cells.Headroom, c.Cells.Failover, remarks}
			table.Rows = append(table.Rows, cells)
			label = ""
		}
	}
	return table
}

package tables

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/answer"
	"github.com/benchctl/benchctl/internal/view/document"
)

// OpeningOverTime returns the tables over time with which an answer may open. It omits the tables of experiments that
// merely have too few repeats, because the conclusion pools those.
func OpeningOverTime(c *concluded.Comparison) []*history.ResultTable {
	return slices.DeleteFunc(c.OverTime.ByFirstChange(), func(t *history.ResultTable) bool {
		if c.OverTimeOfSuite {
			return true
		}
		flawed := slices.ContainsFunc(t.Rows, func(row history.Row) bool { return row.Invalid != "" || row.Incomplete })
		onlyLacksRepeats := !t.Tested() && !flawed && !t.Changed()
		return onlyLacksRepeats || t.List != nil && t.List.Period == ""
	})
}

// SincePrevious returns the sentence that ends the answer of an experiment that has run before. Of several
// workloads, it is about the worst change of a newest result, if there is one.
func SincePrevious(c *concluded.Comparison) document.Block {
	if c == nil || len(c.OverTime) == 0 || !c.OverTimeOfSuite {
		return nil
	}
	tables := c.OverTime.ByFirstChange()
	t := tables[max(0, slices.IndexFunc(tables, func(t *history.ResultTable) bool { return t.NewestChange() >= 0 }))]
	return document.Paragraph(format.If(len(tables) > 1 && !t.Changed(), t.Workload+": ") + t.SincePrevious)
}

// OverTimeCaption explains the lines and the dates of a [Timeline].
func OverTimeCaption(t *history.ResultTable) string {
	text := strings.TrimSpace("Each line has one experiment's own results of " + t.Title() + " " + t.Setup.String())
	return text + format.If(t.Reference != "", ", with confidence intervals") + ". Dates are in " + format.Zones(t.Rows[0].Started, t.Newest().Started)
}

// Timeline has a line for each experiment.
func Timeline(of *history.ResultTable, typed storename.Sides) *document.Columns[int] {
	c := document.ColumnsOf(of.AllRows())
	c.AddNumbers("date", of.ShortDate)
	c.AddNumbers("exp", func(i int) string { return format.Integer(of.Rows[i].Experiment) })
	for _, op := range of.Operations {
		for _, side := range typed.Stores(of.Sides) {
			c.AddNumbers(of.Label(side)+"\n"+history.ValueHeading(of.Metric, op), func(i int) string {
				value, _ := answer.Estimate(of.Metric.Unit, of.Rows[i].Case(of.Setup, op).Value(side))
				return value
			})
		}
		for _, rival := range typed.Stores(of.Rivals()) {
			pair := format.If(len(of.Sides) > 2, " of "+of.Label(of.Reference)+" or "+of.Label(rival))
			c.AddText("lead"+pair+"\nin "+op.Name, func(i int) string { return leadBetween(of, of.Rows[i].Case(of.Setup, op), rival) })
		}
	}
	c.AddText("changed", func(i int) string { return remarksOn(of.Rows[i]) })
	return c
}

func leadBetween(of *history.ResultTable, c history.Case, rival string) string {
	side := of.Reference
	r := c.Lead(side, rival)
	if r.Flaw != "" {
		return r.Flaw.NoLead()
	}
	if !r.Known() {
		return UnknownCell
	}
	if r.Value < 1 {
		r = r.Inverse()
		side = rival
	}
	if r.Outcome == finding.Equivalent {
		return string(r.Outcome)
	}
	return format.JoinNames(of.Label(side)+" "+r.Factor()+r.ShortInterval(), r.Unknown().String())
}

func remarksOn(row history.Row) string {
	return format.JoinNames(
		format.If(row.Invalid != "", "invalid"),
		format.If(row.Incomplete, "incomplete"),
		format.If(row.Failures != "", "failed requests"),
		row.Marker(),
	)
}

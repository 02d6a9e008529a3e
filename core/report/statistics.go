package report

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/values/average"
	"github.com/benchctl/benchctl/internal/values/storename"
)

// primaryTable returns the table of the primary metric, or the first table if no side has that
// metric.
func primaryTable(d *comparison.Differences) comparison.Table {
	return d.Tables[max(0, slices.IndexFunc(d.Tables, func(t comparison.Table) bool { return t.Name == d.Primary }))]
}

// statistics builds the section with the tests behind a workload's conclusion. The primary
// metric's table comes first.
func statistics(d *comparison.Differences) Section {
	first := primaryTable(d)
	s := Section{Title: "Statistical details", Under: true, Collapsed: "Differences, p-values and repeats needed",
		Text: []string{fmt.Sprintf("Each %s against %s.", sideKeys(d), sideNames(d)[0])}}
	summary := summaryOf(d)
	s.Tables = slices.Concat(setupDetails(summary), waitsTables(summary), limitsTable(summary))
	if !bySetup(summary) && casesShown(summary) < len(summary.Ranking) {
		s.Tables = append(s.Tables, rankingTable(summary, summary.Ranking))
	}
	tables := slices.DeleteFunc(slices.Clone(d.Tables), func(t comparison.Table) bool { return t.Name == first.Name })
	if slices.ContainsFunc(summary.Setups, func(r comparison.Ranking) bool { return !r.Main }) {
		// The ranking has judged the primary metric. Its table would give a second, stricter verdict.
		s.Text = append(s.Text, "The main setup is fixed before the measurement, so the ranking tests it on its own. The other setups share a stricter test.")
	} else {
		tables = slices.Insert(tables, 0, first)
	}
	for _, t := range tables {
		if table := Verdict(d, t); len(table.Rows) > 0 {
			s.Tables = append(s.Tables, Named{Name: t.Name + ": " + t.Help, Table: table, Folds: true})
		}
	}
	return s
}

// Verdict returns the table of one metric with a row for each side except the baseline, so its
// width does not depend on the number of sides.
func Verdict(d *comparison.Differences, t comparison.Table) Table {
	names := storename.Of(d.Workload.Runs)
	sides := sideNames(d)
	var table Table
	for i, key := range d.Keys {
		table.Columns = append(table.Columns, Column{selection.Short(key), numbers(t.Rows, i)})
	}
	table.Columns = append(table.Columns, Column{rowHeading(t), false}, Column{sideKeys(d), false}, Column{"verdict", false}, Column{"difference", false}, Column{"interval", false}, Column{"confidence", true},
		Column{averagesOf(t).Singular(), true}, Column{"of " + sides[0], true}, Column{"p", true}, Column{"repeats", false})
	for _, row := range t.Rows {
		for i, cell := range row.Cells {
			if i == 0 || cell.Estimate.N == 0 && row.Cells[0].Estimate.N == 0 {
				continue
			}
			said := differenceCells(comparison.Compared{Cell: &cell, Of: d, Table: &t, Row: row, Side: i}, !comparesStores(d))
			table.Rows = append(table.Rows, append(names.Values(d.Keys, row.Values), row.Name, sides[i], said[5], said[0], said[1], said[2],
				estimateCells(t.Unit, cell.Estimate)[0], estimateCells(t.Unit, row.Cells[0].Estimate)[0], said[3], said[4]))
		}
	}
	return table
}

func averagesOf(t comparison.Table) (kinds average.Kinds) {
	for _, row := range t.Rows {
		for _, cell := range row.Cells {
			kinds.Add(cell.Estimate)
		}
	}
	return kinds
}

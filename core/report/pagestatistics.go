package report

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/internal/values/average"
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
		s.Tables = append(s.Tables, namedDifference(changeTableOf(d, nil), t))
	}
	return s
}

// Verdict is the same as [Difference].
func Verdict(d *comparison.Differences, t comparison.Table) Table { return Difference(d, t) }

// namedDifference returns the table of one metric for a page.
func namedDifference(changes changeTable, t comparison.Table) Named {
	var kinds average.Kinds
	for _, row := range t.Rows {
		for _, cell := range row.Cells {
			kinds.Add(cell.Estimate)
		}
	}
	table := changes.ofMetric(t)
	verdict := &table.Columns[len(table.Columns)-1]
	verdict.Name = cmp.Or(verdict.Name, "verdict") // a narrow screen labels each cell
	return Named{Name: t.Name + ": " + t.Help + " (" + kinds.Plural() + ")", Table: table, Folds: true}
}

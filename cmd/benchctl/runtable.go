package main

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"unicode/utf8"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/report"
)

// printNewestRuns lists the runs and columns that fit the page, and says what it omits. If `wanted`
// is above 0, it is the number of runs.
func (a *app) printNewestRuns(lines iter.Seq[record.Line], wanted int) error {
	const headerAndNote = 3
	page := a.page(false)
	most := cmp.Or(wanted, page.Height()-headerAndNote)
	var shown []record.Line
	total := 0
	for line := range lines {
		total++
		shown = append(shown, line)
		shown = shown[max(0, len(shown)-most):]
	}
	whole := report.Runs(shown)
	table := narrowRunTable(whole, page.Width())
	if err := table.Write(page); err != nil {
		return err
	}
	if len(shown) < total {
		fmt.Fprintf(a.stderr, "· the newest %d of %s; add --all for all runs and columns\n", len(shown), format.Count(total, "run"))
	} else if omitted := len(whole.Columns) - len(table.Columns); omitted > 0 {
		fmt.Fprintf(a.stderr, "· add --all for %s\n", format.Count(omitted, "more column"))
	}
	return nil
}

// narrowRunTable keeps the most important columns of a run list that fit a width.
func narrowRunTable(t report.Table, width int) report.Table {
	const gap = 2
	widths := make([]int, len(t.Columns))
	ranks := make([]int, len(t.Columns))
	order := make([]int, len(t.Columns))
	for i, column := range t.Columns {
		widths[i] = utf8.RuneCountInString(column.Name)
		var cells []string
		for _, row := range t.Rows {
			cells = append(cells, row[i])
			widths[i] = max(widths[i], utf8.RuneCountInString(row[i]))
		}
		ranks[i] = runColumnRank(column.Name, slices.Compact(cells))
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return ranks[a] - ranks[b] })
	var kept []int
	for _, i := range order {
		if widths[i] <= width {
			kept = append(kept, i)
			width -= widths[i] + gap
		}
	}
	slices.Sort(kept)
	narrow := report.Table{Rows: make([][]string, len(t.Rows))}
	for _, i := range kept {
		narrow.Columns = append(narrow.Columns, t.Columns[i])
		for r, row := range t.Rows {
			narrow.Rows[r] = append(narrow.Rows[r], row[i])
		}
	}
	return narrow
}

// runColumnRank orders the columns of the run list, given their values without repetitions. Signs of
// failure come first, so that a narrow list cannot make a run look better than it was.
func runColumnRank(name string, values []string) int {
	const essential, identifying, setting, useful, minor = 0, 1, 2, 3, 4
	unusual := func(usual ...string) bool {
		return slices.ContainsFunc(values, func(value string) bool { return !slices.Contains(usual, value) })
	}
	switch {
	case name == "state" && unusual(string(record.Complete)),
		name == "failed" && unusual("0", "–"),
		name == "verified" && unusual("passed", "–"):
		return essential
	}
	switch name {
	case "run", "store", "ops/s", "origin":
		return essential
	case "nodes", "threads", "workload":
		if len(values) > 1 {
			return identifying
		}
		return useful
	case "experiment":
		if len(values) > 1 {
			return setting
		}
		return minor
	case "worst p99":
		return setting
	case "state":
		return useful
	case "started", "warnings":
		return minor
	case "ops", "failed", "verified":
		return minor + 1
	}
	return setting
}

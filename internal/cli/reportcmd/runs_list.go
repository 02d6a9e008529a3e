package reportcmd

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/rundetails"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// printNewestRuns lists the runs and columns that fit the page, and says what it omits. If `wanted`
// is above 0, it is the number of runs.
func printNewestRuns(a *cmdenv.App, lines iter.Seq[record.Line], wanted int) error {
	const headerAndNote = 3
	page := a.Page(false)
	maxRows := cmp.Or(wanted, page.Height()-headerAndNote)
	var shown []record.Line
	total := 0
	for line := range lines {
		total++
		shown = append(shown, line)
		shown = shown[max(0, len(shown)-maxRows):]
	}
	table := narrowRunTable(shown, page.Width())
	if err := table.Write(page); err != nil {
		return err
	}
	if len(shown) < total {
		fmt.Fprintf(a.Stderr, "· the newest %d of %s; add --all for all runs and columns\n", len(shown), format.Count(total, "run"))
	} else if omitted := len(rundetails.RunsTable(shown).Columns) - len(table.Columns); omitted > 0 {
		fmt.Fprintf(a.Stderr, "· add --all for %s\n", format.Count(omitted, "more column"))
	}
	return nil
}

// narrowRunTable keeps the most important columns of a run list that fit a width.
func narrowRunTable(lines []record.Line, width int) tables.Table {
	const gap = 2
	t := rundetails.RunsTable(lines)
	// An import may state no options, which would make every option of its store seem to vary.
	withOptions := rundetails.RunsTable(moreslices.Filter(lines, func(l record.Line) bool { return l.Origin == "" || len(l.Options) > 0 }))
	widths := make([]int, len(t.Columns))
	ranks := make([]int, len(t.Columns))
	order := make([]int, len(t.Columns))
	for i, column := range t.Columns {
		name, isOption := strings.CutPrefix(column.Name, selection.OptionPrefix)
		if !slices.ContainsFunc(t.Columns, func(other tables.Column) bool { return other.Name == name }) {
			t.Columns[i].Name = name
		}
		widths[i] = utf8.RuneCountInString(t.Columns[i].Name)
		var cells []string
		for _, row := range t.Rows {
			if column.Name == "started" {
				row[i] = row[i][:len(cmdenv.MinuteLayout)]
			}
			cells = append(cells, row[i])
			widths[i] = max(widths[i], utf8.RuneCountInString(row[i]))
		}
		ranks[i] = runColumnRank(column.Name, slices.Compact(cells))
		if isOption && !slices.Contains(withOptions.Columns, column) {
			ranks[i] = rankRare
		}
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
	narrow := tables.Table{Rows: make([][]string, len(t.Rows))}
	for _, i := range kept {
		narrow.Columns = append(narrow.Columns, t.Columns[i])
		for r, row := range t.Rows {
			narrow.Rows[r] = append(narrow.Rows[r], row[i])
		}
	}
	return narrow
}

// The ranks of the run list's columns. A narrow list drops the highest first.
const (
	rankEssential = iota
	rankIdentifying
	rankChanged
	rankSetting
	rankUseful
	rankMinor
	rankRare
)

// runColumnRank orders the columns of the run list, given their values without repetitions. Signs of
// failure come first, so that a narrow list cannot make a run look better than it was. The date and
// whatever tells the rows apart follow.
func runColumnRank(name string, values []string) int {
	unusual := func(usual ...string) bool {
		return slices.ContainsFunc(values, func(value string) bool { return !slices.Contains(usual, value) })
	}
	switch {
	case name == "state" && unusual(string(record.Complete)),
		name == "failed" && unusual("0", "–"),
		name == "verified" && unusual("passed", "–"):
		return rankEssential
	case strings.HasPrefix(name, selection.LabelPrefix):
		return rankIdentifying
	case strings.HasPrefix(name, selection.OptionPrefix), strings.HasPrefix(name, selection.EnvPrefix):
		return rankChanged
	}
	switch name {
	case "run", "store", "ops/s", "origin":
		return rankEssential
	case "started":
		return rankIdentifying
	case "nodes", "threads", "workload":
		if len(values) > 1 {
			return rankIdentifying
		}
		return rankUseful
	case "experiment":
		if len(values) > 1 {
			return rankSetting
		}
		return rankMinor
	case "state":
		return rankUseful
	case "warnings":
		return rankMinor
	case "ops", "failed", "verified":
		return rankRare
	}
	return rankSetting
}

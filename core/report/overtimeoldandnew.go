package report

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
	"github.com/benchctl/benchctl/internal/views/answer"
	"github.com/benchctl/benchctl/internal/views/document"
)

// oldAndNew prints one side before and after a step.
type oldAndNew struct {
	*overtime.OldAndNew
	of *overtime.Table
}

// versions names the columns of the two levels.
func (y oldAndNew) versions() (before, after string) {
	const longest = 12
	before = y.versionOf(y.OldLevel)
	after = y.versionOf(y.NewLevel)
	if before == after || min(len(before), len(after)) == 0 || max(len(before), len(after)) > longest {
		return "before", "after"
	}
	return before, after
}

// versionOf returns the side's version in a level, or "" if it had several.
func (y oldAndNew) versionOf(level []int) string {
	version := y.of.Rows[level[0]].Subject(y.Side).Version
	differs := func(row int) bool { return y.of.Rows[row].Subject(y.Side).Version != version }
	return phrase.If(!slices.ContainsFunc(level, differs), version)
}

// table returns a row for each line. Only a page has the settings in its rows, and a heading for the changes.
func (y oldAndNew) table(forPage bool) *document.Columns[overtime.Line] {
	size := func(n int) string { return cmp.Or(phrase.If(n > 0, strconv.Itoa(n)), "?") }
	before, after := y.versions()
	t := document.ColumnsOf(y.Lines)
	t.AddText("nodes × threads", func(l overtime.Line) string {
		return phrase.JoinNames(size(l.Nodes)+" × "+size(l.Threads), phrase.If(forPage, l.Settings))
	})
	t.AddText("op", func(l overtime.Line) string { return l.Name })
	for i, m := range y.of.Metrics {
		t.Span(storename.Label(y.Side)+" "+answer.Heading(metric.Of(m.Name))+phrase.If(m.Unit == metric.Nanoseconds, ", ms"), func() {
			t.AddNumbers(before, func(l overtime.Line) string { return formatOldOrNew(m.Unit, l.Cells[i].Before) })
			t.AddNumbers(after, func(l overtime.Line) string { return formatOldOrNew(m.Unit, l.Cells[i].After) })
			t.AddNumbers(phrase.If(forPage, "change"), func(l overtime.Line) string {
				return overtime.FormatChange(l.Cells[i].Change) + cmp.Or(phrase.If(l.Cells[i].Marked, " *"), phrase.If(!forPage, "  "))
			})
		})
	}
	t.Span(y.NameControls(), func() {
		for i, m := range y.of.Metrics {
			t.AddNumbers(answer.Heading(metric.Of(m.Name)), func(l overtime.Line) string {
				return phrase.If(len(y.Controls) > 0, overtime.FormatChange(l.Cells[i].Control))
			})
		}
	})
	return t
}

func formatOldOrNew(unit metric.Unit, value *float64) string {
	switch {
	case value == nil:
		return unknownCell
	case unit == metric.Nanoseconds:
		return milliseconds(*value)
	}
	return estimateCells(comparison.Unit(unit), stats.Estimate{Value: *value, N: 1})[0]
}

// named returns the table for a page.
func (y oldAndNew) named() Named {
	return Named{Name: y.caption(), Table: flatTable(y.table(true).Flat()), Folds: true}
}

func (y oldAndNew) block() document.Block {
	out := y.table(false).Text(func(l overtime.Line) string { return phrase.If(l.Settings != "", "with "+l.Settings) })
	out.NoRule = false
	out.Keys = 2
	out.Columns[0].Name = "nodes ×\nthreads"
	text := document.Compact{out, document.Paragraph(y.caption() + ".")}
	return document.Alternative{Text: text, Markdown: tablesDocument([]Named{y.named()})}
}

// sources names the results that the cells come from.
func (y oldAndNew) sources() string {
	if len(y.OldLevel) > 1 || len(y.NewLevel) > 1 {
		return "Geometric means of " + y.nameLevel(y.OldLevel) + " and of " + y.nameLevel(y.NewLevel)
	}
	before, after := y.OldLevel[0], y.NewLevel[0]
	first, second := y.of.Rows[before].Experiment, y.of.Rows[after].Experiment
	if first == second {
		return fmt.Sprintf("The results of %s and %s", y.of.Date(before), y.of.Date(after))
	}
	return fmt.Sprintf("Experiments %d (%s) and %d (%s)", first, y.of.Date(before), second, y.of.Date(after))
}

func (y oldAndNew) nameLevel(level []int) string {
	first, last := level[0], level[len(level)-1]
	all := last - first + 1
	count := phrase.If(len(level) < all, format.Integer(len(level))+" of the ") + format.Count(all, "result")
	return count + " (" + phrase.If(first < last, y.of.ShortDate(first)+" to ") + y.of.Date(last) + ")"
}

func (y oldAndNew) caption() string {
	rows := []overtime.Row{y.of.Rows[y.Before], y.of.Rows[y.After]}
	parts := []string{
		y.sources(),
		phrase.If(y.Marked(), "* marks a change that exceeds the noise"+phrase.If(len(y.Controls) > 0, ", beside that of "+y.NameControls())),
		y.StateNoControl(),
	}
	for _, row := range rows {
		parts = append(parts, phrase.If(row.Failures != "", fmt.Sprintf("In experiment %d, %s", row.Experiment, row.Failures)))
	}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), ". ")
}

func milliseconds(ns float64) string {
	ms := ns / float64(time.Millisecond)
	if ms >= 0.1 && ms < 1 {
		return strconv.FormatFloat(ms, 'f', 2, 64)
	}
	return format.Number(ms)
}

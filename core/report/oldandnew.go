package report

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
	"github.com/benchctl/benchctl/internal/views/document"
)

// oldAndNew prints one side before and after a step.
type oldAndNew struct {
	*overtime.OldAndNew
	of *overtime.Table
}

// span is some columns under a common name.
type span struct {
	name     string
	headings []string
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

func (y oldAndNew) spans() (spans []span) {
	before, after := y.versions()
	control := span{name: y.NameControls()}
	for _, m := range y.of.Metrics {
		heading := figureHeading(workload.Figure(m.Name))
		spans = append(spans, span{storename.Label(y.Side) + " " + heading + phrase.If(m.Unit == metric.Nanoseconds, ", ms"), []string{before, after, ""}})
		control.headings = append(control.headings, heading)
	}
	if len(y.Controls) > 0 {
		spans = append(spans, control)
	}
	return spans
}

func (y oldAndNew) cells(line overtime.Line) []string {
	size := func(n int) string { return cmp.Or(phrase.If(n > 0, strconv.Itoa(n)), "?") }
	cells := []string{size(line.Nodes) + " × " + size(line.Threads), line.Name}
	var controls []string
	for i, cell := range line.Cells {
		mark := "  "
		if cell.Marked {
			mark = " *"
		}
		unit := y.of.Metrics[i].Unit
		cells = append(cells, formatOldOrNew(unit, cell.Before), formatOldOrNew(unit, cell.After), overtime.FormatChange(cell.Change)+mark)
		controls = append(controls, overtime.FormatChange(cell.Control))
	}
	if len(y.Controls) == 0 {
		return cells
	}
	return append(cells, controls...)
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
	t := Table{Columns: []Column{{Name: "nodes × threads"}, {Name: "op"}}}
	for _, s := range y.spans() {
		for _, heading := range s.headings {
			name := "change"
			if heading != "" {
				name = s.name + ": " + heading
			}
			t.Columns = append(t.Columns, Column{name, true})
		}
	}
	for _, line := range y.Lines {
		cells := y.cells(line)
		cells[0] = phrase.JoinNames(cells[0], line.Settings)
		for i := range cells {
			cells[i] = strings.TrimSpace(cells[i])
		}
		t.Rows = append(t.Rows, cells)
	}
	return Named{Name: y.caption(), Table: t, Folds: true}
}

func (y oldAndNew) block() document.Block {
	const keys = 2
	out := document.Table{Columns: []document.Column{{Name: "nodes ×\nthreads"}, {Name: "op"}}, Keys: keys, Titles: map[int]string{}}
	for i, line := range y.Lines {
		out.Rows = append(out.Rows, y.cells(line))
		if line.Settings != "" && (i == 0 || line.Settings != y.Lines[i-1].Settings) {
			out.Titles[i] = "with " + line.Settings + ":"
		}
	}
	out.Columns = append(out.Columns, make([]document.Column, len(out.Rows[0])-keys)...)
	for i, s := range y.spans() {
		out = out.Spanned(keys+i, s.name, s.headings)
	}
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

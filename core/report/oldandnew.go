package report

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/views/document"
)

// oldAndNew prints one side in two experiments.
type oldAndNew struct {
	*overtime.OldAndNew
	of *overtime.Table
}

// span is some columns under a common name.
type span struct {
	name     string
	headings []string
}

// versions names the columns of the two experiments.
func (y oldAndNew) versions() (before, after string) {
	const longest = 12
	before = y.of.Rows[y.Before].Subject(y.Side).Version
	after = y.of.Rows[y.After].Subject(y.Side).Version
	if before == after || min(len(before), len(after)) == 0 || max(len(before), len(after)) > longest {
		return "before", "after"
	}
	return before, after
}

func (y oldAndNew) spans() (spans []span) {
	before, after := y.versions()
	control := span{name: y.NameControls()}
	for _, m := range y.of.Metrics {
		heading := figureHeading(workload.Figure(m.Name))
		spans = append(spans, span{y.Side + " " + heading + phrase.If(m.Unit == metric.Nanoseconds, ", ms"), []string{before, after, ""}})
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

func (y oldAndNew) caption() string {
	rows := []overtime.Row{y.of.Rows[y.Before], y.of.Rows[y.After]}
	sources := fmt.Sprintf("Experiments %d (%s) and %d (%s)", rows[0].Experiment, y.of.Date(y.Before), rows[1].Experiment, y.of.Date(y.After))
	if rows[0].Experiment == rows[1].Experiment {
		sources = fmt.Sprintf("The results of %s and %s", y.of.Date(y.Before), y.of.Date(y.After))
	}
	parts := []string{
		sources,
		phrase.If(y.Marked(), "* marks a change that exceeds the noise"+phrase.If(len(y.Controls) > 0, ", beside that of "+y.NameControls())),
		phrase.If(len(y.Controls) == 0, "No other store is a control, so a change may be the machine's"),
	}
	for _, row := range rows {
		parts = append(parts, phrase.If(row.Failures != "", fmt.Sprintf("In experiment %d, %s", row.Experiment, row.Failures)))
	}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), ". ")
}

package document

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/benchctl/benchctl/internal/text/escape"
)

// GroupedTable is a table whose rows have names and form groups. Markdown names the groups, and a
// terminal separates them with blank lines.
type GroupedTable struct {
	Columns []string // without the column of row names
	Rows    []GroupedRow
}

// GroupedRow is a row of a [GroupedTable]. The rows of a group are adjacent.
type GroupedRow struct {
	Group, Name string
	Cells       []Cell
}

// Cell is a cell of a [GroupedTable].
type Cell struct {
	Span
	Narrow string // if set, a wrapped or abbreviated form of the text for a terminal
	Marks  string // symbols after the text; not escaped
}

func (g GroupedTable) render(f Format) string {
	if f == Text {
		return g.flatten().render(f)
	}
	var b strings.Builder
	b.WriteString("| ")
	_ = WriteMarkdownRow(&b, g.Columns) // a Builder never fails
	b.WriteString("|" + strings.Repeat(" --- |", len(g.Columns)+1) + "\n")
	for i, r := range g.Rows {
		if i == 0 || r.Group != g.Rows[i-1].Group {
			fmt.Fprintf(&b, "| **%s** |%s\n", escape.Markdown(r.Group), strings.Repeat(" |", len(g.Columns)))
		}
		fmt.Fprintf(&b, "| %s |", escape.Markdown(r.Name))
		for _, c := range r.Cells {
			fmt.Fprintf(&b, " %s%s |", c.inline(f), c.Marks)
		}
		b.WriteString("\n")
	}
	return b.String()
}

// flatten returns the table that a terminal shows.
func (g GroupedTable) flatten() Table {
	t := Table{Columns: []Column{{}}}
	for _, name := range g.Columns {
		t.Columns = append(t.Columns, Column{Name: name})
	}
	for i, r := range g.Rows {
		if i > 0 && r.Group != g.Rows[i-1].Group {
			t.Rows = append(t.Rows, make([]string, len(t.Columns)))
		}
		row := []string{r.Name}
		for _, c := range r.Cells {
			row = append(row, cmp.Or(c.Narrow, c.Text)+c.Marks)
		}
		t.Rows = append(t.Rows, row)
	}
	return t
}

// Wrap breaks text at spaces into lines of about the given width.
func Wrap(text string, width int) string {
	if widthOf(text) <= width+3 {
		return text
	}
	var lines []string
	for _, word := range strings.Fields(text) {
		if last := len(lines) - 1; last >= 0 && widthOf(lines[last]+word) < width {
			lines[last] += " " + word
		} else {
			lines = append(lines, word)
		}
	}
	return strings.Join(lines, "\n")
}

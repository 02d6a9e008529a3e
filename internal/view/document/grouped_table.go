package document

import (
	"fmt"
	"strings"

	"github.com/benchctl/benchctl/internal/text/escape"
)

// GroupedTable is a table whose rows have names and form named groups.
type GroupedTable struct {
	Columns []string // without the column of row names
	Rows    []GroupedRow
}

// GroupedRow is a row of a [GroupedTable]. The rows of a group are adjacent.
type GroupedRow struct {
	Group, Name string
	Cells       []string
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
			fmt.Fprintf(&b, " %s |", escape.Markdown(c))
		}
		b.WriteString("\n")
	}
	return b.String()
}

// flatten returns the table that a terminal shows.
func (g GroupedTable) flatten() Table {
	t := Table{Titles: map[int]string{}, Columns: []Column{{}}}
	for _, name := range g.Columns {
		t.Columns = append(t.Columns, Column{Name: name})
	}
	for i, r := range g.Rows {
		if i == 0 || r.Group != g.Rows[i-1].Group {
			t.Titles[i] = r.Group
		}
		t.Rows = append(t.Rows, append([]string{"  " + r.Name}, r.Cells...))
	}
	return t
}

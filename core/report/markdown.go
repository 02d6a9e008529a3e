package report

import (
	"bufio"
	"io"

	"github.com/benchctl/benchctl/internal/escape"
)

// WriteMarkdown prints the table as Markdown.
func (t Table) WriteMarkdown(w io.Writer) error {
	out := bufio.NewWriter(w)
	writeMarkdownNames(out, t.Columns)
	for _, row := range t.Rows {
		if err := writeMarkdownRow(out, row); err != nil {
			return err
		}
	}
	return out.Flush()
}

func writeMarkdownNames(out *bufio.Writer, columns []Column) {
	var names []string
	line := "|"
	for _, c := range columns {
		names = append(names, c.Name)
		if c.Right {
			line += " ---:|"
		} else {
			line += " --- |"
		}
	}
	_ = writeMarkdownRow(out, names) // the next row's write reports any error
	out.WriteString(line + "\n")
}

func writeMarkdownRow(out *bufio.Writer, cells []string) error {
	out.WriteString("|")
	for _, cell := range cells {
		out.WriteString(" " + escape.Markdown(cell) + " |")
	}
	_, err := out.WriteString("\n") // bufio.Writer also reports earlier errors here
	return err
}

package document

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/jedib0t/go-pretty/v6/text"

	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Table is rows of text under named columns. Its methods let a caller stream rows to a terminal
// instead of holding them in memory.
type Table struct {
	Columns []Column
	Rows    [][]string
	Keys    int            // the number of leading columns that identify a row, if it is more than 1
	Titles  map[int]string // lines that a terminal shows above some rows
	NoRule  bool           // omits the line below the header

	screen int // the width to which the table was fitted, or 0
}

// Column is a column's name and alignment.
type Column struct {
	Name  string
	Right bool // right-aligned, for numbers
}

// Spanned merges some adjacent columns of numbers, so that a terminal shows one name above their
// headings.
func (t Table) Spanned(from int, name string, headings []string) Table {
	to := from + len(headings)
	widths := make([]int, len(headings))
	Widen(widths, headings)
	for _, row := range t.Rows {
		Widen(widths, row[from:to])
	}
	merge := func(cells []string) string {
		padded := make([]string, len(cells))
		for i, cell := range cells {
			padded[i] = fmt.Sprintf("%*s", widths[i], cell)
		}
		return strings.Join(padded, strings.Repeat(" ", gap))
	}
	centering := strings.Repeat(" ", max(0, totalWidth(widths)-widthOf(name))/2)
	t.Columns = slices.Replace(slices.Clone(t.Columns), from, to, Column{name + centering + "\n" + merge(headings), true})
	t.Rows = slices.Clone(t.Rows)
	for i, row := range t.Rows {
		t.Rows[i] = slices.Replace(slices.Clone(row), from, to, merge(row[from:to]))
	}
	return t
}

// gap is the number of spaces between columns.
const gap = 2

// render does its own layout for a terminal, because go-pretty is too slow for lists of thousands
// of runs.
func (t Table) render(f Format) string {
	var b strings.Builder
	if f == Markdown {
		WriteMarkdownHeader(&b, t.Columns)
		for _, row := range t.Rows {
			_ = WriteMarkdownRow(&b, row) // a Builder never fails
		}
		return b.String()
	}
	out, widths := bufio.NewWriter(&b), t.Widths(nil)
	t.WriteHeader(out, widths)
	for i, row := range t.Rows {
		out.WriteString(line(breakLines(plain(t.Titles[i]), cmp.Or(t.screen, MaxColumnWidth), "")))
		t.WriteRow(out, row, widths)
	}
	_ = out.Flush()
	return b.String()
}

// MaxColumnWidth is the maximum column width. A longer cell, such as a log, overflows its column
// and shifts only the remaining cells of its own row.
const MaxColumnWidth = 300

// Widths returns the column widths that the rows need. No column is narrower than its
// width in `before`.
func (t Table) Widths(before []int) []int {
	widths := make([]int, len(t.Columns))
	copy(widths, before)
	for i, c := range t.Columns {
		widths[i] = max(widths[i], min(longestLine(c.Name), MaxColumnWidth))
	}
	for _, row := range t.Rows {
		Widen(widths, row)
	}
	return widths
}

// Widen makes the columns wide enough for a row.
func Widen(widths []int, row []string) {
	for i, cell := range row {
		if format.Printable(cell) == len(cell) {
			widths[i] = max(widths[i], min(len(cell), MaxColumnWidth))
			continue
		}
		for line := range strings.SplitSeq(plain(cell), "\n") {
			widths[i] = max(widths[i], min(widthOf(line), MaxColumnWidth))
		}
	}
}

// WriteHeader prints the names of the columns, if any has one.
func (t Table) WriteHeader(out *bufio.Writer, widths []int) {
	if !slices.ContainsFunc(t.Columns, func(c Column) bool { return c.Name != "" }) {
		return
	}
	names := make([]string, len(t.Columns))
	breaks := 0
	for _, c := range t.Columns {
		breaks = max(breaks, strings.Count(c.Name, "\n"))
	}
	for i, c := range t.Columns {
		names[i] = strings.Repeat("\n", breaks-strings.Count(c.Name, "\n")) + c.Name
	}
	t.WriteRow(out, names, widths)
	if t.NoRule {
		return
	}
	rule := totalWidth(widths) + gap
	if t.screen > 0 {
		rule = min(rule, t.screen)
	}
	fmt.Fprintln(out, strings.Repeat("─", rule))
}

// WriteRow prints a row, whose cells may span several lines.
func (t Table) WriteRow(out *bufio.Writer, row []string, widths []int) {
	left := make([]string, 0, 32) // the unprinted text of each cell; the constant capacity avoids an allocation
	for _, cell := range row {
		left = append(left, plain(cell))
	}
	for more := true; more; {
		more = false
		spaces := 0 // pending padding, so that lines have no trailing spaces
		for i, cell := range left {
			line, below, cut := strings.Cut(cell, "\n")
			left[i], more = below, more || cut
			rest := max(0, widths[i]-widthOf(line))
			if t.Columns[i].Right {
				spaces, rest = spaces+rest, 0
			}
			written := strings.TrimRight(line, " ")
			if written != "" {
				out.WriteString(strings.Repeat(" ", spaces))
				out.WriteString(written)
				spaces = 0
			}
			spaces += len(line) - len(written) + rest + gap
		}
		out.WriteString("\n")
	}
}

// widthOf returns the width of a line in terminal columns.
func widthOf(line string) int {
	if format.Printable(line) == len(line) {
		return len(line)
	}
	return text.StringWidthWithoutEscSequences(line)
}

// plain expands tabs and escapes control characters so that a cell's width can be measured.
func plain(cell string) string {
	if format.Printable(cell) == len(cell) {
		return cell
	}
	return format.Plain(strings.ReplaceAll(strings.ReplaceAll(cell, "\t", "    "), "\r\n", "\n"))
}

// WriteMarkdownHeader writes the header of a Markdown table. It leaves errors to the next write or
// flush of a buffered writer.
func WriteMarkdownHeader(out io.StringWriter, columns []Column) {
	var names []string
	var rule strings.Builder
	rule.WriteString("|")
	for _, c := range columns {
		names = append(names, c.Name)
		if c.Right {
			rule.WriteString(" ---:|")
		} else {
			rule.WriteString(" --- |")
		}
	}
	_ = WriteMarkdownRow(out, names)
	_, _ = out.WriteString(rule.String() + "\n")
}

// WriteMarkdownRow writes a row of a Markdown table.
func WriteMarkdownRow(out io.StringWriter, cells []string) error {
	for _, cell := range cells {
		if _, err := out.WriteString("| " + escape.Markdown(cell) + " "); err != nil {
			return err
		}
	}
	_, err := out.WriteString("|\n")
	return err
}

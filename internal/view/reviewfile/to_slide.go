package reviewfile

import (
	"bytes"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/yuin/goldmark/v2/ast"
	tableast "github.com/yuin/goldmark/v2/extension/ast"

	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/view/slide"
)

// textOf returns the inline content of a node, without the spaces around it.
func (r *reader) textOf(n ast.Node) slide.Text {
	return trimSpace(r.appendSpans(nil, n, slide.Span{}))
}

func trimSpace(text slide.Text) slide.Text {
	if strings.TrimSpace(text.String()) == "" {
		return nil
	}
	text = slices.Clone(text)
	text[0].Text = strings.TrimLeft(text[0].Text, " ")
	text[len(text)-1].Text = strings.TrimRight(text[len(text)-1].Text, " ")
	return slices.DeleteFunc(text, func(s slide.Span) bool { return s.Text == "" })
}

func (r *reader) appendSpans(text slide.Text, parent ast.Node, style slide.Span) slide.Text {
	for n := range parent.Children() {
		span := style
		switch n := n.(type) {
		case *ast.Text:
			span.Text = n.Value.Value(r.source) + endOfLine(n)
		case *ast.CodeSpan:
			span.Text = n.Value.Value(r.source)
			span.Code = true
		case *ast.AutoLink:
			span.Text = n.Label.Value(r.source)
			span.Link = n.Destination.Value(r.source)
		case *ast.Link:
			span.Link = n.Destination.Value(r.source)
		case *ast.Strong:
			span.Bold = true
		case *ast.Emphasis:
			span.Italic = true
		case *tableast.Strikethrough:
			span.Struck = true
		}
		if span.Text != "" {
			text = text.Append(span)
		}
		text = r.appendSpans(text, n, span)
	}
	return text
}

func endOfLine(n *ast.Text) string {
	switch {
	case n.HardLineBreak():
		return "\n"
	case n.SoftLineBreak():
		return " "
	}
	return ""
}

// items returns the paragraphs below a node, which has `depth` lists around it.
func (r *reader) items(n ast.Node, depth int) (all slide.List, _ error) {
	switch n.Kind() {
	case ast.KindParagraph, ast.KindHeading:
		return slide.List{{Depth: depth, Text: r.textOf(n)}}, nil
	case ast.KindCodeBlock:
		return nil, r.errorAt(n, errCodeBlock)
	case tableast.KindTable:
		return nil, r.errorAt(n, errors.New("a slide cannot show a table inside a list or a quote: put a heading above it"))
	case ast.KindList:
		depth++
	}
	for i, child := range slices.Collect(n.Children()) {
		own, err := r.items(child, depth)
		if err != nil {
			return nil, err
		}
		if list, isList := n.(*ast.List); isList && len(own) > 0 {
			own[0].Marker = markerOf(list, i)
		}
		all = append(all, own...)
	}
	return all, nil
}

func markerOf(list *ast.List, item int) string {
	if list.IsOrdered() {
		return strconv.Itoa(list.Start+item) + "."
	}
	return "•"
}

// rowsOf returns the cells of a table's header and rows.
func rowsOf(table ast.Node) (rows [][]ast.Node) {
	for n := range table.Children() {
		if n.Kind() == tableast.KindTableBody {
			rows = append(rows, rowsOf(n)...)
		} else {
			rows = append(rows, slices.Collect(n.Children()))
		}
	}
	return rows
}

// headsGroup reports whether a row is the heading of the next rows. Only its first cell has text, which begins in bold.
func headsGroup(row []ast.Node) bool {
	first := row[0].FirstChild()
	return len(row) > 1 && first != nil && first.Kind() == ast.KindStrong && !slices.ContainsFunc(row[1:], ast.Node.HasChildren)
}

func (r *reader) table(n ast.Node) (*slide.Table, error) {
	rows := rowsOf(n)
	t := &slide.Table{Corner: r.textOf(rows[0][0])}
	for _, cell := range rows[0][1:] {
		t.Columns = append(t.Columns, slide.Column{Label: r.textOf(cell)})
	}
	var group slide.Row
	for i, cells := range rows[1:] {
		if r.hasExcessCells(cells) {
			return nil, r.errorAt(cells[0].Parent(), errors.New(`this row has more cells than the table's first line: write \| for a bar in a cell`))
		}
		row := group
		row.Name = r.textOf(cells[0])
		if headsGroup(cells) {
			group = slide.Row{Group: r.textOf(cells[0].FirstChild())}
			group.Load = trimSpace(row.Name[min(len(group.Group), len(row.Name)):])
			row = group
			if next := rows[i+2:]; len(next) > 0 && !headsGroup(next[0]) {
				continue
			}
		}
		for _, cell := range cells[1:] {
			row.Cells = append(row.Cells, slide.Cell{Text: r.textOf(cell), Distrusted: r.red[cell]})
		}
		t.Rows = append(t.Rows, row)
	}
	return t, limits.SectionRows.Check(int64(len(rows) - 1))
}

// hasExcessCells reports whether the line of a row goes on after its last cell. Markdown would drop that text.
func (r *reader) hasExcessCells(row []ast.Node) bool {
	segments := row[len(row)-1].(*tableast.TableCell).Source()
	if len(segments) == 0 {
		return false
	}
	rest, _, _ := bytes.Cut(r.source[segments[len(segments)-1].Stop:], []byte("\n"))
	return len(bytes.Trim(rest, "| \t")) > 0
}

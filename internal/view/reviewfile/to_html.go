package reviewfile

import (
	"fmt"
	"strings"

	"github.com/yuin/goldmark/v2/ast"
	"github.com/yuin/goldmark/v2/extension"
	tableast "github.com/yuin/goldmark/v2/extension/ast"
	"github.com/yuin/goldmark/v2/renderer/html"
)

// renderer omits the addresses of scripts.
var renderer = html.New(html.WithExtensions(extension.NewTableHTMLRenderer(), extension.NewStrikethroughHTMLRenderer()))

func (r *reader) html(n ast.Node) string {
	if n.Kind() == tableast.KindTable {
		return r.tableHTML(n)
	}
	if heading, ok := n.(*ast.Heading); ok { // the page has its own title
		heading.Level = max(heading.Level, 2)
	}
	var b strings.Builder
	_ = renderer.Render(&b, r.source, n) // a Builder never fails
	return b.String()
}

func (r *reader) innerHTML(parent ast.Node) string {
	var b strings.Builder
	for n := range parent.Children() {
		b.WriteString(r.html(n))
	}
	return strings.TrimSpace(b.String())
}

// tableHTML writes a table that scrolls by itself, with the headings and the red cells of its slide.
func (r *reader) tableHTML(table ast.Node) string {
	var b strings.Builder
	b.WriteString(`<div class="scroll" tabindex="0" role="group" aria-label="Table"><table>` + "\n")
	for i, cells := range rowsOf(table) {
		if i > 0 && headsGroup(cells) {
			fmt.Fprintf(&b, `<tr class="group"><th scope="rowgroup" colspan="%d">%s</th></tr>`+"\n", len(cells), r.innerHTML(cells[0]))
			continue
		}
		b.WriteString("<tr>")
		for column, cell := range cells {
			layout := "<td>%s</td>"
			switch {
			case !cell.HasChildren():
			case i == 0:
				layout = `<th scope="col">%s</th>`
			case r.red[cell]:
				layout = `<td class="red">%s</td>`
			case column == 0:
				layout = `<th scope="row">%s</th>`
			}
			fmt.Fprintf(&b, layout, r.innerHTML(cell))
		}
		b.WriteString("</tr>\n")
	}
	return b.String() + "</table></div>\n"
}

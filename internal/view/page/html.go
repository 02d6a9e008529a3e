package page

import (
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
	"fmt"
	"html/template"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/view/tables"
)

var (
	//go:embed page.html
	pageHTML string
	//go:embed page.css
	pageStyle string
	// Style is the style sheet of pages. It refers only to markup from this package.
	Style = pageStyle + tables.ScorecardStyle
	// Script adds chart tooltips and lets the reader hide series.
	//go:embed page.js
	Script string
)

// policy is a Content Security Policy that allows only the page's own style and script, so that
// text from an archive can neither run nor load anything.
var policy = fmt.Sprintf("default-src 'none'; img-src data:; style-src '%s'; script-src '%s'; base-uri 'none'; form-action 'none'",
	hashed(Style), hashed(Script))

func hashed(text string) string {
	sum := sha256.Sum256([]byte(text))
	return "sha256-" + base64.StdEncoding.EncodeToString(sum[:])
}

var pageTemplate = template.Must(template.New("page").Funcs(template.FuncMap{
	"svg":    func(picture []byte) template.HTML { return template.HTML(picture) }, // drawn by internal/view/chart, whose texts are escaped
	"style":  func() template.HTML { return template.HTML("<style>" + Style + "</style>") },
	"script": func() template.HTML { return template.HTML("<script>" + Script + "</script>") },
	"policy": func() string { return policy },
	"coded":  tables.WithCodeSpans,
	"shell":  escape.ShellLine,
	"split":  strings.Split,
	"class":  class,
	"shown":  shownCell,
	"notes":  func(p Page) []string { return p.notes },

	"repeatsChart": func(s Section) bool { return s.Figure != nil && s.Figure.Title == s.Title },
	"verdict":      func(s Section) *compose.VerdictPanel { return s.verdict },

	"columnClasses": columnClasses,
	"rankingPlace":  rankingPlace,
	"shownColumns":  tables.Table.ShownColumns,
}).Parse(pageHTML))

// Template returns the templates for use in another page layout. "contents" and "sections" take
// a slice of Section, and "table" takes a Named.
func Template() *template.Template {
	return template.Must(pageTemplate.Clone())
}

// shownCell returns the HTML of a table cell.
func shownCell(show func(row, column int) template.HTML, row, column int, text string) template.HTML {
	if show != nil {
		if shown := show(row, column); shown != "" {
			return shown
		}
	}
	return template.HTML(template.HTMLEscapeString(text))
}

// columnClasses returns the CSS classes of each column's cells.
func columnClasses(t tables.Table) []string {
	classes := make([]string, len(t.Columns))
	for i, c := range t.Columns {
		switch {
		case t.IsInterval(i):
			classes[i-1], classes[i] = "right estimate", "interval"
		case c.Right:
			classes[i] = "right"
		}
	}
	return classes
}

// class returns a cell's CSS classes, given those of its column. The class "long" lets long
// words wrap.
func class(ofColumn, cell string) string {
	const long = 24 // characters
	if slices.ContainsFunc(strings.Fields(cell), func(word string) bool { return utf8.RuneCountInString(word) > long }) {
		return strings.TrimSpace(ofColumn + " long")
	}
	return ofColumn
}

// rankingPlace returns the place of a conclusion's table: "beside" its findings if it is small,
// and otherwise "before" the chart, or "after" it if the table would fill the screen.
func rankingPlace(c *Conclusion) string {
	const rowsBeside, widthBeside, rowsBefore = 12, 95, 30
	switch rows := len(c.Ranking.Rows); {
	case rows == 0:
		return ""
	case rows <= rowsBeside && widthInCharacters(c.Ranking.Table) <= widthBeside:
		return "beside"
	case rows <= rowsBefore:
		return "before"
	}
	return "after"
}

// widthInCharacters returns the width of a table in which only the headings wrap.
func widthInCharacters(t tables.Table) (total int) {
	const gap = 2
	for i, c := range t.Columns {
		width := 0
		for word := range strings.FieldsSeq(c.Name) {
			width = max(width, utf8.RuneCountInString(word))
		}
		for _, row := range t.Rows {
			if i < len(row) {
				width = max(width, utf8.RuneCountInString(row[i]))
			}
		}
		total += width + gap
	}
	return total
}

// WriteHTML writes the page as one self-contained file.
func (p Page) WriteHTML(w io.Writer) error {
	var page strings.Builder
	if err := pageTemplate.Execute(&page, p); err != nil {
		return err
	}
	_, err := io.WriteString(w, format.Plain(page.String()))
	return err
}

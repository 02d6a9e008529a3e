package report

import (
	"crypto/sha256"
	_ "embed" // the page's template, its style and its script
	"encoding/base64"
	"fmt"
	"html/template"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/values/escape"
	"github.com/benchctl/benchctl/internal/views/document"
)

// Page is a report for a design review. Its HTML form is a single file that works without
// JavaScript. Scripts add chart tooltips and let the reader hide series.
type Page struct {
	Title    string
	Lead     string // one sentence beneath the title
	Sections []Section
	Deck     string // the address of the PDF with the slides, or ""

	appendix bool     // the sections after the opening ones are folded
	notes    []string // on experiments; they follow the lead
}

// Section is a part of a page.
type Section struct {
	ID     string // the link anchor
	Title  string
	Under  bool // the section is a subsection of the preceding section
	Text   []string
	Figure *Figure
	Tables []Named
	Groups []Group  // notes below the tables
	Code   []string // commands
	Files  []File   // files that the commands refer to

	Conclusion *Conclusion // opens the section
	Collapsed  string      // if set, the HTML page hides the tables behind this label

	opens     bool       // the section precedes the table of contents
	folded    bool       // the section is only a figure, which is hidden behind the title
	linked    bool       // the page links to the section, so Markdown needs an anchor
	scorecard *Scorecard // unexported, because the web UI caches sections with gob
	verdict   *verdictPanel
}

// Scorecard returns the scorecard of a [SummarySection], or nil. The caller may set the
// scorecard's Link field.
func (s Section) Scorecard() *Scorecard { return s.scorecard }

// File is a text with a caption.
type File struct{ Name, Text string }

// Named is a table with a caption, which may be empty.
type Named struct {
	Name string
	Table
	Folds bool // on narrow screens, stack each row's cells so that no column is hidden
	// Show returns HTML to display instead of a cell's text, such as a link. If Show is nil or
	// returns "", the text is displayed.
	Show func(row, column int) template.HTML
}

// Group is a list of related notes with an optional heading.
type Group struct {
	Name  string
	Notes []string
}

// Figure is a chart on a page.
type Figure struct {
	Kind  string
	Title string
	File  string // the name of the SVG file in the page's directory
	Alt   string // alternative text
	SVG   []byte // the content of File
	// Light and Dark are the inline SVGs for the light and dark themes.
	Light, Dark []byte
	Values      []Named
	Links       []Link
	Missing     string // why the chart could not be drawn; empty if it was
}

// Link leads to another page or file.
type Link struct{ Name, Address string }

// Write writes the figure's SVG file.
func (f *Figure) Write(w io.Writer) error {
	_, err := w.Write(f.SVG)
	return err
}

// add adds a section, and numbers it.
func (p *Page) add(s Section) {
	s.ID = fmt.Sprintf("s%d", len(p.Sections)+1)
	p.Sections = append(p.Sections, s)
}

// addLinked adds a section that others may link to, and returns its address.
func (p *Page) addLinked(s Section) string {
	s.linked = len(p.Sections[0].Conclusion.Findings) > 1 // only a summary of several workloads has links
	p.add(s)
	return "#" + p.Sections[len(p.Sections)-1].ID
}

// Opening returns the sections that precede the table of contents: the verdict and the
// summary, if the page has them, or the answer of a sizing experiment.
func (p Page) Opening() []Section {
	if n := slices.IndexFunc(p.Sections, func(s Section) bool { return !s.opens }); n > 0 {
		return p.Sections[:n]
	}
	for i, s := range p.Sections[:min(len(p.Sections), 2)] {
		if s.Conclusion != nil {
			return p.Sections[:i+1]
		} else if s.ID != verdictID {
			break
		}
	}
	return nil
}

// Rest returns the sections that follow the table of contents.
func (p Page) Rest() []Section { return p.Sections[len(p.Opening()):] }

var (
	//go:embed page.html
	pageHTML string
	//go:embed page.css
	pageStyle string
	// Style is the style sheet of pages. It refers only to markup from this package.
	Style = pageStyle + scorecardStyle
	// Script adds chart tooltips and lets the reader hide series.
	//go:embed page.js
	Script string
)

// policy is a Content Security Policy that allows only the page's own style and script, so that
// text from an archive can neither run nor load anything.
var policy = fmt.Sprintf("default-src 'none'; style-src '%s'; script-src '%s'; base-uri 'none'; form-action 'none'", hashed(Style), hashed(Script))

func hashed(text string) string {
	sum := sha256.Sum256([]byte(text))
	return "sha256-" + base64.StdEncoding.EncodeToString(sum[:])
}

var pageTemplate = template.Must(template.New("page").Funcs(template.FuncMap{
	"svg":          func(picture []byte) template.HTML { return template.HTML(picture) }, // drawn by core/chart, whose texts are escaped
	"style":        func() template.HTML { return template.HTML("<style>" + Style + "</style>") },
	"script":       func() template.HTML { return template.HTML("<script>" + Script + "</script>") },
	"policy":       func() string { return policy },
	"coded":        coded,
	"shell":        escape.ShellLine,
	"split":        strings.Split,
	"class":        class,
	"shown":        shownCell,
	"folded":       func(s Section) bool { return s.folded },
	"hasAppendix":  func(p Page) bool { return p.appendix },
	"notes":        func(p Page) []string { return p.notes },
	"isReview":     func(s *Scorecard) bool { return s.review != nil },
	"repeatsChart": func(s Section) bool { return s.Figure != nil && s.Figure.Title == s.Title },
	"verdict":      func(s Section) *verdictPanel { return s.verdict },

	"columnClasses": columnClasses,
	"rankingPlace":  rankingPlace,
	"shownColumns":  Table.shownColumns,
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
func columnClasses(t Table) []string {
	classes := make([]string, len(t.Columns))
	for i, c := range t.Columns {
		switch {
		case t.isInterval(i):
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
// and otherwise "before" the chart, or "after" it if the table would fill the screen or displace slides.
func rankingPlace(c *Conclusion) string {
	const rowsBeside, widthBeside, rowsBefore = 12, 95, 30
	switch rows := len(c.Ranking.Rows); {
	case rows == 0:
		return ""
	case rows <= rowsBeside && widthInCharacters(c.Ranking.Table) <= widthBeside:
		return "beside"
	case rows <= rowsBefore && len(c.Slides) == 0:
		return "before"
	}
	return "after"
}

// widthInCharacters returns the width of a table in which only the headings wrap.
func widthInCharacters(t Table) (total int) {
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

// coded escapes a sentence for HTML and marks up its benchctl commands as code.
func coded(text string) template.HTML {
	var b strings.Builder
	for i, part := range escape.Commands(text) {
		part = template.HTMLEscapeString(part)
		if i%2 == 1 {
			part = "<code>" + part + "</code>"
		}
		b.WriteString(part)
	}
	return template.HTML(b.String())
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

// WriteMarkdown writes the page as Markdown that references the charts' SVG files.
func (p Page) WriteMarkdown(w io.Writer) error {
	doc := document.Document{document.Heading(1, p.Title), document.Literal(p.Lead), literalLines(p.notes)}
	if p.Deck != "" {
		doc.Add(document.List{{Term: document.Span{Text: "The slides", Address: p.Deck}, Text: "each is also in slides/, as PNG and SVG"}})
	}
	for i, s := range p.Sections {
		if p.appendix && i == len(p.Opening()) {
			doc.Add(document.Heading(1, "Appendix"))
		}
		if p.appendix && i >= len(p.Opening()) {
			s = s.abridged()
		}
		doc.Add(s.document())
	}
	return doc.Write(w, document.Markdown)
}

// abridged returns a section of the appendix for Markdown, which leaves the collapsed tables to the HTML page.
func (s Section) abridged() Section {
	if s.Collapsed != "" && s.verdict == nil {
		s.Text = []string{"The tables are in index.html."}
		s.Tables = nil
	}
	return s
}

func (s Section) document() (doc document.Document) {
	if s.folded {
		return document.Document{document.List{{Term: document.Span{Text: s.Figure.File, Address: s.Figure.File}, Text: s.Figure.Kind + " chart"}}}
	}
	if s.linked {
		doc.Add(document.Anchor(s.ID))
	}
	level := 2
	if s.Under {
		level = 3
	}
	doc.Add(document.Heading(level, s.Title))
	if s.verdict != nil {
		doc.Add(s.verdict.document())
	}
	background := ""
	if s.Conclusion != nil {
		findings := *s.Conclusion
		background, findings.Notes = findings.Notes, "" // the background follows the chart and the table
		doc.Add(findings.document())
		doc.Add(slidesDocument(s.Conclusion.Slides))
		if t := s.Conclusion.Ranking; len(t.Rows) > 0 {
			doc.Add(document.Caption{Title: t.Name}, t.block())
		}
	}
	if s.scorecard != nil && s.scorecard.review != nil {
		doc.Add(s.scorecard.reviewDocument())
	} else if s.scorecard != nil {
		doc.Add(document.Heading(3, "Scorecard"), s.scorecard.document())
	}
	for _, text := range s.Text {
		doc.Add(document.Paragraph(text))
	}
	if s.Figure != nil {
		doc.Add(document.Image{Alt: s.Figure.Alt, File: s.Figure.File})
	}
	for _, t := range s.Tables {
		if len(t.Rows) > 0 {
			doc.Add(document.Caption{Title: t.Name}, t.block())
		}
	}
	doc.Add(document.Paragraph(background))
	for _, g := range s.Groups {
		if g.Name != "" {
			doc.Add(document.Literal(g.Name + ":"))
		}
		doc.Add(document.Facts(g.Notes...))
	}
	commands := make([]string, len(s.Code))
	for i, command := range s.Code {
		commands[i] = escape.ShellLine(command)
	}
	doc.Add(document.Command(strings.Join(commands, "\n")))
	for _, f := range s.Files {
		doc.Add(document.Literal(f.Name+":"), document.Code{Language: "yaml", Text: strings.TrimRight(f.Text, "\n")})
	}
	return doc
}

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
	"github.com/benchctl/benchctl/internal/escape"
)

// Page is a document for a design review. As HTML it is one file that is whole
// without scripts: with them charts show values and hide series.
type Page struct {
	Title    string
	Lead     string // one sentence beneath the title
	Sections []Section
}

// Section is a part of a page.
type Section struct {
	ID     string // that links lead to
	Title  string
	Under  bool // the section before it
	Text   []string
	Figure *Figure
	Tables []Named
	Groups []Group  // remarks beneath
	Code   []string // commands
	Files  []File   // that these name
}

// File is a text with what it is.
type File struct{ Name, Text string }

// Named is a table with a caption, which may be empty.
type Named struct {
	Name string
	Table
	Folds bool // its rows become lines on a narrow screen, so that no column is out of sight
	// Show is what a page shows in the place of a cell's text, such as a link to what it
	// names; empty: the text. nil: all are texts.
	Show func(row, column int) template.HTML
}

// Group is remarks of one kind, with a heading that may be empty.
type Group struct {
	Name  string
	Notes []string
}

// Figure is a chart on a page.
type Figure struct {
	Kind  string
	Title string
	File  string // that it lies in, beside the page
	Alt   string // what it shows, in words
	SVG   []byte // of the file
	// Light and Dark are the pictures in the page, on either ground.
	Light, Dark []byte
	Values      []Named
	Links       []Link
	Missing     string // why there is none of these; empty if there is
}

// Link leads to another page or file.
type Link struct{ Name, Address string }

// Write writes the picture that lies beside the page.
func (f *Figure) Write(w io.Writer) error {
	_, err := w.Write(f.SVG)
	return err
}

// add adds a section, and numbers it.
func (p *Page) add(s Section) {
	s.ID = fmt.Sprintf("s%d", len(p.Sections)+1)
	p.Sections = append(p.Sections, s)
}

var (
	//go:embed page.html
	pageHTML string
	// Style is the style of pages, which has no names but those of this package.
	//go:embed page.css
	Style string
	// Script shows the values of charts, and hides series.
	//go:embed page.js
	Script string
)

// policy allows the page its own style and script, and nothing else: what stands in
// an archive can neither run nor load anything, wherever the page is opened.
var policy = fmt.Sprintf("default-src 'none'; style-src '%s'; script-src '%s'; base-uri 'none'; form-action 'none'", hashed(Style), hashed(Script))

func hashed(text string) string {
	sum := sha256.Sum256([]byte(text))
	return "sha256-" + base64.StdEncoding.EncodeToString(sum[:])
}

var pageTemplate = template.Must(template.New("page").Funcs(template.FuncMap{
	"svg":    func(picture []byte) template.HTML { return template.HTML(picture) }, // drawn by core/chart, whose texts are escaped
	"style":  func() template.HTML { return template.HTML("<style>" + Style + "</style>") },
	"script": func() template.HTML { return template.HTML("<script>" + Script + "</script>") },
	"policy": func() string { return policy },
	"coded":  coded,
	"shell":  escape.ShellLine,
	"class":  class,
	"shown":  shownCell,
}).Parse(pageHTML))

// Template returns a template for pages of another frame. It has "contents" and
// "sections", which are executed with sections, and "table" with a Named.
func Template() *template.Template {
	return template.Must(pageTemplate.Clone())
}

// shownCell is a cell as a page has it.
func shownCell(show func(row, column int) template.HTML, row, column int, text string) template.HTML {
	if show != nil {
		if shown := show(row, column); shown != "" {
			return shown
		}
	}
	return template.HTML(template.HTMLEscapeString(text))
}

// class is that of a cell: words too long for a column are broken on paper.
func class(c Column, cell string) string {
	const long = 24 // characters
	var classes []string
	if c.Right {
		classes = append(classes, "right")
	}
	if slices.ContainsFunc(strings.Fields(cell), func(word string) bool { return utf8.RuneCountInString(word) > long }) {
		classes = append(classes, "long")
	}
	return strings.Join(classes, " ")
}

// coded is a sentence whose benchctl commands are set as code.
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

// WriteHTML writes the page as one file that needs no other.
func (p Page) WriteHTML(w io.Writer) error {
	var page strings.Builder
	if err := pageTemplate.Execute(&page, p); err != nil {
		return err
	}
	_, err := io.WriteString(w, format.Plain(page.String()))
	return err
}

// WriteMarkdown writes the page as Markdown that shows the figures' files.
func (p Page) WriteMarkdown(w io.Writer) error {
	var page strings.Builder
	if err := p.markdown(&page); err != nil {
		return err
	}
	_, err := io.WriteString(w, page.String())
	return err
}

func (p Page) markdown(w io.Writer) error {
	fmt.Fprintf(w, "# %s\n\n%s\n", escape.MarkdownBlock(p.Title), escape.MarkdownBlock(p.Lead))
	for _, s := range p.Sections {
		mark := "##"
		if s.Under {
			mark = "###"
		}
		fmt.Fprintf(w, "\n%s %s\n", mark, escape.MarkdownBlock(s.Title))
		for _, text := range s.Text {
			fmt.Fprintf(w, "\n%s\n", escape.MarkdownProse(text))
		}
		if s.Figure != nil {
			fmt.Fprintf(w, "\n![%s](%s)\n", escape.Markdown(s.Figure.Alt), s.Figure.File)
		}
		for _, t := range s.Tables {
			if len(t.Rows) == 0 {
				continue
			}
			if t.Name != "" {
				fmt.Fprintf(w, "\n**%s**\n", escape.MarkdownBlock(t.Name))
			}
			fmt.Fprintln(w)
			if err := t.WriteMarkdown(w); err != nil {
				return err
			}
		}
		for _, g := range s.Groups {
			if g.Name != "" {
				fmt.Fprintf(w, "\n%s:\n", escape.MarkdownBlock(g.Name))
			}
			fmt.Fprintln(w)
			for _, note := range g.Notes {
				fmt.Fprintln(w, "-", escape.MarkdownProse(note))
			}
		}
		if len(s.Code) > 0 {
			lines := make([]string, len(s.Code))
			for i, command := range s.Code {
				lines[i] = escape.ShellLine(command)
			}
			fmt.Fprintf(w, "\n%s", escape.MarkdownFence("sh", strings.Join(lines, "\n")))
		}
		for _, f := range s.Files {
			fmt.Fprintf(w, "\n%s:\n", escape.MarkdownBlock(f.Name))
			fmt.Fprintf(w, "\n%s", escape.MarkdownFence("yaml", strings.TrimRight(f.Text, "\n")))
		}
	}
	return nil
}

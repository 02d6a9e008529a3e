package page

import (
	"fmt"
	"html/template"
	"io"
	"slices"

	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// Page is a report for a design review. Its HTML form is a single file that works without
// JavaScript. Scripts add chart tooltips and let the reader hide series.
type Page struct {
	Title    string
	Lead     string // one sentence beneath the title
	Sections []Section

	// Review has the author's sections. If there are any, Headline is the first one's heading, and Sections are the appendix.
	Review   []Part
	Headline string
	Deck     string // the address of the PDF with the slides, or ""

	notes []string // on experiments; they follow the lead
}

// Part is a section of a review.
type Part struct {
	Heading template.HTML // empty for the notes, which bring their own
	Blocks  []Block
	Slides  []Slide
}

// Block is a chart, a picture, or else text.
type Block struct {
	Figure  *Chart
	Picture template.URL
	Alt     string // of the picture
	HTML    template.HTML
}

// Slide has the files of a slide, relative to the page.
type Slide struct{ Name, PNG, SVG string }

// Section is a part of a page.
type Section struct {
	ID     string // the link anchor
	Title  string
	Under  bool // the section is a subsection of the preceding section
	Text   []string
	Figure *Chart
	Tables []tables.Named
	Groups []tables.Group // notes below the tables
	Code   []string       // commands
	Files  []File         // files that the commands refer to

	Conclusion *Conclusion // opens the section
	Collapsed  string      // if set, the HTML page hides the tables behind this label

	opens     bool              // the section precedes the table of contents
	scorecard *tables.Scorecard // unexported, because the web UI caches sections with gob
	verdict   *compose.VerdictPanel
}

// Scorecard returns the table of a review's section, or nil.
func (s Section) Scorecard() *tables.Scorecard { return s.scorecard }

// File is a text with a caption.
type File struct{ Name, Text string }

// Chart is a chart on a page.
type Chart struct {
	Kind  string
	Title string
	File  string // the name of the SVG file in the page's directory
	Alt   string // alternative text
	SVG   []byte // the content of File
	// Light and Dark are the inline SVGs for the light and dark themes.
	Light, Dark []byte
	Values      []tables.Named
	Links       []Link
	Missing     string // why the chart could not be drawn; empty if it was
}

// Link leads to another page or file.
type Link struct{ Name, Address string }

// Write writes the figure's SVG file.
func (f *Chart) Write(w io.Writer) error {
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

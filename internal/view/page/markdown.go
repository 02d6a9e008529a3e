package page

import (
	"io"
	"strings"

	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/view/terminal"
)

// WriteMarkdown writes the page as Markdown that references the charts' SVG files.
func (p Page) WriteMarkdown(w io.Writer) error {
	doc := document.Document{document.Heading(1, p.Title), document.Literal(p.Lead), tables.LiteralLines(p.notes)}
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
		doc.Add(s.verdict.Document())
	}
	background := ""
	if s.Conclusion != nil {
		findings := *s.Conclusion
		background = findings.Notes // the background follows the chart and the table
		findings.Notes = ""
		doc.Add(findings.document())
		doc.Add(slidesDocument(s.Conclusion.Slides))
		if t := s.Conclusion.Ranking; len(t.Rows) > 0 {
			doc.Add(document.Caption{Title: t.Name}, t.Block())
		}
	}
	if s.scorecard != nil {
		doc.Add(terminal.ReviewDocument(s.scorecard.Review))
	}
	for _, text := range s.Text {
		doc.Add(document.Paragraph(text))
	}
	if s.Figure != nil {
		doc.Add(document.Image{Alt: s.Figure.Alt, File: s.Figure.File})
	}
	for _, t := range s.Tables {
		if len(t.Rows) > 0 {
			doc.Add(document.Caption{Title: t.Name}, t.Block())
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

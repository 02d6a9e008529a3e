// Package document holds headings, paragraphs, lists, tables and commands, and writes them as
// terminal text or as Markdown. A report is built once, so that both formats have the same content.
//
// Blocks take plain text and escape it, because names and messages come from archives and plugins.
package document

import (
	"io"
	"strings"
)

// Format is an output format.
type Format int

// The formats of a document.
const (
	Text Format = iota
	Markdown
)

// Block is a part of a document.
type Block interface {
	// render returns whole lines, or "" if the block is empty.
	render(Format) string
}

// Document is a sequence of blocks, separated by blank lines. Empty and nil blocks are omitted. A
// document can be a block of another document.
type Document []Block

// Add appends blocks.
func (d *Document) Add(blocks ...Block) { *d = append(*d, blocks...) }

// Write writes the document in a format. It fits text to a [Screen].
func (d Document) Write(w io.Writer, f Format) error {
	if f == Text {
		d = Document{fitTo(w, d)}
	}
	_, err := io.WriteString(w, d.render(f))
	return err
}

func (d Document) render(f Format) string {
	var parts []string
	for _, b := range d {
		if b == nil {
			continue
		}
		_, isMargin := b.(Margin)
		if lines := b.render(f); lines != "" || isMargin {
			parts = append(parts, lines)
		}
	}
	return strings.Join(parts, "\n")
}

// Margin is a blank line at the start or the end of a document that is printed next to other output.
type Margin struct{}

func (Margin) render(Format) string { return "" }

// Compact is a sequence of blocks without blank lines between them in a terminal. Markdown needs
// the blank lines.
type Compact []Block

func (c Compact) render(f Format) string {
	if f == Markdown {
		return Document(c).render(f)
	}
	var b strings.Builder
	for _, block := range c {
		b.WriteString(Document{block}.render(f))
	}
	return b.String()
}

// Alternative is content that is arranged differently in each format. Either block may be nil.
// Verdicts and caveats must appear in both formats.
type Alternative struct{ Text, Markdown Block }

func (a Alternative) render(f Format) string {
	if f == Markdown {
		return Document{a.Markdown}.render(f)
	}
	return Document{a.Text}.render(f)
}

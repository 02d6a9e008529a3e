package document

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/text/format"
)

// Optional is content that a [Page] shortens or omits if the document is too long. Every other
// writer gets the full form.
type Optional struct {
	Rank  int // a lower rank gets its space first
	Full  Block
	Short Block // shown if the full form does not fit; may be nil
	Cut   bool  // the first lines of the full form are useful without the rest
}

func (o Optional) render(f Format) string { return Document{o.Full}.render(f) }

// IfShortened is text that appears only if a [Page] had no room for the whole document.
type IfShortened struct{ Block }

func (IfShortened) render(Format) string { return "" }

// choice is an optional block whose forms were fitted to a width.
type choice struct {
	Optional
	shown Block
}

func (c *choice) render(f Format) string { return Document{c.shown}.render(f) }

func heightOf(b Block) int { return strings.Count(Document{b}.render(Text), "\n") }

// shorten chooses the forms of a fitted document's optional blocks. The document can stay higher than
// the page, because its other blocks are never cut.
func (l *layout) shorten(doc Block, height int) {
	if height <= 0 || len(l.choices) == 0 || heightOf(doc) <= height {
		return
	}
	for _, c := range slices.Concat(l.choices, l.notices) {
		c.shown = c.Short
	}
	slices.SortStableFunc(l.choices, func(a, b *choice) int { return cmp.Compare(a.Rank, b.Rank) })
	for _, c := range l.choices {
		c.shown = c.Full
		excess := heightOf(doc) - height
		if excess <= 0 {
			continue
		}
		c.shown = c.Short
		if c.Cut {
			c.shown = withoutLastLines(c.Full, excess)
		}
	}
}

// withoutLastLines makes a block at least n lines shorter, and says so in its last line. It returns
// nil if too little would be left.
func withoutLastLines(b Block, n int) Block {
	const fewest, tableHead = 10, 4
	lines := slices.Collect(strings.Lines(Document{b}.render(Text)))
	kept := len(lines) - n - 1
	if kept < fewest {
		return nil
	}
	if blank := slices.Index(lines[kept-tableHead:kept], "\n"); blank >= 0 {
		kept -= tableHead - blank // do not end with the head of a table
	}
	return rendered(strings.Join(lines[:kept], "") + "… and " + format.Count(len(lines)-kept, "more line") + "\n")
}

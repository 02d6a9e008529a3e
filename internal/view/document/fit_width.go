package document

import (
	"io"
	"slices"
	"strings"
)

// Screen is a writer that shows a limited number of columns. [Document.Write] fits text to it.
type Screen interface {
	io.Writer
	// Width returns the number of columns, or 0 if there is no limit.
	Width() int
}

// Page is a [Screen] that may also limit the number of lines: see [Optional].
type Page interface {
	Screen
	// Height returns the number of lines, or 0 if there is no limit.
	Height() int
	// CompleteCommands adds to the commands in a sentence what its reader needs to run them.
	CompleteCommands(text string) string
}

// WidthOf returns the columns of a writer, or 0 if there is no limit.
func WidthOf(w io.Writer) int {
	screen, limited := w.(Screen)
	if !limited {
		return 0
	}
	return screen.Width()
}

// Layouts holds several arrangements of the same content, the widest first. A screen shows the first
// that fits without wrapping, or else the last.
type Layouts []Block

func (l Layouts) render(f Format) string { return l[0].render(f) }

// Choose returns the index of the layout that a terminal of some width shows, and that layout.
func (l Layouts) Choose(width int) (int, Block) {
	for i, layout := range l {
		built, needed := build(layout)
		if i == len(l)-1 || needed <= width {
			return i, built
		}
	}
	return 0, nil
}

// ByWidth is content that depends on the width of the terminal, which is 0 if nothing is fitted.
type ByWidth func(width int) Block

func (b ByWidth) render(f Format) string { return b(0).render(f) }

// rendered is terminal text in its final form.
type rendered string

func (r rendered) render(Format) string { return string(r) }

// Lazy builds a table only if it is needed, because most of a table's [Layouts] never are.
type Lazy func() Table

func (l Lazy) render(f Format) string { return l().render(f) }

// Wrapping is one of several [Layouts] that also fits if only its last column must be wrapped.
type Wrapping func() Table

func (w Wrapping) render(f Format) string { return w().render(f) }

// minWidth returns the width of a table whose last column is wrapped.
func minWidth(t Table) int {
	const readable = 28
	widths := t.Widths(nil)
	if len(widths) > 0 {
		widths[len(widths)-1] = min(widths[len(widths)-1], readable)
	}
	return totalWidth(widths)
}

// fit returns a block whose terminal text has no line longer than the width. It breaks lines only
// between words, so a longer word overflows.
func fit(block Block, width int) Block {
	if width <= 0 {
		return block
	}
	return (&layout{width: width}).fit(block)
}

// fitTo fits a block to the columns of a writer and, if that is a [Page], to its lines.
func fitTo(w io.Writer, block Block) Block {
	page, isPage := w.(Page)
	if !isPage || page.Width() <= 0 {
		return fit(block, WidthOf(w))
	}
	l := &layout{width: page.Width(), page: page}
	fitted := l.fit(block)
	l.shorten(fitted, page.Height())
	return fitted
}

// layout fits blocks to a width, and collects those that depend on the height.
type layout struct {
	width            int
	page             Page // may be nil
	choices, notices []*choice
}

func (l *layout) prose(b Block) string {
	if l.page == nil {
		return b.render(Text)
	}
	return l.page.CompleteCommands(b.render(Text))
}

func (l *layout) fit(block Block) Block {
	width := l.width
	switch b := block.(type) {
	case Document:
		return Document(l.fitEach(b))
	case Compact:
		return Compact(l.fitEach(b))
	case Alternative:
		return l.fit(b.Text)
	case Optional:
		b.Full = l.fit(b.Full)
		b.Short = l.fit(b.Short)
		c := &choice{Optional: b, shown: b.Full}
		l.choices = append(l.choices, c)
		return c
	case IfShortened:
		c := &choice{Short: l.fit(b.Block)}
		l.notices = append(l.notices, c)
		return c
	case Layouts:
		_, chosen := b.Choose(width)
		return l.fit(chosen)
	case ByWidth:
		return l.fit(b(width))
	case Table:
		return rendered(b.fit(width).render(Text))
	case GroupedTable:
		return l.fit(b.flatten())
	case Headline:
		text := breakLines(plain(string(b)), width, "")
		return rendered(text + "\n" + strings.Repeat("=", longestLine(text)) + "\n")
	case Command:
		return rendered(breakCommand(b.render(Text), width))
	case LabeledCommand:
		if b.Command != "" {
			return l.fit(Compact{Paragraph(b.Label), Command(b.Command)})
		}
	case List:
		var items Compact
		for _, item := range b {
			command := item.Command
			item.Command = ""
			items = append(items, rendered(breakLines(l.prose(List{item}), width, "  ")), l.fit(command))
		}
		return items
	case Numbered:
		return rendered(breakLines(l.prose(b), width, "  "))
	case Literal:
		return rendered(breakLines(b.render(Text), width, ""))
	case Paragraph, Sentences, Caption, Alert, Title:
		return rendered(breakLines(l.prose(b), width, ""))
	}
	return block
}

func (l *layout) fitEach(blocks []Block) []Block {
	fitted := make([]Block, len(blocks))
	for i, b := range blocks {
		fitted[i] = l.fit(b)
	}
	return fitted
}

// tableWidth returns the width of the widest table in a layout.
func tableWidth(block Block) (width int) {
	switch b := block.(type) {
	case Table:
		return totalWidth(b.Widths(nil))
	case Alternative:
		return tableWidth(b.Text)
	case Compact:
		for _, part := range b {
			width = max(width, tableWidth(part))
		}
	}
	return width
}

// build returns one of several [Layouts], and the width that it needs.
func build(layout Block) (built Block, width int) {
	switch lazy := layout.(type) {
	case Wrapping:
		t := lazy()
		return t, minWidth(t)
	case Lazy:
		layout = lazy()
	}
	return layout, tableWidth(layout)
}

func longestLine(text string) (width int) {
	for line := range strings.SplitSeq(text, "\n") {
		width = max(width, widthOf(line))
	}
	return width
}

// units stay on the line of their number.
var units = []string{"%", "pp", "ns", "µs", "ms", "s", "B", "KiB", "MiB", "GiB"}

// words splits a line at the spaces where it may be broken. Text in backquotes is one word, so that a
// command can be copied.
func words(line string) (all []string) {
	const longestQuote = 74
	for word := range strings.FieldsSeq(line) {
		last := len(all) - 1
		quoted := last >= 0 && strings.Count(all[last], "`") == 1 && len(all[last]+word) < longestQuote
		continuesNumber := !quoted && last >= 0 && (all[last] == "±" || slices.Contains(units, strings.TrimRight(word, ".,;:)]")))
		if quoted || continuesNumber {
			all[last] += " " + word
		} else {
			all = append(all, word)
		}
	}
	return all
}

// breakLines breaks the lines that are too long, and indents their continuations.
func breakLines(text string, width int, indent string) string {
	var lines []string
	for line := range strings.SplitSeq(text, "\n") {
		if widthOf(line) <= width {
			lines = append(lines, line)
			continue
		}
		margin := line[:len(line)-len(strings.TrimLeft(line, " "))]
		lines = append(lines, fill(words(line), width, margin, indent)...)
	}
	return strings.Join(lines, "\n")
}

// fill puts as many words on each line as fit. `first` and `rest` begin the lines.
func fill(words []string, width int, first, rest string) (lines []string) {
	for _, word := range words {
		switch last := len(lines) - 1; {
		case last < 0:
			lines = append(lines, first+word)
		case widthOf(lines[last])+1+widthOf(word) <= width:
			lines[last] += " " + word
		default:
			lines = append(lines, rest+word)
		}
	}
	return lines
}

// breakCommand continues a long shell command on further lines. It breaks only before flags and
// quoted arguments, and only outside single quotes. It leaves a command with any other quoting as it is.
func breakCommand(text string, width int) string {
	const continuation = " \\"
	command := strings.TrimSpace(text)
	if longestLine(text) <= width || strings.ContainsAny(command, "\n\"\\#") {
		return text
	}
	var parts []string
	for word := range strings.SplitSeq(command, " ") {
		last := len(parts) - 1
		argument := last >= 0 && strings.HasPrefix(word, "'") && !strings.HasPrefix(parts[last], "-")
		mayBreak := argument || strings.HasPrefix(word, "-")
		if last < 0 || mayBreak && strings.Count(parts[last], "'")%2 == 0 { // an odd count means that a quote is open
			parts = append(parts, word)
		} else {
			parts[last] += " " + word
		}
	}
	return strings.Join(fill(parts, width-len(continuation), "  ", "    "), continuation+"\n") + "\n"
}

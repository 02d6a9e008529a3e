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

// rendered is terminal text in its final form.
type rendered string

func (r rendered) render(Format) string { return string(r) }

// Lines returns the height of a block on a screen.
func Lines(b Block, width int) int { return strings.Count(Document{fit(b, width)}.render(Text), "\n") }

// fit returns a block whose terminal text has no line longer than the width. It breaks lines only
// between words, so a longer word overflows.
func fit(block Block, width int) Block {
	if width <= 0 {
		return block
	}
	switch b := block.(type) {
	case Document:
		return Document(fitEach(b, width))
	case Compact:
		return Compact(fitEach(b, width))
	case Alternative:
		return fit(b.Text, width)
	case Layouts:
		for _, layout := range b[:len(b)-1] {
			if tableWidth(layout) <= width {
				return fit(layout, width)
			}
		}
		return fit(b[len(b)-1], width)
	case Table:
		return b.fit(width)
	case GroupedTable:
		return b.flatten().fit(width)
	case Headline:
		text := breakLines(plain(string(b)), width, "")
		return rendered(text + "\n" + strings.Repeat("=", longestLine(text)) + "\n")
	case Command:
		return rendered(breakCommand(b.render(Text), width))
	case List, Numbered:
		return rendered(breakLines(b.render(Text), width, "  "))
	case Paragraph, Literal, Sentences, Caption, Alert, Topics, heading:
		return rendered(breakLines(b.render(Text), width, ""))
	}
	return block
}

func fitEach(blocks []Block, width int) []Block {
	fitted := make([]Block, len(blocks))
	for i, b := range blocks {
		fitted[i] = fit(b, width)
	}
	return fitted
}

// tableWidth returns the width of the widest table in a layout.
func tableWidth(block Block) (width int) {
	switch b := block.(type) {
	case Table:
		return totalWidth(b.Widths(nil))
	case Compact:
		for _, part := range b {
			width = max(width, tableWidth(part))
		}
	}
	return width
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
	const longestQuote = 60
	for _, word := range strings.Fields(line) {
		last := len(all) - 1
		quoted := last >= 0 && strings.Count(all[last], "`") == 1 && len(all[last]+word) < longestQuote
		if quoted || last >= 0 && (all[last] == "±" || slices.Contains(units, strings.TrimRight(word, ".,;:)]"))) {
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

// breakCommand continues a long shell command on further lines. It breaks only before flags, and
// only outside single quotes. It leaves a command with any other quoting as it is.
func breakCommand(text string, width int) string {
	const continuation = " \\"
	command := strings.TrimSpace(text)
	if longestLine(text) <= width || strings.ContainsAny(command, "\n\"\\#") {
		return text
	}
	var parts []string
	for word := range strings.SplitSeq(command, " ") {
		last := len(parts) - 1
		if last < 0 || strings.HasPrefix(word, "-") && strings.Count(parts[last], "'")%2 == 0 {
			parts = append(parts, word)
		} else {
			parts[last] += " " + word
		}
	}
	return strings.Join(fill(parts, width-len(continuation), "  ", "    "), continuation+"\n") + "\n"
}

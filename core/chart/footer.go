package chart

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// footerLines is the maximum number of lines in a footer.
const footerLines = 2

// warningCode matches the severity and code of a warning. They appear in the chart's
// description but not in the footer.
var warningCode = regexp.MustCompile(` \[[a-z: 0-9-]+\]$`)

// footer holds the lines at the bottom of a figure.
type footer []footerLine

type footerLine struct {
	text  string
	style draw.TextStyle
}

// footer lays out the first warning, and then as many of the other texts as fit. A text is
// shown whole, or up to the end of a clause, or not at all.
func (f Figure) footer(theme Theme, width vg.Length) footer {
	lines := f.warning(theme.Warning, width)
	first := len(lines) // the first line that is not part of the warning
	for _, text := range slices.Concat(f.Missing, f.Notes) {
		for _, short := range clauses(text) {
			if longer, ok := lines.with(first, short, theme.Caption, width); ok {
				lines = longer
				break
			}
		}
	}
	if len(f.Caption) == 0 {
		return lines
	}
	// Each caption entry after the first describes one series, so showing only some of
	// these entries would mislead.
	for _, some := range [][]string{f.Caption, f.Caption[:1]} {
		if longer, ok := lines.with(first, strings.Join(some, " · "), theme.Caption, width); ok {
			return longer
		}
	}
	return lines
}

// warning lays out the first warning. It takes both lines if it does not fit on one.
func (f Figure) warning(full draw.TextStyle, width vg.Length) footer {
	if len(f.Warnings) == 0 {
		return nil
	}
	count := ""
	if len(f.Warnings) > 1 {
		count = fmt.Sprintf(" (first of %d warnings)", len(f.Warnings))
	}
	for _, text := range clauses(warningCode.ReplaceAllString(f.Warnings[0], "")) {
		for most := 1; most <= footerLines; most++ {
			for _, scale := range []vg.Length{1, 0.92, 0.85} {
				style := sized(full, scale)
				if lines := wrapped(style, "! "+text+count, width, most+1); len(lines) <= most {
					return footer{}.and(style, lines...)
				}
			}
		}
	}
	return footer{}.and(full, wrapped(full, "! Read the warning in this file's description.", width, footerLines)...)
}

// with returns the footer with a text added, and reports whether the text fits. The text
// is appended to an existing line, at index `first` or later, if there is room. Otherwise
// it starts a new line.
func (c footer) with(first int, text string, style draw.TextStyle, width vg.Length) (footer, bool) {
	for i := first; i < len(c); i++ {
		if joined := wrapped(style, c[i].text+" · "+text, width, 2); len(joined) == 1 {
			c[i].text = joined[0]
			return c, true
		}
	}
	free := footerLines - len(c)
	if lines := wrapped(style, text, width, free+1); len(lines) <= free {
		return c.and(style, lines...), true
	}
	return c, false
}

func (c footer) and(style draw.TextStyle, lines ...string) footer {
	for _, text := range lines {
		c = append(c, footerLine{text, style})
	}
	return c
}

// clauses returns a text and then its shorter prefixes, the longest first. A prefix ends
// at the end of a sentence, at a semicolon, or before a final code in brackets. It never
// ends inside parentheses.
func clauses(text string) []string {
	const longest = 600 // no footer holds more bytes
	var all []string
	depth := 0
	for i, r := range text[:min(len(text), longest)] {
		switch r {
		case '(':
			depth++
		case ')':
			depth--
		case '[':
			if depth <= 0 && i > 0 && strings.IndexByte(text[i:], ']') == len(text)-i-1 {
				all = append(all, strings.TrimSpace(text[:i]))
			}
		case ';', '.':
			if depth <= 0 && strings.HasPrefix(text[i+1:], " ") && !strings.HasSuffix(text[:i], "et al") {
				all = append(all, text[:i])
			}
		}
	}
	all = append(all, text)
	slices.Reverse(all)
	return all
}

// line returns the height of a line.
func (footer) line(theme Theme) vg.Length { return theme.Caption.Font.Size * 1.35 }

func (c footer) height(theme Theme) vg.Length { return c.line(theme) * vg.Length(len(c)) }

// draw draws the lines at the bottom of an area.
func (c footer) draw(area draw.Canvas, theme Theme) {
	y := area.Min.Y + c.height(theme)
	for _, line := range c {
		theme.text(area, line.style, area.Min.X, y, draw.XLeft, draw.YTop, line.text)
		y -= c.line(theme)
	}
}

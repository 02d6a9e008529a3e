package chart

import (
	"slices"
	"sort"
	"strings"
	"unicode"

	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/internal/text/format"
)

// written prepares text for drawing. It joins the text into one line, and escapes control
// characters. For PNG and PDF, it also escapes the characters that no font has.
func written(style draw.TextStyle, text string) string {
	text = strings.TrimSpace(format.Plain(text))
	if strings.Contains(text, "  ") || strings.ContainsFunc(text, func(r rune) bool { return r != ' ' && unicode.IsSpace(r) }) {
		text = strings.Join(strings.Fields(text), " ")
	}
	if h, _ := style.Handler.(scriptHandler); !h.escapes {
		return text
	}
	face := font.DefaultCache.Lookup(style.Font, style.Font.Size)
	lacks := func(r rune) bool { return !drawable(face, r) }
	if !strings.ContainsFunc(text, lacks) {
		return text
	}
	var b strings.Builder
	for _, r := range text {
		if lacks(r) {
			b.WriteString(format.Escape(r))
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}

// maxTextLines limits the number of lines in a title or label, so that a text of any length
// leaves room for the data. The texts that the chart kinds generate need far fewer lines.
const maxTextLines = 8

const ellipsis = "…"

// elided shortens text to a width by eliding its middle, because names tend to differ at their
// ends.
func elided(style draw.TextStyle, text string, width vg.Length) string {
	text = written(style, text)
	if lineLength(style, text) <= width {
		return text
	}
	runes := []rune(text)
	short := func(keep int) string {
		head := (keep + 1) / 2
		return string(runes[:head]) + ellipsis + tail(runes, keep-head)
	}
	if keep := maxThatFit(len(runes)-1, func(n int) bool { return lineLength(style, short(n)) <= width }); keep > 1 {
		return short(keep)
	}
	return ellipsis
}

// tail returns the last n characters, except for marks whose base character is cut off.
func tail(runes []rune, n int) string {
	return strings.TrimLeftFunc(string(runes[len(runes)-n:]), unicode.IsMark)
}

// maxThatFit returns the largest number of characters that fit, at most `limit`, or 0 if
// none fits. It doubles the number and then bisects, so it never measures much more text
// than fits.
func maxThatFit(limit int, fit func(n int) bool) int {
	bound := 1
	for bound < limit && fit(bound) {
		bound *= 2
	}
	return sort.Search(min(bound, limit), func(n int) bool { return !fit(n + 1) })
}

// wrapped breaks text into lines that fit a width. If the text needs more than `maxLines`
// lines, the last line ends in an ellipsis.
func wrapped(style draw.TextStyle, text string, width vg.Length, maxLines int) []string {
	if strings.TrimSpace(text) == "" || maxLines < 1 {
		return nil
	}
	var lines []string
	line, length := "", vg.Length(0)
	space := lineLength(style, " ")
	text = written(style, text)
	for at := 0; at < len(text) && len(lines) < maxLines; {
		word := firstWord(style, text[at:], width)
		end := at + len(word)
		at = end + 1
		more := lineLength(style, word)
		if line != "" && length+space+more <= width {
			start := end - len(word) - 1 - len(line) // slicing the text avoids an allocation
			line = text[start:end]
			length = length + space + more
			continue
		}
		if line != "" {
			lines = append(lines, line)
		}
		line, length = word, more
		for length > width && len(line) > 1 && len(lines) < maxLines { // a word that is longer than a line
			head := fitting(style, line, width)
			if slash := strings.LastIndexAny(head, "/-"); slash > 0 {
				head = head[:slash+1] // as in group/operation
			}
			lines, line = append(lines, head), line[len(head):]
			length = lineLength(style, line)
		}
	}
	lines = append(lines, line)
	if len(lines) > maxLines {
		runes := []rune(lines[maxLines-1])
		short := func(keep int) string {
			if keep == len(runes) {
				return string(runes) + ellipsis
			}
			return strings.TrimRight(string(runes[:keep]), " ,;:") + ellipsis
		}
		lines = append(lines[:maxLines-1], short(maxThatFit(len(runes), func(n int) bool { return lineLength(style, short(n)) <= width })))
	}
	return lines
}

// firstWord returns the first word of a text. A number includes its unit if both fit a line, so that no line starts with a unit.
func firstWord(style draw.TextStyle, text string, width vg.Length) string {
	word, rest, _ := strings.Cut(text, " ")
	for rest != "" && strings.ContainsFunc(word, unicode.IsDigit) {
		next, after, _ := strings.Cut(rest, " ")
		joined := text[:len(word)+1+len(next)]
		isUnit := slices.Contains([]string{"µs", "ms", "s", "%", "node", "nodes", "thread", "threads"}, strings.TrimRight(next, ",.;:)"))
		if !isUnit || lineLength(style, joined) > width {
			break
		}
		word, rest = joined, after
	}
	return word
}

// fitting returns the longest prefix of a word that fits a width, but at least one character.
func fitting(style draw.TextStyle, word string, width vg.Length) string {
	runes := []rune(word)
	return string(runes[:max(1, maxThatFit(len(runes), func(n int) bool { return lineLength(style, string(runes[:n])) <= width }))])
}

func bold(style draw.TextStyle, theme Theme) draw.TextStyle {
	style.Font.Weight = theme.Panel.Font.Weight
	return style
}

// pitch returns the distance between lines of text.
func pitch(style draw.TextStyle) vg.Length { return style.Font.Size * 1.15 }

func heightOf(style draw.TextStyle, lines []string) vg.Length {
	return pitch(style) * vg.Length(len(lines))
}

func widest(style draw.TextStyle, texts ...string) (width vg.Length) {
	for _, text := range texts {
		width = max(width, lineLength(style, written(style, text)))
	}
	return width
}

// writeLines draws lines of text from `top` down, and returns where they end.
func writeLines(c draw.Canvas, style draw.TextStyle, x, top vg.Length, align draw.XAlignment, lines ...string) vg.Length {
	face := font.DefaultCache.Lookup(style.Font, style.Font.Size)
	for _, line := range lines {
		line = written(style, line)
		if line != "" {
			c.SetColor(style.Color)
			c.FillString(face, vg.Point{X: x + vg.Length(align)*lineLength(style, line), Y: top - 0.92*style.Font.Size}, line)
		}
		top -= pitch(style)
	}
	return top
}

// lineLength returns the width of one line. It is style.Width without the cost of measuring the height.
func lineLength(style draw.TextStyle, line string) vg.Length {
	if _, own := style.Handler.(scriptHandler); !own {
		return style.Width(line)
	}
	return textWidth(style.Font, line)
}

package chart

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/internal/values/storename"
)

// warningCode matches the severity and code of a warning. They appear in the chart's
// description but not in the footer.
var warningCode = regexp.MustCompile(` \[(?:[a-z]+: )?([a-z 0-9-]+)\]$`)

// finalAside matches words in parentheses at the end of a text.
var finalAside = regexp.MustCompile(` \([^()]*\)$`)

// footer is the line at the bottom of a figure: a warning, and then notes. The conditions stand
// above it.
type footer struct {
	above          []string
	caveats        []string // the lines of the caveats, unless they fit into notes
	warning, notes string
	warningStyle   draw.TextStyle
}

// mostConditionLines limits the lines into which one of the conditions wraps.
const mostConditionLines = 4

// separator stands between the texts of a footer.
const separator = " · "

// footer lays out the first warning, and then as many of the other texts as fit. Each of these
// texts is shown whole, or up to the end of a clause, or not at all.
func (f Figure) footer(theme Theme, width vg.Length) footer {
	if len(f.SlideFooter) > 0 {
		return f.slideFooter(theme, width)
	}
	var c footer
	c.warning, c.warningStyle = f.warning(theme.Warning, width)
	for _, text := range f.Conditions {
		c.above = append(c.above, wrapped(theme.Caption, text, width, mostConditionLines)...)
	}
	line := textLine{style: theme.Caption, width: width - c.indent()}
	var unexplained []string
	for _, text := range f.Missing {
		if !line.add(clauses(text)...) {
			unexplained = append(unexplained, text)
		}
	}
	if len(unexplained) > 0 {
		c.above = append(c.above, wrapped(theme.Caption, strings.Join(unexplained, separator), width, 2)...)
	}
	for _, text := range f.Notes {
		line.add(clauses(text)...)
	}
	caveats := f.caveatTexts()
	if len(caveats) > 0 && !line.add(caveats[0]) {
		c.caveats = firstThatFits(theme.Caption, caveats, width)
	}
	if len(f.Caption) > 0 {
		// Each caption entry after the first describes one series, so showing only some of
		// these entries would mislead.
		line.add(strings.Join(f.Caption, separator), f.Caption[0])
	}
	c.notes = line.text
	return c
}

// caveatTexts returns texts that state the first caveat and name or count the others, the longest first.
func (f Figure) caveatTexts() (texts []string) {
	if len(f.Caveats) == 0 {
		return nil
	}
	rests := []string{""}
	if others := f.Caveats[1:]; len(others) > 0 {
		rests = []string{fmt.Sprintf(" (first of %d notes)", len(f.Caveats))}
		if codes := codesOf(others); codes != nil {
			rests = slices.Insert(rests, 0, "; also "+strings.Join(codes, ", "))
		}
	}
	for _, rest := range rests {
		for _, text := range wordingsOf(f.Caveats[0]) {
			texts = append(texts, "Note: "+text+rest)
		}
	}
	return texts
}

// wordingsOf returns a warning for readers, and then ever fewer of its clauses.
func wordingsOf(warning string) []string {
	return clauses(storename.LabelAll(warningCode.ReplaceAllString(warning, "")))
}

// codesOf returns the distinct codes of some caveats, or nil if one of them has none.
func codesOf(caveats []string) (codes []string) {
	for _, text := range caveats {
		match := warningCode.FindStringSubmatch(text)
		if match == nil {
			return nil
		}
		if !slices.Contains(codes, match[1]) {
			codes = append(codes, match[1])
		}
	}
	return codes
}

// firstThatFits returns the first text that fits one line, or else the last text in two lines.
func firstThatFits(style draw.TextStyle, texts []string, width vg.Length) []string {
	for _, text := range texts {
		if line, fits := oneLine(style, text, width); fits {
			return []string{line}
		}
	}
	return wrapped(style, texts[len(texts)-1], width, 2)
}

// warning returns as many clauses of the first warning as fit, or else the start of the first
// clause.
func (f Figure) warning(full draw.TextStyle, width vg.Length) (line string, style draw.TextStyle) {
	if len(f.Warnings) == 0 {
		return "", full
	}
	count := ""
	if len(f.Warnings) > 1 {
		count = fmt.Sprintf(" (first of %d warnings)", len(f.Warnings))
	}
	texts := wordingsOf(f.Warnings[0])
	texts = append(texts, finalAside.ReplaceAllString(texts[len(texts)-1], ""))
	for _, text := range texts {
		for _, scale := range []vg.Length{1, 0.92, 0.85} {
			style = sized(full, scale)
			if line, fits := oneLine(style, "! "+text+count, width); fits {
				return line, style
			}
		}
	}
	return wrapped(style, "! "+texts[len(texts)-1], width-style.Width(count), 1)[0] + count, style
}

// oneLine returns a text as one line, and reports whether it fits a width.
func oneLine(style draw.TextStyle, text string, width vg.Length) (string, bool) {
	if width < style.Font.Size {
		return "", false
	}
	if lines := wrapped(style, text, width, 2); len(lines) == 1 {
		return lines[0], true
	}
	return "", false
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

// indent returns the distance from the start of the line to the notes.
func (c footer) indent() vg.Length {
	if c.warning == "" {
		return 0
	}
	return c.warningStyle.Width(written(c.warningStyle, c.warning)) + 1.5*c.warningStyle.Font.Size
}

func (c footer) height(theme Theme) vg.Length {
	lines := len(c.above) + len(c.caveats)
	if c.warning != "" || c.notes != "" {
		lines++
	}
	return theme.Caption.Font.Size * footerLine * vg.Length(lines)
}

// footerLine is the height of a footer's line as a multiple of the font size.
const footerLine = 1.35

// draw draws the line at the bottom of an area.
func (c footer) draw(area draw.Canvas, theme Theme) {
	y := area.Min.Y + c.height(theme)
	style := theme.Caption
	style.Color = theme.Label.Color
	for _, line := range c.above {
		theme.text(area, style, area.Min.X, y, draw.XLeft, draw.YTop, line)
		y -= style.Font.Size * footerLine
	}
	for _, line := range c.caveats {
		theme.text(area, theme.Caption, area.Min.X, y, draw.XLeft, draw.YTop, line)
		y -= style.Font.Size * footerLine
	}
	if c.warning != "" {
		theme.text(area, c.warningStyle, area.Min.X, y, draw.XLeft, draw.YTop, c.warning)
	}
	if c.notes != "" {
		theme.text(area, theme.Caption, area.Min.X+c.indent(), y, draw.XLeft, draw.YTop, c.notes)
	}
}

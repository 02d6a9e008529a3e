package chart

import (
	"strings"
	"unicode"

	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/internal/view/slide"
)

// This file wraps and draws the texts that an author may have written. They are never cut off.

// lineBreaker fills the lines of a text.
type lineBreaker struct {
	style  draw.TextStyle
	width  vg.Length
	lines  []slide.Line
	open   slide.Line
	spaced bool // a space precedes the next word
}

// flowSpans breaks a text into lines that fit a width.
func flowSpans(style draw.TextStyle, text slide.Text, width vg.Length) []slide.Line {
	b := lineBreaker{style: style, width: width}
	for _, span := range text {
		for i, part := range strings.Split(span.Text, "\n") {
			if i > 0 {
				b.endLine()
			}
			b.addSpan(span.WithText(part))
		}
	}
	b.endLine()
	return b.lines
}

func (b *lineBreaker) endLine() {
	if len(b.open.Text) > 0 {
		b.lines = append(b.lines, b.open)
	}
	b.open = slide.Line{}
}

func (b *lineBreaker) addSpan(span slide.Span) {
	style := span.In(b.style)
	b.spaced = b.spaced || strings.TrimLeftFunc(span.Text, unicode.IsSpace) != span.Text
	for rest := written(style, span.Text); rest != ""; {
		word := firstWord(style, rest, b.width)
		if lineLength(style, word) > b.width {
			word = fitting(style, word, b.width)
			if slash := strings.LastIndexAny(word, "/-"); slash > 0 {
				word = word[:slash+1]
			}
		}
		b.addWord(span.WithText(word))
		rest, b.spaced = strings.CutPrefix(rest[len(word):], " ")
	}
	b.spaced = b.spaced || strings.TrimRightFunc(span.Text, unicode.IsSpace) != span.Text
}

func (b *lineBreaker) addWord(word slide.Span) {
	style := word.In(b.style)
	spaced := word
	overhang := style.Font.Size // for the punctuation after an emphasis
	if b.spaced {
		spaced.Text = " " + word.Text
		overhang = 0
	}
	if b.open.Width+lineLength(style, spaced.Text) > b.width+overhang {
		b.endLine()
	}
	if len(b.open.Text) > 0 {
		word = spaced
	}
	b.open.Text = b.open.Text.Append(word)
	b.open.Width += lineLength(style, word.Text)
}

// writeSpans draws a line whose baseline starts at a point.
func writeSpans(c draw.Canvas, paragraph draw.TextStyle, at vg.Point, line slide.Line) {
	for _, span := range line.Text {
		style := span.In(paragraph)
		size := style.Font.Size
		text, spaced := strings.CutPrefix(span.Text, " ") // an SVG would drop the space
		if spaced {
			at.X += lineLength(style, " ")
		}
		end := at.X + lineLength(style, text)
		c.SetColor(style.Color)
		c.FillString(font.DefaultCache.Lookup(style.Font, size), at, text)
		rule := draw.LineStyle{Color: style.Color, Width: size / 16}
		if span.Struck {
			c.StrokeLine2(rule, at.X, at.Y+0.3*size, end, at.Y+0.3*size)
		}
		if span.Link != "" {
			c.StrokeLine2(rule, at.X, at.Y-size/8, end, at.Y-size/8)
			zoomedOf(c).link(vg.Rectangle{Min: at, Max: vg.Point{X: end, Y: at.Y + size}}, span.Link)
		}
		at.X = end
	}
}

// paragraphs lays out an author's paragraphs between the margins, with some `leading` above each line.
func (t Theme) paragraphs(style draw.TextStyle, leading vg.Length, texts ...slide.Text) section {
	var lines []slide.Line
	for _, text := range texts {
		lines = append(lines, flowSpans(style, text, t.Width-2*t.Margin+widthRounding)...)
	}
	height := style.Font.Size + leading
	return section{vg.Point{Y: height * vg.Length(len(lines))}, func(c draw.Canvas) {
		for i, line := range lines {
			writeSpans(c, style, vg.Point{X: c.Min.X, Y: c.Max.Y - height*vg.Length(i+1)}, line)
		}
	}}
}

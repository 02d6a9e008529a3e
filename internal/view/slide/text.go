package slide

import (
	"slices"
	"strings"

	stdfont "golang.org/x/image/font"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Text is a paragraph with emphasis, code and links. A newline in it ends a line.
type Text []Span

// Span is a part of a text in one style.
type Span struct {
	Text   string `json:"text"`
	Bold   bool   `json:"bold,omitempty"`
	Italic bool   `json:"italic,omitempty"`
	Code   bool   `json:"code,omitempty"`
	Struck bool   `json:"struck,omitempty"`
	Link   string `json:"link,omitempty"` // an address
}

// Plain returns a text without styles.
func Plain(text string) Text {
	if text == "" {
		return nil
	}
	return Text{{Text: text}}
}

// String returns the text without its styles.
func (t Text) String() string {
	var b strings.Builder
	for _, span := range t {
		b.WriteString(span.Text)
	}
	return b.String()
}

// Append adds a span to a text, and merges it with the last one if they have the same style.
func (t Text) Append(span Span) Text {
	last := len(t) - 1
	if last < 0 || t[last].WithText("") != span.WithText("") {
		return append(t, span)
	}
	t[last].Text += span.Text
	return t
}

// WithText returns another text in the span's style.
func (s Span) WithText(text string) Span {
	s.Text = text
	return s
}

// In returns the style of the span in a paragraph of some style.
func (s Span) In(style draw.TextStyle) draw.TextStyle {
	if s.Bold {
		style.Font.Weight = stdfont.WeightBold
	}
	if s.Italic {
		style.Font.Style = stdfont.StyleItalic
	}
	if s.Code {
		style.Font.Variant = "Mono"
	}
	return style
}

// Line is a line of a wrapped text.
type Line struct {
	Text  Text
	Width vg.Length
}

// joinLines returns the text of some lines.
func joinLines(lines []Line) (text Text) {
	for _, line := range lines {
		for _, span := range slices.Concat(line.Text, Plain(" ")) {
			text = text.Append(span)
		}
	}
	return text
}

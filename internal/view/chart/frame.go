package chart

import (
	"github.com/benchctl/benchctl/internal/view/slide"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// frame is what a picture has around its drawing. It is the same in every theme, and only its line breaks differ.
type frame struct {
	Words
	marks  marks
	number string // such as "2 of 3"
}

// Words are the texts of a picture that an author may replace or omit. Each [slide.Text] begins a line.
type Words struct {
	Title    slide.Text   `json:"title,omitempty"`
	Subtitle []slide.Text `json:"subtitle,omitempty"`
	Warnings []slide.Text `json:"warnings,omitempty"` // in red, after the figure's own
	Footer   []slide.Text `json:"footer,omitempty"`
}

// marks are the sentences without which a drawing would mislead.
type marks struct {
	red   []string // above the drawing
	notes []string // below the drawing
}

// layOut returns what stands above and below the drawing, and the room between them. It omits no text.
func (f frame) layOut(t Theme) (head, foot section, room vg.Point) {
	var top vg.Length
	if f.Title != nil || f.number != "" {
		top = 28
	}
	texts := column(
		space(top),
		t.paragraphs(t.Title, 6, f.Title),
		space(10),
		t.paragraphs(t.Subtitle, 6, f.Subtitle...),
		t.paragraph(t.Warning, 8, f.marks.red...),
		t.paragraphs(t.Warning, 8, f.Warnings...),
		space(22),
	)
	head = section{texts.size, func(c draw.Canvas) {
		texts.draw(c)
		writeLines(c, t.Caption, c.Max.X, c.Max.Y-11, draw.XRight, f.number)
	}}
	note := t.Caption
	note.Color = t.Label.Color
	smallPrint := column(t.paragraph(note, 6, f.marks.notes...), t.paragraphs(t.Caption, 6, f.Footer...))
	if smallPrint.size.Y > 0 { // most drawings of a deck then end at the same height
		smallPrint.size.Y = max(smallPrint.size.Y, footerLines*(t.Caption.Font.Size+6))
	}
	foot = column(space(12), smallPrint, space(24))
	return head, foot, vg.Point{X: t.Width - 2*t.Margin, Y: t.Height - head.size.Y - foot.size.Y}
}

// paragraph lays out sentences between the margins, with some `leading` above each line.
func (t Theme) paragraph(style draw.TextStyle, leading vg.Length, sentences ...string) section {
	var lines []slide.Text
	for _, line := range t.flow(style, sentences) {
		lines = append(lines, slide.Plain(line))
	}
	return t.paragraphs(style, leading, lines...)
}

// widthRounding allows for the rounding of a width that was measured from the same text.
const widthRounding = 2

// flow wraps sentences one by one, because [wrapped] cuts a text that is too long.
func (t Theme) flow(style draw.TextStyle, sentences []string) (lines []string) {
	for _, text := range sentences {
		last := len(lines) - 1
		if last >= 0 {
			text = lines[last] + " " + text
			lines = lines[:last]
		}
		lines = append(lines, t.wrap(style, text, t.Width-2*t.Margin+widthRounding)...)
	}
	return lines
}

// wrap allows a narrow page more lines, so that it cuts no text that a slide holds.
func (t Theme) wrap(style draw.TextStyle, text string, width vg.Length) []string {
	if t.narrow {
		return wrapped(style, text, width, 3*maxTextLines)
	}
	return wrapped(style, text, width, maxTextLines)
}

package slide

import (
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Frame is the layout of the texts above and below the body of a slide.
type Frame struct {
	Top, Bottom vg.Length // the heights that they take

	head, foot []textLine
}

// textLine is a line of a frame. Its baseline is measured from the top of the head or of the footer.
type textLine struct {
	style          draw.TextStyle
	left, baseline vg.Length
	text           string
}

// Frame lays out the title, the conditions, the warning and the footer on a page of some width.
func (s Slide) Frame(pen Pen, width vg.Length) (f Frame) {
	room := width - 2*pen.Margin
	add := func(style draw.TextStyle, leading vg.Length, lines []string) {
		for _, line := range lines {
			f.Top += style.Font.Size + leading
			f.head = append(f.head, textLine{style, pen.Margin, f.Top, line})
		}
	}
	if s.Title != "" || s.Number != "" {
		f.Top = 28
	}
	add(pen.Title, 6, pen.Wrap(pen.Title, s.Title, room+tolerance))
	f.Top += 10
	footer, overflow := s.footer(pen, room+tolerance)
	add(pen.Subtitle, 6, pen.Wrap(pen.Subtitle, s.Subtitle, room+tolerance))
	add(pen.Footer, 6, overflow)
	add(pen.Warning, 8, s.warning(pen, room+tolerance))
	f.Top += 22
	if s.Number != "" {
		f.head = append(f.head, textLine{pen.Footer, width - pen.Margin - pen.Footer.Width(s.Number), 26, s.Number})
	}
	f.Bottom = 12
	for _, line := range footer {
		f.Bottom += pen.Footer.Font.Size + 6
		f.foot = append(f.foot, textLine{pen.Footer, pen.Margin, f.Bottom, line})
	}
	f.Bottom += 24
	if len(footer) == 1 { // the bodies of a deck's slides end at the same height
		f.Bottom += smallLine
	}
	return f
}

// Draw draws the head, the body and the footer, in the order in which they are read.
func (f Frame) Draw(c draw.Canvas, body func()) {
	write := func(top vg.Length, lines []textLine) {
		for _, l := range lines {
			c.SetColor(l.style.Color)
			c.FillString(font.DefaultCache.Lookup(l.style.Font, l.style.Font.Size), vg.Point{X: c.Min.X + l.left, Y: top - l.baseline}, l.text)
		}
	}
	write(c.Max.Y, f.head)
	body()
	write(c.Min.Y+f.Bottom, f.foot)
}

// linesAllowed returns the number of lines in which a narrow page holds as much text as a slide.
func linesAllowed(room vg.Length) int {
	return max(mostLines, int(math.Ceil(mostLines*(Width-2*Margin)/room.Points())))
}

// warning returns the lines of the first wording that fits, or else of the last.
func (s Slide) warning(pen Pen, room vg.Length) (lines []string) {
	for _, text := range s.Warning {
		lines = pen.Wrap(pen.Warning, text, room)
		if len(lines) <= linesAllowed(room) {
			break
		}
	}
	return lines
}

// footer returns the lines of the footer, and those of the test bed for which it has no room.
func (s Slide) footer(pen Pen, room vg.Length) (footer, overflow []string) {
	const essential = 2 // sentences of the method, which displace the test bed
	most := linesAllowed(room)
	lines := func(parts ...[]string) []string {
		return pen.Wrap(pen.Footer, strings.Join(slices.Concat(parts...), " "), room)
	}
	var method, testbed []string
	addMethod := func(sentences []string) {
		for _, sentence := range sentences {
			if len(lines(method, []string{sentence}, testbed)) <= most {
				method = append(method, sentence)
			}
		}
	}
	first := min(essential, len(s.Method))
	addMethod(s.Method[:first])
	testbed = s.Testbed
	for len(lines(method, testbed)) > most {
		testbed = testbed[:len(testbed)-1]
	}
	addMethod(s.Method[first:])
	overflow = lines(s.Testbed[len(testbed):])
	footer = slices.Concat(lines(method), lines(testbed))
	if len(footer) > most {
		footer = lines(method, testbed)
	}
	return footer, overflow
}

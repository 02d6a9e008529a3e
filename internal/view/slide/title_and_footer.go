package slide

import (
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/internal/text/format"
)

const (
	mostLines = 2 // of the footer, unless its notes and conditions need more
	smallLine = 22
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
	footer := s.footer(pen, room+tolerance)
	add(pen.Subtitle, 6, pen.Wrap(pen.Subtitle, strings.Join(s.Texts(Subject), " "), room+tolerance))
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

// Texts returns the facts that have a role, each once.
func (s Slide) Texts(role Role) (texts []string) {
	for _, f := range s.Facts {
		if f.Role == role && f.Text != "" && !slices.Contains(texts, f.Text) {
			texts = append(texts, f.Text)
		}
	}
	return texts
}

// Notes returns the notes that repeat no warning.
func (s Slide) Notes() []string {
	warnings := s.Texts(Warning)
	return slices.DeleteFunc(s.Texts(Note), func(text string) bool { return slices.Contains(warnings, text) })
}

// FitsFooter reports whether some sentences fit a footer that does not grow.
func FitsFooter(pen Pen, sentences []string) bool {
	return len(flow(pen, sentences, Width-2*pen.Margin+tolerance)) <= mostLines
}

// Overflow returns the sentences that would make the subtitle longer than a footer. The first always stays.
func (s Slide) Overflow(pen Pen) []string {
	marked := strings.ReplaceAll(strings.Join(s.Texts(Subject), " "), ". ", ".\n")
	sentences := strings.Split(marked, "\n")
	kept := len(sentences)
	for kept > 1 && len(pen.Wrap(pen.Subtitle, strings.Join(sentences[:kept], " "), Width-2*Margin+tolerance)) > mostLines {
		kept--
	}
	return sentences[kept:]
}

// warning returns the red lines. If there are so many warnings that they would displace the body, it counts the last ones.
func (s Slide) warning(pen Pen, room vg.Length) []string {
	all := s.Texts(Warning)
	lines := func(texts []string) []string { return pen.Wrap(pen.Warning, strings.Join(texts, " "), room) }
	shown := min(len(all), 1)
	for shown < len(all) && len(lines(all[:shown+1])) <= 2*linesAllowed(room) {
		shown++
	}
	if shown < len(all) {
		return lines(append(all[:shown], "The file's description has "+format.Count(len(all)-shown, "more warning")+"."))
	}
	return lines(all)
}

// footer returns the lines of the footer. It grows for the notes and the conditions, but not for a detail.
func (s Slide) footer(pen Pen, room vg.Length) []string {
	lines := func(parts ...[]string) []string { return flow(pen, slices.Concat(parts...), room) }
	notes := s.Notes()
	conditions := s.Texts(Condition)
	most := max(linesAllowed(room), len(lines(notes, conditions)))
	for _, text := range s.Texts(Detail) {
		if s.KeepDetails || len(lines(notes, []string{text}, conditions)) <= most {
			notes = append(notes, text)
		}
	}
	apart := slices.Concat(lines(notes), lines(conditions))
	together := lines(notes, conditions)
	if len(apart) > max(most, len(together)) {
		return together
	}
	return apart
}

// flow wraps sentences in small print one by one, because a pen cuts a text that is too long.
func flow(pen Pen, sentences []string, room vg.Length) (lines []string) {
	for _, text := range sentences {
		last := len(lines) - 1
		if last >= 0 {
			text = lines[last] + " " + text
			lines = lines[:last]
		}
		lines = append(lines, pen.Wrap(pen.Footer, text, room)...)
	}
	return lines
}

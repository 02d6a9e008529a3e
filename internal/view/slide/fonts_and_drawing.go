package slide

import (
	"image/color"
	"slices"

	stdfont "golang.org/x/image/font"
	"gonum.org/v1/plot"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Pen has what the file format and the theme decide.
type Pen struct {
	Handler text.Handler
	// Wrap breaks a text into lines that the file format can draw.
	Wrap func(style draw.TextStyle, text string, width vg.Length) []string
	// Flow is like Wrap for a text with styles, and WriteLine draws one of its lines from the start of the baseline.
	Flow      func(style draw.TextStyle, text Text, width vg.Length) []Line
	WriteLine func(c draw.Canvas, style draw.TextStyle, at vg.Point, line Line)
}

// The sizes of type, in the coordinates of a slide.
const (
	TitleSize   = 32
	HeadingSize = 22
	TextSize    = 20
	TickSize    = 18
	SmallSize   = 16
)

// face is a style of text.
type face struct {
	size float64
	bold bool
	ink  Ink
}

var (
	title   = face{TitleSize, true, black}
	heading = face{HeadingSize, true, black}
	strong  = face{TextSize, true, black}
	plain   = face{TextSize, false, black}
	soft    = face{TextSize, false, grey}
	tick    = face{TickSize, false, grey}
)

func (f face) in(colour Ink) face {
	f.ink = colour
	return f
}

func (f face) font() font.Font {
	chosen := font.Font{Typeface: "Liberation", Variant: "Sans", Size: vg.Length(f.size)}
	if f.bold {
		chosen.Weight = stdfont.WeightBold
	}
	return chosen
}

// sheet draws in the coordinates of a slide. Without a canvas, it only measures.
type sheet struct {
	Pen
	canvas   *draw.Canvas
	stores   []string
	hues     map[string]Ink
	measured map[styledText]measuredText
}

func newSheet(pen Pen, stores []string, c *draw.Canvas) *sheet {
	return &sheet{Pen: pen, canvas: c, stores: stores, hues: Hues(stores), measured: map[styledText]measuredText{}}
}

func (s *sheet) at(x, y float64) vg.Point {
	return vg.Point{X: s.canvas.Min.X + vg.Length(x), Y: s.canvas.Max.Y - vg.Length(y)}
}

func (s *sheet) style(f face) draw.TextStyle {
	return draw.TextStyle{Color: f.ink, Font: f.font(), Handler: s.Handler}
}

// tolerance allows for the rounding of a width that was measured from the same text.
const tolerance = 2

func (s *sheet) wrap(f face, text string, room float64) []string {
	whole := s.measure(f, text)
	if whole.width <= room {
		return slices.Clone(whole.lines)
	}
	return s.Wrap(s.style(f), text, vg.Length(room+tolerance))
}

func (s *sheet) flow(f face, text Text, room float64) []Line {
	return s.Flow(s.style(f), text, vg.Length(room+tolerance))
}

const unlimited = 1e6

func (s *sheet) widthOf(f face, texts ...string) (widest float64) {
	for _, text := range texts {
		widest = max(widest, s.measure(f, text).width)
	}
	return widest
}

type styledText struct {
	face face
	text string
}

// measuredText is a text as the file format draws it, without wrapping.
type measuredText struct {
	lines []string
	width float64
}

// measure keeps its results, because a page tries several layouts of the same texts.
func (s *sheet) measure(f face, text string) measuredText {
	m, known := s.measured[styledText{f, text}]
	if !known {
		m.lines = s.Wrap(s.style(f), text, unlimited)
		for _, line := range m.lines {
			m.width = max(m.width, s.style(f).Width(line).Points())
		}
		s.measured[styledText{f, text}] = m
	}
	return m
}

func titleWidth(text string) float64 {
	return draw.TextStyle{Font: title.font(), Handler: plot.DefaultTextHandler}.Width(text).Points()
}

// write draws one line of text, whose baseline starts at a point.
func (s *sheet) write(f face, x, y float64, text string) {
	if s.canvas == nil {
		return
	}
	style := s.style(f)
	for _, line := range s.Wrap(style, text, unlimited) {
		s.canvas.SetColor(style.Color)
		s.canvas.FillString(font.DefaultCache.Lookup(style.Font, style.Font.Size), s.at(x, y), line)
	}
}

func (s *sheet) writeBefore(f face, x, y float64, text string) {
	s.write(f, x-s.widthOf(f, text), y, text)
}

// writeAround draws some lines, whose middle is at y.
func (s *sheet) writeAround(f face, x, y float64, lines ...string) {
	for i, line := range lines {
		s.write(f, x, y+0.35*f.size+lineHeight*(float64(i)-float64(len(lines)-1)/2), line)
	}
}

// writeLine draws a line whose middle is at y.
func (s *sheet) writeLine(f face, x, y float64, line Line) {
	s.WriteLine(*s.canvas, s.style(f), s.at(x, y+0.35*f.size), line)
}

func (s *sheet) fill(b box, with color.Color) {
	s.canvas.FillPolygon(with, []vg.Point{s.at(b.left, b.top), s.at(b.right, b.top), s.at(b.right, b.bottom), s.at(b.left, b.bottom)})
}

func (s *sheet) stroke(with Ink, thickness float64, dashes []float64, points ...vg.Point) {
	style := draw.LineStyle{Color: with, Width: vg.Length(thickness)}
	for _, dash := range dashes {
		style.Dashes = append(style.Dashes, vg.Length(dash))
	}
	s.canvas.StrokeLines(style, points)
}

// rule draws a thin line across a box.
func (s *sheet) rule(across box, y float64) {
	s.stroke(faint, 1.5, nil, s.at(across.left, y), s.at(across.right, y))
}

var dashed = []float64{7, 5}

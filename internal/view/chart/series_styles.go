package chart

import (
	"image/color"
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/internal/view/slide"
)

// look is the visual style of a series.
type look struct {
	ink     slide.Ink
	color   slide.Ink // of lines and labels
	pattern pattern
	marker  draw.GlyphDrawer
	open    bool // the marker is hollow
	entry   int  // index in Figure.Series
	name    string
}

// pattern is a line's dash pattern.
type pattern int

const solid pattern = 0

const patterns = 6

func (p pattern) dashes() []vg.Length {
	return [patterns][]vg.Length{nil, {9, 5}, {3, 4}, {12, 4, 3, 4}, {18, 6}, {3, 3, 3, 10}}[p]
}

var markers = []draw.GlyphDrawer{
	draw.CircleGlyph{}, diamond{}, draw.BoxGlyph{}, draw.PyramidGlyph{}, funnel{}, plus{},
}

// point draws the series marker.
func (l look) point(c draw.Canvas, backdrop color.Color, at vg.Point, radius vg.Length) {
	c.DrawGlyphNoClip(draw.GlyphStyle{Color: l.color, Radius: radius, Shape: l.marker}, at)
	if l.open {
		c.DrawGlyphNoClip(draw.GlyphStyle{Color: backdrop, Radius: radius * 0.62, Shape: l.marker}, at)
	}
}

// faintestLine is the highest [Series.Shade] at which a line and its label are easy to read.
const faintestLine = 0.35

// looks returns the styles of the figure's series.
func (f Figure) looks() []look { return looksOf(f.Series, f.Stores...) }

// looksOf assigns styles to series, which may share a document with further stores. The colour identifies the
// store. The marker and the pattern identify the setup, in the same way for all stores if there are enough.
func looksOf(series []Series, stores ...string) []look {
	stores = slices.Clone(stores)
	for _, s := range series {
		stores = append(stores, s.Store)
	}
	hues := slide.Hues(stores)
	setups := setupsOf(series)
	taken := map[slide.Ink][]int{}
	looks := make([]look, len(series))
	for i, s := range series {
		ink := hues[s.Store]
		if s.Hue != 0 {
			ink = slide.Hue(s.Hue)
		}
		style := setups[i] % patterns
		for slices.Contains(taken[ink], style) {
			style++
		}
		taken[ink] = append(taken[ink], style)
		round := style / patterns
		looks[i] = look{
			ink:     ink.Shaded(s.Shade),
			color:   ink.Shaded(min(s.Shade, faintestLine)),
			pattern: pattern(style % patterns),
			marker:  markers[(style+round)%len(markers)],
			open:    round%2 == 1,
			entry:   i,
			name:    s.Name(),
		}
	}
	return looks
}

// setupsOf numbers series by the words that differ within a colour.
func setupsOf(series []Series) (numbers []int) {
	var varying []int
	for _, s := range series {
		first := series[slices.IndexFunc(series, func(o Series) bool { return o.Store == s.Store && o.Hue == s.Hue })]
		for i, word := range s.Words {
			if word != textAt(first.Words, i) && !slices.Contains(varying, i) {
				varying = append(varying, i)
			}
		}
	}
	setups := numbering{}
	for _, s := range series {
		setup := ""
		for _, i := range varying {
			setup += textAt(s.Words, i) + ","
		}
		numbers = append(numbers, setups.number(setup))
	}
	if len(setups) == len(series) { // no setup needs the same style in two colours
		clear(numbers)
	}
	return numbers
}

// diamond is a filled square rotated by 45 degrees.
type diamond struct{}

func (diamond) DrawGlyph(c *draw.Canvas, style draw.GlyphStyle, at vg.Point) {
	r := style.Radius * 1.25
	c.FillPolygon(style.Color, []vg.Point{{X: at.X, Y: at.Y + r}, {X: at.X + r, Y: at.Y}, {X: at.X, Y: at.Y - r}, {X: at.X - r, Y: at.Y}})
}

// funnel is a filled downward triangle, the same size as draw.PyramidGlyph.
type funnel struct{}

func (funnel) DrawGlyph(c *draw.Canvas, style draw.GlyphStyle, at vg.Point) {
	r := style.Radius * 1.25
	side, top := r*vg.Length(math.Cos(math.Pi/6)), r/2
	c.FillPolygon(style.Color, []vg.Point{{X: at.X, Y: at.Y - r}, {X: at.X + side, Y: at.Y + top}, {X: at.X - side, Y: at.Y + top}})
}

// plus is a filled cross of thick bars.
type plus struct{}

func (plus) DrawGlyph(c *draw.Canvas, style draw.GlyphStyle, at vg.Point) {
	long, half := style.Radius*1.2, style.Radius*0.5
	var outline []vg.Point
	for _, corner := range [][2]vg.Length{
		{-half, long}, {half, long}, {half, half}, {long, half}, {long, -half}, {half, -half},
		{half, -long}, {-half, -long}, {-half, -half}, {-long, -half}, {-long, half}, {-half, half},
	} {
		outline = append(outline, vg.Point{X: at.X + corner[0], Y: at.Y + corner[1]})
	}
	c.FillPolygon(style.Color, outline)
}

func fill(c draw.Canvas, r vg.Rectangle, with color.Color) {
	c.FillPolygon(with, []vg.Point{r.Min, {X: r.Max.X, Y: r.Min.Y}, r.Max, {X: r.Min.X, Y: r.Max.Y}})
}

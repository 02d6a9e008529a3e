package chart

import (
	"image/color"
	"math"
	"slices"
	"strconv"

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

// pattern numbers the dash patterns, which all differ. The first is a solid line.
type pattern int

var plainDashes = [][]vg.Length{nil, {9, 5}, {3, 4}, {12, 4, 3, 4}, {18, 6}, {3, 3, 3, 10}}

// dashes follows the plain patterns with a dash of three lengths, and ever more dots.
func (p pattern) dashes() []vg.Length {
	n := int(p) - len(plainDashes)
	if n < 0 {
		return plainDashes[p]
	}
	return append([]vg.Length{vg.Length(6 + 6*(n%3)), 4}, slices.Repeat([]vg.Length{3, 4}, 2+n/3)...)
}

var markers = []draw.GlyphDrawer{
	draw.CircleGlyph{}, diamond{}, draw.BoxGlyph{}, draw.PyramidGlyph{}, funnel{}, plus{},
}

func (l look) point(c draw.Canvas, backdrop color.Color, at vg.Point, radius vg.Length) {
	c.DrawGlyphNoClip(draw.GlyphStyle{Color: l.color, Radius: radius, Shape: l.marker}, at)
	if l.open {
		c.DrawGlyphNoClip(draw.GlyphStyle{Color: backdrop, Radius: radius * 0.62, Shape: l.marker}, at)
	}
}

// faintestLine is the highest [Series.Shade] at which a line and its label are easy to read.
const faintestLine = 0.35

// looks returns the styles of the figure's series. The colour identifies the store. Series that share a key also differ
// in their dashes and markers, for readers who cannot tell the colours apart.
func (f Figure) looks() []look {
	hues := slide.Hues(f.allStores())
	unused := map[string]int{} // by key, the first style that no series has
	looks := make([]look, len(f.Series))
	for i, keys := range f.keysOfSeries() {
		style := 0
		for _, key := range keys {
			style = max(style, unused[key])
		}
		for _, key := range keys {
			unused[key] = style + 1
		}
		s := f.Series[i]
		ink := hues[s.Store]
		if s.Hue != 0 {
			ink = slide.Hue(s.Hue)
		}
		looks[i] = look{
			ink:     ink.Shaded(s.Shade),
			color:   ink.Shaded(min(s.Shade, faintestLine)),
			pattern: pattern(style),
			marker:  markers[style%len(markers)],
			open:    style/len(markers)%2 == 1,
			entry:   i,
			name:    s.Name(),
		}
	}
	return looks
}

// keysOfSeries returns the keys that name each series. All panels may share one, except that each row of a
// trellis has its own, and so has each strip, and each panel of a run's operations or nodes.
func (f Figure) keysOfSeries() [][]string {
	keys := make([][]string, len(f.Series))
	keyPerPanel := f.Columns == 1 || f.ownHues()
	for n, p := range f.Panels {
		key := p.Row
		if keyPerPanel {
			key = strconv.Itoa(n)
		}
		for i := range f.seriesOf(p) {
			if p.linesOf(i) > 0 {
				keys[p.entry(i)] = append(keys[p.entry(i)], key)
			}
		}
	}
	return keys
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

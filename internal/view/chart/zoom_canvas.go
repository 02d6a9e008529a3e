package chart

import (
	"image/color"
	"slices"
	"strings"

	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/internal/view/slide"
)

// zoomed is a canvas in the coordinates of a slide. It remembers where its texts are, so that labels can avoid them.
type zoomed struct {
	vg.Canvas
	by    vg.Length
	dark  bool
	texts []vg.Rectangle
}

// zoomedOf returns the page of which a canvas is a part.
func zoomedOf(c vg.Canvas) *zoomed {
	switch c := c.(type) {
	case draw.Canvas:
		return zoomedOf(c.Canvas)
	case *zoomed:
		return c
	}
	return &zoomed{Canvas: c, by: 1}
}

func (z *zoomed) SetColor(with color.Color) {
	if z.dark {
		with = onDark(with)
	}
	z.Canvas.SetColor(with)
}

// onDark returns the colour that an ink has on a dark background.
func onDark(c color.Color) color.Color {
	ink, ok := c.(slide.Ink)
	if !ok {
		return c
	}
	return ink.On(true)
}

func (z *zoomed) SetLineWidth(width vg.Length) { z.Canvas.SetLineWidth(width * z.by) }

func (z *zoomed) SetLineDash(dashes []vg.Length, offset vg.Length) {
	dashes = slices.Clone(dashes)
	for i := range dashes {
		dashes[i] *= z.by
	}
	z.Canvas.SetLineDash(dashes, offset*z.by)
}

func (z *zoomed) Stroke(path vg.Path) { z.Canvas.Stroke(z.scaled(path)) }

func (z *zoomed) Fill(path vg.Path) { z.Canvas.Fill(z.scaled(path)) }

// scaled handles lines and arcs, which are all that marks draw.
func (z *zoomed) scaled(path vg.Path) vg.Path {
	path = slices.Clone(path)
	for i := range path {
		path[i].Pos = path[i].Pos.Scale(z.by)
		path[i].Radius *= z.by
	}
	return path
}

func (z *zoomed) scaledRectangle(r vg.Rectangle) vg.Rectangle {
	return vg.Rectangle{Min: r.Min.Scale(z.by), Max: r.Max.Scale(z.by)}
}

// link makes an area of a PDF lead to a web page.
func (z *zoomed) link(area vg.Rectangle, address string) {
	pdf, isPDF := z.Canvas.(*pdfCanvas)
	if !isPDF || !strings.HasPrefix(address, "https://") && !strings.HasPrefix(address, "http://") {
		return
	}
	area = z.scaledRectangle(area)
	x, y := pdf.at(vg.Point{X: area.Min.X, Y: area.Max.Y})
	pdf.doc.LinkString(x, y, area.Size().X.Points(), area.Size().Y.Points(), address)
}

func (z *zoomed) FillString(face font.Face, at vg.Point, text string) {
	const ascent, descent = 0.75, 0.22
	if text == "" {
		return
	}
	z.texts = append(z.texts, vg.Rectangle{
		Min: vg.Point{X: at.X, Y: at.Y - descent*face.Font.Size},
		Max: vg.Point{X: at.X + textWidth(face.Font, text), Y: at.Y + ascent*face.Font.Size},
	})
	face.Font.Size *= z.by
	z.Canvas.FillString(face, at.Scale(z.by), text)
}

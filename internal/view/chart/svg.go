package chart

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"image/color"
	"io"
	"math"
	"regexp"
	"strconv"
	"strings"

	stdfont "golang.org/x/image/font"
	"golang.org/x/image/font/sfnt"
	"golang.org/x/image/math/fixed"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/vgsvg"

	"github.com/benchctl/benchctl/internal/text/format"
)

// svgCanvas draws paths with vgsvg. It collects text, and writes it as glyph outlines at
// the end. Each glyph is defined once, in font units, and then referenced. An invisible
// copy of the text lies on top, so that the text can be searched and copied.
type svgCanvas struct {
	*vgsvg.Canvas
	theme  Theme
	color  color.Color
	texts  []placed
	glyphs map[glyph]string // outline paths; empty for a blank glyph
	order  []glyph          // in order of first use

	parts   []part // the finished parts of an interactive chart
	current part
	values  []shown
}

// placed is a text and its position.
type placed struct {
	face   font.Face
	at     vg.Point
	text   string
	color  color.Color
	series int // negative if it belongs to no series
}

type glyph struct {
	bold  bool
	index sfnt.GlyphIndex
}

func newSVG(theme Theme) *svgCanvas {
	return &svgCanvas{Canvas: vgsvg.New(theme.Width, theme.Height), theme: theme, glyphs: map[glyph]string{}, current: noSeries}
}

// SetColor sets the colour for subsequent drawing.
func (c *svgCanvas) SetColor(color color.Color) {
	c.color = color
	c.Canvas.SetColor(color)
}

// FillString records text to be written later.
func (c *svgCanvas) FillString(face font.Face, at vg.Point, text string) {
	c.texts = append(c.texts, placed{face, vg.Point{X: at.X, Y: c.theme.Height - at.Y}, text, c.color, c.current.series})
}

// write writes the SVG document.
func (c *svgCanvas) write(w io.Writer, f Figure) error {
	if c.theme.Live {
		return c.writeLive(w, f)
	}
	var drawn, texts bytes.Buffer
	if _, err := c.WriteTo(&drawn); err != nil {
		return err
	}
	for _, t := range c.texts {
		c.outline(&texts, t)
	}
	c.typed(&texts)
	attributes, body := taken(drawn.Bytes())
	provenance, err := f.Provenance.xml()
	if err != nil {
		return err
	}
	var b bytes.Buffer
	fmt.Fprintf(&b, "<?xml version=\"1.0\"?>\n<svg role=\"img\"%s>\n<title>%s</title>\n<desc>%s</desc>\n<metadata>%s</metadata>\n",
		attributes, inXML(f.Title), inXML(f.description()), provenance)
	c.define(&b)
	b.Write(body)
	b.Write(texts.Bytes())
	b.WriteString("</svg>\n")
	_, err = w.Write(b.Bytes())
	return err
}

// define writes the definitions of the glyphs in use.
func (c *svgCanvas) define(b *bytes.Buffer) {
	if len(c.order) == 0 {
		return
	}
	b.WriteString("<defs>\n")
	for _, g := range c.order {
		fmt.Fprintf(b, "<path id=\"%s\" d=\"%s\"/>\n", g.id(), c.glyphs[g])
	}
	b.WriteString("</defs>")
}

// taken splits vgsvg's output into the root element's attributes and its shortened body.
func taken(drawn []byte) (attributes, body []byte) {
	_, picture, _ := bytes.Cut(drawn, []byte("<svg"))
	attributes, body, _ = bytes.Cut(picture, []byte(">"))
	body, _, _ = bytes.Cut(body, []byte("</svg>"))
	return attributes, pathData.ReplaceAllFunc(body, briefer)
}

var pathData = regexp.MustCompile(`[ML][-0-9.e]+,[-0-9.e]+(L[-0-9.e]+,[-0-9.e]+)+`)

// briefer shortens path data by using H and V commands for horizontal and vertical segments,
// which are the most common.
func briefer(line []byte) []byte {
	short := make([]byte, 0, len(line))
	var x, y []byte
	for i, point := range bytes.Split(line[1:], []byte("L")) {
		atX, atY, _ := bytes.Cut(point, []byte(","))
		switch {
		case i == 0:
			short = append(append(short, line[0]), point...)
		case bytes.Equal(atY, y):
			short = append(append(short, 'H'), atX...)
		case bytes.Equal(atX, x):
			short = append(append(short, 'V'), atY...)
		default:
			short = append(append(short, 'L'), point...)
		}
		x, y = atX, atY
	}
	return short
}

func (g glyph) id() string { return "bc-" + format.If(g.bold, "b") + strconv.Itoa(int(g.index)) }

// outline writes a text as glyph outlines, with the same metrics that the font package uses.
func (c *svgCanvas) outline(b *bytes.Buffer, t placed) {
	if needsShaping(t.face, t.text) {
		return // typed makes it visible
	}
	var buffer sfnt.Buffer
	units := fixed.Int26_6(t.face.Face.UnitsPerEm())
	fmt.Fprintf(b, `<g fill="%s" transform="translate(%s %s) scale(%s)">`,
		hex(t.color), places(t.at.X.Points(), 2), places(t.at.Y.Points(), 2), places(t.face.Font.Size.Points()/float64(units), 6))
	x, before := fixed.Int26_6(0), sfnt.GlyphIndex(0)
	for i, r := range t.text {
		index, err := t.face.Face.GlyphIndex(&buffer, r)
		if err != nil {
			continue
		}
		if kern, err := t.face.Face.Kern(&buffer, before, index, units, stdfont.HintingNone); i > 0 && err == nil {
			x += kern
		}
		g := glyph{t.face.Font.Weight == stdfont.WeightBold, index}
		if c.path(g, t.face, units) != "" {
			fmt.Fprintf(b, `<use xlink:href="#%s"`, g.id())
			if x != 0 {
				fmt.Fprintf(b, ` x="%d"`, x)
			}
			b.WriteString("/>")
		}
		if advance, err := t.face.Face.GlyphAdvance(&buffer, index, units, stdfont.HintingNone); err == nil {
			x += advance
		}
		before = index
	}
	b.WriteString("</g>\n")
}

// path returns the outline of a glyph in font units.
func (c *svgCanvas) path(g glyph, face font.Face, units fixed.Int26_6) string {
	if path, known := c.glyphs[g]; known {
		return path
	}
	var buffer sfnt.Buffer
	segments, err := face.Face.LoadGlyph(&buffer, g.index, units, nil)
	var b strings.Builder
	for i, s := range segments {
		letter, points := "M", 1
		switch s.Op {
		case sfnt.SegmentOpMoveTo:
			if i > 0 {
				b.WriteByte('Z')
			}
		case sfnt.SegmentOpLineTo:
			letter = "L"
		case sfnt.SegmentOpQuadTo:
			letter, points = "Q", 2
		case sfnt.SegmentOpCubeTo:
			letter, points = "C", 3
		}
		b.WriteString(letter)
		for j, p := range s.Args[:points] {
			if j > 0 {
				b.WriteByte(' ')
			}
			fmt.Fprintf(&b, "%d %d", p.X, p.Y)
		}
	}
	if b.Len() > 0 && err == nil {
		b.WriteByte('Z')
		c.order = append(c.order, g)
	}
	c.glyphs[g] = b.String()
	return c.glyphs[g]
}

// typed writes all texts as text elements, stretched to their measured width. They are invisible
// unless the chart is live, or the viewer has to shape them with its own fonts.
func (c *svgCanvas) typed(b *bytes.Buffer) {
	b.WriteString(`<g font-family="'Liberation Sans',Arial,Helvetica,sans-serif"` + format.If(!c.theme.Live, ` fill="none"`) + ">\n")
	for _, t := range c.texts {
		b.WriteString("<text")
		t.of(b)
		fmt.Fprintf(b, ` x="%s" y="%s" font-size="%s" textLength="%s" lengthAdjust="spacingAndGlyphs"`, places(t.at.X.Points(), 2), places(t.at.Y.Points(), 2),
			places(t.face.Font.Size.Points(), 2), places(textWidth(t.face, t.text).Points(), 2))
		if c.theme.Live || needsShaping(t.face, t.text) {
			if t.face.Font.Weight == stdfont.WeightBold {
				b.WriteString(` font-weight="bold"`)
			}
			fmt.Fprintf(b, ` fill="%s"`, hex(t.color))
		}
		parts := phrases(t.text)
		for i, part := range parts {
			parts[i] = inXML(part)
		}
		fmt.Fprintf(b, ">%s</text>\n", strings.Join(parts, leftToRightMark))
	}
	b.WriteString("</g>\n")
}

const leftToRightMark = "&#x200e;"

// places formats a number with at most n decimal places.
func places(x float64, n int) string {
	scale := math.Pow(10, float64(n))
	return strconv.FormatFloat(math.Round(x*scale)/scale, 'f', -1, 64)
}

func hex(c color.Color) string {
	r, g, b, _ := c.RGBA()
	return fmt.Sprintf("#%02x%02x%02x", r>>8, g>>8, b>>8)
}

// inXML escapes text for XML.
func inXML(text string) string {
	var b strings.Builder
	_ = xml.EscapeText(&b, []byte(format.Plain(text))) // a strings.Builder never fails
	return b.String()
}

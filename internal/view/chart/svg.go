package chart

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"image/color"
	"io"
	"math"
	"strconv"
	"strings"

	stdfont "golang.org/x/image/font"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/vg"

	"github.com/benchctl/benchctl/internal/text/format"
)

// svgCanvas writes paths as they are drawn, and the texts at the end. It uses only elements that the sanitisers
// of wikis keep, which excludes <use>.
type svgCanvas struct {
	vg.Canvas  // nil, because a figure is drawn without transforms
	theme      Theme
	body       bytes.Buffer
	color      color.Color
	width      vg.Length
	dashes     []vg.Length
	texts      []placed
	current    part
	values     []shown   // of an interactive chart
	darkColors []colorAt // of an interactive chart
}

// placed is a text and its position.
type placed struct {
	face   font.Face
	at     vg.Point
	text   string
	color  color.Color
	series int // negative if it belongs to no series
}

// newSVG paints a page.
func newSVG(page stack, theme Theme) *svgCanvas {
	theme.Height = page.height
	theme.zoom = page.theme.zoom
	c := &svgCanvas{theme: theme, current: noSeries}
	vg.Initialize(c)
	page.paint(c)
	c.cut(noSeries)
	return c
}

// SetColor sets the colour for subsequent drawing.
func (c *svgCanvas) SetColor(with color.Color) { c.color = with }

// SetLineWidth sets the width of lines.
func (c *svgCanvas) SetLineWidth(width vg.Length) { c.width = width }

// SetLineDash sets the dash pattern of lines. No mark gives it an offset.
func (c *svgCanvas) SetLineDash(dashes []vg.Length, _ vg.Length) { c.dashes = dashes }

// Fill fills a path.
func (c *svgCanvas) Fill(path vg.Path) {
	c.beginPath(path)
	c.body.WriteString("fill" + c.colon())
	c.writeColor("#%06X", c.color)
	c.body.WriteString("\" />\n")
}

// Stroke draws a line along a path.
func (c *svgCanvas) Stroke(path vg.Path) {
	if c.width <= 0 {
		return
	}
	colon := c.colon()
	semicolon := ";"
	if c.theme.live {
		semicolon = `" `
	}
	c.beginPath(path)
	c.body.WriteString("fill" + colon + "none" + semicolon + "stroke" + colon)
	c.writeColor("#%06X", c.color)
	width := string(appendLengths(nil, c.width))
	if width != "1" {
		c.body.WriteString(semicolon + "stroke-width" + colon + width)
	}
	if len(c.dashes) > 0 {
		c.body.WriteString(semicolon + "stroke-dasharray" + colon + string(appendLengths(nil, c.dashes...)))
	}
	c.body.WriteString("\" />\n")
}

// colon separates a property from its value. An interactive chart has attributes in place of a style,
// because a page's Content Security Policy may forbid styles.
func (c *svgCanvas) colon() string {
	if c.theme.live {
		return `="`
	}
	return ":"
}

// beginPath writes an element up to its first property.
func (c *svgCanvas) beginPath(path vg.Path) {
	if !c.current.open {
		if c.current.series >= 0 {
			fmt.Fprintf(&c.body, `<g data-series="%d" data-name="%s">`, c.current.series, inXML(c.current.name))
		}
		fmt.Fprintf(&c.body, "\n<g transform=\"scale(1, -1) translate(0, -%.5g)\">\n", c.theme.Height)
		c.current.open = true
	}
	c.body.WriteString(`<path d="`)
	c.body.Write(appendPath(c.body.AvailableBuffer(), path))
	c.body.WriteString(`" ` + format.If(!c.theme.live, `style="`))
}

// appendPath appends the data of a path. Horizontal and vertical segments are the most common, and have shorter commands.
func appendPath(b []byte, path vg.Path) []byte {
	var x, y, lastX, lastY []byte // the last are empty after an arc
	for _, part := range path {
		x, y = appendLengths(x[:0], part.Pos.X), appendLengths(y[:0], part.Pos.Y)
		switch {
		case part.Type == vg.CloseComp:
			b = append(b, 'Z')
			x, y = x[:0], y[:0]
		case part.Type == vg.ArcComp:
			b = appendCircle(b, part.Pos, part.Radius)
			x, y = x[:0], y[:0]
		case part.Type == vg.MoveComp:
			b = appendLengths(append(b, 'M'), part.Pos.X, part.Pos.Y)
		case bytes.Equal(y, lastY):
			b = append(append(b, 'H'), x...)
		case bytes.Equal(x, lastX):
			b = append(append(b, 'V'), y...)
		default:
			b = append(append(append(append(b, 'L'), x...), ','), y...)
		}
		x, lastX = lastX, x
		y, lastY = lastY, y
	}
	return b
}

// appendCircle appends the only arc that marks draw: a circle that starts at its right.
func appendCircle(b []byte, centre vg.Point, radius vg.Length) []byte {
	for _, x := range []vg.Length{centre.X - radius, centre.X + radius} {
		b = appendLengths(append(b, 'A'), radius, radius)
		b = appendLengths(append(b, " 0 1 1 "...), x, centre.Y)
	}
	return b
}

// appendLengths appends numbers with five digits, separated by commas.
func appendLengths(b []byte, lengths ...vg.Length) []byte {
	for i, l := range lengths {
		if i > 0 {
			b = append(b, ',')
		}
		b = strconv.AppendFloat(b, l.Points(), 'g', 5, 64)
	}
	return b
}

// FillString records text to be written later.
func (c *svgCanvas) FillString(face font.Face, at vg.Point, text string) {
	c.texts = append(c.texts, placed{face, vg.Point{X: at.X, Y: c.theme.Height - at.Y}, text, c.color, c.current.series})
}

func (c *svgCanvas) write(w io.Writer, f Figure) error {
	provenance, err := f.Provenance.xml()
	if err != nil {
		return err
	}
	c.writeTexts()
	c.body.WriteString("</svg>\n")
	var head bytes.Buffer
	fmt.Fprintf(&head, `<?xml version="1.0"?>
<svg role="img" width="%.5[1]gpt" height="%.5[2]gpt" viewBox="0 0 %.5[1]g %.5[2]g" xmlns="http://www.w3.org/2000/svg">
<title>%s</title>
<desc>%s</desc>
<metadata>%s</metadata>
`, c.theme.Width, c.theme.Height, inXML(f.Title), inXML(f.description()), provenance)
	_, err = io.Copy(w, io.MultiReader(&head, &c.body))
	return err
}

// writeTexts writes all texts. Each is stretched to its measured width, because the viewer may have another font.
func (c *svgCanvas) writeTexts() {
	b := &c.body
	b.WriteString(`<g font-family="'Liberation Sans',Arial,Helvetica,sans-serif">` + "\n")
	for _, p := range c.texts {
		b.WriteString("<text")
		p.of(b)
		fmt.Fprintf(b, ` x="%s" y="%s" font-size="%s" textLength="%s" lengthAdjust="spacingAndGlyphs"`, places(p.at.X.Points(), 2), places(p.at.Y.Points(), 2),
			places(p.face.Font.Size.Points(), 2), places(textWidth(p.face.Font, p.text).Points(), 2))
		if p.face.Font.Weight == stdfont.WeightBold {
			b.WriteString(` font-weight="bold"`)
		}
		if p.face.Font.Style == stdfont.StyleItalic {
			b.WriteString(` font-style="italic"`)
		}
		if p.face.Font.Variant == "Mono" {
			b.WriteString(` font-family="'Liberation Mono','Courier New',monospace"`)
		}
		b.WriteString(` fill="`)
		c.writeColor("#%06x", p.color)
		b.WriteString(`"`)
		parts := phrases(p.text)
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

func rgb(c color.Color) uint32 {
	r, g, b, _ := c.RGBA()
	return r>>8<<16 | g>>8<<8 | b>>8
}

func inXML(text string) string {
	var b strings.Builder
	_ = xml.EscapeText(&b, []byte(format.Plain(text))) // a strings.Builder never fails
	return b.String()
}

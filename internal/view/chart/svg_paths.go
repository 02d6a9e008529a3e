package chart

import (
	"bytes"
	"fmt"
	"image/color"
	"strconv"

	"gonum.org/v1/plot/vg"

	"github.com/benchctl/benchctl/internal/text/format"
)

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
	colon, semicolon := c.colon(), ";"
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

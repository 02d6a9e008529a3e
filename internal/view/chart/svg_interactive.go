package chart

import (
	"bytes"
	"fmt"
	"image/color"
	"slices"
	"strings"

	"gonum.org/v1/plot/vg"

	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/format"
)

// live returns the canvas of an interactive chart, which tags its output with series and values, or else nil.
func (a area) live() *svgCanvas {
	c, isSVG := zoomedOf(a.Canvas).Canvas.(*svgCanvas)
	if !isSVG || !c.theme.live {
		return nil
	}
	return c
}

// begin attributes subsequent drawing to a series, until the next call to begin or end.
func (a area) begin(of look) {
	if c := a.live(); c != nil {
		c.cut(part{series: of.entry, name: of.name})
	}
}

func (a area) end() {
	if c := a.live(); c != nil {
		c.cut(noSeries)
	}
}

// value adds a tooltip for a series at an x position. If `place` is negative, the tooltip
// omits the position.
func (a area) value(at vg.Point, of look, place int, text string) {
	c := a.live()
	if c == nil {
		return
	}
	where := []string{format.JoinNames(a.of.Title, a.of.YLabel), of.name}
	if place >= 0 {
		where = append(where, a.of.Place(place))
	}
	where = slices.DeleteFunc(where, func(word string) bool { return word == "" })
	at = at.Scale(c.theme.zoom)
	at.Y = c.theme.Height - at.Y
	c.values = append(c.values, shown{c.current.series, at, strings.Join(where, " · ") + ": " + text})
}

// places returns the labels of the x positions.
func (p Panel) places() []string {
	if p.X == nil {
		return p.Groups
	}
	names := make([]string, len(p.X.Places))
	for i := range names {
		names[i] = p.Place(i)
	}
	return names
}

// estimated formats an estimate with its interval.
func (u Unit) estimated(e stats.Estimate) string {
	text := u.median(e)
	if e.Known() && !e.AtLeast {
		text += fmt.Sprintf(" [%s, %s]", u.measured(e.Low), u.measured(e.High))
	}
	return text
}

// ranged formats an estimate with the range of its repeats.
func (u Unit) ranged(e stats.Estimate) string {
	if e.Min == e.Max {
		return u.median(e)
	}
	return fmt.Sprintf("%s, runs from %s to %s", u.median(e), u.measured(e.Min), u.measured(e.Max))
}

// part is a piece of the drawing that belongs to at most one series.
type part struct {
	series int // negative if there is none
	name   string
	open   bool // its groups have been written
}

var noSeries = part{series: -1}

// shown is a tooltip and its position.
type shown struct {
	series int
	at     vg.Point
	text   string
}

// of writes the data-series attribute if the text belongs to a series.
func (p placed) of(b *bytes.Buffer) {
	if p.series >= 0 {
		fmt.Fprintf(b, ` data-series="%d"`, p.series)
	}
}

// cut ends the current part, and starts the next.
func (c *svgCanvas) cut(next part) {
	if c.current.open {
		c.body.WriteString("</g>\n" + format.If(c.current.series >= 0, "</g>\n"))
	}
	c.current = next
}

// colorAt is a colour in the body of an SVG.
type colorAt struct {
	offset int
	text   string
}

// writeColor writes a colour in a format of constant length, so that the dark colour can replace it.
func (c *svgCanvas) writeColor(layout string, with color.Color) {
	if c.theme.live {
		c.darkColors = append(c.darkColors, colorAt{c.body.Len(), fmt.Sprintf(layout, rgb(onDark(with)))})
	}
	fmt.Fprintf(&c.body, layout, rgb(with))
}

// writeValues writes an invisible circle with a tooltip at the position of each value.
func (c *svgCanvas) writeValues(b *bytes.Buffer) {
	if len(c.values) == 0 {
		return
	}
	b.WriteString("<g fill=\"none\" pointer-events=\"all\">\n")
	for _, s := range c.values {
		fmt.Fprintf(b, "<circle data-value=\"%d\" cx=\"%s\" cy=\"%s\" r=\"7\"><title>%s</title></circle>\n",
			s.series, places(s.at.X.Points(), 1), places(s.at.Y.Points(), 1), inXML(s.text))
	}
	b.WriteString("</g>\n")
}

// RenderLive appends an interactive SVG for embedding in a page, on a light and on a dark background. Its elements
// are tagged with their series and values. It has no provenance.
func (f Figure) RenderLive(light, dark *bytes.Buffer, theme Theme) error {
	if f.Empty() {
		return ErrEmpty
	}
	theme.live = true
	page, err := f.stacked(theme)
	if err != nil {
		return err
	}
	c := newSVG(page, theme)
	c.writeTexts()
	c.writeValues(&c.body)
	c.body.WriteString("</svg>\n")
	head := fmt.Sprintf("<svg xmlns=\"http://www.w3.org/2000/svg\"%s role=\"img\" aria-label=\"%s\" viewBox=\"0 0 %s %s\">\n",
		format.If(theme.narrow, ` class="narrow"`), inXML(strings.TrimPrefix(f.Title+": "+f.Subtitle, ": ")),
		places(theme.Width.Points(), 2), places(page.height.Points(), 2))
	body := c.body.Bytes()
	light.WriteString(head)
	light.Write(body)
	for _, at := range c.darkColors {
		copy(body[at.offset:], at.text)
	}
	dark.WriteString(head)
	dark.Write(body)
	return nil
}

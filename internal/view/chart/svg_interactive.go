package chart

import (
	"bytes"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/vgsvg"

	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/format"
)

// live returns the canvas of an interactive chart, which tags its output with series and values, or else nil.
func (a area) live() *svgCanvas {
	c, isSVG := zoomedOf(a.Canvas).Canvas.(*svgCanvas)
	if !isSVG || !c.theme.Live {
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
	canvas *vgsvg.Canvas
}

var noSeries = part{series: -1}

// shown is a tooltip and its position.
type shown struct {
	series int
	at     vg.Point
	text   string
}

// of writes the data-series attribute if the text belongs to a series.
func (t placed) of(b *bytes.Buffer) {
	if t.series >= 0 {
		fmt.Fprintf(b, ` data-series="%d"`, t.series)
	}
}

// cut ends the current part and starts a new canvas for the next.
func (c *svgCanvas) cut(next part) {
	c.current.canvas = c.Canvas
	c.parts = append(c.parts, c.current)
	c.current = next
	c.Canvas = vgsvg.New(c.theme.Width, c.theme.Height)
	c.Canvas.SetColor(c.color)
}

var styled = regexp.MustCompile(`style="([^"]*)"`)

// writeParts writes the drawing, wrapping each series' parts in a tagged group. It replaces
// inline styles with attributes, because a page's Content Security Policy may forbid styles.
func (c *svgCanvas) writeParts(b *bytes.Buffer) error {
	c.cut(noSeries)
	for _, p := range c.parts {
		var drawn bytes.Buffer
		if _, err := p.canvas.WriteTo(&drawn); err != nil {
			return err
		}
		_, body := taken(drawn.Bytes())
		if !bytes.Contains(body, []byte("<path")) {
			continue
		}
		if p.series >= 0 {
			fmt.Fprintf(b, `<g data-series="%d" data-name="%s">`, p.series, inXML(p.name))
		}
		b.Write(styled.ReplaceAllFunc(body, attributes))
		if p.series >= 0 {
			b.WriteString("</g>\n")
		}
	}
	return nil
}

// attributes converts an inline style to presentation attributes.
func attributes(style []byte) []byte {
	var b bytes.Buffer
	for _, rule := range strings.Split(string(styled.FindSubmatch(style)[1]), ";") {
		if name, value, ok := strings.Cut(rule, ":"); ok {
			fmt.Fprintf(&b, "%s=\"%s\" ", strings.TrimSpace(name), strings.TrimSpace(value))
		}
	}
	return bytes.TrimRight(b.Bytes(), " ")
}

// writeValues writes an invisible circle with a tooltip at the position of each value.
func (c *svgCanvas) writeValues(b *bytes.Buffer) {
	if len(c.values) == 0 {
		return
	}
	b.WriteString("<g fill=\"none\" pointer-events=\"all\">\n")
	for _, v := range c.values {
		fmt.Fprintf(b, "<circle data-value=\"%d\" cx=\"%s\" cy=\"%s\" r=\"7\"><title>%s</title></circle>\n",
			v.series, places(v.at.X.Points(), 1), places(v.at.Y.Points(), 1), inXML(v.text))
	}
	b.WriteString("</g>\n")
}

// writeLive writes an interactive SVG for embedding in a page.
func (c *svgCanvas) writeLive(w io.Writer, f Figure) error {
	var b bytes.Buffer
	fmt.Fprintf(&b, "<svg xmlns=\"http://www.w3.org/2000/svg\"%s role=\"img\" aria-label=\"%s\" viewBox=\"0 0 %s %s\">\n",
		format.If(c.theme.narrow, ` class="narrow"`), inXML(strings.TrimPrefix(f.Title+": "+f.Subtitle, ": ")),
		places(c.theme.Width.Points(), 2), places(c.theme.Height.Points(), 2))
	if err := c.writeParts(&b); err != nil {
		return err
	}
	c.typed(&b)
	c.writeValues(&b)
	b.WriteString("</svg>\n")
	_, err := w.Write(b.Bytes())
	return err
}

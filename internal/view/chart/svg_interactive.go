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

// live is a canvas that tags its output with series and values, for interactive charts.
type live interface {
	begin(series int, name string)
	end()
	value(at vg.Point, text string)
}

// live returns the underlying canvas, or nil if the canvas does not implement the [live]
// interface.
func (a area) live() live {
	of, _ := zoomedOf(a.Canvas).Canvas.(live)
	return of
}

// begin attributes subsequent drawing to a series, until the next call to begin or end.
func (a area) begin(of look) {
	if c := a.live(); c != nil {
		c.begin(of.entry, of.name)
	}
}

func (a area) end() {
	if c := a.live(); c != nil {
		c.end()
	}
}

// value adds a tooltip for a series at an x position. If `place` is negative, the tooltip
// omits the position.
func (a area) value(at vg.Point, of look, place int, text string) {
	c := a.live()
	if c == nil {
		return
	}
	where := []string{joined([]string{a.of.Title, a.of.YLabel}), of.name}
	if place >= 0 {
		where = append(where, a.of.Place(place))
	}
	where = slices.DeleteFunc(where, func(word string) bool { return word == "" })
	c.value(at, strings.Join(where, " · ")+": "+text)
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

// shown is a tooltip and its position.
type shown struct {
	series int
	at     vg.Point
	text   string
}

func (c *svgCanvas) begin(series int, name string) {
	if c.theme.Live {
		c.cut()
		c.current.series, c.current.name = series, name
	}
}

func (c *svgCanvas) end() {
	if c.theme.Live {
		c.cut()
		c.current = part{series: -1}
	}
}

func (c *svgCanvas) value(at vg.Point, text string) {
	if c.theme.Live {
		at = at.Scale(c.theme.zoom)
		c.values = append(c.values, shown{c.current.series, vg.Point{X: at.X, Y: c.theme.Height - at.Y}, text})
	}
}

// of writes the data-series attribute if the text belongs to a series.
func (t placed) of(b *bytes.Buffer) {
	if t.series >= 0 {
		fmt.Fprintf(b, ` data-series="%d"`, t.series)
	}
}

// cut ends the current part and starts a new canvas for the next.
func (c *svgCanvas) cut() {
	c.current.canvas = c.Canvas
	c.parts = append(c.parts, c.current)
	c.Canvas = vgsvg.New(c.theme.Width, c.theme.Height)
	c.Canvas.SetColor(c.color)
}

var styled = regexp.MustCompile(`style="([^"]*)"`)

// writeParts writes the drawing, wrapping each series' parts in a tagged group. It replaces
// inline styles with attributes, because a page's Content Security Policy may forbid styles.
func (c *svgCanvas) writeParts(b *bytes.Buffer) error {
	c.end()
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

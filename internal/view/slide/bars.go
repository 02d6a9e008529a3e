package slide

import (
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Group is some bars with one name.
type Group struct {
	Name   string
	Ink    Ink    // colours the name, if it is that of a store
	Lead   string // stands opposite the name
	Bars   []Bar
	Limits []Rule // such as a target, in ascending order
}

// Shape is the way in which a [Bar] shows its value.
type Shape int

// The shapes.
const (
	Absent Shape = iota // there is no value
	Solid               // from the start of the scale
	Dot                 // for a scale that does not start at zero
	Box                 // between the quartiles
)

// Bar is a value on a horizontal scale. Its numbers are fractions of the scale, and may lie beyond its ends.
type Bar struct {
	Label      string
	Ink        Ink
	Shape      Shape
	Length     float64
	Low, High  float64 // the ends of a whisker, unless they are equal
	Q1, Q3     float64
	Runs       []float64
	Text       string // its value, or the reason why it has none
	Aside      string
	Open       bool // the true value lies beyond the bar's end
	Pale       bool // the value decides nothing
	Distrusted bool // the text is red
	// Tag attributes all drawing to the bar, until its result is called.
	Tag func(c draw.Canvas, value vg.Point) (end func())
}

// Rule is a dashed line with a label.
type Rule struct {
	At    float64 // as a fraction of the scale
	Label string
}

const (
	arrowLength = 26
	dotRadius   = 7
)

func (g Group) face(usual face) face {
	if g.Ink == (Ink{}) {
		return usual
	}
	return strong.in(g.Ink)
}

func onScale(fraction float64) float64 { return min(max(fraction, 0), 1) }

// reach returns the fraction of the scale at which all marks of a bar have ended.
func (b Bar) reach() float64 {
	return onScale(slices.Max(append([]float64{b.Length, b.High}, b.Runs...)))
}

// holdsText reports whether a bar is an arrow with room for its text, on a scale of some length.
func (b Bar) holdsText(on *sheet, full float64) bool {
	bare := b.Shape == Solid && b.Low == b.High && b.Runs == nil
	return bare && b.Open && !b.Pale && on.widthOf(strong, b.Text)+2*gap+arrowLength <= b.reach()*full
}

// scaleLength returns the greatest length that leaves room for every value, in all panels and on all pages of a layout.
func (y barLayout) scaleLength(on *sheet) float64 {
	room := y.room()
	full := room
	for _, p := range y.panels {
		for _, g := range p.Groups {
			for _, bar := range g.Bars {
				textAt := bar.reach() // at most
				for _, limit := range g.Limits {
					textAt = max(textAt, onScale(limit.At))
				}
				if textAt > 0 && (y.table || !bar.holdsText(on, 0.7*room)) {
					full = min(full, (room-gap-on.widthOf(y.text, y.value(on, bar)...))/textAt)
				}
			}
		}
	}
	return max(full, gap)
}

// textSpan returns where a bar's value begins and ends, from the start of the scale.
func (y barLayout) textSpan(on *sheet, g Group, bar Bar, full float64) (from, to float64) {
	length := on.widthOf(y.text, y.value(on, bar)...)
	from = bar.reach() * full
	for _, limit := range g.Limits {
		line := onScale(limit.At) * full
		if from < line && line < from+gap+length { // the line would cross the text
			from = line
		}
	}
	from += gap
	if bar.Shape == Solid {
		from -= 4
	}
	return from, from + length
}

// labelsAt returns the place for the labels after the values and the limits of a group.
func (y barLayout) labelsAt(on *sheet, g Group, full float64) (x float64) {
	for _, bar := range g.Bars {
		_, end := y.textSpan(on, g, bar, full)
		x = max(x, end)
	}
	for _, limit := range g.Limits {
		x = max(x, onScale(limit.At)*full)
	}
	return x + 2*gap
}

var inlineLabel = face{TickSize, true, black}

func (y barLayout) labelsFit(on *sheet, g Group, full float64) bool {
	room := y.room() - y.labelsAt(on, g, full)
	return !slices.ContainsFunc(g.Bars, func(bar Bar) bool { return on.widthOf(inlineLabel, bar.Label) > room })
}

// drawBars draws some layouts one below the other, with the thickest bars that fit. `lengths` has the length of each [Panel.Scale].
func drawBars(on *sheet, area box, page []barLayout, lengths map[string]float64) {
	spare := func(pitch float64) float64 {
		left := area.height() + lineHeight
		for _, y := range page {
			left -= y.height(max(y.pitch, pitch)) + lineHeight
		}
		return left
	}
	pitch := float64(widestPitch)
	for pitch > minPitch && spare(pitch) < 0 {
		pitch -= 0.5
	}
	area.top += max(spare(pitch)/3, 0)
	for _, y := range page {
		y.pitch = max(y.pitch, pitch)
		barPainter{barLayout: y, on: on}.draw(area, lengths)
		area.top += y.height(y.pitch) + lineHeight
	}
}

// barPainter draws a layout.
type barPainter struct {
	barLayout
	on   *sheet
	full float64 // the length of the scale of the panel that is being drawn
}

// x returns the coordinate of a fraction of a panel's scale.
func (y barPainter) x(panel box, fraction float64) float64 {
	return panel.left + y.indent() + onScale(fraction)*y.full
}

func (y barPainter) draw(area box, lengths map[string]float64) {
	area.top += y.head
	for i, p := range y.panels {
		y.drawHeading(y.column(area, i), p)
	}
	for row, r := range y.rows {
		above, below, labels := y.margins(row, y.pitch)
		bars := area
		bars.top += above
		bars.bottom = bars.top + y.pitch*float64(r.bars)
		if y.table {
			y.drawStub(bars, row, area.top)
		}
		for i, p := range y.panels {
			y.full = lengths[p.Scale]
			y.drawCaptions(y.column(bars, i), r.group(p), area.top)
			y.drawGroup(y.column(bars, i), p, row, below)
		}
		area.top = bars.bottom + below + labels
	}
	for i, p := range y.panels {
		y.full = lengths[p.Scale]
		y.drawTicks(y.column(area, i), p.Ticks)
	}
}

// drawHeading draws above a panel.
func (y barPainter) drawHeading(panel box, p Panel) {
	baseline := panel.top - 14
	if y.head == 0 { // the name of the first group shares the line
		baseline += groupHeight - 4
	}
	lines := y.heading(y.on, p)
	for i, line := range lines {
		y.on.write(heading, panel.left, baseline-float64((lineHeight+2)*(len(lines)-1-i)), line)
	}
	y.on.writeBefore(strong, panel.right, baseline, p.Change)
	y.on.writeBefore(tick, panel.right, baseline, p.Lead)
	y.on.writeBefore(tick, panel.right-y.leadWidth(y.on, p), baseline, p.Aside)
}

// drawStub draws what the panels of a table share in a row.
func (y barPainter) drawStub(bars box, row int, top float64) {
	r := y.rows[row]
	g := r.group(y.panels[0])
	if row == 0 || r.section != y.rows[row-1].section || y.sections == 0 && y.labels > 0 {
		y.on.rule(bars, top)
		y.on.writeAround(strong, bars.left, bars.middle(), r.section)
	}
	y.on.writeAround(g.face(plain), bars.left+y.sections, bars.middle(), r.name...)
	if !y.inline {
		y.drawLabels(bars, g, y.sections+y.names)
	}
}

func (b box) middle() float64 { return (b.top + b.bottom) / 2 }

// level returns the middle of a group's ith bar.
func (y barPainter) level(bars box, i int) float64 { return bars.top + y.pitch*(float64(i)+0.5) }

func (y barPainter) drawLabels(bars box, g Group, offset float64) {
	for i, bar := range g.Bars {
		f := y.text
		if y.inline {
			f = inlineLabel.in(bar.Ink)
		}
		y.on.writeAround(f, bars.left+offset, y.level(bars, i), y.label(y.on, bar)...)
	}
}

func (y barPainter) writeFlushRight(right, middle float64, lines []string) {
	for i, line := range lines {
		level := middle + minPitch*(float64(i)-float64(len(lines)-1)/2)
		y.on.writeAround(y.text, right-y.on.widthOf(y.text, line), level, line)
	}
}

func (y barPainter) drawCaptions(bars box, g Group, top float64) {
	name, lead := y.captions(y.on, g)
	if y.table {
		y.writeFlushRight(bars.right, bars.middle(), lead)
		return
	}
	if len(g.Bars) == 0 {
		return
	}
	middle := (top+bars.top)/2 + 2
	y.on.writeAround(y.nameFace(g), bars.left, middle, name...)
	y.on.writeAround(strong, bars.right-y.on.widthOf(strong, lead...), middle, lead...)
	y.drawLabels(bars, g, 0)
	if y.panels[0].Title == "" {
		top = bars.top - gap
	}
	y.on.rule(bars, top+gap/2)
}

func (y barPainter) drawGroup(bars box, p Panel, row int, space float64) {
	on := y.on
	g := y.rows[row].group(p)
	for i, bar := range g.Bars {
		level := y.level(bars, i)
		end := bar.Tag(*on.canvas, on.at(y.x(bars, bar.Length), level))
		y.drawBar(bars, level, bar)
		y.drawValue(bars, level, g, bar)
		end()
	}
	if y.inline && row == 0 && y.labelsFit(on, g, y.full) {
		y.drawLabels(bars, g, y.labelsAt(on, g, y.full))
	}
	for _, limit := range g.Limits {
		if limit.At == onScale(limit.At) {
			x := y.x(bars, limit.At)
			on.stroke(black, 1.5, dashed, on.at(x, bars.top-space+2), on.at(x, bars.bottom+space-2))
		}
	}
	for i, limit := range y.named(p, row) {
		on.write(tick, y.centred(bars, limit), bars.bottom+space+float64(lineHeight*(i+1))-6, limit.Label)
	}
}

// centred returns where the label of a rule begins.
func (y barPainter) centred(panel box, r Rule) float64 {
	length := y.on.widthOf(tick, r.Label)
	return max(min(y.x(panel, r.At)-length/2, panel.right-length), panel.left-gap, 0)
}

func (y barPainter) drawTicks(panel box, ticks []Rule) {
	if ticks == nil {
		return
	}
	y.on.rule(box{left: y.x(panel, 0), right: y.x(panel, 1)}, panel.top)
	free := 0.0
	for _, t := range ticks {
		left := y.centred(panel, t)
		if left >= free {
			x := y.x(panel, t.At)
			y.on.stroke(grey, 1.5, nil, y.on.at(x, panel.top), y.on.at(x, panel.top+5))
			y.on.write(tick, left, panel.top+lineHeight, t.Label)
			free = left + y.on.widthOf(tick, t.Label) + gap
		}
	}
}

func (y barPainter) drawValue(bars box, level float64, g Group, bar Bar) {
	on := y.on
	y.writeFlushRight(bars.right-y.leads, level, y.aside(on, bar))
	from, to := y.textSpan(on, g, bar, y.full)
	f := y.text
	switch {
	case to > y.room()+1 && bar.holdsText(on, y.full):
		on.writeAround(strong.in(white), y.x(bars, bar.Length)-arrowLength-gap-on.widthOf(strong, bar.Text), level, bar.Text)
		return
	case bar.Distrusted:
		f = f.in(red)
	case bar.Shape == Absent:
		f = f.in(grey)
	}
	on.writeAround(f, y.x(bars, 0)+from, level, y.value(on, bar)...)
}

func (y barPainter) drawBar(bars box, level float64, bar Bar) {
	on := y.on
	half := min(0.44*y.pitch, thickestBar/2)
	start, end := y.x(bars, 0), y.x(bars, bar.Length)
	if bar.Shape == Dot || bar.Shape == Box {
		on.rule(box{left: start, right: end}, level)
		y.drawWhisker(bars, level, bar, bar.Ink)
	}
	switch {
	case bar.Shape == Solid && bar.Length > 0:
		end = max(end, start+2)
		shoulder := end
		if bar.Open {
			shoulder = max(end-min(arrowLength, half), start)
		}
		outline := []vg.Point{
			on.at(start, level-half), on.at(shoulder, level-half), on.at(end, level),
			on.at(shoulder, level+half), on.at(start, level+half), on.at(start, level-half),
		}
		if bar.Pale {
			on.stroke(bar.Ink, 2, nil, outline...)
		} else {
			on.canvas.FillPolygon(bar.Ink, outline)
		}
		y.drawWhisker(bars, level, bar, black)
	case bar.Shape == Box:
		half = min(half, 16)
		on.fill(box{y.x(bars, bar.Q1) - 1, level - 0.65*half, y.x(bars, bar.Q3) + 1, level + 0.65*half}, bar.Ink)
		on.stroke(bar.Ink, 2.5, nil, on.at(end, level-half), on.at(end, level+half))
	case bar.Shape == Dot && bar.Open:
		y.drawArrow(end, level, dotRadius, bar.Ink)
	case bar.Shape == Dot:
		y.drawDot(bars, level, bar.Length, dotRadius, bar.Ink, bar.Pale)
	}
	for _, run := range bar.Runs {
		y.drawDot(bars, level, run, 2.5, black, false)
	}
}

func (y barPainter) drawWhisker(bars box, level float64, bar Bar, with Ink) {
	half := min(max(y.pitch/10, 4), 8)
	if bar.Low == bar.High {
		return
	}
	y.on.stroke(with, 1.5, nil, y.on.at(y.x(bars, bar.Low), level), y.on.at(y.x(bars, bar.High), level))
	for _, end := range []float64{bar.Low, bar.High} {
		x := y.x(bars, end)
		if end == onScale(end) {
			y.on.stroke(with, 1.5, nil, y.on.at(x, level-half), y.on.at(x, level+half))
		} else {
			y.drawArrow(x, level, math.Copysign(half, end), with)
		}
	}
}

// drawDot draws an arrow instead if the value lies beyond the scale.
func (y barPainter) drawDot(bars box, level, value, radius float64, with Ink, hollow bool) {
	x := y.x(bars, value)
	if value != onScale(value) {
		y.drawArrow(x, level, math.Copysign(radius, value), with)
		return
	}
	dot := draw.GlyphStyle{Color: with, Radius: vg.Length(radius), Shape: draw.CircleGlyph{}}
	y.on.canvas.DrawGlyphNoClip(dot, y.on.at(x, level))
	if hollow {
		dot.Color = white
		dot.Radius *= 0.6
		y.on.canvas.DrawGlyphNoClip(dot, y.on.at(x, level))
	}
}

// drawArrow draws an arrowhead, which points to the left if its size is negative.
func (y barPainter) drawArrow(x, level, size float64, with Ink) {
	y.on.canvas.FillPolygon(with, []vg.Point{y.on.at(x+size, level), y.on.at(x-size, level-size), y.on.at(x-size, level+size)})
}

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
func (l barLayout) scaleLength(on *sheet) float64 {
	room := l.room()
	full := room
	for _, p := range l.panels {
		for _, g := range p.Groups {
			for _, bar := range g.Bars {
				textAt := bar.reach() // at most
				for _, limit := range g.Limits {
					textAt = max(textAt, onScale(limit.At))
				}
				if textAt > 0 && (l.table || !bar.holdsText(on, 0.7*room)) {
					full = min(full, (room-gap-on.widthOf(l.text, l.value(on, bar)...))/textAt)
				}
			}
		}
	}
	return max(full, gap)
}

// textSpan returns where a bar's value begins and ends, from the start of the scale.
func (l barLayout) textSpan(on *sheet, g Group, bar Bar, full float64) (from, to float64) {
	length := on.widthOf(l.text, l.value(on, bar)...)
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
func (l barLayout) labelsAt(on *sheet, g Group, full float64) (x float64) {
	for _, bar := range g.Bars {
		_, end := l.textSpan(on, g, bar, full)
		x = max(x, end)
	}
	for _, limit := range g.Limits {
		x = max(x, onScale(limit.At)*full)
	}
	return x + 2*gap
}

var inlineLabel = face{TickSize, true, black}

func (l barLayout) labelsFit(on *sheet, g Group, full float64) bool {
	room := l.room() - l.labelsAt(on, g, full)
	return !slices.ContainsFunc(g.Bars, func(bar Bar) bool { return on.widthOf(inlineLabel, bar.Label) > room })
}

// drawBars draws some layouts one below the other, with the thickest bars that fit. `lengths` has the length of each [Panel.Scale].
func drawBars(on *sheet, area box, page []barLayout, lengths map[string]float64) {
	spare := func(pitch float64) float64 {
		left := area.height() + lineHeight
		for _, l := range page {
			left -= l.height(max(l.pitch, pitch)) + lineHeight
		}
		return left
	}
	pitch := float64(widestPitch)
	for pitch > minPitch && spare(pitch) < 0 {
		pitch -= 0.5
	}
	area.top += max(spare(pitch)/3, 0)
	for _, l := range page {
		l.pitch = max(l.pitch, pitch)
		barPainter{barLayout: l, on: on}.draw(area, lengths)
		area.top += l.height(l.pitch) + lineHeight
	}
}

// barPainter draws a layout.
type barPainter struct {
	barLayout
	on   *sheet
	full float64 // the length of the scale of the panel that is being drawn
}

// x returns the coordinate of a fraction of a panel's scale.
func (painter barPainter) x(panel box, fraction float64) float64 {
	return panel.left + painter.indent() + onScale(fraction)*painter.full
}

func (painter barPainter) draw(area box, lengths map[string]float64) {
	area.top += painter.head
	for i, p := range painter.panels {
		painter.drawHeading(painter.column(area, i), p)
	}
	for row, r := range painter.rows {
		above, below, labels := painter.margins(row, painter.pitch)
		bars := area
		bars.top += above
		bars.bottom = bars.top + painter.pitch*float64(r.bars)
		if painter.table {
			painter.drawStub(bars, row, area.top)
		}
		for i, p := range painter.panels {
			painter.full = lengths[p.Scale]
			painter.drawCaptions(painter.column(bars, i), r.group(p), area.top)
			painter.drawGroup(painter.column(bars, i), p, row, below)
		}
		area.top = bars.bottom + below + labels
	}
	for i, p := range painter.panels {
		painter.full = lengths[p.Scale]
		painter.drawTicks(painter.column(area, i), p.Ticks)
	}
}

// drawHeading draws above a panel.
func (painter barPainter) drawHeading(panel box, p Panel) {
	baseline := panel.top - 14
	if painter.head == 0 { // the name of the first group shares the line
		baseline += groupHeight - 4
	}
	lines := painter.heading(painter.on, p)
	for i, line := range lines {
		painter.on.write(heading, panel.left, baseline-float64((lineHeight+2)*(len(lines)-1-i)), line)
	}
	painter.on.writeBefore(strong, panel.right, baseline, p.Change)
	painter.on.writeBefore(tick, panel.right, baseline, p.Lead)
	painter.on.writeBefore(tick, panel.right-painter.leadWidth(painter.on, p), baseline, p.Aside)
}

// drawStub draws what the panels of a table share in a row.
func (painter barPainter) drawStub(bars box, row int, top float64) {
	r := painter.rows[row]
	g := r.group(painter.panels[0])
	if row == 0 || r.section != painter.rows[row-1].section || painter.sections == 0 && painter.labels > 0 {
		painter.on.rule(bars, top)
		painter.on.writeAround(strong, bars.left, bars.middle(), r.section)
	}
	painter.on.writeAround(g.face(plain), bars.left+painter.sections, bars.middle(), r.name...)
	if !painter.inline {
		painter.drawLabels(bars, g, painter.sections+painter.names)
	}
}

func (b box) middle() float64 { return (b.top + b.bottom) / 2 }

// level returns the middle of a group's ith bar.
func (painter barPainter) level(bars box, i int) float64 {
	return bars.top + painter.pitch*(float64(i)+0.5)
}

func (painter barPainter) drawLabels(bars box, g Group, offset float64) {
	for i, bar := range g.Bars {
		f := painter.text
		if painter.inline {
			f = inlineLabel.in(bar.Ink)
		}
		painter.on.writeAround(f, bars.left+offset, painter.level(bars, i), painter.label(painter.on, bar)...)
	}
}

func (painter barPainter) writeFlushRight(right, middle float64, lines []string) {
	for i, line := range lines {
		level := middle + minPitch*(float64(i)-float64(len(lines)-1)/2)
		painter.on.writeAround(painter.text, right-painter.on.widthOf(painter.text, line), level, line)
	}
}

func (painter barPainter) drawCaptions(bars box, g Group, top float64) {
	name, lead := painter.captions(painter.on, g)
	if painter.table {
		painter.writeFlushRight(bars.right, bars.middle(), lead)
		return
	}
	if len(g.Bars) == 0 {
		return
	}
	middle := (top+bars.top)/2 + 2
	painter.on.writeAround(painter.nameFace(g), bars.left, middle, name...)
	painter.on.writeAround(strong, bars.right-painter.on.widthOf(strong, lead...), middle, lead...)
	painter.drawLabels(bars, g, 0)
	if painter.panels[0].Title == "" {
		top = bars.top - gap
	}
	painter.on.rule(bars, top+gap/2)
}

func (painter barPainter) drawGroup(bars box, p Panel, row int, space float64) {
	on := painter.on
	g := painter.rows[row].group(p)
	for i, bar := range g.Bars {
		level := painter.level(bars, i)
		end := bar.Tag(*on.canvas, on.at(painter.x(bars, bar.Length), level))
		painter.drawBar(bars, level, bar)
		painter.drawValue(bars, level, g, bar)
		end()
	}
	if painter.inline && row == 0 && painter.labelsFit(on, g, painter.full) {
		painter.drawLabels(bars, g, painter.labelsAt(on, g, painter.full))
	}
	for _, limit := range g.Limits {
		if limit.At == onScale(limit.At) {
			x := painter.x(bars, limit.At)
			on.stroke(black, 1.5, dashed, on.at(x, bars.top-space+2), on.at(x, bars.bottom+space-2))
		}
	}
	for i, limit := range painter.named(p, row) {
		on.write(tick, painter.centred(bars, limit), bars.bottom+space+float64(lineHeight*(i+1))-6, limit.Label)
	}
}

// centred returns where the label of a rule begins.
func (painter barPainter) centred(panel box, r Rule) float64 {
	length := painter.on.widthOf(tick, r.Label)
	return max(min(painter.x(panel, r.At)-length/2, panel.right-length), panel.left-gap, 0)
}

func (painter barPainter) drawTicks(panel box, ticks []Rule) {
	if ticks == nil {
		return
	}
	painter.on.rule(box{left: painter.x(panel, 0), right: painter.x(panel, 1)}, panel.top)
	free := 0.0
	for _, r := range ticks {
		left := painter.centred(panel, r)
		if left >= free {
			x := painter.x(panel, r.At)
			painter.on.stroke(grey, 1.5, nil, painter.on.at(x, panel.top), painter.on.at(x, panel.top+5))
			painter.on.write(tick, left, panel.top+lineHeight, r.Label)
			free = left + painter.on.widthOf(tick, r.Label) + gap
		}
	}
}

func (painter barPainter) drawValue(bars box, level float64, g Group, bar Bar) {
	on := painter.on
	painter.writeFlushRight(bars.right-painter.leads, level, painter.aside(on, bar))
	from, to := painter.textSpan(on, g, bar, painter.full)
	f := painter.text
	switch {
	case to > painter.room()+1 && bar.holdsText(on, painter.full):
		on.writeAround(strong.in(white), painter.x(bars, bar.Length)-arrowLength-gap-on.widthOf(strong, bar.Text), level, bar.Text)
		return
	case bar.Distrusted:
		f = f.in(red)
	case bar.Shape == Absent:
		f = f.in(grey)
	}
	on.writeAround(f, painter.x(bars, 0)+from, level, painter.value(on, bar)...)
}

func (painter barPainter) drawBar(bars box, level float64, bar Bar) {
	on := painter.on
	half := min(0.44*painter.pitch, thickestBar/2)
	start, end := painter.x(bars, 0), painter.x(bars, bar.Length)
	if bar.Shape == Dot || bar.Shape == Box {
		on.rule(box{left: start, right: end}, level)
		painter.drawWhisker(bars, level, bar, bar.Ink)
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
		painter.drawWhisker(bars, level, bar, black)
	case bar.Shape == Box:
		half = min(half, 16)
		on.fill(box{painter.x(bars, bar.Q1) - 1, level - 0.65*half, painter.x(bars, bar.Q3) + 1, level + 0.65*half}, bar.Ink)
		on.stroke(bar.Ink, 2.5, nil, on.at(end, level-half), on.at(end, level+half))
	case bar.Shape == Dot && bar.Open:
		painter.drawArrow(end, level, dotRadius, bar.Ink)
	case bar.Shape == Dot:
		painter.drawDot(bars, level, bar.Length, dotRadius, bar.Ink, bar.Pale)
	}
	for _, run := range bar.Runs {
		painter.drawDot(bars, level, run, 2.5, black, false)
	}
}

func (painter barPainter) drawWhisker(bars box, level float64, bar Bar, with Ink) {
	half := min(max(painter.pitch/10, 4), 8)
	if bar.Low == bar.High {
		return
	}
	painter.on.stroke(with, 1.5, nil, painter.on.at(painter.x(bars, bar.Low), level), painter.on.at(painter.x(bars, bar.High), level))
	for _, end := range []float64{bar.Low, bar.High} {
		x := painter.x(bars, end)
		if end == onScale(end) {
			painter.on.stroke(with, 1.5, nil, painter.on.at(x, level-half), painter.on.at(x, level+half))
		} else {
			painter.drawArrow(x, level, math.Copysign(half, end), with)
		}
	}
}

// drawDot draws an arrow instead if the value lies beyond the scale.
func (painter barPainter) drawDot(bars box, level, value, radius float64, with Ink, hollow bool) {
	x := painter.x(bars, value)
	if value != onScale(value) {
		painter.drawArrow(x, level, math.Copysign(radius, value), with)
		return
	}
	dot := draw.GlyphStyle{Color: with, Radius: vg.Length(radius), Shape: draw.CircleGlyph{}}
	painter.on.canvas.DrawGlyphNoClip(dot, painter.on.at(x, level))
	if hollow {
		dot.Color = white
		dot.Radius *= 0.6
		painter.on.canvas.DrawGlyphNoClip(dot, painter.on.at(x, level))
	}
}

// drawArrow draws an arrowhead, which points to the left if its size is negative.
func (painter barPainter) drawArrow(x, level, size float64, with Ink) {
	painter.on.canvas.FillPolygon(with, []vg.Point{painter.on.at(x+size, level), painter.on.at(x-size, level-size), painter.on.at(x-size, level+size)})
}

package chart

import (
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/views/slide"
)

// Bars draws a row of horizontal bars for each place, and labels them with their values. A bar must start at
// zero, so if [Panel.Y] is logarithmic or does not start at zero, points are drawn instead. An [Endless]
// estimate is an arrow across the panel, and a missing one is labelled as not measured.
type Bars struct {
	Estimates
	// Flags selects bars that are labelled as overloaded.
	Flags Flags
	// Unjudged selects bars that are hollow, because their values decide nothing.
	Unjudged Flags
	// Remarks follow the values, by series and then by place. It may be nil.
	Remarks [][]string
	// Captions form a column after the bars, by series and then by place. It may be nil.
	Captions [][]string
	// Leads has a text for each row, which replaces the whiskers of its confidence intervals. It may be nil.
	Leads []string
	// LeadsTitle names the column of Leads.
	LeadsTitle string
	// Runs holds the values behind each estimate, by series and then by place. They are drawn
	// as dots. It may be nil.
	Runs [][][]float64
}

func (b Bars) asBars() Bars { return b }

func (b Bars) bar(series, place int, unit Unit, on scale) (slide.Bar, string) {
	e := b.Estimates[series][place]
	bar := slide.Bar{Shape: slide.Solid, Length: on.share(e.Value), Text: unit.onSlide(e), Pale: b.Unjudged.at(series, place)}
	if math.IsNaN(e.Value) {
		return slide.Bar{Text: "unknown"}, ""
	}
	bar.Open = e.AtLeast || e.Value > on.high
	if on.log || on.low != 0 {
		bar.Shape = slide.Dot
	}
	if e.Known() && !bar.Open {
		bar.Low, bar.High = on.share(e.Low), on.share(e.High)
	}
	if b.Runs != nil {
		bar.Runs = on.shares(b.Runs[series][place])
	}
	if b.Flags.at(series, place) {
		bar.Text += ", overloaded"
	}
	return bar, unit.estimated(e)
}

func (Bars) layer() layer { return standing }

func (b Bars) only(series []int) Mark {
	return Bars{
		Estimates:  b.Estimates.only(series),
		Flags:      chosen(b.Flags, series),
		Unjudged:   chosen(b.Unjudged, series),
		Remarks:    chosen(b.Remarks, series),
		Captions:   chosen(b.Captions, series),
		Leads:      b.Leads,
		LeadsTitle: b.LeadsTitle,
		Runs:       chosen(b.Runs, series),
	}
}

// text returns the label of a bar.
func (b Bars) text(a area, series, place int) string {
	value := a.unit.median(b.Estimates[series][place])
	if b.Remarks == nil {
		return value
	}
	return joined([]string{value, b.Remarks[series][place]})
}

// fitted returns the bars without their remarks, if the labels have no room for those.
func (b Bars) fitted(a area) Bars {
	if b.Remarks == nil {
		return b
	}
	if _, valued := b.values(a); !valued {
		b.Remarks = nil
	}
	return b
}

func (Bars) draw(area) {}

// barGap returns the space on each side of a bar.
func (a area) barGap() vg.Length {
	width, _ := a.barred()
	if a.theme.wideBars {
		return width * 0.06
	}
	return min(width*0.08, 2)
}

// valueStyle returns the largest style of the value labels. It is larger on the wide bars of a slide.
func (a area) valueStyle() draw.TextStyle {
	width, _ := a.barred()
	if a.theme.wideBars && width > 100*a.theme.scale {
		return sized(a.theme.Panel, 1.1)
	}
	return a.theme.Value
}

// marker returns the radius of the marker that replaces a bar of the given width.
func (a area) marker(width vg.Length) vg.Length { return min(4.2*a.theme.scale, max(width*0.4, 2)) }

// label returns the y coordinate of the bottom of a value label. The label stands at its value and
// interrupts the whisker, unless it would hide the whisker's end.
func (b Bars) label(a area, series, place int) vg.Length {
	e := b.Estimates[series][place]
	width, _ := a.barred()
	top := a.height(e.Value)
	above := top + b.ringed(series, place, width)
	if a.y.log || a.y.low != 0 {
		above = max(above, top+a.marker(width))
	}
	if b.labelMeetsDots(a, series, place) {
		above = b.clearOfDots(a, series, place, above)
	}
	const gap = 3
	if e.Known() {
		end := a.height(e.High)
		room := a.valueStyle().Font.Size
		if a.theme.wideBars { // from a distance, a short stub above the label reads as part of a digit
			room *= 2
		}
		if end > above+room+2*gap {
			return above + gap
		}
		above = max(above, end)
	}
	return above + a.clearance(e)
}

// ringed returns the radius of the ring at the top of a flagged bar, or 0.
func (b Bars) ringed(series, place int, width vg.Length) vg.Length {
	if !b.Flags.at(series, place) {
		return 0
	}
	return min(max(width*0.4, 3), 7)
}

// barred returns the width of a bar, and the offset of a group's first bar from the centre
// of the group.
func (a area) barred() (width, begin vg.Length) {
	widest := vg.Length(90)
	if slices.ContainsFunc(a.of.Marks, func(m Mark) bool { b, _ := m.(Bars); return b.Remarks != nil }) {
		widest = 130
	}
	if a.theme.wideBars {
		widest = 280
	}
	filled := vg.Length(0.82)
	if a.theme.wideBars && len(a.of.Groups) == 1 { // no gap has to separate groups
		filled = 0.96
	}
	width = min(a.slot*filled/vg.Length(max(len(a.looks), 1)), widest*max(a.theme.scale, 1))
	return width, -width * vg.Length(len(a.looks)) / 2
}

// extent returns the area covered by a bar and its error bar.
func (b Bars) extent(a area, series, place int) vg.Rectangle {
	e := b.Estimates[series][place]
	width, begin := a.barred()
	middle := a.at(place) + begin + width*(vg.Length(series)+0.5)
	half, low, high := width/2, a.Min.Y, a.height(e.Value)
	switch {
	case e.N == 0: // labelled as not measured
		high = low + 3 + 2.2*a.theme.Caption.Font.Size
	case (a.y.log || a.y.low != 0) && !endless(e): // drawn as a point
		half = a.marker(width) + 1
		low, high = high-half, high+half
	}
	if known(e) {
		low, high = min(low, a.height(e.Low)), max(high, a.height(e.High))
	}
	high = max(high, a.height(e.Value)+b.ringed(series, place, width), b.topOfRuns(a, series, place))
	return vg.Rectangle{Min: vg.Point{X: middle - half, Y: low}, Max: vg.Point{X: middle + half, Y: high}}
}

// areas returns the areas covered by the bars, and by their value labels in a style.
func (b Bars) areas(a area, style draw.TextStyle) (bars, labels []vg.Rectangle) {
	for i, estimates := range b.Estimates {
		for j, e := range estimates {
			bar := b.extent(a, i, j)
			bars = append(bars, bar)
			if e.N == 0 {
				continue
			}
			middle, half, bottom := (bar.Min.X+bar.Max.X)/2, style.Width(b.text(a, i, j))/2+0.5, b.label(a, i, j)
			labels = append(labels, vg.Rectangle{Min: vg.Point{X: middle - half, Y: bottom}, Max: vg.Point{X: middle + half, Y: bottom + style.Font.Size}})
		}
	}
	return bars, labels
}

// taken returns the areas covered by the bars, their error bars and their labels.
func (b Bars) taken(a area) []vg.Rectangle {
	b = b.fitted(a)
	style, valued := b.values(a)
	bars, labels := b.areas(a, style)
	if !valued {
		return bars
	}
	return append(bars, labels...)
}

// clearance returns the gap between a bar and its value label.
func (a area) clearance(e stats.Estimate) vg.Length {
	if _, outside := a.off(e.Value); outside || e.Known() && e.High > a.y.high {
		return 8 // leave space for the arrow
	}
	return 3
}

// values returns the largest text style in which no value label touches a bar, another label
// or the y axis, and whether such a style exists.
func (b Bars) values(a area) (style draw.TextStyle, valued bool) {
	width, _ := a.barred()
	for _, scale := range []vg.Length{1, 0.9, 0.8, 0.7} {
		style = sized(a.valueStyle(), scale)
		if width < style.Font.Size {
			continue // it would not be clear which bar a label belongs to
		}
		taken, labels := b.areas(a, style)
		valued = true
		for _, label := range labels {
			on := func(other vg.Rectangle) bool {
				middle := (label.Min.X + label.Max.X) / 2
				own := math.Abs(float64((other.Min.X+other.Max.X)/2-middle)) < 0.01
				return !own && overlap(label, other)
			}
			spaced := label // adjacent numbers must not read as one
			spaced.Min.X, spaced.Max.X = label.Min.X-style.Font.Size/3, label.Max.X+style.Font.Size/3
			valued = valued && label.Min.X >= a.Min.X-4 && label.Max.X <= a.Max.X+a.theme.Gap/2 && !slices.ContainsFunc(taken, on)
			taken = append(taken, spaced)
		}
		if valued {
			break
		}
	}
	return style, valued
}

// bar draws a bar in its pattern.
func (a area) bar(look look, r vg.Rectangle) {
	if look.pattern == solid {
		fill(a.Canvas, r, look.color)
		return
	}
	outline := draw.LineStyle{Color: look.color, Width: min(1.6, r.Size().X/4)}
	if look.pattern == striped {
		for y := r.Min.Y + 2; y < r.Max.Y; y += 4 {
			a.StrokeLine2(outline, r.Min.X, y, r.Max.X, y)
		}
	}
	inset := outline.Width / 2
	left, right, top := r.Min.X+inset, r.Max.X-inset, max(r.Max.Y-inset, r.Min.Y)
	a.StrokeLines(outline, []vg.Point{{X: left, Y: r.Min.Y}, {X: left, Y: top}, {X: right, Y: top}, {X: right, Y: r.Min.Y}, {X: left, Y: r.Min.Y}})
}

// interval draws a bar's error bar, in the background colour inside the bar and in the axis
// colour above it.
func (a area) interval(look look, e stats.Estimate, x, half vg.Length) {
	if !e.Known() {
		return
	}
	inside := draw.LineStyle{Color: a.theme.Background, Width: min(1.3, max(half/2, 0.6))}
	if look.pattern != solid {
		inside.Color = a.theme.Axis
	}
	above := inside
	above.Color = a.theme.Axis
	low, top, high := a.height(e.Low), a.height(e.Value), a.height(e.High)
	a.StrokeLine2(inside, x, low, x, top)
	a.StrokeLine2(inside, x-half, low, x+half, low)
	a.StrokeLine2(above, x, top, x, high)
	if e.High > a.y.high {
		a.arrow(above, x, high, half, 1)
		return
	}
	a.StrokeLine2(above, x-half, high, x+half, high)
}

// point draws an estimate as a marker with an error bar.
func (a area) point(look look, e stats.Estimate, x, radius vg.Length) {
	if e.Known() {
		a.whisker(draw.LineStyle{Color: look.color, Width: 1.3}, e, x, radius/1.4)
	}
	y := a.height(e.Value)
	if direction, outside := a.off(e.Value); outside {
		a.arrow(draw.LineStyle{Color: look.color}, x, y, radius, direction)
		return
	}
	look.point(a.Canvas, a.theme.Background, vg.Point{X: x, Y: y}, radius)
}

func (Bars) key(c draw.Canvas, theme Theme, look look, x, y, width vg.Length) {
	r := vg.Rectangle{Min: vg.Point{X: x + 2, Y: y - 5.5*theme.scale}, Max: vg.Point{X: x + width - 2, Y: y + 5.5*theme.scale}}
	area{Canvas: c, theme: theme}.bar(look, r)
}

// median formats the value of an estimate.
func (u Unit) median(e stats.Estimate) string {
	if e.AtLeast {
		return "at least " + u.measured(e.Value)
	}
	return u.measured(e.Value)
}

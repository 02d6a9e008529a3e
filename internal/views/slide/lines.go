package slide

import (
	"cmp"
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Plot has lines that are labelled at their ends. All positions are fractions of their axis.
type Plot struct {
	XLabel string
	X, Y   []Rule // the ticks
	Lines  []Line
	Limit  *Rule  // a target
	Events []Rule // vertical; only the first panel of a page labels them
}

// Line is one series.
type Line struct {
	Label, Store string
	Text         string // the last value
	Points       []Point
}

// Point is a point of a line. One whose Y is NaN leaves a gap.
type Point struct {
	X, Y   float64
	Hollow bool // the value decides nothing or, if Y is 1, is above the scale
}

func (p Point) aboveScale() bool { return p.Hollow && p.Y == 1 }

const (
	widestEndLabel = 320
	narrowestPlot  = 150
	axisHeight     = 66
	mostMarked     = 30 // a line with more points marks only the hollow ones
)

// margins returns the widths of the ticks on the left, and of the labels on the right.
func (p *Plot) margins(on *sheet) (left, right float64) {
	for _, t := range p.Y {
		left = max(left, on.widthOf(tick, t.Label)+gap)
	}
	for _, l := range p.Lines {
		right = max(right, min(on.widthOf(strong, l.Label, p.endText(l)), widestEndLabel)+2*gap)
	}
	return left, right
}

// measured returns the points without the gaps.
func (l Line) measured() []Point {
	return slices.DeleteFunc(slices.Clone(l.Points), func(p Point) bool { return math.IsNaN(p.Y) })
}

// endText returns the last value of a line. All labels stand at the end of the axis, so that of a shorter
// line also says where the value was measured.
func (p *Plot) endText(l Line) string {
	points := l.measured()
	if len(points) == 0 || len(p.X) == 0 {
		return l.Text
	}
	end := points[len(points)-1].X
	next := slices.IndexFunc(p.X, func(t Rule) bool { return t.At >= end })
	switch {
	case next < 0, end == p.X[len(p.X)-1].At:
		return l.Text
	case end == p.X[next].At:
		return l.Text + " at " + p.X[next].Label
	}
	return l.Text + " before " + p.X[next].Label
}

// linesWidth returns the least width for the panel's lines.
func (p Panel) linesWidth(on *sheet) float64 {
	if p.Plot == nil {
		return 0
	}
	left, right := p.Plot.margins(on)
	return left + narrowestPlot + right
}

func (l Line) labelHeight(on *sheet) float64 {
	return float64(lineHeight*(len(on.wrap(strong, l.Label, widestEndLabel))+1)) + 2
}

// linePages moves the lines whose labels do not fit to further pages.
func linePages(on *sheet, area box, panels []Panel) (bodies []body) {
	tallest := 1.0
	lines := 1
	for _, p := range panels {
		lines = max(lines, len(p.Plot.Lines))
		for _, l := range p.Plot.Lines {
			tallest = max(tallest, l.labelHeight(on))
		}
	}
	events := float64(lineHeight * len(panels[0].Plot.Events))
	most := max(int((area.height()-titleHeight-events-gap)/tallest), 1)
	pages := (lines + most - 1) / most
	for page := range pages {
		bodies = append(bodies, func(on *sheet, area box) {
			for i, p := range panels {
				plot := *p.Plot
				plot.Lines = plot.Lines[page*len(plot.Lines)/pages : (page+1)*len(plot.Lines)/pages]
				column := area.column(i, len(panels))
				on.write(heading, column.left, column.top+lineHeight+gap, p.Title)
				column.top += titleHeight + events + 2*gap
				plot.draw(on, column, i == 0)
			}
		})
	}
	return bodies
}

// frame places the points of a plot.
type frame box

func (f frame) x(fraction float64) float64 { return f.left + fraction*(f.right-f.left) }
func (f frame) y(fraction float64) float64 { return f.bottom - fraction*(f.bottom-f.top) }

func (p *Plot) draw(on *sheet, area box, first bool) {
	left, right := p.margins(on)
	grid := box{left: area.left + left, top: area.top, right: area.right - right + gap/2, bottom: area.bottom - axisHeight}
	f := frame(grid)
	f.left += 2 * gap
	f.right -= gap / 2
	for _, t := range p.Y {
		on.rule(grid, f.y(t.At))
		on.writeAround(tick, grid.left-gap-on.widthOf(tick, t.Label), f.y(t.At), t.Label)
	}
	free := math.Inf(1)
	for _, t := range slices.Backward(p.X) {
		half := on.widthOf(plain, t.Label) / 2
		if f.x(t.At)+half <= free {
			on.write(plain, f.x(t.At)-half, f.bottom+28, t.Label)
			free = f.x(t.At) - half - 2*gap
		}
	}
	on.write(soft, max(f.x(0.5)-on.widthOf(soft, p.XLabel)/2, area.left), f.bottom+58, p.XLabel)
	for i, event := range p.Events {
		top := f.top
		if first {
			top -= float64(lineHeight * (len(p.Events) - i))
			on.write(tick, max(min(f.x(event.At), area.right-on.widthOf(tick, event.Label)), margin), top+gap, event.Label)
		}
		on.stroke(grey, 1.5, dashed, on.at(f.x(event.At), f.top-gap/2), on.at(f.x(event.At), f.bottom))
	}
	if p.Limit != nil {
		on.stroke(grey, 2, dashed, on.at(grid.left, f.y(p.Limit.At)), on.at(grid.right, f.y(p.Limit.At)))
		label := p.placeLimit(f, on.widthOf(tick, p.Limit.Label))
		on.write(tick, label.left, label.bottom-8, p.Limit.Label)
	}
	var ends []lineEnd
	patterns := [][]float64{nil, {12, 7}, {4, 5}}
	drawn := map[string]int{}
	for _, l := range p.Lines {
		last, found := l.draw(on, f, patterns[drawn[l.Store]%len(patterns)])
		drawn[l.Store]++
		if found {
			l.Text = p.endText(l)
			ends = append(ends, lineEnd{Line: l, y: f.y(last.Y)})
		}
	}
	labelEnds(on, f, ends)
}

// placeLimit returns the place for the target's label that is nearest to its rule, and that no line crosses.
func (p *Plot) placeLimit(f frame, length float64) box {
	const tall = lineHeight + 4
	rule := f.y(p.Limit.At)
	for away := 0.0; away < f.bottom-f.top; away += gap {
		for _, top := range []float64{rule - away - tall, rule + away} {
			for left := f.left - gap; left <= max(f.right-length, f.left); left += gap {
				label := box{left: left, top: top, right: left + length, bottom: top + tall}
				crosses := func(l Line) bool { return l.crosses(f, label) }
				if label.top >= f.top-tall && label.bottom <= f.bottom && !slices.ContainsFunc(p.Lines, crosses) {
					return label
				}
			}
		}
	}
	return box{left: f.left, top: f.top - tall, right: f.left + length, bottom: f.top}
}

// crosses reports whether the line touches a box.
func (l Line) crosses(f frame, b box) bool {
	points := l.measured()
	for i, from := range points {
		to := points[min(i+1, len(points)-1)]
		left := max(f.x(from.X), b.left-gap)
		right := min(f.x(to.X), b.right+gap)
		slope := (f.y(to.Y) - f.y(from.Y)) / max(f.x(to.X)-f.x(from.X), 1)
		enters := f.y(from.Y) + slope*(left-f.x(from.X))
		leaves := f.y(from.Y) + slope*(right-f.x(from.X))
		if left <= right && min(enters, leaves) <= b.bottom && max(enters, leaves) >= b.top {
			return true
		}
	}
	return false
}

// draw returns the line's last point, if it has any.
func (l Line) draw(on *sheet, f frame, dashes []float64) (last Point, found bool) {
	var stretch []vg.Point
	for i, p := range l.Points {
		joined := !math.IsNaN(p.Y) && !p.aboveScale() // the slope to a value that is cut off would be false
		if joined {
			stretch = append(stretch, on.at(f.x(p.X), f.y(p.Y)))
		}
		if !joined || i == len(l.Points)-1 {
			on.stroke(on.hues[l.Store], 3.5, dashes, stretch...)
			stretch = nil
		}
	}
	for _, p := range l.measured() {
		last = p
		found = true
		dot := draw.GlyphStyle{Color: on.colour(on.hues[l.Store]), Radius: vg.Length(6 * on.scale), Shape: draw.CircleGlyph{}}
		if p.aboveScale() { // a dot would pass for a value at the top of the scale
			x := f.x(p.X)
			tip := on.at(x, f.top-20)
			on.stroke(on.hues[l.Store], 3.5, nil, on.at(x, f.top), tip)
			on.stroke(on.hues[l.Store], 3.5, nil, on.at(x-7, f.top-10), tip, on.at(x+7, f.top-10))
			continue
		}
		if p.Hollow || len(l.Points) <= mostMarked {
			on.canvas.DrawGlyphNoClip(dot, on.at(f.x(p.X), f.y(p.Y)))
		}
		if p.Hollow {
			dot.Color = on.Background
			dot.Radius *= 0.6
			on.canvas.DrawGlyphNoClip(dot, on.at(f.x(p.X), f.y(p.Y)))
		}
	}
	return last, found
}

// lineEnd is the label of a line.
type lineEnd struct {
	Line
	y float64 // of its middle
}

// labelEnds moves the labels apart, in the order of their values. No stroke leads to a label, because it would
// pass for a part of the line.
func labelEnds(on *sheet, f frame, ends []lineEnd) {
	slices.SortStableFunc(ends, func(a, b lineEnd) int { return cmp.Compare(a.y, b.y) })
	above := f.top - lineHeight
	for i, e := range ends {
		ends[i].y = max(e.y, above+e.labelHeight(on)/2)
		above = ends[i].y + e.labelHeight(on)/2
	}
	below := f.bottom + gap
	if above-below > 0 && len(ends) > 0 && ends[0].y-(above-below) < f.top {
		below = f.bottom + axisHeight
	}
	for i, e := range slices.Backward(ends) {
		ends[i].y = min(e.y, below-e.labelHeight(on)/2)
		below = ends[i].y - e.labelHeight(on)/2
	}
	for _, e := range ends {
		hue := on.hues[e.Store]
		x := f.right + 2*gap
		names := on.wrap(strong, e.Label, widestEndLabel)
		on.writeAround(strong.in(hue), x, e.y-lineHeight/2, names...)
		on.writeAround(plain.in(hue), x, e.y+float64(lineHeight*len(names))/2, e.Text)
	}
}

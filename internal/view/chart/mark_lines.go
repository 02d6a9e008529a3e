package chart

import (
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Lines connects each series' points at adjacent x positions. A missing value leaves a gap.
type Lines struct {
	Estimates
	Flags Flags // drawn hollow
	// Unjudged selects points that are drawn hollow, because their values decide nothing.
	Unjudged Flags
	// Alerts make their points hollow, and stand beside them if there is room.
	Alerts Alerts
	// Ranges makes the whiskers show the range of the repeats instead of the confidence intervals.
	Ranges bool
	// Labelled lists the x positions whose names and values follow the name of a line. If it is nil, the last value does.
	// A single position before the end of the axis has its values beside their points instead.
	Labelled []int
}

// Whiskers returns the estimates with the intervals that are drawn.
func (l Lines) Whiskers() Estimates {
	if l.Ranges {
		return l.ranges()
	}
	return l.Estimates
}

func (l Lines) alerts() Alerts { return l.Alerts }

func (l Lines) span() span { return l.Whiskers().span() }

func (Lines) layer() layer { return over }

func (l Lines) only(series []int) Mark {
	l.Estimates = l.Estimates.only(series)
	l.Flags = chosen(l.Flags, series)
	l.Unjudged = chosen(l.Unjudged, series)
	l.Alerts = chosen(l.Alerts, series)
	return l
}

// hasHollowPoints reports whether a line of the panel has a flagged or unjudged value, or an alert.
func (p Panel) hasHollowPoints() bool {
	l, _ := firstMark[Lines](p)
	return slices.Contains(slices.Concat(slices.Concat(l.Flags, l.Unjudged)...), true) || format.JoinNames(slices.Concat(l.Alerts...)...) != ""
}

func (l Lines) draw(a area) {
	l.Estimates = l.Whiskers()
	for _, open := range []bool{true, false} { // an open marker would hide a filled one
		for i, look := range a.looks {
			if look.open == open {
				l.drawSeries(a, i)
			}
		}
	}
	a.end()
}

func (l Lines) drawSeries(a area, i int) {
	const maxMarked = 30 // a line with more points marks only the special ones
	look := a.looks[i]
	a.begin(look)
	values := l.Estimates[i]
	stretches := l.stretches(a, i)
	for _, stretch := range stretches {
		a.join(look, lineWidth, stretch)
	}
	marksAll := len(values) <= maxMarked || slices.ContainsFunc(stretches, func(s []vg.Point) bool { return len(s) == 1 })
	radius := max(min(markerRadius, 0.2*a.Size().X/vg.Length(len(values))), lineWidth)
	for j, e := range values {
		if e.N == 0 || math.IsNaN(e.Value) {
			continue
		}
		tooltip := a.unit.estimated(e)
		if l.Ranges {
			tooltip = a.unit.ranged(e)
		}
		alert := l.Alerts.at(i, j)
		a.value(vg.Point{X: a.at(j), Y: a.height(e.Value)}, look, j, format.JoinNames(tooltip, alert))
		_, outside := a.off(e.Value)
		if look.open || l.Flags.at(i, j) || l.Unjudged.at(i, j) || alert != "" {
			a.point(look.hollowed(), e, a.at(j), markerRadius+1.5)
		} else if marksAll || outside || e.Known() {
			a.point(look, e, a.at(j), radius)
		}
	}
}

func (l look) hollowed() look {
	l.open = true
	return l
}

// stretches returns the unbroken parts of a series' line.
func (l Lines) stretches(a area, series int) (all [][]vg.Point) {
	var stretch []vg.Point
	for j, e := range l.Estimates[series] {
		if e.N > 0 && !endless(e) && !math.IsNaN(e.Value) {
			stretch = append(stretch, vg.Point{X: a.at(j), Y: a.beyond(e.Value)})
		} else {
			all = append(all, stretch)
			stretch = nil
		}
	}
	return append(all, stretch)
}

// strokes returns the lines that labels must avoid.
func (l Lines) strokes(a area) (all []segment) {
	for i := range l.Estimates {
		for _, stretch := range l.stretches(a, i) {
			all = append(all, polyline(stretch, markerRadius)...)
		}
	}
	if !l.Ranges {
		return all
	}
	for _, values := range l.ranges() {
		for j, e := range values {
			if known(e) {
				all = append(all, a.whiskerStroke(e, a.at(j)))
			}
		}
	}
	return all
}

// endAlert returns the alert of a series' last point, if there are several lines. It follows the line's name, because
// a label between the ends of other lines would be ambiguous.
func (l Lines) endAlert(series int) string {
	if len(l.Estimates) == 1 {
		return ""
	}
	for place, e := range slices.Backward(l.Estimates[series]) {
		if e.N > 0 && !math.IsNaN(e.Value) {
			return l.Alerts.at(series, place)
		}
	}
	return ""
}

// labelsInside reports whether a series has its only labelled value before the end of the axis.
func (l Lines) labelsInside(values []stats.Estimate) bool {
	return len(l.Labelled) == 1 && l.Labelled[0] < len(values)-1 && values[l.Labelled[0]].N > 0 && !math.IsNaN(values[l.Labelled[0]].Value)
}

func (l Lines) drawLabels(a area) {
	l.drawAlerts(a)
	for i, values := range l.Estimates {
		if !l.labelsInside(values) || a.of.sides() != nil {
			continue
		}
		j := l.Labelled[0]
		side := vg.Length(1)
		if slices.ContainsFunc(l.Estimates, func(other []stats.Estimate) bool { return other[j].Value > values[j].Value }) {
			side = -1
		}
		a.placer().label(a.theme.Value, a.looks[i], vg.Point{X: a.at(j), Y: a.height(values[j].Value)}, side, a.unit.onSlide(values[j]))
	}
	a.end()
}

// drawAlerts writes each alert beside its point. Of adjacent points with the same alert, only the first needs it.
func (l Lines) drawAlerts(a area) {
	if l.Alerts == nil {
		return
	}
	free := a.placer()
	style := bold(a.theme.Value, a.theme)
	sides := []vg.Length{1, -1}
	if len(a.looks) == 1 { // a distant label cannot be taken for that of another line
		sides = append(sides, 3, -3)
	}
	for i, look := range a.looks {
		written := ""
		last := len(l.Alerts[i]) - 1
		for j, alert := range l.Alerts[i] {
			e := l.Estimates[i][j]
			if alert == written || e.N == 0 || math.IsNaN(e.Value) {
				continue
			}
			written = ""
			if alert == l.endAlert(i) && (j == last || len(l.Labelled) > 1) {
				continue
			}
			for _, side := range sides {
				if alert != written && free.label(style, look, vg.Point{X: a.at(j), Y: a.height(e.Value)}, side, alert) {
					written = alert
				}
			}
		}
	}
	a.end()
}

// join draws a line through the points if there are at least two.
func (a area) join(look look, width vg.Length, points []vg.Point) {
	if len(points) > 1 {
		a.stroke(lineOf(look, width), points)
	}
}

const (
	lineWidth    = 3.5
	markerRadius = 6
)

func lineOf(look look, width vg.Length) draw.LineStyle {
	return draw.LineStyle{Color: look.color, Width: width, Dashes: look.pattern.dashes()}
}

package chart

import (
	"math"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Axis is a numeric x axis, drawn to scale.
type Axis struct {
	Unit   Unit
	Log    bool      // requires positive values
	Places []float64 // the marks' x positions, each with a tick; if empty, ticks are at round values
	Names  []string  // optional labels for the positions, which must then be in ascending order
	// Low and High give a range that the axis must cover. If both are 0, Places determines
	// the range.
	Low, High float64
}

// tick is a labelled position on an axis.
type tick struct {
	at   float64
	name string
}

// Distances on a numeric axis, in points.
const (
	inset    = 20 // the margin that keeps the outermost positions clear of the y axis
	betweenX = 8  // the minimum gap between labels
)

// equal reports whether two panels have the same numeric axis.
func (a *Axis) equal(b *Axis) bool {
	return a != nil && b != nil && a.Unit == b.Unit && a.Log == b.Log && a.Low == b.Low && a.High == b.High && slices.Equal(a.Places, b.Places)
}

// IsQuantity reports whether the positions are values, and not only the places of some names.
func (a *Axis) IsQuantity() bool { return a.Names == nil || a.Unit != Count }

// label marks an axis of values as logarithmic. One with a tick for each setting shows that by itself.
func (a *Axis) label(text string) string {
	if a != nil && a.Log && len(a.Places) == 0 {
		return withLogSuffix(text)
	}
	return text
}

// drawTicks draws the labels below a plot area, between `left` and `right`.
func (a Axis) drawTicks(in area, left, right vg.Length) {
	style := in.theme.Label
	width := func(name string) vg.Length { return widest(style, name) + betweenX/2 }
	for _, t := range slices.Backward(a.named(in.across, in.x, width)) {
		half := widest(style, t.name) / 2
		x := max(min(in.x(t.at), right-half), left+half)
		if x+half <= right+1 && in.x(t.at) <= right+1 {
			writeLines(in.Canvas, style, x, in.Min.Y-tickGap, draw.XCenter, t.name)
			right = x - half - betweenX
		}
	}
}

// attach sets the x mapping of a plot area.
func (a Axis) attach(in *area) {
	s := a.scale()
	place := a.placing(in.Min.X, in.Max.X)
	all := a.distinct()
	in.x, in.across = place, s
	in.at = func(i int) vg.Length { return place(a.Places[i]) }
	in.slot = in.Size().X
	for i := range max(len(all)-1, 0) {
		in.slot = min(in.slot, place(all[i+1])-place(all[i]))
	}
}

// placing returns the function that maps values to coordinates between left and right.
func (a Axis) placing(left, right vg.Length) func(float64) vg.Length {
	s := a.scale()
	if len(a.Places) > 0 {
		left += inset
		right -= markerRadius
	}
	return func(x float64) vg.Length { return s.at(x, left, right) }
}

// distinct returns the distinct positions in ascending order.
func (a Axis) distinct() []float64 {
	return slices.Compact(slices.Sorted(slices.Values(a.Places)))
}

// scale returns a scale that covers all positions and the minimum range.
func (a Axis) scale() scale {
	low, high := math.Inf(1), math.Inf(-1)
	for _, x := range a.Places {
		low, high = min(low, x), max(high, x)
	}
	if a.Low < a.High {
		low, high = min(low, a.Low), max(high, a.High)
	}
	switch {
	case low < high:
	case low > high: // no positions and no range
		low, high = 1, 10
	case a.Log:
		low, high = low/2, high*2
	default:
		low, high = low-1, high+1
	}
	return scale{low: low, high: high, log: a.Log}
}

// wanted returns a tick for every position.
func (a Axis) wanted() []tick {
	var ticks []tick
	label := a.Unit.exactLabels(a.Places)
	for i, x := range a.distinct() {
		if a.Names == nil {
			ticks = append(ticks, tick{x, label(x)})
		} else {
			ticks = append(ticks, tick{x, a.Names[i]})
		}
	}
	return ticks
}

// named chooses the ticks to label. It labels all positions if they fit. Otherwise it
// labels every nth position, provided that this keeps the first and the last, or else as
// many as fit. If [Axis.Places] is set, no other positions are labelled, except on a
// [Date] axis.
func (a Axis) named(s scale, place func(float64) vg.Length, width func(string) vg.Length) []tick {
	gap := vg.Length(betweenX)
	if a.Unit == Date { // dates contain spaces, so they need more distance to be read separately
		gap = max(gap, width("00"))
	}
	room := func(a, b tick) bool {
		return place(b.at)-place(a.at) >= (width(a.name)+width(b.name))/2+gap
	}
	var ticks []tick
	candidates := a.candidates(s)
	for _, ticks = range candidates {
		crowded := false
		for i := range max(len(ticks)-1, 0) {
			crowded = crowded || !room(ticks[i], ticks[i+1])
		}
		if !crowded && len(ticks) < 2 { // a single tick does not convey the scale
			return thin(candidates[0], room)
		}
		if !crowded {
			return ticks
		}
	}
	return thin(ticks, room)
}

// candidates returns the possible sets of ticks, the best first.
func (a Axis) candidates(s scale) [][]tick {
	if a.Unit == Date {
		return calendarTicks(s)
	}
	var lists [][]tick
	if len(a.Places) == 0 {
		for n := 8; n > 1; n-- {
			var ticks []tick
			values := s.round(n)
			label := a.Unit.roundLabels(values)
			for _, x := range values {
				ticks = append(ticks, tick{x, label(x)})
			}
			lists = append(lists, ticks)
		}
		return lists
	}
	all := a.wanted()
	steps := len(all) - 1
	for n := 1; n == 1 || n <= steps/2; n++ {
		if steps%n == 0 {
			lists = append(lists, every(n, all))
		}
	}
	return append(lists, all)
}

// thin drops ticks whose labels would overlap. It keeps the last tick unless its label
// overlaps the first tick's label.
func thin(ticks []tick, room func(a, b tick) bool) []tick {
	if len(ticks) < 2 {
		return ticks
	}
	last := ticks[len(ticks)-1]
	if !room(ticks[0], last) {
		return ticks[:1]
	}
	kept := []tick{ticks[0]}
	for _, t := range ticks[1 : len(ticks)-1] {
		if room(kept[len(kept)-1], t) && room(t, last) {
			kept = append(kept, t)
		}
	}
	return append(kept, last)
}

// every returns every nth element, starting with the first.
func every[T any](n int, of []T) []T {
	var kept []T
	for i := 0; i < len(of); i += n {
		kept = append(kept, of[i])
	}
	return kept
}

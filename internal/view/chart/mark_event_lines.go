package chart

import (
	"cmp"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/internal/view/slide"
)

// Rules are labelled lines across a panel, and belong to no series. Horizontal rules show
// published results, targets or lower bounds. Vertical rules show events and need a
// numeric x axis. A rule that is far from all values becomes an arrow at the edge of the
// panel.
type Rules struct {
	Y []Rule // horizontal lines
	X []Rule // vertical lines
}

// Rule is one line with an optional label.
type Rule struct {
	At    float64
	Label string
}

func (r Rules) span() span {
	s := nothing
	for _, rule := range r.Y { // like an interval, a rule extends the axis only if it is near the values
		s = s.reaching(rule.At)
	}
	return s
}

func (Rules) layer() layer { return over }

func (r Rules) only([]int) Mark { return r }

func ruleLine(theme Theme) draw.LineStyle {
	return draw.LineStyle{Color: theme.Axis, Width: 1.5, Dashes: []vg.Length{6, 5}}
}

func (r Rules) draw(a area) {
	line := ruleLine(a.theme)
	for _, rule := range r.X { // Panel.head draws their labels
		a.StrokeLine2(line, a.x(rule.At), a.Min.Y, a.x(rule.At), a.Max.Y)
	}
	for _, rule := range r.Y { // they are labelled like the ends of lines
		if direction, outside := a.off(rule.At); outside {
			a.arrow(line, a.Max.X-4, a.height(rule.At), 3, direction)
		} else {
			a.StrokeLine2(line, a.Min.X, a.height(rule.At), a.Max.X, a.height(rule.At))
		}
	}
}

// strokes returns the vertical lines, which labels must avoid.
func (r Rules) strokes(a area) (all []segment) {
	for _, rule := range r.X {
		all = append(all, segment{vg.Point{X: a.x(rule.At), Y: a.Min.Y}, vg.Point{X: a.x(rule.At), Y: a.Max.Y + a.headroom}, 0.6})
	}
	return all
}

func ordered(rules []Rule) []Rule {
	return slices.SortedStableFunc(slices.Values(rules), func(a, b Rule) int { return cmp.Compare(a.At, b.At) })
}

// Spans are ranges of a numeric x axis, such as the phases of a run. Alternate spans are
// shaded. Spans belong to no series.
type Spans []Span

// Span is a labelled range of the x axis.
type Span struct {
	From, To float64
	Label    string
}

func (Spans) span() span { return nothing }

func (Spans) layer() layer { return backdrop }

func (s Spans) only([]int) Mark { return s }

func (s Spans) draw(a area) {
	for i, part := range s { // Panel.head draws their labels
		if i%2 == 0 {
			fill(a.Canvas, vg.Rectangle{Min: vg.Point{X: a.x(part.From), Y: a.Min.Y}, Max: vg.Point{X: a.x(part.To), Y: a.Max.Y}}, slide.Inks.Shade)
		}
	}
}

// Bands are tinted, unlabelled ranges of a numeric x axis, such as the times when a fault was
// active. They belong to no series.
type Bands []Band

// Band is one tinted range.
type Band struct{ From, To float64 }

func (Bands) span() span { return nothing }

func (Bands) layer() layer { return backdrop }

func (b Bands) only([]int) Mark { return b }

func (b Bands) draw(a area) {
	for _, part := range b {
		from, to := a.x(part.From), a.x(part.To)
		fill(a.Canvas, vg.Rectangle{Min: vg.Point{X: from, Y: a.Min.Y}, Max: vg.Point{X: max(to, from+minBand), Y: a.Max.Y}}, slide.Inks.Faint)
	}
}

// minBand is the minimum width of a band, in points.
const minBand = 2

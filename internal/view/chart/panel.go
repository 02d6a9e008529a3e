package chart

import (
	"math"

	"gonum.org/v1/plot/vg"

	"github.com/benchctl/benchctl/internal/text/format"
)

// Panel is one pair of axes and the marks plotted on them.
type Panel struct {
	Title string
	// Findings stand below the title, each on a line of its own.
	Findings []string
	YLabel   string
	Wide     bool     // twice as wide as others in its row, or taller than other strips
	Groups   []string // the categories of a categorical x axis
	X        *Axis    // a numeric x axis, used instead of Groups
	Y        Scale
	// Rows are the categories of a categorical y axis, from the bottom up. Row i is centred
	// on the y value i. If Rows is set, Y is ignored.
	Rows  []string
	Marks []Mark
	// HasTarget means that one of the Marks is a required target.
	HasTarget bool
	// [Figure.Pictures] keeps adjacent panels of the same Set together, and gives a panel that is
	// Alone its own picture.
	Set   string
	Alone bool
	// Row and Column place the panel in a [Trellis], which draws them in place of Title and Findings.
	Row, Column string
	// Results lists the drawn results, so that a figure has only their warnings. It is nil if they are not known.
	Results []Quantity
	// Unaffected holds those Warnings and Caveats of the figure that are about other panels.
	Unaffected []string

	series []int // indexes of the figure's series in this panel; nil means all
}

// Quantity identifies a metric of some operations. An empty Group or Op stands for all.
type Quantity struct{ Metric, Phase, Group, Op string }

// firstMark returns a panel's first mark of a type, or else the zero value.
func firstMark[T any](p Panel) (mark T, found bool) {
	for _, m := range p.Marks {
		mark, found = m.(T)
		if found {
			break
		}
	}
	return mark, found
}

// entry returns the index in the figure of the panel's ith series.
func (p Panel) entry(i int) int {
	if p.series == nil {
		return i
	}
	return p.series[i]
}

func (f Figure) seriesOf(p Panel) []Series {
	if p.series == nil {
		return f.Series
	}
	return chosen(f.Series, p.series)
}

// Scale configures a panel's y axis.
type Scale struct {
	Unit Unit
	Of   string // the unit of a [Count], such as 1/s; not drawn
	Log  bool
	// Low and High give a range that the axis must cover. If both are 0, the marks
	// determine the range.
	Low, High float64
	// From and To fix the ends of the axis. If either is nil, the marks determine that
	// end.
	From, To *float64
	// RangeUnit multiplies the numbers of Axes.Y, for example if they are MiB. 0 means 1.
	RangeUnit float64
}

// heading returns the one text above a panel.
func (p Panel) heading() string {
	text := p.Title + format.If(p.Title != "" && p.YLabel != "", ": ") + p.YLabel
	if p.Y.Log && !p.hasParity() && len(p.Rows) == 0 {
		return withLogSuffix(text)
	}
	return text
}

// ticksWidth returns the width of the y tick labels, at any height of the panel.
func (p Panel) ticksWidth(theme Theme, maxTicks int) (width vg.Length) {
	for ticks := 2; ticks <= maxTicks; ticks++ {
		y := p.scale(ticks)
		for _, at := range y.ticks {
			width = max(width, widest(theme.Value, p.tick(y, at)))
		}
	}
	return width + labelGap
}

// tick returns the label of a y tick.
func (p Panel) tick(y scale, at float64) string {
	if len(p.Rows) > 0 {
		return p.Rows[int(at)]
	}
	if p.sides() != nil && p.Y.From == nil && p.Y.To == nil {
		return Factor.round(at)
	}
	return p.Y.Unit.roundLabels(y.ticks)(at)
}

func (p Panel) marks(inside area, of layer) {
	for _, m := range p.Marks {
		if m.layer() == of {
			m.draw(inside)
		}
	}
}

func (p Panel) span() span {
	s := nothing
	for _, m := range p.Marks {
		s = s.and(m.span())
	}
	return s
}

// Align gives panels a common y range, so that their heights are comparable.
func Align(panels []Panel) {
	s := nothing
	for _, p := range panels {
		s = s.and(p.span())
	}
	for i := range panels {
		panels[i].Y.Low, panels[i].Y.High = s.within(panels[i].Y.Log)
	}
}

// Match is like [Align], but switches to logarithmic axes if the values span more than 30 times.
func Match(panels []Panel) {
	const far = 30
	s := nothing
	for _, p := range panels {
		if own := p.span(); !own.empty {
			s = s.and(own)
		}
	}
	for i := range panels {
		panels[i].Y.Log = panels[i].Y.Log || s.low > 0 && s.high > far*s.low
	}
	Align(panels)
}

// scale returns a y scale that covers every value. It also covers the intervals, except
// those that are much wider than the range of the values.
func (p Panel) scale(ticks int) scale {
	if len(p.Rows) > 0 {
		s := scale{low: -0.5, high: float64(len(p.Rows)) - 0.5}
		for i := range p.Rows {
			s.ticks = append(s.ticks, float64(i))
		}
		return s
	}
	ticks = max(ticks, 2)
	low, high := p.span().within(p.Y.Log)
	if p.Y.High > 0 {
		low, high = min(low, p.Y.Low), max(high, p.Y.High)
	}
	if p.Y.Log && !(low > 0) {
		low = 1
	}
	s := newScale(low, max(high, low), p.Y.Log, ticks)
	if p.Y.Unit == Bytes && !p.Y.Log {
		s = sizeScale(low, max(high, low), ticks)
	}
	if p.hasParity() && low > 0 {
		s = parityScale(low, high, p.Y.Log, p.sides() != nil, ticks)
	}
	if p.Y.From == nil && p.Y.To == nil {
		return s.trimmed(high)
	}
	low, high = s.low, s.high
	if p.Y.From != nil {
		low = *p.Y.From
	}
	if p.Y.To != nil {
		high = *p.Y.To
	}
	return fixedScale(low, high, p.Y.Log, ticks)
}

// beyond reports whether any value or interval is clipped by an axis.
func (p Panel) beyond(s scale) bool {
	span := p.span()
	points, scattered := firstMark[Points](p)
	if scattered && points.wide(p.X.scale()) {
		return true
	}
	return span.max > s.high*(1+1e-9) || span.min < s.low-1e-9*math.Abs(s.low)
}

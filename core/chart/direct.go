package chart

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Series are named next to their marks where there is room: below bars and boxes, or at the
// ends of lines. The legend then keeps only the words that all series share.

// mostEnds is the maximum fraction of a figure's width that is used for series names at
// the ends of lines.
const mostEnds = 0.22

// direct returns the arrangement with directly labelled series, and reports whether the
// labels fit.
func (a arrangement) direct() (arrangement, bool) {
	if len(a.Series) < 2 || len(a.Series) > mostSeries {
		return a, false
	}
	common, names := apart(a.Series)
	if mentions(a.Subtitle, common) || strings.Contains(a.Title, "("+common+",") { // see Pictures
		common = ""
	}
	legend := a.key
	a.key = heading{wrapped(a.theme.Label, common, a.area.Size().X, mostLines), a.theme.Label}
	if !slices.ContainsFunc(a.Panels, func(p Panel) bool { return !p.barred() }) {
		return a.underBars(names)
	}
	if !slices.ContainsFunc(a.Panels, func(p Panel) bool { return !p.banded() }) {
		banded := a
		if slices.ContainsFunc(a.Panels, Panel.endsEarly) { // such a line gets no label
			banded.key = legend
		}
		if labelled, ok := banded.inEveryPanel(names); ok {
			return labelled, true
		}
	}
	return a.atEnds(names)
}

// mentions reports whether a text has all the words of a name.
func mentions(text, name string) bool {
	between := func(r rune) bool { return strings.ContainsRune(" ,.;()", r) }
	has := strings.FieldsFunc(text, between)
	return !slices.ContainsFunc(strings.FieldsFunc(name, between), func(word string) bool { return !slices.Contains(has, word) })
}

// heading is the text that remains of a legend if the series are labelled directly.
type heading struct {
	lines []string
	style draw.TextStyle
}

func (h heading) height() vg.Length { return h.style.Font.Size * lineHigh * vg.Length(len(h.lines)) }

func (h heading) draw(area draw.Canvas, y vg.Length, theme Theme, _ []look, _ Mark) {
	theme.lines(area, y, h.style, h.lines)
}

// barred reports whether a panel has bars or boxes on a categorical x axis.
func (p Panel) barred() bool {
	return p.X == nil && slices.ContainsFunc(p.Marks, func(m Mark) bool {
		switch m.(type) {
		case Bars, Boxes:
			return true
		}
		return false
	})
}

// barNames are the series names below a panel's bars.
type barNames struct {
	names [][]string // the lines of each name, by legend entry
	lines int
	style draw.TextStyle
}

func (n barNames) height() vg.Length { return n.style.Font.Size * 1.25 * vg.Length(n.lines) }

func (n barNames) draw(a area) {
	if n.names == nil {
		return
	}
	width, begin := a.barred()
	for i, look := range a.looks {
		a.begin(look)
		for place := range a.of.Groups {
			x := a.at(place) + begin + width*(vg.Length(i)+0.5)
			for row, line := range n.names[look.entry] {
				a.theme.text(a.Canvas, n.style, x, a.Min.Y-4-n.style.Font.Size*1.15*vg.Length(row), draw.XCenter, draw.YTop, line)
			}
		}
	}
	a.end()
}

// underBars puts the names below the bars, in up to two lines without breaking a word.
func (a arrangement) underBars(names []string) (arrangement, bool) {
	width := vg.Length(math.Inf(1))
	for i, ticks := range a.ticksWidths() {
		p := a.Panels[i]
		slot := (a.tiles[i].Size().X - ticks) / vg.Length(max(len(p.Groups), 1))
		bar, _ := area{theme: a.theme, of: Panel{Groups: p.Groups}, slot: slot, looks: make([]look, cmp.Or(len(p.series), len(names)))}.barred()
		width = min(width, bar-4*a.theme.scale)
	}
	for _, scale := range []vg.Length{1, 0.9, 0.8} {
		under := barNames{style: sized(a.theme.Value, scale)}
		for _, name := range names {
			lines := wrapped(under.style, name, width, 3)
			under.names, under.lines = append(under.names, lines), max(under.lines, len(lines))
		}
		if under.lines > 2 || slices.ContainsFunc(names, func(name string) bool { return breaks(under.style, name, width) }) {
			continue
		}
		before, tile := a.lowestHeight(), a.tiles[0].Size().X
		a.Panels = slices.Clone(a.Panels)
		for i := range a.Panels {
			a.Panels[i].under = under
		}
		a.place()
		return a, a.tiles[0].Size().X >= tile && a.lowestHeight() >= 0.8*before
	}
	return a, false
}

func (a *arrangement) lowestHeight() vg.Length {
	height, _ := a.lowest()
	return height
}

// lineEnds returns the last value of each series' line, or NaN if it gets no label. It
// returns nil if the panel has no lines with distinct ends.
func (p Panel) lineEnds() (ends []float64, of Mark) {
	for _, m := range p.Marks {
		switch m := m.(type) {
		case Lines:
			return m.atLastPlace(), m
		case Trends:
			return m.ends(), m
		case Curves:
			if m.Thin || m.Stepped { // all stepped curves of a distribution end at the same height
				continue
			}
			for _, points := range m.Series {
				end := math.NaN()
				for _, at := range points {
					if !math.IsNaN(at.Y) {
						end = at.Y
					}
				}
				ends = append(ends, end)
			}
			return ends, m
		}
	}
	return nil, nil
}

// atLastPlace returns each series' value at the last x position, or NaN. The label of an earlier value
// would stand next to a position at which it was not measured.
func (es Estimates) atLastPlace() []float64 {
	ends := es.ends()
	for i, values := range es {
		if len(values) > 0 && values[len(values)-1].N == 0 {
			ends[i] = math.NaN()
		}
	}
	return ends
}

// endsEarly reports whether a line stops before the last x position.
func (p Panel) endsEarly() bool {
	ends, _ := p.lineEnds()
	for i, end := range ends {
		if math.IsNaN(end) && p.linesOf(i) > 0 {
			return true
		}
	}
	return false
}

// ends returns each series' last value, or NaN if it has none.
func (es Estimates) ends() (ends []float64) {
	for _, values := range es {
		end := math.NaN()
		for _, e := range values {
			if e.N > 0 {
				end = e.Value
			}
		}
		ends = append(ends, end)
	}
	return ends
}

// last reports whether a panel is the last in its row.
func (a *arrangement) last(panel int) bool {
	return panel == len(a.tiles)-1 || a.tiles[panel+1].Min.Y != a.tiles[panel].Min.Y
}

// atEnds puts the names to the right of each row of panels. The last panel of every row must
// have a line for every series.
func (a arrangement) atEnds(names []string) (arrangement, bool) {
	style := a.theme.Label
	for _, name := range names {
		a.ends = max(a.ends, style.Width(written(style, name))+keyWidth+2*keyGap)
	}
	if a.ends > mostEnds*a.area.Size().X {
		return a, false
	}
	before := a.lowestHeight()
	a.place()
	for i, p := range a.Panels {
		ends, _ := p.lineEnds()
		bottom, top, _ := p.frame(a.tiles[i], a.theme, a.labels)
		width := a.tiles[i].Size().X - style.Font.Size*4
		if ends == nil || width < leastColumn*a.theme.scale || narrow(a.Panels[i:i+1], a.theme, width) {
			return a, false
		}
		if a.last(i) && (len(ends) < len(names) || slices.ContainsFunc(ends, math.IsNaN) || top-bottom < style.Font.Size*lineHigh*vg.Length(len(names))) {
			return a, false
		}
	}
	return a, a.lowestHeight() >= 0.8*before
}

// nameEnds draws each series' symbol and name at the height where its line ends.
func (a *arrangement) nameEnds(in area) {
	style := a.theme.Label
	ends, mark := in.of.lineEnds()
	_, names := apart(a.Series)
	for i, y := range in.spread(ends, style.Font.Size*lineHigh) {
		look := in.looks[i]
		in.begin(look)
		mark.key(in.Canvas, a.theme, look, in.Max.X+keyGap, y, keyWidth)
		a.theme.text(in.Canvas, style, in.Max.X+keyWidth+2*keyGap, y+style.Font.Size*centre, draw.XLeft, draw.YCenter, names[look.entry])
	}
	in.end()
}

// spread returns the heights of labels for values, moved at least a line apart. It skips NaN.
func (a area) spread(values []float64, line vg.Length) []vg.Length {
	var order []int
	for i, value := range values {
		if !math.IsNaN(value) {
			order = append(order, i)
		}
	}
	slices.SortStableFunc(order, func(i, j int) int { return cmp.Compare(values[i], values[j]) })
	heights := make([]vg.Length, len(values))
	floor := a.Min.Y + line/2
	for _, i := range order {
		heights[i] = max(a.height(values[i]), floor)
		floor = heights[i] + line
	}
	ceiling := a.Max.Y
	for _, i := range slices.Backward(order) {
		heights[i] = min(heights[i], ceiling)
		ceiling = heights[i] - line
	}
	return heights
}

package chart

import (
	"cmp"
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Distances between and within panels, in the coordinates of a slide.
const (
	labelGap      = 12 // between a text and what it labels
	rowGap        = 12 // above a heading
	narrowestPlot = 150
	narrowestTile = 260
	// The heights of a plot area.
	lowestPlot      = 40
	legiblePlot     = 70
	comfortablePlot = 160
)

// arrangement is the layout of panels with two axes.
type arrangement struct {
	Figure
	theme   Theme
	size    vg.Point
	strips  bool // the panels are below each other, and share their x axis
	bars    colourBars
	tiles   []tile
	rows    [][]tile // slices of tiles
	form    labelForm
	cramped bool // a plot area is too narrow, or a word is broken
}

// tile is the layout of one panel.
type tile struct {
	Panel
	weight vg.Length // of its height
	looks  []look
	ends   []endLabel
	labels labelColumn

	headings, findings, xLabel []string // lines
	categories                 categories
	bare                       bool // a strip further down has the x ticks

	left, right  vg.Length
	ticks, aside vg.Length // the widths on either side of the plot area
	above, below vg.Length // the heights around the plot area
	gap          vg.Length // the part of `above` that is above the heading
	headroom     vg.Length // the part of `above` that names events
	min          vg.Length // the height of the plot area that its labels need
}

func (t tile) plotWidth() vg.Length { return t.right - t.left - t.ticks - t.aside }

// arranged returns the best layout that fits the room. If none does, it returns a taller one.
func (f Figure) arranged(theme Theme, room vg.Point) arrangement {
	base := arrangement{Figure: f, theme: theme, size: room, bars: f.colourBars(theme, room.X)}
	base.strips = f.Columns == 1 && len(f.Panels) > 1 && !slices.ContainsFunc(f.Panels, func(p Panel) bool { return !p.X.equal(f.Panels[0].X) })
	base.measure()
	legible, comfortable := vg.Length(legiblePlot), vg.Length(comfortablePlot)
	if base.strips {
		base.theme.Panel.Font.Size = theme.Label.Font.Size
		legible, comfortable = 48, 80
		if theme.live && !theme.sized { // a page scrolls, so its strips need not fit a slide
			legible, comfortable = comfortablePlot, comfortablePlot
		}
	}
	var tried []arrangement
	for _, columns := range f.columnCounts(room.X) {
		for form := range oncePerFigure {
			tooTall := form == valueBelow && base.strips && len(f.Panels) > 2
			ambiguous := form == oncePerRow && !base.canShareLabels()
			if tooTall || ambiguous {
				continue
			}
			a := base.tiled(columns, form)
			if theme.Grows && !a.cramped {
				return a.grown(comfortable)
			}
			if !a.cramped && a.height(legible) <= room.Y {
				return a
			}
			tried = append(tried, a)
		}
	}
	if theme.sized {
		comfortable = lowestPlot
	}
	if theme.sized && base.canShareLabels() {
		for _, columns := range f.columnCounts(room.X) {
			tried = append(tried, base.tiled(columns, oncePerFigure))
		}
	}
	best := slices.MinFunc(tried, func(a, b arrangement) int { return cmp.Compare(a.cost(comfortable), b.cost(comfortable)) })
	return best.grown(comfortable)
}

// cost ranks layouts by the height that they lack. A cramped one is the last resort.
func (a arrangement) cost(plot vg.Length) vg.Length {
	if a.cramped {
		return tallestStack*vg.Length(len(a.rows[0])) + a.height(plot)
	}
	return max(a.height(plot), a.size.Y)
}

func (a arrangement) grown(plot vg.Length) arrangement {
	a.size.Y = max(a.size.Y, a.height(plot))
	return a
}

// columnCounts returns the numbers of panels in a row that are worth trying, the best first.
func (f Figure) columnCounts(width vg.Length) (counts []int) {
	n := len(f.Panels)
	maxColumns := max(min(n, int(width/narrowestTile)), 1)
	firstSetSize := slices.IndexFunc(f.Panels, func(p Panel) bool { return p.Set != f.Panels[0].Set })
	switch {
	case f.Columns == 1:
		return []int{1}
	case f.Columns > 1:
		counts = []int{min(f.Columns, maxColumns)}
	case firstSetSize > 1 && firstSetSize <= maxColumns && n%firstSetSize == 0:
		counts = []int{firstSetSize}
	case n == 4:
		counts = []int{2}
	}
	for columns := maxColumns; columns > 0; columns-- {
		rows := (n + columns - 1) / columns
		even := (columns-1)*rows < n // one column less would need more rows
		if (even || columns == 1) && !slices.Contains(counts, columns) {
			counts = append(counts, columns)
		}
	}
	return counts
}

// measure makes the tiles, with all that does not depend on their size.
func (a *arrangement) measure() {
	looks := a.looks()
	flagged := slices.ContainsFunc(a.Panels, Panel.hasHollowPoints) // a hollow marker must have one meaning
	_, names := a.labels()
	for i, p := range a.Panels {
		t := tile{Panel: p, looks: slices.Clone(looks), ticks: p.ticksWidth(a.theme, maxTicks), bare: a.strips && i < len(a.Panels)-1}
		if p.series != nil {
			t.looks = chosen(looks, p.series)
		}
		for j, look := range t.looks {
			t.looks[j].open = look.open && !flagged
		}
		t.weight = 1
		if a.strips && p.Wide {
			t.weight = 1.6
		}
		if i > 0 && p.X.equal(a.Panels[0].X) {
			t.Panel = p.withoutLabelsOf(a.Panels[0])
		}
		t.ends = p.endLabels(a.theme, t.looks, names)
		a.tiles = append(a.tiles, t)
	}
}

// tiled divides the width among the panels, and wraps their texts.
func (a arrangement) tiled(columns int, form labelForm) arrangement {
	a.form = form
	a.tiles = slices.Clone(a.tiles)
	a.rows = slices.Collect(slices.Chunk(a.tiles, columns))
	shared := a.shareLabels()
	for _, row := range a.rows {
		shares := vg.Length(columns - len(row))
		for _, t := range row {
			shares += t.share()
		}
		each := (a.size.X - shared - a.theme.Gap*vg.Length(columns-1)) / shares
		left := vg.Length(0)
		for i := range row {
			t := &row[i]
			width := each * t.share()
			t.left, t.right = left, left+width
			left = t.right + a.theme.Gap
			t.ticks = min(t.ticks, 0.6*width)
			if form < oncePerRow {
				t.labels = layOutLabels(a.theme, t.ends, form, min(0.36*width, width-t.ticks-narrowestPlot))
				t.aside = t.labels.width
			}
		}
	}
	for i := range a.tiles {
		t := &a.tiles[i]
		for j := i % columns; j < len(a.tiles); j += columns { // the axes of a column line up
			t.ticks = max(t.ticks, a.tiles[j].ticks)
			t.aside = max(t.aside, a.tiles[j].aside)
		}
		if i+columns >= len(a.tiles) {
			t.xLabel = wrapped(a.theme.Subtitle, t.X.label(a.XLabel), t.right-t.left, maxTextLines)
		}
		t.wrap(a.theme, len(a.rows) == 1)
		if i >= columns || len(a.rows) == 1 || a.bars.height() > 0 {
			t.gap = rowGap
		}
		if i >= columns && !a.strips {
			t.gap += labelGap / 2
		}
		t.above += t.gap
		if form != oncePerFigure {
			t.min = max(t.min, t.labels.height-t.overhang(a.theme)-labelGap)
		}
		a.cramped = a.cramped || t.plotWidth() < narrowestPlot-1 || t.labels.broken || t.categories.broken
	}
	return a
}

// canShareLabels reports whether each line has the same name in all panels. Otherwise only its panel says which name is its own.
func (a arrangement) canShareLabels() bool {
	names := map[int]string{}
	for _, t := range a.tiles {
		for _, end := range t.ends {
			name, seen := names[end.look.entry]
			if end.mark != nil && seen && name != end.name {
				return false
			}
			names[end.look.entry] = end.name
		}
	}
	return true
}

// shareLabels gives the last panel of each row, or of the first row, the labels of the others. It returns their width.
func (a arrangement) shareLabels() (width vg.Length) {
	for i, row := range a.rows {
		last := &row[len(row)-1]
		switch {
		case a.form == oncePerRow:
			last.labels = layOutLabels(a.theme, sharedLabels(*last, row), a.form, a.size.X/3)
		case a.form == oncePerFigure && i == 0:
			last.labels = layOutLabels(a.theme, sharedLabels(*last, a.tiles), a.form, a.size.X/3)
		}
		width = max(width, last.labels.width)
	}
	return width
}

// rowHeights returns the heights above, of and below the plot areas of a row.
func rowHeights(row []tile, minPlot vg.Length) (above, plot, below vg.Length) {
	for _, t := range row {
		above = max(above, t.above)
		plot = max(plot, t.min, t.weight*minPlot)
		below = max(below, t.below)
	}
	return above, plot, below
}

// height returns the height of the layout if no plot area is lower than `minPlot`.
func (a arrangement) height(minPlot vg.Length) (total vg.Length) {
	for _, row := range a.rows {
		above, plot, below := rowHeights(row, minPlot)
		total += above + plot + below
	}
	for _, t := range a.tiles {
		total = max(total, t.labels.height)
	}
	return total + a.bars.height()
}

// plotAreas returns the plot area of each tile. They are equally high, unless labels need more.
func (a arrangement) plotAreas(in vg.Rectangle) (areas []vg.Rectangle) {
	level := maxThatFit(int(a.size.Y), func(n int) bool { return a.height(vg.Length(n)) <= a.size.Y })
	top := in.Max.Y - a.bars.height()
	for _, row := range a.rows {
		above, plot, below := rowHeights(row, vg.Length(level))
		for _, t := range row {
			corner := vg.Point{X: in.Min.X + t.left + t.ticks, Y: top - above - plot}
			areas = append(areas, vg.Rectangle{Min: corner, Max: corner.Add(vg.Point{X: t.plotWidth(), Y: plot})})
		}
		top -= above + plot + below
	}
	return areas
}

func (a arrangement) dataArea() (total vg.Length) {
	for _, plot := range a.plotAreas(vg.Rectangle{Max: a.size}) {
		total += plot.Size().X * plot.Size().Y
	}
	return total
}

func (a arrangement) section() section { return section{a.size, a.draw} }

func (a arrangement) draw(c draw.Canvas) {
	a.bars.draw(c, c.Max.Y)
	for i, plot := range a.plotAreas(c.Rectangle) {
		t := a.tiles[i]
		bottom, top := plot.Min.Y-labelGap, plot.Max.Y+t.overhang(a.theme)
		if a.form == oncePerFigure {
			bottom, top = c.Min.Y, c.Max.Y-a.bars.height()
		}
		t.above, _, _ = rowHeights(a.rows[i/len(a.rows[0])], 0)
		t.labels.draw(t.draw(draw.Canvas{Canvas: c.Canvas, Rectangle: plot}, a.theme), bottom, top)
	}
}

func (p Panel) share() vg.Length {
	if p.Wide {
		return 2
	}
	return 1
}

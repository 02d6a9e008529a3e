package chart

import (
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/view/slide"
)

// Trellis arranges the panels of one [Panel.Set] in named rows and columns, and is one part of its figure. The
// panels share their x axis and their vertical [Rules], whose labels are letters that Key explains.
type Trellis struct {
	Set             string
	Title, Subtitle string
	Shows           string   // the part of Subtitle that names the values and their scales
	Rows, Columns   []string // the values of [Panel.Row] and [Panel.Column]
	Key             []Footnote
}

// Footnote explains a letter in a [Trellis]. One without a letter explains the shaded [Spans].
type Footnote struct{ Letter, Text string }

const (
	maxTrellisColumns = 5  // further columns continue below
	trellisGap        = 28 // between the plot areas of two rows
	trellisTicks      = 6  // gives a scale that ends close to the highest value
	footnoteGap       = 48
	footnoteIndent    = 26
)

// trellisParts returns a figure for each trellis. The first keeps the figure's title, which the user may have set.
func (f Figure) trellisParts() (parts []Figure) {
	for i, t := range f.Trellises {
		part := f
		part.Trellises = []Trellis{t}
		part.Panels = moreslices.Filter(f.Panels, func(p Panel) bool { return p.Set == t.Set })
		if i > 0 && f.Title == f.Trellises[0].Title {
			part.Title = t.Title
		}
		parts = append(parts, part)
	}
	return parts
}

// firstTrellis returns the trellis whose texts the frame has, or the zero value.
func (f Figure) firstTrellis() Trellis {
	if len(f.Trellises) == 0 {
		return Trellis{}
	}
	return f.Trellises[0]
}

// trellisSections lays out all trellises. The frame has the texts of the first.
func (f Figure) trellisSections(theme Theme, room vg.Point) (all []section) {
	if theme.sized {
		room.Y = (room.Y+theme.Gap)/vg.Length(len(f.Trellises)) - theme.Gap
	}
	for i, part := range f.trellisParts() {
		t := part.firstTrellis()
		key := t.keySection(theme, room.X)
		s := column(part.trellisPanels(theme, room.Sub(vg.Point{Y: key.size.Y})), key)
		if i > 0 {
			s = column(theme.heading(t.Title, t.Subtitle), s)
		}
		all = append(all, s)
	}
	return all
}

// trellisPanels lays out the panels of a figure's only trellis. A narrow page has no room for its columns.
func (f Figure) trellisPanels(theme Theme, room vg.Point) section {
	if theme.narrow {
		f.Trellises = nil
		room.Y = minBody
		return f.withoutEmptyPanels().arranged(theme, room).section()
	}
	l := f.layOutTrellis(theme, room)
	return section{l.size, l.draw}
}

// trellisLayout is the geometry of a trellis.
type trellisLayout struct {
	Trellis
	theme Theme
	size  vg.Point
	rows  []trellisRow

	names, labels vg.Length   // the widths of the rows' names and of the lines' names
	ticks         []vg.Length // the width of each column's y ticks
	plot          vg.Point    // the size of every plot area
	head          vg.Length   // the height of the columns' headings
}

type trellisRow struct {
	name    string
	columns []string
	tiles   []tile // one for each column; it has no marks if the panel is missing
	labels  labelColumn
	first   bool // the headings are above it
}

func (f Figure) layOutTrellis(theme Theme, room vg.Point) trellisLayout {
	l := trellisLayout{Trellis: f.Trellises[0], theme: theme, size: room}
	l.addRows(f)
	l.head = pitch(theme.Panel) + labelGap
	if len(l.Key) > 0 {
		l.head += labelGap
	}
	width := room.X - l.names - l.labels
	for _, ticks := range l.ticks {
		width -= ticks
	}
	l.plot.X = max(width/vg.Length(len(l.ticks)), lowestPlot)
	minHeight := vg.Length(legiblePlot)
	if !theme.sized {
		minHeight += trellisGap
	}
	fixed := tickGap + pitch(theme.Label) - trellisGap
	for _, row := range l.rows {
		minHeight = max(minHeight, row.labels.height-trellisGap+labelGap/2)
		fixed += trellisGap
		if row.first {
			fixed += l.head
		}
	}
	rows := vg.Length(len(l.rows))
	l.plot.Y = max((room.Y-fixed)/rows, minHeight)
	l.size.Y = fixed + rows*l.plot.Y
	return l
}

// addRows makes the tiles, and measures the texts on either side of them.
func (l *trellisLayout) addRows(f Figure) {
	looks := f.looks()
	_, names := f.labels()
	bands := evenChunks(l.Columns, maxTrellisColumns)
	l.ticks = make([]vg.Length, len(bands[0]))
	for _, columns := range bands {
		for i, name := range l.Rows {
			row := trellisRow{name: name, columns: columns, tiles: make([]tile, len(columns)), first: i == 0}
			var last tile
			for j, column := range columns {
				at := slices.IndexFunc(f.Panels, func(p Panel) bool { return p.Row == name && p.Column == column })
				if at < 0 {
					continue
				}
				p := f.Panels[at]
				last = tile{Panel: p, looks: looks, ends: p.endLabels(l.theme, looks, names), ticks: p.ticksWidth(l.theme, trellisTicks) + labelGap}
				row.tiles[j] = last
				l.ticks[j] = max(l.ticks[j], last.ticks)
			}
			row.labels = layOutLabels(l.theme, sharedLabels(last, row.tiles), oncePerRow, l.size.X/4)
			l.labels = max(l.labels, row.labels.width)
			l.names = max(l.names, widest(bold(l.theme.Label, l.theme), name))
			l.rows = append(l.rows, row)
		}
	}
}

// keySection lays out the key. Short footnotes share a line.
func (t Trellis) keySection(theme Theme, width vg.Length) section {
	var texts [][]string
	var corners []vg.Point // from the top left corner of the key
	var height vg.Length
	next := vg.Point{X: width}
	for _, note := range t.Key {
		lines := theme.wrap(theme.Value, note.Text, width-footnoteIndent)
		length := footnoteIndent + widest(theme.Value, lines...)
		if next.X+length > width {
			next = vg.Point{Y: max(height, labelGap)}
		}
		texts = append(texts, lines)
		corners = append(corners, next)
		next.X += length + footnoteGap
		height = max(height, next.Y+heightOf(theme.Value, lines)+2)
	}
	return section{vg.Point{X: width, Y: height}, func(c draw.Canvas) {
		letter := bold(theme.Value, theme)
		for i, note := range t.Key {
			left, top := c.Min.X+corners[i].X, c.Max.Y-corners[i].Y
			if note.Letter == "" {
				swatch := vg.Rectangle{Min: vg.Point{X: left, Y: top - pitch(letter)}, Max: vg.Point{X: left + footnoteIndent - labelGap/2, Y: top}}
				fill(c, swatch, slide.Inks.Shade)
			}
			writeLines(c, letter, left, top, draw.XLeft, note.Letter)
			writeLines(c, theme.Value, left+footnoteIndent, top, draw.XLeft, texts[i]...)
		}
	}}
}

func (l trellisLayout) draw(c draw.Canvas) {
	top := c.Max.Y
	for i, row := range l.rows {
		if row.first {
			top -= l.head
		}
		l.drawRow(c, i, top)
		top -= l.plot.Y + trellisGap
	}
}

func (l trellisLayout) drawRow(c draw.Canvas, index int, top vg.Length) {
	row := l.rows[index]
	name := bold(l.theme.Label, l.theme)
	writeLines(c, name, c.Min.X, top-(l.plot.Y-pitch(name))/2, draw.XLeft, row.name)
	var last area
	left := c.Min.X + l.names
	for j, t := range row.tiles {
		left += l.ticks[j]
		corner := vg.Point{X: left, Y: top - l.plot.Y}
		plot := draw.Canvas{Canvas: c.Canvas, Min: corner, Max: corner.Add(l.plot)}
		left += l.plot.X
		if row.first {
			l.drawHeading(plot, index, j)
		}
		if !t.exists() {
			if slices.ContainsFunc(row.tiles[j:], tile.exists) { // otherwise the names of the lines are here
				writeLines(plot, l.theme.Caption, plot.Center().X, plot.Center().Y+pitch(l.theme.Caption)/2, draw.XCenter, "no result")
			}
			continue
		}
		hasPanel := func(other trellisRow) bool { return j < len(other.tiles) && other.tiles[j].exists() }
		headedRow := index - index%len(l.Rows) // the nearest row with the columns' headings above it
		if !slices.ContainsFunc(l.rows[headedRow:index], hasPanel) {
			t.drawLetters(plot, l.theme)
		}
		t.ticks = l.ticks[j]
		t.bare = slices.ContainsFunc(l.rows[index+1:], hasPanel)
		last = t.drawInTrellis(plot, l.theme)
	}
	if last.looks != nil {
		row.labels.draw(last, last.Min.Y-trellisGap/2, last.Max.Y+trellisGap/2)
	}
}

func (t tile) exists() bool { return t.Marks != nil }

// drawHeading names a column.
func (l trellisLayout) drawHeading(plot draw.Canvas, first, column int) {
	var p Panel
	for _, row := range slices.Backward(l.rows[first : first+len(l.Rows)]) {
		if row.tiles[column].exists() {
			p = row.tiles[column].Panel
		}
	}
	heading := l.rows[first].columns[column]
	style := l.theme.Panel
	if p.Y.Log && !p.hasParity() {
		heading = withLogSuffix(heading)
	}
	if widest(style, heading) > plot.Size().X {
		style.Font.Size = l.theme.Caption.Font.Size
	}
	writeLines(plot, style, plot.Min.X, plot.Max.Y+l.head, draw.XLeft, heading)
}

// drawLetters writes the labels of the rules above a plot area. Those that would touch are moved apart.
func (p Panel) drawLetters(plot draw.Canvas, theme Theme) {
	letter := bold(theme.Value, theme)
	letter.Color = theme.Axis
	right := plot.Max.X + labelGap
	for _, m := range p.Marks {
		rules, _ := m.(Rules)
		for _, rule := range slices.Backward(ordered(rules.X)) {
			half := widest(letter, rule.Label)/2 + 1
			x := min(p.X.placing(plot.Min.X, plot.Max.X)(rule.At), right-half)
			writeLines(plot, letter, x, plot.Max.Y+pitch(letter)+2, draw.XCenter, rule.Label)
			right = x - half
		}
	}
}

// drawInTrellis draws a panel without a heading. A low panel has y ticks only at its ends.
func (t tile) drawInTrellis(c draw.Canvas, theme Theme) area {
	a := area{Canvas: c, theme: theme, unit: t.Y.Unit, looks: t.looks, of: t.Panel}
	a.y = t.scale(trellisTicks)
	if t.hasParity() {
		a.y = t.scale(trellisTicks / 2)
	} else if n := len(a.y.ticks); c.Size().Y < comfortablePlot && n > 2 {
		a.y.ticks = []float64{a.y.ticks[0], a.y.ticks[n-1]}
	}
	t.X.attach(&a)
	if !t.bare {
		t.X.drawTicks(a, c.Min.X-labelGap, c.Max.X+2*labelGap)
	}
	t.marks(a, backdrop)
	t.drawGrid(a)
	t.marks(a, standing)
	t.marks(a, over)
	t.drawLabels(a)
	return a
}

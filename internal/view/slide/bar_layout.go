package slide

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/moreslices"
)

const (
	gap          = 12 // between a text and what it labels
	gutter       = 64 // between panels
	barGutter    = 38 // between the panels of a table
	maxAcross    = 3  // panels
	shortestBars = 110
	minPitch     = 22 // from one bar to the next
	easyPitch    = 30
	widestPitch  = 140
	thickestBar  = 88
	groupHeight  = 54 // of a name above its bars, and the space above that
)

// barLayout arranges some panels side by side. In a table, they share the names of their rows, which
// stand on the left. Otherwise, each name stands above its bars.
type barLayout struct {
	panels []Panel
	table  bool
	inline bool // only the bars of the first row are labelled, after their values
	text   face // of a value
	// The widths of the columns, from left to right.
	width, sections, names, labels, texts, asides, leads float64

	pitch float64 // at least
	head  float64 // the height of the headings
	rows  []barRow
}

// barRow is one group of each panel.
type barRow struct {
	index       int
	first, bars int // a group that fills more than a page has several rows
	section     string
	name        []string // its lines in a table
	lines       int      // of the longest name or lead
}

// barPages arranges panels of bars. The rows that do not fit continue on further pages.
func barPages(on *sheet, area box, panels []Panel) (all []Page) {
	var pages [][]barLayout
	lengths := map[string]float64{} // by Panel.Scale
	left := 0.0
	across := maxAcross
	several := func(p Panel) bool { return len(p.Groups) != 1 || len(p.Groups[0].Bars) > 1 }
	if len(panels) <= maxAcross && !slices.ContainsFunc(panels, several) { // side by side, lone bars would leave the page empty
		across = 1
	}
	for len(panels) > 0 {
		whole := chooseLayout(on, area, panels, across)
		panels = panels[len(whole.panels):]
		full := whole.scaleLength(on)
		for _, p := range whole.panels {
			lengths[p.Scale] = min(full, cmp.Or(lengths[p.Scale], full))
		}
		for _, part := range whole.paginate(area.height()) {
			needed := part.height(part.pitch)
			if needed > left || pages == nil {
				left = area.height()
				pages = append(pages, nil)
			}
			left -= needed + lineHeight
			pages[len(pages)-1] = append(pages[len(pages)-1], part)
		}
	}
	for _, page := range pages {
		var content Slide
		height := float64(-lineHeight)
		for _, y := range page {
			content.Panels = append(content.Panels, y.content()...)
			height += y.height(max(y.pitch, easyPitch)) + lineHeight
		}
		all = append(all, on.page(content, height, func(on *sheet, area box) { drawBars(on, area, page, lengths) }))
	}
	return all
}

// content returns the panels with only the rows of a layout.
func (y barLayout) content() []Panel {
	panels := slices.Clone(y.panels)
	for i, p := range y.panels {
		panels[i].Groups = nil
		for _, r := range y.rows {
			panels[i].Groups = append(panels[i].Groups, r.group(p))
		}
	}
	return panels
}

// chooseLayout returns a layout for as many of the first panels as fit side by side.
func chooseLayout(on *sheet, area box, panels []Panel, across int) barLayout {
	const fewRows = 3
	for n := min(len(panels), across); ; n-- {
		if n == maxAcross && len(panels) == n+1 { // one would be left alone
			continue
		}
		if n < len(panels) && panels[n].Set == panels[n-1].Set && panels[n].Set != panels[0].Set {
			continue
		}
		alike := !slices.ContainsFunc(panels[:n], func(p Panel) bool { return !slices.EqualFunc(p.Groups, panels[0].Groups, Group.alike) })
		stack := newBarLayout(on, area, panels[:n], false)
		few := len(stack.rows) <= fewRows && stack.height(stack.pitch) <= area.height()
		several := slices.ContainsFunc(stack.rows, func(r barRow) bool { return r.bars > 1 })
		if few && (several && panels[0].Lead == "" || !alike) && stack.fits(on) {
			return stack
		}
		if alike {
			table := newBarLayout(on, area, panels[:n], true)
			if table.fits(on) || n == 1 && !few && table.room() >= shortestBars+0.6*table.texts { // long values take two lines
				return table
			}
		}
		if n == 1 {
			return stack
		}
	}
}

func (g Group) alike(other Group) bool {
	return g.Name == other.Name && slices.EqualFunc(g.Bars, other.Bars, func(a, b Bar) bool { return a.Label == b.Label })
}

func newBarLayout(on *sheet, area box, panels []Panel, table bool) barLayout {
	y := barLayout{panels: panels, table: table, text: plain, width: area.width(), pitch: lineHeight + 2}
	if table {
		y.text = tick.in(black)
		y.pitch = minPitch
	}
	rows := y.nameRows(on)
	y.measureColumns(on)
	if table && y.labels > 0 && len(rows) > 1 {
		without := y
		without.labels = 0
		without.inline = true
		if without.coloursSuffice() && without.fits(on) && without.labelsFit(on, panels[0].Groups[0], without.scaleLength(on)) {
			without.measureRows(on, slices.Clone(rows), area.height())
			if without.height(without.pitch) <= area.height() { // a later page may lack the room
				return without
			}
		}
	}
	y.measureRows(on, rows, area.height())
	return y
}

// nameRows divides the names of a table into sections and lines.
func (y *barLayout) nameRows(on *sheet) (rows []barRow) {
	for _, p := range y.panels {
		for len(rows) < len(p.Groups) {
			rows = append(rows, barRow{index: len(rows)})
		}
	}
	if !y.table {
		return rows
	}
	groups := y.panels[0].Groups
	var firsts []string
	shared := true
	for _, g := range groups {
		first, _, divided := strings.Cut(g.Name, ", ")
		shared = shared && divided
		firsts = append(firsts, first)
	}
	shared = shared && on.widthOf(strong, firsts...) < y.width/4 && len(slices.Compact(firsts)) < len(groups)
	for i, g := range groups {
		parts := strings.Split(g.Name, ", ")
		if shared {
			rows[i].section = parts[0]
			y.sections = max(y.sections, padded(on.widthOf(strong, parts[0])))
			parts = parts[1:]
		}
		rows[i].name = y.nameLines(on, g, parts)
		y.names = max(y.names, padded(on.widthOf(g.face(plain), rows[i].name...)))
	}
	return rows
}

// nameLines breaks a long name at its commas. They stay, so that no line reads as the label of one bar.
func (y barLayout) nameLines(on *sheet, g Group, parts []string) (lines []string) {
	const short = 200
	each := len(parts)
	if on.widthOf(plain, strings.Join(parts, ", ")) > short {
		each = (len(parts)-1)/max(len(g.Bars), 1) + 1
	}
	for line := range slices.Chunk(parts, each) {
		if lines != nil {
			lines[len(lines)-1] += ","
		}
		lines = append(lines, on.wrap(g.face(plain), strings.Join(line, ", "), y.widestLabel())...)
	}
	return lines
}

// padded returns the width of a column with a text of some width.
func padded(text float64) float64 {
	if text == 0 {
		return 0
	}
	return text + 20
}

func (y barLayout) widestLabel() float64 { return 0.34 * y.width }

func (y barLayout) widestLead() float64 { return max(y.widestLabel()/float64(len(y.panels)), 240) }

func (y *barLayout) measureColumns(on *sheet) {
	for _, p := range y.panels {
		for _, g := range p.Groups {
			if y.table && g.Lead != "" {
				y.leads = max(y.leads, padded(min(on.widthOf(y.text, g.Lead), y.widestLead())))
			}
			for _, bar := range g.Bars {
				y.labels = max(y.labels, padded(min(on.widthOf(y.text, bar.Label), y.widestLabel())))
				y.texts = max(y.texts, on.widthOf(y.text, bar.Text)+gap)
				if bar.Aside != "" {
					y.asides = max(y.asides, padded(on.widthOf(y.text, append(y.aside(on, bar), p.Aside)...)))
				}
			}
		}
	}
}

// coloursSuffice reports whether all rows have the same few bars, each in its own colour.
func (y barLayout) coloursSuffice() bool {
	const maximum = 3
	groups := y.panels[0].Groups
	inks := map[Ink]bool{}
	for _, bar := range groups[0].Bars {
		inks[bar.Ink] = true
	}
	differs := func(g Group) bool {
		return !slices.EqualFunc(g.Bars, groups[0].Bars, func(a, b Bar) bool { return a.Label == b.Label && a.Ink == b.Ink })
	}
	return len(inks) == len(groups[0].Bars) && len(inks) <= maximum && !slices.ContainsFunc(groups, differs)
}

func (y *barLayout) measureRows(on *sheet, rows []barRow, room float64) {
	for _, p := range y.panels {
		lines := len(y.heading(on, p))
		besideName := !y.table && len(p.Groups) > 0 && p.Groups[0].Name != "" && p.Groups[0].Lead == "" &&
			on.widthOf(heading, p.Groups[0].Name+p.Lead+p.Aside)+gutter < y.panelWidth()
		if lines > 0 || p.Lead+p.Aside != "" && !besideName {
			y.head = max(y.head, float64(max(lines, 1)*(lineHeight+2))+gap)
		}
		for i, g := range p.Groups {
			name, lead := y.captions(on, g)
			rows[i].bars = max(rows[i].bars, len(g.Bars))
			rows[i].lines = max(rows[i].lines, len(rows[i].name), len(name), len(lead))
			for _, bar := range g.Bars {
				lines := max(len(y.label(on, bar)), len(y.value(on, bar)), len(y.aside(on, bar)))
				y.pitch = max(y.pitch, float64(lineHeight*lines-4)) // the last line needs no leading
			}
		}
	}
	for _, r := range rows {
		alone := *y
		alone.rows = []barRow{r}
		total := r.bars
		maximum := max(total-int((alone.height(y.pitch)-room)/y.pitch+1), 1)
		for ; r.first < total; r.first += maximum {
			r.bars = min(maximum, total-r.first)
			y.rows = append(y.rows, r)
		}
	}
}

// column returns the part of an area for a panel.
func (y barLayout) column(area box, i int) box {
	between := float64(gutter)
	if y.table {
		between = barGutter
		area.left += y.sections + y.names + y.labels
	}
	each := (area.width() + between) / float64(len(y.panels))
	area.left += float64(i) * each
	area.right = area.left + each - between
	return area
}

func (y barLayout) panelWidth() float64 { return y.column(box{right: y.width}, 0).width() }

// indent returns the distance from the edge of a panel to its bars.
func (y barLayout) indent() float64 {
	if y.table {
		return 0
	}
	return y.labels
}

// room returns the width for a bar and its value.
func (y barLayout) room() float64 { return y.panelWidth() - y.indent() - y.asides - y.leads }

func (y barLayout) fits(on *sheet) bool {
	for _, p := range y.panels {
		if len(y.heading(on, p)) > 2 {
			return false
		}
		for _, g := range p.Groups {
			name, lead := y.captions(on, g)
			wide := func(r Rule) bool { return on.widthOf(tick, r.Label) > y.panelWidth() }
			if !y.table && max(len(name), len(lead)) > 1 || slices.ContainsFunc(g.Limits, wide) {
				return false
			}
		}
	}
	return y.room() >= shortestBars+y.texts
}

func (y barLayout) heading(on *sheet, p Panel) []string {
	return on.wrap(heading, p.Title, y.panelWidth()-y.leadWidth(on, p)-padded(on.widthOf(tick, p.Aside))-padded(on.widthOf(strong, p.Change)))
}

// leadWidth returns the width that the leads take among the headings.
func (y barLayout) leadWidth(on *sheet, p Panel) float64 {
	if p.Lead+p.Aside == "" {
		return 0
	}
	return max(y.leads, padded(on.widthOf(tick, p.Lead)))
}

// captions returns the lines of a group's name, if that stands above its bars, and those of its lead.
func (y barLayout) captions(on *sheet, g Group) (name, lead []string) {
	if y.table {
		return nil, on.wrap(y.text, g.Lead, y.widestLead())
	}
	f := y.nameFace(g)
	lead = on.wrap(strong, g.Lead, max(y.panelWidth()-on.widthOf(f, g.Name)-gap, y.panelWidth()/2))
	return on.wrap(f, g.Name, y.panelWidth()-on.widthOf(strong, lead...)-gap), lead
}

func (y barLayout) nameFace(g Group) face {
	if y.panels[0].Title == "" { // the groups take the place of panels
		return g.face(heading)
	}
	return g.face(soft)
}

func (y barLayout) label(on *sheet, bar Bar) []string {
	return on.wrap(y.text, bar.Label, y.widestLabel())
}

func (y barLayout) aside(on *sheet, bar Bar) []string {
	return on.wrap(y.text, bar.Aside, y.widestLabel())
}

func (y barLayout) value(on *sheet, bar Bar) []string {
	return on.wrap(y.text, bar.Text, max(y.room()-shortestBars-gap, y.room()/2))
}

// group returns the part of a panel that belongs to a row.
func (r barRow) group(p Panel) (g Group) {
	if r.index < len(p.Groups) {
		g = p.Groups[r.index]
		g.Bars = g.Bars[min(r.first, len(g.Bars)):min(r.first+r.bars, len(g.Bars))]
	}
	return g
}

// named returns the limits whose labels stand below a row, because they end there.
func (y barLayout) named(p Panel, row int) []Rule {
	return moreslices.Filter(y.rows[row].group(p).Limits, func(r Rule) bool {
		return r.Label != "" && (row+1 >= len(y.rows) || !slices.Contains(y.rows[row+1].group(p).Limits, r))
	})
}

// margins returns the space above and below the bars of a row, and the height of its limits' labels.
func (y barLayout) margins(row int, pitch float64) (above, below, labels float64) {
	r := y.rows[row]
	for _, p := range y.panels {
		labels = max(labels, float64(lineHeight*len(y.named(p, row))))
	}
	switch {
	case y.table:
		space := min(pitch-minPitch+2, 6) * float64(min(r.bars, 2))
		space += max(float64(minPitch*r.lines+4*max(r.lines-2, 0))-pitch*float64(r.bars), 0) / 2
		return space, space, labels
	case r.lines == 0:
		return gap, 0, labels
	}
	return float64(groupHeight + lineHeight*(r.lines-1)), 0, labels
}

func (y barLayout) height(pitch float64) float64 {
	total := y.head
	for i, r := range y.rows {
		above, below, labels := y.margins(i, pitch)
		total += above + pitch*float64(r.bars) + below + labels
	}
	if slices.ContainsFunc(y.panels, func(p Panel) bool { return p.Ticks != nil }) {
		total += lineHeight + 4
	}
	return total
}

// paginate divides the rows evenly among as few pages as possible.
func (y barLayout) paginate(room float64) []barLayout {
	parts := y.divide(room)
	for len(parts) > 1 && room > 2*y.pitch && len(y.divide(room-y.pitch)) == len(parts) {
		room -= y.pitch
	}
	return y.divide(room)
}

func (y barLayout) divide(room float64) (parts []barLayout) {
	for rest := y.rows; len(rest) > 0; rest = rest[len(y.rows):] {
		y.rows = rest[:1]
		for longer := y; len(y.rows) < len(rest); y = longer {
			longer.rows = rest[:len(y.rows)+1]
			if longer.height(y.pitch) > room {
				break
			}
		}
		parts = append(parts, y)
	}
	return parts
}

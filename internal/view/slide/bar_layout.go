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
	layouts := chooseLayouts(on, area, panels, across, false)
	if slices.ContainsFunc(layouts, func(l barLayout) bool { return l.table }) { // a table has another indent and type size
		layouts = chooseLayouts(on, area, panels, across, true)
	}
	for _, whole := range layouts {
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
		for _, l := range page {
			content.Panels = append(content.Panels, l.content()...)
			height += l.height(max(l.pitch, easyPitch)) + lineHeight
		}
		all = append(all, on.page(content, height, func(on *sheet, area box) { drawBars(on, area, page, lengths) }))
	}
	return all
}

// content returns the panels with only the rows of a layout.
func (l barLayout) content() []Panel {
	panels := slices.Clone(l.panels)
	for i, p := range l.panels {
		panels[i].Groups = nil
		for _, r := range l.rows {
			panels[i].Groups = append(panels[i].Groups, r.group(p))
		}
	}
	return panels
}

func chooseLayouts(on *sheet, area box, panels []Panel, across int, tables bool) (layouts []barLayout) {
	for len(panels) > 0 {
		l := chooseLayout(on, area, panels, across, tables)
		layouts = append(layouts, l)
		panels = panels[len(l.panels):]
	}
	return layouts
}

// chooseLayout returns a layout for as many of the first panels as fit side by side. With `tables`, it prefers a table.
func chooseLayout(on *sheet, area box, panels []Panel, across int, tables bool) barLayout {
	const fewRows = 3
	for n := min(len(panels), across); ; n-- {
		if n == maxAcross && len(panels) == n+1 { // one would be left alone
			continue
		}
		if n < len(panels) && panels[n].Set == panels[n-1].Set && panels[n].Set != panels[0].Set { // a later set would be split
			continue
		}
		alike := !slices.ContainsFunc(panels[:n], func(p Panel) bool { return !slices.EqualFunc(p.Groups, panels[0].Groups, Group.alike) })
		stack := newBarLayout(on, area, panels[:n], false)
		few := len(stack.rows) <= fewRows && stack.height(stack.pitch) <= area.height()
		several := slices.ContainsFunc(stack.rows, func(r barRow) bool { return r.bars > 1 })
		prefersStack := !alike || (several && panels[0].Lead == "" && !tables)
		if few && prefersStack && stack.fits(on) {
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
	l := barLayout{panels: panels, table: table, text: plain, width: area.width(), pitch: lineHeight + 2}
	if table {
		l.text = tick.in(black)
		l.pitch = minPitch
	}
	rows := l.nameRows(on)
	l.measureColumns(on)
	if table && l.labels > 0 && len(rows) > 1 {
		without := l
		without.labels = 0
		without.inline = true
		if without.coloursSuffice() && without.fits(on) && without.labelsFit(on, panels[0].Groups[0], without.scaleLength(on)) {
			without.measureRows(on, slices.Clone(rows), area.height())
			if without.height(without.pitch) <= area.height() { // a later page may lack the room
				return without
			}
		}
	}
	l.measureRows(on, rows, area.height())
	return l
}

// nameRows divides the names of a table into sections and lines.
func (l *barLayout) nameRows(on *sheet) (rows []barRow) {
	for _, p := range l.panels {
		for len(rows) < len(p.Groups) {
			rows = append(rows, barRow{index: len(rows)})
		}
	}
	if !l.table {
		return rows
	}
	groups := l.panels[0].Groups
	var firsts []string
	shared := true
	for _, g := range groups {
		first, _, divided := strings.Cut(g.Name, ", ")
		shared = shared && divided
		firsts = append(firsts, first)
	}
	shared = shared && on.widthOf(strong, firsts...) < l.width/4 && len(slices.Compact(firsts)) < len(groups)
	for i, g := range groups {
		parts := strings.Split(g.Name, ", ")
		if shared {
			rows[i].section = parts[0]
			l.sections = max(l.sections, padded(on.widthOf(strong, parts[0])))
			parts = parts[1:]
		}
		rows[i].name = l.nameLines(on, g, parts)
		l.names = max(l.names, padded(on.widthOf(g.face(plain), rows[i].name...)))
	}
	return rows
}

// nameLines breaks a long name at its commas. They stay, so that no line reads as the label of one bar.
func (l barLayout) nameLines(on *sheet, g Group, parts []string) (lines []string) {
	const short = 200
	each := len(parts)
	if on.widthOf(plain, strings.Join(parts, ", ")) > short {
		each = (len(parts)-1)/max(len(g.Bars), 1) + 1
	}
	for line := range slices.Chunk(parts, each) {
		if lines != nil {
			lines[len(lines)-1] += ","
		}
		lines = append(lines, on.wrap(g.face(plain), strings.Join(line, ", "), l.widestLabel())...)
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

func (l barLayout) widestLabel() float64 { return 0.34 * l.width }

func (l barLayout) widestLead() float64 { return max(l.widestLabel()/float64(len(l.panels)), 240) }

func (l *barLayout) measureColumns(on *sheet) {
	for _, p := range l.panels {
		for _, g := range p.Groups {
			if l.table && g.Lead != "" {
				l.leads = max(l.leads, padded(min(on.widthOf(l.text, g.Lead), l.widestLead())))
			}
			for _, bar := range g.Bars {
				l.labels = max(l.labels, padded(min(on.widthOf(l.text, bar.Label), l.widestLabel())))
				l.texts = max(l.texts, on.widthOf(l.text, bar.Text)+gap)
				if bar.Aside != "" {
					l.asides = max(l.asides, padded(on.widthOf(l.text, append(l.aside(on, bar), p.Aside)...)))
				}
			}
		}
	}
}

// coloursSuffice reports whether all rows have the same few bars, each in its own colour.
func (l barLayout) coloursSuffice() bool {
	const maxColours = 3
	groups := l.panels[0].Groups
	inks := map[Ink]bool{}
	for _, bar := range groups[0].Bars {
		inks[bar.Ink] = true
	}
	differs := func(g Group) bool {
		return !slices.EqualFunc(g.Bars, groups[0].Bars, func(a, b Bar) bool { return a.Label == b.Label && a.Ink == b.Ink })
	}
	return len(inks) == len(groups[0].Bars) && len(inks) <= maxColours && !slices.ContainsFunc(groups, differs)
}

func (l *barLayout) measureRows(on *sheet, rows []barRow, room float64) {
	for _, p := range l.panels {
		lines := len(l.heading(on, p))
		besideName := !l.table && len(p.Groups) > 0 && p.Groups[0].Name != "" && p.Groups[0].Lead == "" &&
			on.widthOf(heading, p.Groups[0].Name+p.Lead+p.Aside)+gutter < l.panelWidth()
		if lines > 0 || p.Lead+p.Aside != "" && !besideName {
			l.head = max(l.head, float64(max(lines, 1)*(lineHeight+2))+gap)
		}
		for i, g := range p.Groups {
			name, lead := l.captions(on, g)
			rows[i].bars = max(rows[i].bars, len(g.Bars))
			rows[i].lines = max(rows[i].lines, len(rows[i].name), len(name), len(lead))
			for _, bar := range g.Bars {
				lines := max(len(l.label(on, bar)), len(l.value(on, bar)), len(l.aside(on, bar)))
				l.pitch = max(l.pitch, float64(lineHeight*lines-4)) // the last line needs no leading
			}
		}
	}
	for _, r := range rows {
		alone := *l
		alone.rows = []barRow{r}
		total := r.bars
		excessBars := int((alone.height(l.pitch)-room)/l.pitch + 1)
		barsPerPage := max(total-excessBars, 1)
		for ; r.first < total; r.first += barsPerPage {
			r.bars = min(barsPerPage, total-r.first)
			l.rows = append(l.rows, r)
		}
	}
}

// column returns the part of an area for a panel.
func (l barLayout) column(area box, i int) box {
	between := float64(gutter)
	if l.table {
		between = barGutter
		area.left += l.sections + l.names + l.labels
	}
	each := (area.width() + between) / float64(len(l.panels))
	area.left += float64(i) * each
	area.right = area.left + each - between
	return area
}

func (l barLayout) panelWidth() float64 { return l.column(box{right: l.width}, 0).width() }

// indent returns the distance from the edge of a panel to its bars.
func (l barLayout) indent() float64 {
	if l.table {
		return 0
	}
	return l.labels
}

// room returns the width for a bar and its value.
func (l barLayout) room() float64 { return l.panelWidth() - l.indent() - l.asides - l.leads }

func (l barLayout) fits(on *sheet) bool {
	for _, p := range l.panels {
		if len(l.heading(on, p)) > 2 {
			return false
		}
		for _, g := range p.Groups {
			name, lead := l.captions(on, g)
			wide := func(r Rule) bool { return on.widthOf(tick, r.Label) > l.panelWidth() }
			if !l.table && max(len(name), len(lead)) > 1 || slices.ContainsFunc(g.Limits, wide) {
				return false
			}
		}
	}
	return l.room() >= shortestBars+l.texts
}

func (l barLayout) heading(on *sheet, p Panel) []string {
	return on.wrap(heading, p.Title, l.panelWidth()-l.leadWidth(on, p)-padded(on.widthOf(tick, p.Aside))-padded(on.widthOf(strong, p.Change)))
}

// leadWidth returns the width that the leads take among the headings.
func (l barLayout) leadWidth(on *sheet, p Panel) float64 {
	if p.Lead+p.Aside == "" {
		return 0
	}
	return max(l.leads, padded(on.widthOf(tick, p.Lead)))
}

// captions returns the lines of a group's name, if that stands above its bars, and those of its lead.
func (l barLayout) captions(on *sheet, g Group) (name, lead []string) {
	if l.table {
		return nil, on.wrap(l.text, g.Lead, l.widestLead())
	}
	f := l.nameFace(g)
	lead = on.wrap(strong, g.Lead, max(l.panelWidth()-on.widthOf(f, g.Name)-gap, l.panelWidth()/2))
	return on.wrap(f, g.Name, l.panelWidth()-on.widthOf(strong, lead...)-gap), lead
}

func (l barLayout) nameFace(g Group) face {
	if l.panels[0].Title == "" { // the groups take the place of panels
		return g.face(heading)
	}
	return g.face(soft)
}

func (l barLayout) label(on *sheet, bar Bar) []string {
	return on.wrap(l.text, bar.Label, l.widestLabel())
}

func (l barLayout) aside(on *sheet, bar Bar) []string {
	return on.wrap(l.text, bar.Aside, l.widestLabel())
}

func (l barLayout) value(on *sheet, bar Bar) []string {
	return on.wrap(l.text, bar.Text, max(l.room()-shortestBars-gap, l.room()/2))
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
func (l barLayout) named(p Panel, row int) []Rule {
	return moreslices.Filter(l.rows[row].group(p).Limits, func(r Rule) bool {
		return r.Label != "" && (row+1 >= len(l.rows) || !slices.Contains(l.rows[row+1].group(p).Limits, r))
	})
}

// margins returns the space above and below the bars of a row, and the height of its limits' labels.
func (l barLayout) margins(row int, pitch float64) (above, below, labels float64) {
	r := l.rows[row]
	for _, p := range l.panels {
		labels = max(labels, float64(lineHeight*len(l.named(p, row))))
	}
	switch {
	case l.table:
		space := min(pitch-minPitch+2, 6) * float64(min(r.bars, 2))
		space += max(float64(minPitch*r.lines+4*max(r.lines-2, 0))-pitch*float64(r.bars), 0) / 2
		return space, space, labels
	case r.lines == 0:
		return gap, 0, labels
	}
	return float64(groupHeight + lineHeight*(r.lines-1)), 0, labels
}

func (l barLayout) height(pitch float64) float64 {
	total := l.head
	for i, r := range l.rows {
		above, below, labels := l.margins(i, pitch)
		total += above + pitch*float64(r.bars) + below + labels
	}
	if slices.ContainsFunc(l.panels, func(p Panel) bool { return p.Ticks != nil }) {
		total += lineHeight + 4
	}
	return total
}

// paginate divides the rows evenly among as few pages as possible.
func (l barLayout) paginate(room float64) []barLayout {
	parts := l.divide(room)
	for len(parts) > 1 && room > 2*l.pitch && len(l.divide(room-l.pitch)) == len(parts) {
		room -= l.pitch
	}
	return l.divide(room)
}

// divide gives each part as many rows as fit the height `room`, but at least one.
func (l barLayout) divide(room float64) (parts []barLayout) {
	for rest := l.rows; len(rest) > 0; rest = rest[len(l.rows):] {
		l.rows = rest[:1]
		for longer := l; len(l.rows) < len(rest); l = longer {
			longer.rows = rest[:len(l.rows)+1]
			if longer.height(l.pitch) > room {
				break
			}
		}
		parts = append(parts, l)
	}
	return parts
}

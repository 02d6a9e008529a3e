package slide

import (
	"slices"

	"gonum.org/v1/plot/vg"
)

// Group is some bars below one name.
type Group struct {
	Name  string
	Store string // colours the name, if it is that of a store
	Lead  string // stands opposite the name
	Bars  []Bar
	Limit *Rule // a target
}

// Bar is a horizontal bar that starts at zero.
type Bar struct {
	Label, Store string
	Length       float64 // as a fraction of the scale
	Text         string  // its value, or the reason why it has none
	Aside        string
	Open         bool // the true value lies beyond the bar's end
	Pale         bool // the value decides nothing
}

// Rule is a dashed line with a label.
type Rule struct {
	At    float64 // as a fraction of the scale
	Label string
}

const (
	gap          = 12  // between a text and what it labels
	widestLabel  = 400 // a longer one is wrapped
	shortestBars = 110
	arrowLength  = 26
	groupHeight  = 54 // of a name, and the space above it
)

// barColumns holds the widths that all panels of a page share.
type barColumns struct{ labels, texts, asides float64 }

func measureBars(on *sheet, panels ...Panel) (c barColumns) {
	for _, p := range panels {
		for _, g := range p.Groups {
			for _, bar := range g.Bars {
				c.labels = max(c.labels, min(on.widthOf(plain, bar.Label), widestLabel)+2*gap)
				c.texts = max(c.texts, on.widthOf(plain, bar.Text)+gap)
				if p.Aside != "" {
					c.asides = max(c.asides, on.widthOf(strong, p.Aside, bar.Aside)+2*gap)
				}
			}
		}
	}
	return c
}

// barsWidth returns the least width for the panel's bars.
func (p Panel) barsWidth(on *sheet) float64 {
	c := measureBars(on, p)
	needed := c.labels + shortestBars + c.texts + c.asides
	for _, g := range p.Groups {
		needed = max(needed, on.widthOf(strong, g.Name)+gap+on.widthOf(strong, g.Lead))
	}
	return needed
}

// extraHeight returns the height of a group without its bars.
func (g Group) extraHeight() float64 {
	extra := float64(gap)
	if g.Name+g.Lead != "" {
		extra = groupHeight
	}
	if g.Limit != nil {
		extra += lineHeight
	}
	return extra
}

// limitAt returns the place of the group's target on the scale, or 0.
func (g Group) limitAt() float64 {
	if g.Limit == nil {
		return 0
	}
	return g.Limit.At
}

func (p Panel) headHeight() float64 {
	if p.Title == "" {
		return 0
	}
	return titleHeight - gap
}

// barPages moves the groups that do not fit to further pages.
func barPages(on *sheet, area box, panels []Panel) (bodies []body) {
	pitch := lineHeight + 2.0
	for _, p := range panels {
		for _, g := range p.Groups {
			for _, bar := range g.Bars {
				pitch = max(pitch, float64(lineHeight*len(on.wrap(plain, bar.Label, widestLabel)))+2)
			}
		}
	}
	var pages [][]Panel
	for _, p := range panels {
		room := area.height() - p.headHeight()
		parts := p.divide(room, pitch)
		for len(parts) > 1 && room > 2*pitch && len(p.divide(room-pitch, pitch)) == len(parts) { // evens out the pages
			room -= pitch
			parts = p.divide(room, pitch)
		}
		for i, part := range parts {
			if i == len(pages) {
				pages = append(pages, nil)
			}
			pages[i] = append(pages[i], part)
		}
	}
	for _, page := range pages {
		bodies = append(bodies, func(on *sheet, area box) { drawBars(on, area, page, panels, pitch) })
	}
	return bodies
}

// divide returns parts of at most some height. It divides only a group that fills a part.
func (p Panel) divide(room, pitch float64) (parts []Panel) {
	left := 0.0
	for _, whole := range p.Groups {
		for bars := range slices.Chunk(whole.Bars, max(int((room-whole.extraHeight())/pitch), 1)) {
			g := whole
			g.Bars = bars
			needed := g.extraHeight() + pitch*float64(len(bars))
			if needed > left {
				left = room
				parts = append(parts, Panel{Title: p.Title, Aside: p.Aside})
			}
			left -= needed
			last := &parts[len(parts)-1]
			last.Groups = append(last.Groups, g)
		}
	}
	return parts
}

// barLayout is the same for all panels of a page, so that they can share a scale.
type barLayout struct {
	barColumns
	full  float64 // the length of the whole scale
	pitch float64
}

// drawBars draws a part of some panels, on the scale of the whole.
func drawBars(on *sheet, area box, page, whole []Panel, leastPitch float64) {
	const widestPitch = 84
	y := barLayout{barColumns: measureBars(on, whole...), pitch: max(widestPitch, leastPitch+gap)}
	room := area.column(0, len(page)).width() - y.labels - y.asides
	y.full = room
	for _, p := range whole {
		for _, g := range p.Groups {
			for _, bar := range g.Bars {
				textAt := max(bar.Length, g.limitAt()) // at most
				if textAt > 0 && !bar.holdsText(on, 0.7*room) {
					y.full = min(y.full, (room-gap-on.widthOf(plain, bar.Text))/textAt)
				}
			}
		}
	}
	y.full = max(y.full, shortestBars)
	used := 0.0
	for _, p := range page {
		extra := p.headHeight()
		bars := 0.0
		for _, g := range p.Groups {
			extra += g.extraHeight()
			bars += float64(len(g.Bars))
		}
		y.pitch = min(y.pitch, (area.height()-extra)/bars)
		used = max(used, extra+bars*y.pitch)
	}
	area.top += min((area.height()-used)/3, 2*lineHeight)
	for i, p := range page {
		y.drawPanel(on, area.column(i, len(page)), p)
	}
}

// holdsText reports whether a bar is an arrow with room for its text, on a scale of some length.
func (b Bar) holdsText(on *sheet, full float64) bool {
	return b.Open && !b.Pale && on.widthOf(strong, b.Text)+2*gap+arrowLength <= b.Length*full
}

func (y barLayout) drawPanel(on *sheet, area box, p Panel) {
	on.write(heading, area.left, area.top+lineHeight, p.Title)
	area.top += p.headHeight()
	on.writeBefore(soft, area.right, area.top+groupHeight-20, p.Aside)
	for _, g := range p.Groups {
		name := soft
		ruled := area.top + gap/2
		if p.Title == "" { // the groups take the place of panels
			name = heading
			ruled = area.top + groupHeight - gap/2
		}
		if g.Store != "" {
			name = strong.in(on.hues[g.Store])
		}
		if g.Name+g.Lead == "" {
			on.rule(area, area.top+gap/2)
			area.top += gap
		} else {
			on.rule(area, ruled)
			on.write(name, area.left, area.top+groupHeight-18, g.Name)
			on.writeBefore(strong, area.right, area.top+groupHeight-18, g.Lead)
			area.top += groupHeight
		}
		end := area.top + y.pitch*float64(len(g.Bars))
		for i, bar := range g.Bars {
			y.drawBar(on, y.row(area, i), bar)
		}
		if g.Limit != nil {
			x := area.left + y.labels + g.Limit.At*y.full
			on.stroke(black, 2, dashed, on.at(x, area.top), on.at(x, end))
			half := on.widthOf(tick, g.Limit.Label) / 2
			on.write(tick, max(min(x-half, area.right-2*half), area.left), end+lineHeight-4, g.Limit.Label)
			end += lineHeight
		}
		for i, bar := range g.Bars {
			y.labelBar(on, y.row(area, i), bar, g.limitAt())
		}
		area.top = end
	}
}

// row returns the place of a bar in a group, which begins at the top of an area.
func (y barLayout) row(area box, i int) box {
	area.top += y.pitch * float64(i)
	area.bottom = area.top + y.pitch
	return area
}

func (y barLayout) drawBar(on *sheet, row box, bar Bar) {
	if bar.Length <= 0 {
		return
	}
	middle := (row.top + row.bottom) / 2
	half := min(0.4*y.pitch, 32)
	start := row.left + y.labels
	end := start + max(bar.Length*y.full, 2)
	shoulder := end
	if bar.Open {
		shoulder = max(end-arrowLength, start)
	}
	outline := []vg.Point{
		on.at(start, middle-half), on.at(shoulder, middle-half), on.at(end, middle),
		on.at(shoulder, middle+half), on.at(start, middle+half), on.at(start, middle-half),
	}
	if bar.Pale {
		on.stroke(on.hues[bar.Store], 2, nil, outline...)
	} else {
		on.canvas.FillPolygon(on.colour(on.hues[bar.Store]), outline)
	}
}

func (y barLayout) labelBar(on *sheet, row box, bar Bar, limit float64) {
	middle := (row.top + row.bottom) / 2
	end := row.left + y.labels + bar.Length*y.full
	on.writeAround(plain, row.left, middle, on.wrap(plain, bar.Label, widestLabel)...)
	on.writeAround(plain, row.right-on.widthOf(plain, bar.Aside), middle, bar.Aside)
	if bar.holdsText(on, y.full) && end+gap+on.widthOf(plain, bar.Text) > row.right-y.asides {
		on.writeAround(strong.in(white), end-arrowLength-gap-on.widthOf(strong, bar.Text), middle, bar.Text)
		return
	}
	line := row.left + y.labels + limit*y.full
	if end < line && line < end+2*gap+on.widthOf(plain, bar.Text) { // the line would cross the text
		end = line
	}
	on.writeAround(plain, end+gap-2, middle, bar.Text)
}

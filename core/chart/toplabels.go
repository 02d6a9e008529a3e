package chart

import (
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// head is a name above the frame of a panel, where no value is: of a phase over what it
// covers, or of a moment beside its line, which goes up to it.
type head struct {
	label       string
	left, right vg.Length
	row         int       // from the frame up
	at          vg.Length // of the moment
	ruled       bool
}

// mostHeads are the rows that names may take. A moment whose name has no room there keeps
// its line.
const mostHeads = 4

// leastHead is the shortest part of a name that says anything, in characters.
const leastHead = 4

// heads places the names of phases in the lowest row, and above them those of moments.
// Each is in the lowest row in which neither another name nor the line of one stands.
func (p Panel) heads(theme Theme, left, right vg.Length, x func(float64) vg.Length) []head {
	style := theme.Caption
	const gap = 4
	var heads []head
	first := 0 // row of moments
	for _, m := range p.Marks {
		spans, _ := m.(Spans)
		for _, s := range spans {
			from, to := x(s.From), x(s.To)
			if label := elided(style, s.Label, to-from-gap); s.Label != "" && (label == s.Label || len([]rune(label)) > leastHead) {
				heads, first = append(heads, head{label: label, left: from + 1, right: from + 1 + style.Width(label)}), 1
			}
		}
	}
	var early, late []head // whose names stand right of their lines, and left where there is no room
	for _, m := range p.Marks {
		rules, _ := m.(Rules)
		for _, moment := range ordered(rules.X) {
			if moment.Label == "" {
				continue
			}
			h := head{at: x(moment.At), row: first, ruled: true}
			h.label = elided(style, moment.Label, max(right-h.at, h.at-left)-gap)
			width := style.Width(h.label)
			if h.left = h.at + 1; h.left+width <= right {
				h.right = h.left + width
				early = append(early, h)
			} else {
				h.left, h.right = h.at-width-3, h.at-3
				late = append(late, h)
			}
		}
	}
	slices.Reverse(early) // a name is above the lines that it stands over
	for _, h := range append(early, late...) {
		taken := func(other head) bool {
			under := other.ruled && other.row >= h.row && other.at > h.left-gap && other.at < h.right+gap
			return under || other.row == h.row && other.left < h.right+gap && h.left < other.right+gap
		}
		for slices.ContainsFunc(heads, taken) {
			h.row++
		}
		if h.row < mostHeads {
			heads = append(heads, h)
		}
	}
	return heads
}

// headLine is the height of a row of names.
func (t Theme) headLine() vg.Length { return t.Caption.Font.Size * 1.25 }

// headroom is the height that the names above a panel take.
func (p Panel) headroom(c draw.Canvas, theme Theme) vg.Length {
	if p.X == nil {
		return 0
	}
	left := c.Min.X + theme.Label.Font.Size*4.5 // with the names of ticks, as wide as they are mostly
	rows := 0
	for _, h := range p.heads(theme, left, c.Max.X, p.X.placing(theme, left, c.Max.X)) {
		rows = max(rows, h.row+1)
	}
	return theme.headLine() * vg.Length(rows)
}

// head draws the names above an area, as far as there is room for them.
func (p Panel) head(a area) {
	style := a.theme.Caption
	for _, h := range p.heads(a.theme, a.Min.X, a.Max.X, a.x) {
		bottom := a.Max.Y + a.theme.headLine()*vg.Length(h.row)
		if bottom+a.theme.headLine() > a.Max.Y+a.headroom+1 {
			continue
		}
		if h.ruled {
			a.StrokeLine2(ruleLine(a.theme), h.at, a.Max.Y, h.at, bottom+style.Font.Size*0.8)
		}
		a.theme.text(a.Canvas, style, h.left+1, bottom+style.Font.Size*0.25, draw.XLeft, draw.YBottom, h.label)
	}
}

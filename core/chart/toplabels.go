package chart

import (
	"slices"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// head is a label above a panel's frame. It names either a span, such as a phase, or an
// event. An event's vertical line extends up to its label.
type head struct {
	label       string
	left, right vg.Length
	row         int       // counted upwards from the frame
	at          vg.Length // the x coordinate of the event's line
	ruled       bool
}

// mostHeads is the maximum number of label rows. If an event's label does not fit, the
// event's line is still drawn.
const mostHeads = 4

// leastHead is the length in characters that a shortened label must exceed to be useful.
const leastHead = 4

// heads places span labels in the lowest row and event labels above them. Each event label takes
// the lowest row where it overlaps no other label or line.
func (p Panel) heads(theme Theme, left, right vg.Length, x func(float64) vg.Length) []head {
	style := theme.Caption
	const gap = 4
	var heads []head
	first := 0 // the first row for event labels
	for _, m := range p.Marks {
		spans, _ := m.(Spans)
		for _, s := range spans {
			from, to := x(s.From), x(s.To)
			if label := elided(style, s.Label, to-from-gap); s.Label != "" && (label == s.Label || len([]rune(label)) > leastHead) {
				heads, first = append(heads, head{label: label, left: from + 1, right: from + 1 + style.Width(label)}), 1
			}
		}
	}
	var early, late []head // early labels go to the right of their lines; late labels fit only to the left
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
	slices.Reverse(early) // place right to left, so that a label ends up above the lines it would cross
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

// headLine returns the height of a row of labels.
func (t Theme) headLine() vg.Length { return t.Caption.Font.Size * 1.25 }

// headroom returns the height of the labels above a plot area of some width.
func (p Panel) headroom(theme Theme, width vg.Length) vg.Length {
	if p.X == nil {
		return 0
	}
	rows := 0
	for _, h := range p.heads(theme, 0, width, p.X.placing(0, width)) {
		rows = max(rows, h.row+1)
	}
	return theme.headLine() * vg.Length(rows)
}

// withoutLabelsOf returns the panel without the names of the events and spans that another panel has.
func (p Panel) withoutLabelsOf(other Panel) Panel {
	p.Marks = slices.Clone(p.Marks)
	for i, m := range p.Marks {
		for _, named := range other.Marks {
			switch m := m.(type) {
			case Rules:
				rules, _ := named.(Rules)
				if slices.Equal(m.X, rules.X) {
					m.X = slices.Clone(m.X)
					for j := range m.X {
						m.X[j].Label = ""
					}
					p.Marks[i] = m
				}
			case Spans:
				spans, _ := named.(Spans)
				if slices.Equal(m, spans) {
					m = slices.Clone(m)
					for j := range m {
						m[j].Label = ""
					}
					p.Marks[i] = m
				}
			}
		}
	}
	return p
}

// head draws the labels that fit above a plot area.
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

package chart

import (
	"slices"
	"strings"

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

// maxHeads is the maximum number of label rows. If an event's label does not fit, the
// event's line is still drawn.
const maxHeads = 3

// heads places span labels in the lowest row. Each event label takes the lowest row where it overlaps
// no other label or line. A label is never cut within a word.
func (p Panel) heads(theme Theme, left, right vg.Length, x func(float64) vg.Length) []head {
	style := theme.tick()
	const gap = 6
	var heads []head
	for _, m := range p.Marks {
		spans, _ := m.(Spans)
		for _, s := range slices.Backward(spans) { // a label may extend beyond its span, up to the next label
			h := head{label: s.Label, left: x(s.From), right: x(s.From) + widest(style, s.Label)}
			touches := func(other head) bool { return other.left < h.right+gap && h.left < other.right+gap }
			if s.Label != "" && h.right <= right && !slices.ContainsFunc(heads, touches) {
				heads = append(heads, h)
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
			h := head{label: moment.Label, at: x(moment.At), ruled: true}
			if widest(style, h.label) > right-left {
				h.label, _, _ = strings.Cut(h.label, ", ")
			}
			width := widest(style, h.label)
			if width > right-left {
				continue
			}
			h.left = h.at + gap
			h.right = h.left + width
			if h.right <= right {
				early = append(early, h)
			} else {
				h.left = max(h.at-width-gap, left)
				h.right = h.left + width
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
		if h.row < maxHeads {
			heads = append(heads, h)
		}
	}
	return heads
}

// headLine returns the height of a row of labels.
func (t Theme) headLine() vg.Length { return pitch(t.tick()) }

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
	style := a.theme.tick()
	for _, h := range p.heads(a.theme, a.Min.X, a.Max.X, a.x) {
		bottom := a.Max.Y + a.theme.headLine()*vg.Length(h.row)
		if bottom+a.theme.headLine() > a.Max.Y+a.headroom+1 {
			continue
		}
		if h.ruled && (h.at < h.left || h.at > h.right) {
			a.StrokeLine2(ruleLine(a.theme), h.at, a.Max.Y, h.at, bottom+style.Font.Size*0.8)
		}
		writeLines(a.Canvas, style, h.left, bottom+a.theme.headLine(), draw.XLeft, h.label)
	}
}

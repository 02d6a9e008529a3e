package chart

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/format"
)

// labelForm is a way to label the ends of lines. Each needs less room than the one before.
type labelForm int

const (
	valueBelow labelForm = iota
	valueBeside
	nameOnly
	oncePerRow
	oncePerFigure
)

const (
	widestLabel = 340
	symbolWidth = 36
)

// endLabel names a line, to the right of the plot area. No stroke leads to it, because that would pass for a part of the line.
type endLabel struct {
	look   look
	name   string
	values []string // one on each line
	at     float64  // the last y value
	mark   Mark     // nil for a rule
	minor  bool

	lines  []string // of the name
	beside bool     // the value follows the name's last line
	symbol bool     // a sample of the line follows the name, because the colour is not enough
	height vg.Length
}

// endLabels returns a label for each series that the panel shows, and for each horizontal rule.
func (p Panel) endLabels(theme Theme, looks []look, names []string) (labels []endLabel) {
	if len(p.Rows) > 0 {
		return nil
	}
	for i, look := range looks {
		label := p.end(i)
		label.look = look
		if p.sides() != nil { // its axis shows a ratio below 1 as the reciprocal
			label.values = nil
		}
		label.name = cmp.Or(textAt(p.key(), i), names[look.entry], look.name)
		hasOwnName := label.name != "" && label.name != p.Row
		if label.mark != nil && (hasOwnName || label.values != nil) {
			labels = append(labels, label)
		}
	}
	grey := look{color: theme.Axis, entry: -1}
	for _, side := range p.sides() { // inside the panel, it would seem to describe the x values at which it stands
		labels = append(labels, endLabel{look: grey, name: side, at: 1, minor: true})
	}
	for _, m := range p.Marks {
		rules, _ := m.(Rules)
		for _, rule := range rules.Y {
			if rule.Label != "" {
				name := rule.Label + ": " + p.Y.Unit.measured(rule.At)
				labels = append(labels, endLabel{look: grey, name: name, at: rule.At, minor: true})
			}
		}
	}
	return labels
}

// end describes the end of a series' main line.
func (p Panel) end(series int) (label endLabel) {
	for _, m := range p.Marks {
		end := p.endOf(m, series)
		if end.mark != nil && (label.mark == nil || label.minor && !end.minor) {
			label = end
		}
	}
	return label
}

// endOf describes the end of a series in one mark. Its mark is nil if the series has no value.
func (p Panel) endOf(m Mark, series int) endLabel {
	var points []Point
	end := endLabel{mark: m}
	switch m := m.(type) {
	case Curves:
		points = m.Series[series]
		end.minor = m.Thin
	case Points:
		points = m.Series[series]
	case interface{ estimates() Estimates }:
		values := m.estimates()[series]
		for place, e := range slices.Backward(values) {
			if e.N > 0 && !math.IsNaN(e.Value) {
				end.at = e.Value
				lines, _ := end.mark.(Lines)
				end.values = p.endValues(lines, values, place)
				if lines.Alerts != nil && lines.endAlert(series) != "" {
					end.values = append(end.values, strings.Split(lines.endAlert(series), ", ")...)
				}
				return end
			}
		}
	}
	for _, point := range slices.Backward(points) {
		if !math.IsNaN(point.Y) {
			end.at = point.Y
			return end
		}
	}
	return endLabel{}
}

// endValues returns the values that label a line: those that the mark asks for, or else the last.
func (p Panel) endValues(lines Lines, values []stats.Estimate, last int) (texts []string) {
	if lines.labelsInside(values) {
		return nil
	}
	for _, place := range lines.Labelled {
		if values[place].N > 0 && len(lines.Labelled) > 1 {
			texts = append(texts, p.Place(place)+" "+p.Y.Unit.onSlide(values[place]))
		}
	}
	if texts != nil {
		return texts
	}
	where := p.whereIs(last)
	if lines.Labelled == nil && where == p.whereIs(len(values)-1) {
		where = ""
	}
	return []string{p.Y.Unit.onSlide(values[last]) + where}
}

// whereIs names the x position of a value whose label stands at the end of the axis.
func (p Panel) whereIs(place int) string {
	if p.X != nil && p.X.Unit == Date {
		return " on " + dateOf(p.X.Places[place]).Format("Jan 2")
	}
	return " at " + p.Place(place)
}

// sharedLabels returns the labels of one tile, and those that only the others have.
func sharedLabels(last tile, all []tile) []endLabel {
	labels := slices.Clone(last.ends)
	for _, t := range all {
		for _, end := range t.ends {
			if !slices.ContainsFunc(labels, func(l endLabel) bool { return l.name == end.name }) {
				end.at = math.Inf(-1)
				labels = append(labels, end)
			}
		}
	}
	return labels
}

// labelColumn is the layout of a panel's end labels.
type labelColumn struct {
	labels        []endLabel
	plain, strong draw.TextStyle
	width, height vg.Length
	broken        bool // a word is wider than the column
}

func layOutLabels(theme Theme, ends []endLabel, form labelForm, width vg.Length) labelColumn {
	c := labelColumn{plain: theme.Value}
	const ample = 220
	if form == valueBelow && width >= ample {
		c.plain = theme.Label
	}
	c.strong = bold(c.plain, theme)
	width = max(min(width, widestLabel)-labelGap, 2*symbolWidth)
	for _, l := range ends {
		if form >= nameOnly {
			l.values = nil
		}
		if form == valueBeside && len(l.values) > 1 && widest(c.plain, format.JoinNames(l.values...)) <= width {
			l.values = []string{format.JoinNames(l.values...)}
		}
		l.symbol = l.needsSymbol(ends)
		room := width - l.symbolWidth()
		style := c.styleOf(l)
		symbolBelow := l.symbol && longestWord(style, l.name) > room
		if symbolBelow { // it wraps like a word, so that a narrow column keeps its labels
			room = width
		}
		l.lines = wrapName(style, l.name, room)
		if symbolBelow {
			l.lines = append(l.lines, "")
		}
		name, value := widest(style, l.lines...), widest(c.plain, l.values...)
		both := c.lastWidth(l) + labelGap/2 + value
		l.beside = (form == valueBeside || symbolBelow) && len(l.values) == 1 && l.lines != nil && both <= width
		l.height = heightOf(style, l.lines)
		if l.beside {
			value = both
		} else {
			l.height += pitch(style) * vg.Length(len(l.values))
		}
		if l.height > pitch(style) { // sets labels of several lines apart
			l.height += 4
		}
		c.labels = append(c.labels, l)
		c.width = max(c.width, max(name, c.lastWidth(l), value)+labelGap)
		c.height += l.height
		// A word that fits no column is no reason to try another layout.
		c.broken = c.broken || width < widestLabel-labelGap && (longestWord(style, l.name) > room || len(l.lines) > 3)
	}
	return c
}

// wrapName prefers to break a name after a comma.
func wrapName(style draw.TextStyle, name string, width vg.Length) (lines []string) {
	for clause := range strings.SplitAfterSeq(name, ", ") {
		last := len(lines) - 1
		if last >= 0 && widest(style, lines[last]+" "+clause) <= width {
			lines[last] += " " + strings.TrimSpace(clause)
		} else {
			lines = append(lines, wrapped(style, clause, width, maxTextLines)...)
		}
	}
	return lines
}

// needsSymbol reports whether other lines have labels too. Labels push each other aside, so a position alone identifies no line.
func (l endLabel) needsSymbol(all []endLabel) bool {
	return l.mark != nil && slices.ContainsFunc(all, func(other endLabel) bool { return other.mark != nil && other.look.entry != l.look.entry })
}

func (l endLabel) symbolWidth() vg.Length {
	if l.symbol {
		return symbolWidth + labelGap/2
	}
	return 0
}

func (c labelColumn) styleOf(l endLabel) draw.TextStyle {
	style := c.strong
	if l.minor {
		style = c.plain
	}
	style.Color = l.look.color
	return style
}

// lastWidth returns the width of a name's last line, with its symbol.
func (c labelColumn) lastWidth(l endLabel) vg.Length {
	return widest(c.styleOf(l), l.lines[max(len(l.lines)-1, 0):]...) + l.symbolWidth()
}

// draw draws the labels in the order of their values, between two heights.
func (c labelColumn) draw(a area, bottom, top vg.Length) {
	slices.SortStableFunc(c.labels, func(x, y endLabel) int { return cmp.Compare(y.at, x.at) })
	left := a.Max.X + labelGap
	for i, y := range c.tops(a, bottom, top) {
		l := c.labels[i]
		a.begin(l.look)
		y = writeLines(a.Canvas, c.styleOf(l), left, y, draw.XLeft, l.lines...)
		end := left + c.lastWidth(l)
		if l.symbol {
			l.drawSymbol(a, vg.Point{X: end - symbolWidth/2, Y: y + pitch(c.plain)/2})
		}
		c.plain.Color = l.look.color
		if l.beside {
			writeLines(a.Canvas, c.plain, end+labelGap/2, y+pitch(c.plain), draw.XLeft, l.values...)
		} else {
			writeLines(a.Canvas, c.plain, left, y, draw.XLeft, l.values...)
		}
	}
	a.end()
}

func (l endLabel) drawSymbol(a area, at vg.Point) {
	points, scattered := l.mark.(Points)
	if !scattered || points.Joined {
		a.StrokeLine2(lineOf(l.look, 2.5), at.X-symbolWidth/2, at.Y, at.X+symbolWidth/2, at.Y)
	}
	if _, unmarked := l.mark.(Curves); !unmarked {
		l.look.point(a.Canvas, a.theme.Background, at, markerRadius-1)
	}
}

// tops moves the labels apart. Labels that would overlap form a block, which is centred on their lines.
func (c labelColumn) tops(a area, bottom, top vg.Length) []vg.Length {
	tops := make([]vg.Length, len(c.labels))
	for last := range c.labels {
		for first := last; ; first-- {
			var sum, height vg.Length
			for _, l := range c.labels[first : last+1] {
				sum += a.height(l.at) + l.height/2 + height
				height += l.height
			}
			tops[first] = min(max(sum/vg.Length(last-first+1), bottom+height), top)
			for i := first; i < last; i++ {
				tops[i+1] = tops[i] - c.labels[i].height
			}
			if first == 0 || tops[first] <= tops[first-1]-c.labels[first-1].height {
				break
			}
		}
	}
	return tops
}

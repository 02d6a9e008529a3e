package chart

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"unicode/utf8"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/values/storename"
)

// key is a legend in list or grid form, or a heat map's colour bars.
type key interface {
	height() vg.Length
	// draw draws the legend from y downwards, using mark to draw each series' symbol.
	draw(area draw.Canvas, y vg.Length, theme Theme, looks []look, mark Mark)
}

// key returns the legend as a list. If there are many series, it returns a grid instead,
// unless the grid would be taller. A heat map gets colour bars.
func (f Figure) key(theme Theme, width vg.Length) key {
	if bars := f.colourBars(theme, width); len(bars.scales) > 0 {
		return bars
	}
	list := f.legend(theme, width)
	if len(f.Series) <= fewSeries {
		return list
	}
	if table, ok := f.crossed(theme, width); ok && table.height() <= list.height()+1 {
		return table
	}
	return list
}

// fewSeries is the number of series up to which the legend is always a list.
const fewSeries = 6

// legend lists the series in columns. Words that all series share are shown once, before
// the list.
type legend struct {
	common  string
	names   []string
	style   draw.TextStyle
	columns int
	column  vg.Length // the width of a column
	width   vg.Length // the width of the figure
}

// Distances in a legend, in points.
const (
	keyWidth  = 24
	keyGap    = 5
	columnGap = 18
	keyLine   = 1.5 // the line height, as a multiple of the font size
)

// centre is the upward shift that centres text optically, as a fraction of the font size.
const centre = 0.09

// legend lays out the series names. If the legend is too tall, it first reduces the font
// size and then shortens the names.
func (f Figure) legend(theme Theme, width vg.Length) legend {
	common, names := apart(f.Series)
	if len(f.Panels) > 0 && f.Panels[0].labelsRows() { // the rows name the series
		return legend{style: theme.Label, columns: 1, width: width}
	}
	l := legend{common: common, names: names, style: theme.Label, columns: 1, width: width}
	if len(names) == 0 {
		return l
	}
	for _, scale := range []vg.Length{1, 0.85, 0.75} {
		l.style = sized(theme.Label, scale)
		if l.fit(theme, width, len(names)) {
			l.group(f.Series)
			return l
		}
	}
	names = distinguishing(f.Series)
	for short := longestShown(l.style, names, width); short > 8; short-- {
		l.names = shortened(l.style, names, short)
		if l.fit(theme, width, len(names)) {
			return l
		}
	}
	l.fit(theme, width, math.MaxInt)
	return l
}

// longestShown returns an upper bound on how many characters of a shortened name fit the
// width. The search for the best length starts at this bound, so its cost does not depend
// on the length of the names.
func longestShown(style draw.TextStyle, names []string, width vg.Length) int {
	const narrowest = 0.15 // the width of the narrowest letter, as a fraction of the font size
	longest := slices.MaxFunc(names, func(a, b string) int { return utf8.RuneCountInString(a) - utf8.RuneCountInString(b) })
	limit := min(utf8.RuneCountInString(longest), int(width/(narrowest*style.Font.Size)))
	return mostThatFit(limit, func(n int) bool { return style.Width(shortened(style, []string{longest}, n)[0]) <= width })
}

// fit chooses as many columns as fit the width, and reports whether the resulting rows fit the
// height.
func (l *legend) fit(theme Theme, width vg.Length, most int) bool {
	widest := vg.Length(0)
	for _, name := range l.names {
		widest = max(widest, l.style.Width(written(l.style, name)))
	}
	l.column = keyWidth + keyGap + widest + columnGap
	l.columns = min(max(int((width+columnGap)/l.column), 1), len(l.names))
	height := theme.least * mostLegend
	if l.common != "" {
		height -= l.line()
	}
	l.columns = (len(l.names) + l.rows() - 1) / l.rows() // drop columns that the rows do not need
	return l.rows() <= min(int(height/l.line()), most) && l.column-columnGap <= width
}

// group gives each store its own column, provided that all stores have the same number of
// series and that the legend grows by at most one row.
func (l *legend) group(series []Series) {
	each := 1
	for each < len(series) && series[each].Store == series[0].Store {
		each++
	}
	for i, s := range series {
		if s.Store != series[i-i%each].Store || i%each == 0 && i > 0 && s.Store == series[i-1].Store {
			return
		}
	}
	if l.rows() > 1 && each == l.rows()+1 && each < mostKeys && len(series)%each == 0 {
		l.columns = len(series) / each
	}
}

func (l legend) line() vg.Length { return l.style.Font.Size * keyLine }

func (l legend) rows() int { return (len(l.names) + l.columns - 1) / l.columns }

// lead returns the text common to all names. If the text fits in front of the names,
// `indent` is the space that it needs. Otherwise `above` is set, and the text goes on its
// own line.
func (l legend) lead(width vg.Length) (text string, indent vg.Length, above bool) {
	if l.common == "" {
		return "", 0, false
	}
	text = wrapped(l.style, l.common+":", width, 1)[0]
	indent = l.style.Width(text) + columnGap
	if l.rows() == 1 && indent+l.column*vg.Length(l.columns)-columnGap <= width {
		return text, indent, false
	}
	return text, 0, true
}

func (l legend) height() vg.Length {
	if len(l.names) == 0 {
		return 0
	}
	lines := l.rows()
	if _, _, above := l.lead(l.width); above {
		lines++
	}
	return l.line() * vg.Length(lines)
}

func (l legend) draw(area draw.Canvas, y vg.Length, theme Theme, looks []look, mark Mark) {
	text, left, above := l.lead(l.width)
	left += area.Min.X
	theme.text(area, l.style, area.Min.X, y-l.line()/2+l.style.Font.Size*centre, draw.XLeft, draw.YCenter, text)
	if above {
		y -= l.line()
	}
	for i, name := range l.names {
		x := left + l.column*vg.Length(i/l.rows())
		middle := y - l.line()*(vg.Length(i%l.rows())+0.5)
		mark.key(area, theme, looks[i], x, middle, keyWidth)
		theme.text(area, l.style, x+keyWidth+keyGap, middle+l.style.Font.Size*centre, draw.XLeft, draw.YCenter, name)
	}
}

// apart splits the series names into their common words and the remainder of each.
func apart(series []Series) (common string, names []string) {
	var shared []string
	var constant []int // the words that all series have in common
	if len(series) > 1 {
		for i, word := range series[0].Words {
			if !slices.ContainsFunc(series, func(s Series) bool { return s.Words[i] != word }) {
				shared, constant = append(shared, word), append(constant, i)
			}
		}
	}
	for _, s := range series {
		left := slices.Clone(s.Words)
		for _, i := range constant {
			left[i] = ""
		}
		names = append(names, storename.Label(joined(left)))
	}
	return storename.Label(joined(shared)), names
}

// distinguishing returns the series names with long common prefixes and suffixes of each word
// elided.
func distinguishing(series []Series) []string {
	cut := make([]Series, len(series))
	for i, s := range series {
		for _, word := range s.Words {
			cut[i].Words = append(cut[i].Words, format.Plain(word)) // [alike] and [reversed] need valid UTF-8
		}
	}
	for word := range cut[0].Words {
		begin, end := cut[0].Words[word], cut[0].Words[word]
		for _, s := range cut {
			begin = begin[:alike(begin, s.Words[word])]
			end = end[len(end)-alike(reversed(end), reversed(s.Words[word])):]
		}
		begin, end = strings.TrimRight(begin, numerals), strings.TrimLeft(end, numerals) // do not split numbers
		for i, s := range cut {
			middle, whole := s.Words[word], s.Words[word]
			if len(begin)+len(end) >= len(whole) {
				continue // nothing would be left
			}
			if len(begin) > longAlike {
				middle = ellipsis + middle[len(begin):]
			}
			if len(end) > longAlike {
				middle = strings.TrimSuffix(middle, end) + ellipsis
			}
			cut[i].Words[word] = middle
		}
	}
	_, names := apart(cut)
	return names
}

const (
	numerals  = "0123456789"
	longAlike = 8 // a common prefix or suffix is elided if it has more bytes than this
)

// alike returns the length in bytes of the common prefix of a and b.
func alike(a, b string) int {
	n := 0
	for i, r := range a {
		if !strings.HasPrefix(b[n:], string(r)) {
			break
		}
		n = i + len(string(r))
	}
	return n
}

func reversed(text string) string {
	runes := []rune(text)
	slices.Reverse(runes)
	return string(runes)
}

// shortened elides the middle of names that have more than `most` characters. Names that
// become identical are numbered.
func shortened(style draw.TextStyle, names []string, most int) []string {
	short := make([]string, len(names))
	seen := map[string]int{}
	for i, name := range names {
		short[i] = written(style, name)
		if runes := []rune(short[i]); len(runes) > most {
			head := most / 2
			short[i] = strings.TrimRight(string(runes[:head]), " ,") + ellipsis + tail(runes, most-1-head)
		}
		seen[short[i]]++
	}
	for i, name := range short {
		if seen[name] > 1 {
			short[i] = fmt.Sprintf("%d: %s", i+1, name)
		}
	}
	return short
}

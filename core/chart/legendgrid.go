package chart

import (
	"slices"
	"strings"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/internal/values/storename"
)

// crossed is a legend laid out as a grid. It has a row for each value of the first word that
// varies between series, and a column for each combination of the other words. Each word thus
// appears once, and related series line up.
type crossed struct {
	common string
	style  draw.TextStyle
	rows   []string
	heads  [][]string  // column headings by line; an empty heading continues the previous column's heading
	series [][]int     // series index by row and column; negative if there is none
	left   vg.Length   // the width of the row labels
	widths []vg.Length // column widths
}

// crossed lays the legend out as a grid, and reports whether the grid is nearly full and fits
// the width.
func (f Figure) crossed(theme Theme, width vg.Length) (crossed, bool) {
	var words []int // indexes of the words that vary
	for i, word := range f.Series[0].Words {
		if slices.ContainsFunc(f.Series, func(s Series) bool { return s.Words[i] != word }) {
			words = append(words, i)
		}
	}
	if len(words) < 2 {
		return crossed{}, false
	}
	var t crossed
	t.common, _ = apart(f.Series)
	var columns [][]string
	type cell struct{ row, column int }
	at := map[cell]int{}
	rowOf, columnOf := numbering{}, numbering{}
	for i, s := range f.Series {
		rest := chosen(s.Words, words[1:])
		row, column := rowOf.number(s.Words[words[0]]), columnOf.number(strings.Join(rest, "\x00"))
		if row == len(t.rows) {
			t.rows = append(t.rows, storename.Label(s.Words[words[0]]))
		}
		if column == len(columns) {
			columns = append(columns, rest)
		}
		at[cell{row, column}] = i
	}
	if len(t.rows) < 2 || len(columns) < 2 || 4*len(at) < 3*len(t.rows)*len(columns) {
		return crossed{}, false
	}
	for row := range t.rows {
		t.series = append(t.series, make([]int, len(columns)))
		for column := range columns {
			i, known := at[cell{row, column}]
			if !known {
				i = -1
			}
			t.series[row][column] = i
		}
	}
	for _, scale := range []vg.Length{1, 0.85} {
		t.style = sized(theme.Label, scale)
		for _, heads := range [][][]string{inOneLine(columns), inLines(columns)} {
			t.heads = heads
			if t.measure(theme) <= width {
				return t, true
			}
		}
	}
	return crossed{}, false
}

// numbering numbers names from 0, in the order in which they first appear.
type numbering map[string]int

func (n numbering) number(name string) int {
	i, known := n[name]
	if !known {
		i = len(n)
		n[name] = i
	}
	return i
}

func inOneLine(columns [][]string) [][]string {
	heads := make([]string, len(columns))
	for i, words := range columns {
		heads[i] = joined(words)
	}
	return [][]string{heads}
}

// inLines returns column headings with one line per word, showing a word only where it changes.
func inLines(columns [][]string) [][]string {
	heads := make([][]string, len(columns[0]))
	for line := range heads {
		heads[line] = make([]string, len(columns))
		for i, words := range columns {
			if i == 0 || !slices.Equal(words[:line+1], columns[i-1][:line+1]) {
				heads[line][i] = words[line]
			}
		}
	}
	return heads
}

// measure sizes each column to fit its heading, and returns the total width.
func (t *crossed) measure(theme Theme) vg.Length {
	t.left = 0
	for _, name := range append([]string{t.lead()}, t.rows...) {
		t.left = max(t.left, t.style.Width(written(theme.Label, name)))
	}
	t.left += columnGap
	t.widths = make([]vg.Length, len(t.heads[0]))
	all := t.left
	for i := range t.widths {
		t.widths[i] = keyWidth
		for line, heads := range t.heads {
			if last := line == len(t.heads)-1; last || heads[i] != "" && i+1 < len(heads) && heads[i+1] != "" {
				t.widths[i] = max(t.widths[i], t.style.Width(written(theme.Label, heads[i])))
			}
		}
		t.widths[i] += columnGap * 0.8
		all += t.widths[i]
	}
	return all
}

// lead returns the text of the corner cell: the words common to all series.
func (t *crossed) lead() string {
	if t.common == "" {
		return ""
	}
	return t.common + ":"
}

func (t crossed) line() vg.Length { return t.style.Font.Size * keyLine }

func (t crossed) height() vg.Length { return t.line() * vg.Length(len(t.heads)+len(t.rows)) }

func (t crossed) draw(area draw.Canvas, y vg.Length, theme Theme, looks []look, mark Mark) {
	text := func(x, middle vg.Length, text string) {
		if strings.TrimSpace(text) != "" {
			theme.text(area, t.style, x, middle+t.style.Font.Size*centre, draw.XLeft, draw.YCenter, text)
		}
	}
	y -= t.line() / 2
	text(area.Min.X, y, t.lead())
	for _, heads := range t.heads {
		x := area.Min.X + t.left
		for i, head := range heads {
			text(x, y, head)
			x += t.widths[i]
		}
		y -= t.line()
	}
	for row, name := range t.rows {
		text(area.Min.X, y, name)
		x := area.Min.X + t.left
		for column, series := range t.series[row] {
			if series >= 0 {
				mark.key(area, theme, looks[series], x, y, keyWidth)
			}
			x += t.widths[column]
		}
		y -= t.line()
	}
}

package answer

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/document"
)

// layout is one arrangement of a table.
type layout struct {
	ValueTable
	flat    bool // every key has a column, and every row is complete in itself
	stacked bool // each side has a row
	terse   bool // a lead that has a verdict in words has no interval, and a withheld lead has only its reason
	titled  bool // each row has a title instead of a name
	wrapped bool // a change is one text that can be wrapped
	min     Need // of the columns that are shown
	bars    int  // their width

	arrange func(ValueTable) ValueTable // is costly, so it applies only if the layout is tried; may be nil
}

// line is a printed row. Unless the sides are stacked, it has the change of the last side.
type line struct {
	*ValueRow
	side     int
	previous *ValueRow // that of the line above, or nil
}

// Flat returns the table for Markdown or a page.
func (t ValueTable) Flat() document.Table {
	return layout{ValueTable: t, flat: true, stacked: len(t.Sides) > 2}.columns().Flat()
}

// Block returns the table for a terminal or for Markdown.
func (t ValueTable) Block() document.Block {
	return document.Alternative{Text: blocksOf(t.layouts()), Markdown: document.Lazy(t.Flat)}
}

// layouts returns the arrangements for ever narrower terminals. A narrow terminal loses the columns beside the value.
// Then each side gets a row, then all keys become titles, and then the changes are wrapped. At last the names of the rows
// become titles, and each column that must be kept gets a row.
func (t ValueTable) layouts() (steps []layout) {
	const longBar, shortBar = 12, 5
	if t.Bars && len(t.Sides) == 1 && len(t.Keys) > 0 {
		steps = []layout{{ValueTable: t, bars: longBar}, {ValueTable: t, bars: shortBar}}
	}
	// Two sides are tried next to each other, and then stacked. One side is never stacked, and more than two always are.
	for _, stacked := range slices.Compact([]bool{len(t.Sides) > 2, len(t.Sides) > 1}) {
		for minNeed := Spare; minNeed <= Kept; minNeed++ {
			steps = append(steps, layout{ValueTable: t, stacked: stacked, min: minNeed})
			if t.Leads {
				steps = append(steps, layout{ValueTable: t, stacked: stacked, min: minNeed, terse: true})
			}
		}
	}
	for _, l := range []layout{{min: Usual}, {min: Kept}, {min: Kept, terse: true}} {
		steps = append(steps, layout{ValueTable: t, arrange: ValueTable.withKeysAsTitles, stacked: len(t.Sides) > 2, min: l.min, terse: l.terse})
	}
	if len(t.Sides) == 2 {
		short := func(t ValueTable) ValueTable { return t.withKeysAsTitles().withSharedWordAbove() }
		steps = append(steps, layout{ValueTable: t, arrange: short, min: Kept}, layout{ValueTable: t, arrange: short, min: Kept, wrapped: true})
	}
	several := len(t.Sides) > 1
	if several {
		steps = append(steps, layout{ValueTable: t, arrange: ValueTable.withKeysAsTitles, stacked: true, titled: true, min: Kept})
	}
	narrowest := func(t ValueTable) ValueTable { return t.withKeptAsRows().withKeysAsTitles() }
	return append(steps, layout{ValueTable: t, arrange: narrowest, stacked: several, titled: several, wrapped: several, min: Kept})
}

func blocksOf(layouts []layout) (blocks document.Layouts) {
	for _, l := range layouts {
		if l.wrapped {
			blocks = append(blocks, document.Wrapping(l.text))
		} else {
			blocks = append(blocks, document.Lazy(l.text))
		}
	}
	return blocks
}

// shownIn returns the table without the columns and intervals that a terminal of some width omits.
func (t ValueTable) shownIn(width int) ValueTable {
	layouts := t.layouts()
	chosen, _ := blocksOf(layouts).Choose(width)
	l := layouts[chosen]
	t.Rows = moreslices.Map(t.Rows, func(r ValueRow) ValueRow {
		r.Cells = moreslices.Map(r.Cells, func(c ValueCell) ValueCell {
			c.Change.Interval = l.interval(c.Change, r.Metric)
			c.Beside = slices.Clone(c.Beside)
			for i := range c.Beside {
				if t.Beside[i].Need < l.min {
					c.Beside[i] = Value{}
				}
			}
			return c
		})
		return r
	})
	return t
}

func (lay layout) interval(c Change, m metric.Metric) string {
	if lay.terse && lay.Leads && c.Verdict != "" && m.Unit != metric.Fraction {
		return ""
	}
	return c.Interval
}

func (lay layout) text() document.Table {
	if lay.arrange != nil {
		lay.ValueTable = lay.arrange(lay.ValueTable)
	}
	name := ValueRow.result
	if lay.soleMetric() != "" && !lay.wrapped {
		name = func(r ValueRow) string { return r.Op }
	}
	return lay.columns().Text(func(l line) string {
		return format.JoinNames(l.Title, format.If(lay.titled, words(name(*l.ValueRow), l.Marks)))
	})
}

func (t ValueTable) withKeysAsTitles() ValueTable {
	if len(t.Keys) == 0 {
		return t
	}
	last := len(t.Keys) - 1
	places := map[string]int{}
	t.Rows = moreslices.Map(t.Rows, func(r ValueRow) ValueRow {
		r.Title = format.JoinNames(r.Title, words(t.Keys[last], r.Setup[last]))
		places[r.Title] = cmp.Or(places[r.Title], len(places)+1)
		return r
	})
	slices.SortStableFunc(t.Rows, func(a, b ValueRow) int { return places[a.Title] - places[b.Title] })
	t.Keys = nil
	return t
}

// withSharedWordAbove moves the word with which the names of two sides begin, such as "experiment", above their columns.
func (t ValueTable) withSharedWordAbove() ValueTable {
	word, first, _ := strings.Cut(t.Sides[0], " ")
	second, isShared := strings.CutPrefix(t.Sides[1], word+" ")
	if t.By != "" || first == "" || !isShared {
		return t
	}
	t.By = word
	t.Sides = []string{first, second}
	return t
}

func (t ValueTable) withKeptAsRows() ValueTable {
	narrow := t
	narrow.Beside = nil
	narrow.ValueAt = 0
	narrow.Rows = nil
	add := func(r ValueRow) {
		if slices.ContainsFunc(r.Cells, func(c ValueCell) bool { return c.Value.Applies }) {
			narrow.Rows = append(narrow.Rows, r)
		}
	}
	for _, r := range t.Rows {
		add(r)
		for i, column := range t.Beside {
			own := r
			own.Metric = column.Metric
			own.Cells = moreslices.Map(r.Cells, func(c ValueCell) ValueCell { return ValueCell{Ran: c.Ran, Value: c.beside(i), Marks: c.Marks} })
			if column.Need == Kept {
				add(own)
			}
		}
	}
	return narrow
}

func (c ValueCell) beside(i int) Value {
	if i >= len(c.Beside) {
		return Value{}
	}
	return c.Beside[i]
}

func (lay layout) lines() (lines []line) {
	var previous *ValueRow
	for i := range lay.Rows {
		r := &lay.Rows[i]
		if !slices.ContainsFunc(r.Cells, lay.showsAnything) {
			continue
		}
		for side, c := range r.Cells {
			if lay.stacked && c.Ran || !lay.stacked && side == len(r.Cells)-1 {
				lines = append(lines, line{r, side, previous})
				previous = r
			}
		}
	}
	return lines
}

// showsAnything reports whether a cell has a value in a column that the layout keeps.
func (lay layout) showsAnything(c ValueCell) bool {
	for i, column := range lay.Beside {
		if column.Need >= lay.min && c.beside(i).IsFilled() {
			return true
		}
	}
	return c.Value.Applies || c.Value.Instead != ""
}

// HasOneMetric reports whether no two rows differ in their metric.
func (t ValueTable) HasOneMetric() bool {
	return !slices.ContainsFunc(t.Rows, func(r ValueRow) bool { return r.Metric.Name != t.Rows[0].Metric.Name })
}

// soleMetric returns the heading of the metric that all rows have, or "".
func (t ValueTable) soleMetric() string {
	if len(t.Rows) == 0 || !t.HasOneMetric() {
		return ""
	}
	return Heading(t.Rows[0].Metric)
}

// IsFilled reports whether any side has something in a column beside the value.
func (t ValueTable) IsFilled(column int) bool {
	isFilled := func(c ValueCell) bool { return c.beside(column).IsFilled() }
	return slices.ContainsFunc(t.Rows, func(r ValueRow) bool { return slices.ContainsFunc(r.Cells, isFilled) })
}

func (lay layout) shows(column int) bool {
	return lay.Beside[column].Need >= lay.min && lay.IsFilled(column)
}

func (lay layout) columns() *document.Columns[line] {
	c := document.ColumnsOf(lay.lines())
	if !lay.titled {
		lay.addNames(c)
	}
	hasBeside := false
	for i := range lay.Beside {
		hasBeside = hasBeside || lay.shows(i)
	}
	heading := cmp.Or(lay.soleMetric(), "value")
	switch {
	case lay.stacked || len(lay.Sides) == 1:
		kind := "side"
		if lay.Leads {
			kind = "store"
		}
		c.AddText(cmp.Or(lay.By, kind), func(l line) string {
			if !lay.stacked {
				return ""
			}
			return lay.Sides[l.side]
		})
		lay.addValues(c, heading, func(l line) ValueCell { return l.Cells[l.side] })
	case hasBeside || lay.soleMetric() != "":
		for side, name := range lay.Sides {
			c.Span(words(lay.By, name), func() { lay.addValues(c, heading, func(l line) ValueCell { return l.Cells[side] }) })
		}
	default:
		c.Span(lay.By, func() {
			for side, name := range lay.Sides {
				lay.addValues(c, name, func(l line) ValueCell { return l.Cells[side] })
			}
		})
	}
	lay.addChanges(c)
	return c
}

// addNames adds the columns that say what a row is about. A terminal omits a name that the line above has. The
// row's marks follow the last of these columns.
func (lay layout) addNames(c *document.Columns[line]) {
	addKey := func(i int) {
		heading := strings.Replace(lay.Keys[i], " ", "\n", 1)
		cell := func(l line) (value, marks string) {
			if !lay.flat && l.previous == l.ValueRow {
				return "", ""
			}
			return l.Setup[i], format.If(i == len(lay.Keys)-1, l.Marks)
		}
		if slices.ContainsFunc(lay.Rows, func(r ValueRow) bool { return strings.IndexAny(r.Setup[i], "0123456789–") != 0 }) {
			c.AddText(heading, func(l line) string { return words(cell(l)) })
		} else {
			c.AddValues(heading, cell)
		}
	}
	for i := 0; lay.flat && i < len(lay.Keys)-1; i++ {
		addKey(i)
	}
	heading := format.If(lay.flat, "result")
	name := ValueRow.result
	if lay.soleMetric() != "" {
		heading = lay.Subject
		name = func(r ValueRow) string { return r.Op }
	}
	c.AddText(heading, func(l line) string {
		repeats := l.previous != nil && l.previous.Title == l.Title && name(*l.previous) == name(*l.ValueRow)
		marks := format.If(len(lay.Keys) == 0 && (lay.flat || l.previous != l.ValueRow), l.Marks)
		return words(format.If(lay.flat || !repeats, name(*l.ValueRow)), marks)
	})
	if len(lay.Keys) > 0 {
		addKey(len(lay.Keys) - 1)
	}
}

// addValues adds the value of one cell in each line, and the columns beside it.
func (lay layout) addValues(columns *document.Columns[line], heading string, cellOf func(line) ValueCell) {
	addBeside := func(from, to int) {
		for i := from; i < to; i++ {
			column := lay.Beside[i]
			if lay.shows(i) {
				columns.AddValues(Heading(column.Metric), func(l line) (string, string) { return cellOf(l).beside(i).format(column.Unit, lay.Intervals) })
			}
		}
	}
	highest := map[string]float64{}
	for _, l := range columns.Rows {
		highest[l.Op] = max(highest[l.Op], cellOf(l).Value.Value)
	}
	addBeside(0, lay.ValueAt)
	columns.AddValues(heading, func(l line) (string, string) {
		c := cellOf(l)
		value, suffix := c.Value.format(l.Metric.Unit, lay.Intervals || len(lay.Sides) == 1)
		return value, words(bar(c.Value.Value/highest[l.Op], lay.bars), suffix, format.If(value != "", c.Marks))
	})
	addBeside(lay.ValueAt, len(lay.Beside))
}

func (lay layout) addChanges(columns *document.Columns[line]) {
	of := func(l line) Change { return l.Cells[l.side].Change }
	tested := slices.ContainsFunc(columns.Rows, func(l line) bool { return of(l).Tested })
	heading := "change"
	if lay.Leads {
		against := format.If(len(lay.Sides) > 2, "against "+lay.Sides[0])
		namesMetric := lay.soleMetric() != "" && (against == "" || lay.ValueAt > 0) // a reader assumes the first column
		heading = words("lead", format.If(namesMetric, "in "+lay.soleMetric()), against)
		if !tested {
			heading += ",\nas measured"
		}
	}
	inWords := func(l line) string {
		c := of(l)
		if lay.terse && c.NoLead != "" {
			c.Verdict = "– (" + c.NoLead + ")"
		}
		size := words(c.Effect, lay.interval(c, l.Metric))
		return words(format.JoinNames(size, c.Verdict), c.Mark, format.If(c.Unlike, Unlike))
	}
	switch {
	case lay.wrapped:
		columns.AddText(heading, func(l line) string {
			return format.JoinNames(inWords(l), format.If(of(l).Limit != "", "limit "+of(l).Limit), format.If(of(l).P != "", "p "+of(l).P))
		})
		return
	case lay.Leads:
		columns.AddText(heading, inWords)
	default:
		columns.AddValues(heading, func(l line) (string, string) {
			return of(l).Effect, words(of(l).Interval, of(l).Mark, format.If(of(l).Unlike, Unlike))
		})
		columns.AddText(format.If(lay.flat, "verdict"), func(l line) string { return of(l).Verdict })
	}
	columns.AddNumbers("limit", func(l line) string { return of(l).Limit })
	columns.AddNumbers("p", func(l line) string { return of(l).P })
}

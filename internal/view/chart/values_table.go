package chart

import (
	"fmt"
	"strings"
)

// Values is a panel's data as a table, for pages that show the table with the chart.
type Values struct {
	Title   string
	Words   int // the number of text columns after the first
	Columns []string
	Rows    [][]string
}

// tabled is a mark that can be shown as a table with one row per series.
type tabled interface {
	cells(u Unit, series int) []string // one cell per x position
}

// Values returns a table for each panel whose marks can be tabulated, followed by f.Tables.
func (f Figure) Values() []Values {
	var all []Values
	for _, p := range f.Panels {
		title := p.named()
		for _, m := range p.Marks {
			switch m := m.(type) {
			case Trends:
				all = append(all, m.table(title, f, p))
			case tabled:
				v := Values{Title: title, Columns: append([]string{f.namesOf(p)}, p.places()...)}
				for i, s := range f.seriesOf(p) {
					v.Rows = append(v.Rows, append([]string{s.Name()}, m.cells(p.Y.Unit, i)...))
				}
				all = append(all, v)
			case Grid:
				all = append(all, m.table(title, p))
			case Points:
				v := Values{Title: title, Columns: []string{"series", f.XLabel, p.YLabel}}
				for i, s := range f.seriesOf(p) {
					for _, at := range m.Series[i] {
						name := strings.Trim(s.Name()+", "+at.Label, ", ")
						v.Rows = append(v.Rows, []string{name, p.X.Unit.measured(at.X), p.Y.Unit.measured(at.Y)})
					}
				}
				all = append(all, v)
			}
		}
	}
	return append(all, f.Tables...)
}

// namesOf returns the heading of the series column. For a numeric x axis it also names the axis,
// because the other headings are bare numbers.
func (f Figure) namesOf(p Panel) string {
	if f.XLabel != "" && p.X != nil {
		return "series; then by " + f.XLabel
	}
	return "series"
}

// table has a row for each x position, because there are too many for columns. It omits the series
// that have no value in the panel.
func (t Trends) table(title string, f Figure, p Panel) Values {
	v := Values{Title: title, Columns: []string{f.XLabel}}
	for _, name := range p.places() {
		v.Rows = append(v.Rows, []string{name})
	}
	for i, s := range f.seriesOf(p) {
		if t.has(i) {
			v.Columns = append(v.Columns, s.Name())
			for j, cell := range t.cells(p.Y.Unit, i) {
				v.Rows[j] = append(v.Rows[j], cell)
			}
		}
	}
	return v
}

func (es Estimates) cells(u Unit, series int) []string {
	cells := make([]string, len(es[series]))
	for i, e := range es[series] {
		cells[i] = "–"
		if e.N > 0 {
			cells[i] = u.estimated(e)
		}
	}
	return cells
}

func (b Boxes) cells(u Unit, series int) []string {
	cells := make([]string, len(b.Boxes[series]))
	for i, box := range b.Boxes[series] {
		cells[i] = "–"
		if box.N > 0 {
			cells[i] = box.said(u)
		}
	}
	return cells
}

// said formats a box's median, quartiles and whiskers.
func (b Box) said(u Unit) string {
	return fmt.Sprintf("%s, IQR [%s, %s], whiskers [%s, %s]", u.measured(b.Median), u.measured(b.Q1), u.measured(b.Q3), u.measured(b.Low), u.measured(b.High))
}

// said formats a point in the panel's units.
func (p Point) said(of Panel) string {
	text := of.Y.Unit.measured(p.Y)
	if of.X.IsQuantity() {
		text += " at " + of.X.Unit.measured(p.X)
	}
	if p.Label != "" {
		text = p.Label + ", " + text
	}
	return text
}

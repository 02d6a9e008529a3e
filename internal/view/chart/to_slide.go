package chart

import (
	"io"
	"slices"

	"gonum.org/v1/plot/vg"

	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/view/slide"
)

// This file hands tables and bars to package slide.

// Brief holds the options of a table or of [Bars].
type Brief struct {
	// BySeries gives each series a group of bars, instead of each x position.
	BySeries bool
	// Captions names the column of [Bars.Captions].
	Captions string
	// Loads has the small print below the names of Figure.Table's groups, by their row.
	Loads map[int]string
	// Distrusted lists the cells of Figure.Table that are red, by their row and column.
	Distrusted [][2]int
	// Numbers has the values behind the cells of Figure.Table, by their row and column. They are not drawn.
	Numbers map[[2]int]Number
}

// Number is a value with its unit.
type Number struct {
	Estimate stats.Estimate
	Scale    Scale
}

// hasRows reports whether package slide draws the panel.
func (p Panel) hasRows() bool { return p.rowMark() != nil }

func (f Figure) hasRows() bool {
	return f.Table != nil || f.Rows != nil || slices.ContainsFunc(f.Panels, Panel.hasRows)
}

// pages divides a table or bars at the size of a slide, so that a page is the same in every theme.
func (f Figure) pages() []Figure {
	size := f.roomOnSlide()
	size.Y = max(size.Y, minBody)
	divided := f.slide().Pages(SlidePreset.pen(), size)
	pages := slices.Repeat([]Figure{f}, len(divided))
	if len(pages) < 2 {
		return []Figure{f}
	}
	for i := range pages {
		if f.Rows != nil { // they may be many, so no page lays out the others again
			pages[i].Rows = &divided[i].Content
			continue
		}
		pages[i].page = i
		pages[i].pageSize = size
	}
	return pages
}

// FirstSlide returns the first of a figure's [Figure.Pictures], together with the rows and panels that it would have
// if its text were smaller, but still legible. It reports whether that is the whole figure.
func (f Figure) FirstSlide() (first Figure, whole bool) {
	pictures := f.Pictures()
	first = pictures[0]
	if len(pictures) == 1 || f.Table != nil || len(f.Trellises) > 0 {
		return first, len(pictures) == 1
	}
	form := f.withoutEmptyPanels()
	if form.hasRows() {
		first.Panels = firstColumns(form.Panels)
		first.pageSize = vg.Point{}
		if len(first.pages()) == 1 {
			return pictures[0], false
		}
		whole = len(first.Panels) == len(form.Panels)
	} else {
		bySeries := form.withThinnedPanels().bySeries()
		byPanels := bySeries[0].withoutEmptyPanels().byPanels()
		if bySeries[0].Empty() || len(byPanels[0]) == len(first.Panels) {
			return first, false
		}
		first.Panels = byPanels[0]
		first.Title = f.Title
		whole = len(bySeries) == 1 && len(byPanels) == 1
	}
	page, err := first.stacked(SlidePreset)
	if err != nil || page.theme.zoom < minZoom {
		return pictures[0], false
	}
	first.Provenance.Picture = 0 // it is none of the pictures
	if whole {
		first.number = ""
	}
	return first, whole
}

// firstColumns returns the first panels of bars that have the same metric and rows, and can stand side by side.
func firstColumns(panels []Panel) []Panel {
	const maxColumns = 3
	n := 1
	for n < min(len(panels), maxColumns) && panels[n].Set == panels[0].Set && slices.Equal(panels[n].Groups, panels[0].Groups) {
		n++
	}
	return panels[:n]
}

// RenderDeck writes one PDF with a page for each figure, in the slide preset.
func RenderDeck(w io.Writer, title string, figures []Figure) error {
	if len(figures) == 0 {
		return ErrEmpty
	}
	theme := SlidePreset.escaping()
	canvas := newPDF(theme)
	for i, f := range figures {
		if i > 0 {
			canvas.doc.AddPage()
		}
		page, err := f.stacked(theme)
		if err != nil {
			return err
		}
		page.paint(canvas)
	}
	return canvas.write(w, Figure{Title: title, Provenance: Provenance{Program: figures[0].Provenance.Program}})
}

func (t Theme) pen() slide.Pen {
	return slide.Pen{Handler: t.Label.Handler, Wrap: t.wrap, Flow: flowSpans, WriteLine: writeSpans}
}

func (f Figure) slide() (s slide.Slide) {
	if f.Rows != nil {
		s = *f.Rows
	}
	s.Stores = f.allStores()
	if f.Table != nil {
		s.Table = f.SlideTable()
		return s
	}
	for _, p := range f.Panels {
		s.Panels = append(s.Panels, f.barPanel(p))
	}
	return s
}

// SlideTable returns the figure's Table as it is drawn.
func (f Figure) SlideTable() *slide.Table {
	if f.Brief == nil {
		f.Brief = &Brief{}
	}
	t := &slide.Table{}
	if len(f.Table) == 0 || len(f.Table[0]) == 0 {
		return t
	}
	for i, name := range f.Table[0][1:] {
		t.Columns = append(t.Columns, slide.Column{Label: slide.Plain(name)})
		if i < len(f.Series) {
			t.Columns[i].Store = f.Series[i].Store
		}
	}
	var group, load string
	for r, texts := range f.Table {
		if len(texts) == 1 {
			group = texts[0]
			load = f.Brief.Loads[r]
		}
		if r == 0 || len(texts) < 2 {
			continue
		}
		row := slide.Row{Group: slide.Plain(group), Load: slide.Plain(load), Name: slide.Plain(texts[0])}
		row.Cells = make([]slide.Cell, len(t.Columns))
		for c := range min(len(row.Cells), len(texts)-1) {
			row.Cells[c] = slide.Cell{Text: slide.Plain(texts[c+1]), Distrusted: slices.Contains(f.Brief.Distrusted, [2]int{r, c + 1})}
		}
		t.Rows = append(t.Rows, row)
	}
	return t
}

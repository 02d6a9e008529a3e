package chart

import (
	"errors"
	"io"
	"math"
	"slices"
	"strings"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
	"github.com/benchctl/benchctl/internal/views/slide"
)

// This file hands a figure to package slide.

// Brief makes a figure a slide of a deck. Its [Bars] are then horizontal, its [Lines] and [Curves] are labelled
// at their ends, and all scales start at zero. The slide has all of Figure.Conditions, and as many sentences
// of Figure.SlideFooter as fit. Of the other texts, only the title, the subtitle and the first warning are drawn.
type Brief struct {
	// BySeries gives each series a group of bars, instead of each x position.
	BySeries bool
	// Labels replaces the values and remarks of a single panel's bars, by series and x position. An empty one omits the bar.
	Labels [][]string
	// Captions names the column of [Bars.Captions].
	Captions string
	// Highlighted names a group of Figure.Table.
	Highlighted string
	// Distrusted lists the cells of Figure.Table that are red, by their row and column.
	Distrusted [][2]int
}

func (f Figure) isSlide() bool { return f.Brief != nil || f.Table != nil }

// pages returns a figure for each page of a slide.
func (f Figure) pages() []Figure {
	if f.limited || !f.drawable() {
		return []Figure{f}
	}
	f.limited = true
	pages := slices.Repeat([]Figure{f}, f.slide().Pages(SlidePreset.pen()))
	for i := range pages {
		pages[i].page = i
		if len(pages) > 1 {
			pages[i].Provenance.Picture = i + 1
		}
	}
	return pages
}

// RenderDeck writes one PDF with a page for each figure, in the slide preset.
func RenderDeck(w io.Writer, title string, figures []Figure) error {
	if len(figures) == 0 {
		return ErrEmpty
	}
	theme := SlidePreset.escaping()
	canvas := newPDF(theme)
	var err error
	for i, f := range figures {
		if i > 0 {
			canvas.doc.AddPage()
		}
		err = errors.Join(err, f.paint(draw.New(canvas), theme))
	}
	if err != nil {
		return err
	}
	return canvas.write(w, Figure{Title: title, Provenance: Provenance{Program: figures[0].Provenance.Program}})
}

func (t Theme) pen() slide.Pen {
	wrap := func(style draw.TextStyle, text string, width vg.Length) []string {
		return wrapped(style, text, width, mostLines)
	}
	return slide.Pen{Style: t.Label, Background: t.Background, Dark: t.dark, Wrap: wrap}
}

func (f Figure) paintSlide(c draw.Canvas, theme Theme) {
	s := f.slide()
	s.Draw(c, theme.pen(), min(f.page, s.Pages(theme.pen())-1))
}

func (f Figure) slide() slide.Slide {
	s := slide.Slide{Title: f.Title, Subtitle: f.Subtitle, Method: f.SlideFooter, Testbed: f.Conditions}
	if f.Brief == nil {
		f.Brief = &Brief{}
	}
	if len(f.Warnings) > 0 {
		more := phrase.If(len(f.Warnings) > 1, " The report has more warnings.")
		for _, text := range wordingsOf(f.Warnings[0]) {
			s.Warning = append(s.Warning, "Warning: "+strings.TrimSuffix(text, ".")+"."+more)
		}
		s.Warning = append(s.Warning, "The report has "+format.Count(len(f.Warnings), "warning")+" about these results.")
	}
	for _, series := range f.Series {
		s.Stores = append(s.Stores, series.Store)
	}
	if f.Table != nil {
		s.Table = f.slideTable()
		return s
	}
	for _, p := range f.withoutEmptyPanels().Panels {
		panel := slide.Panel{Title: p.Title, Aside: f.Brief.Captions}
		top := p.slideTop()
		if p.bars().Estimates != nil {
			panel = f.barPanel(p)
		} else {
			panel.Plot = f.slidePlot(p, top)
		}
		s.Panels = append(s.Panels, panel)
	}
	return s
}

func (f Figure) slideTable() *slide.Table {
	t := &slide.Table{}
	if len(f.Table) == 0 || len(f.Table[0]) == 0 {
		return t
	}
	for i, name := range f.Table[0][1:] {
		t.Columns = append(t.Columns, slide.Column{Label: name})
		if i < len(f.Series) {
			t.Columns[i].Store = f.Series[i].Store
		}
	}
	group := ""
	for r, texts := range f.Table {
		if len(texts) == 1 {
			group = texts[0]
		}
		if r == 0 || len(texts) < 2 {
			continue
		}
		row := slide.Row{Group: group, Name: texts[0], Highlighted: group != "" && group == f.Brief.Highlighted}
		row.Cells = make([]slide.Cell, len(t.Columns))
		for c := range min(len(row.Cells), len(texts)-1) {
			row.Cells[c] = slide.Cell{Text: texts[c+1], Distrusted: slices.Contains(f.Brief.Distrusted, [2]int{r, c + 1})}
		}
		t.Rows = append(t.Rows, row)
	}
	return t
}

func (f Figure) slidePlot(p Panel, top float64) *slide.Plot {
	const ticks = 4
	y := newScale(0, top, false, ticks)
	if p.Y.Unit == Bytes {
		y = sizeScale(0, top, ticks)
	}
	x := p.X.scale()
	plot := &slide.Plot{XLabel: f.across(p), Limit: p.slideLimit(0, y.high)}
	label := p.Y.Unit.roundLabels(y.ticks)
	for _, at := range y.ticks {
		plot.Y = append(plot.Y, slide.Rule{At: y.share(at), Label: label(at)})
	}
	named := p.X.wanted()
	if named == nil {
		named = p.X.candidates(x)[0]
	}
	for _, t := range named {
		plot.X = append(plot.X, slide.Rule{At: x.share(t.at), Label: t.name})
	}
	for _, s := range f.Series {
		plot.Lines = append(plot.Lines, slide.Line{Label: storename.Label(s.Name()), Store: s.Store})
	}
	add := func(series int, at float64, e stats.Estimate, hollow bool) {
		line := &plot.Lines[series]
		point := slide.Point{X: x.share(at), Y: math.NaN(), Hollow: hollow || e.Value > y.high}
		if e.N > 0 && !math.IsNaN(e.Value) {
			point.Y = min(e.Value/y.high, 1)
			line.Text = p.Y.Unit.onSlide(e)
		}
		line.Points = append(line.Points, point)
	}
	for _, m := range p.Marks {
		switch m := m.(type) {
		case Lines:
			for i, values := range m.Estimates {
				for place, e := range values {
					if e.N > 0 || !m.Bridge {
						add(i, p.X.Places[place], e, m.Unjudged.at(i, place) || m.Flags.at(i, place))
					}
				}
			}
		case Curves:
			for i, points := range m.Series {
				for _, point := range points {
					add(i, point.X, stats.Estimate{Value: point.Y, N: 1}, point.Flagged)
				}
			}
		case Rules:
			for _, rule := range m.X {
				plot.Events = append(plot.Events, slide.Rule{At: x.share(rule.At), Label: rule.Label})
			}
		}
	}
	return plot
}

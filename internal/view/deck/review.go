package deck

import (
	"errors"
	"fmt"
	"html/template"
	"io"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/reviewfile"
	"github.com/benchctl/benchctl/internal/view/slide"
)

// This file draws a review, whether it is a draft or its author has edited it.

// DrawReview draws the slides of an edited review, and puts it before the appendix of a page. `figures` has the
// figure of each image by its path. [Drawing.Files] then has the slides.
func (d *Drawing) DrawReview(r *reviewfile.Review, figures map[string]chart.Figure, p *page.Page) error {
	chosen, err := choose(r.Sections, func(s reviewfile.Section) string { return s.Name }, d.SlideNames)
	if err == nil {
		err = d.drawReview(r, chosen, figures, p)
	}
	return d.finish(err)
}

// drawReview makes slides of some sections. The page has all.
func (d *Drawing) drawReview(r *reviewfile.Review, chosen []reviewfile.Section, figures map[string]chart.Figure, p *page.Page) error {
	colours := coloursOf(r, figures)
	links := map[string][]page.Slide{}
	for _, s := range chosen {
		pages := d.figureOf(s, figures, colours).Pictures()
		for i := range pages {
			pages[i].Provenance.InDeck.Number = len(d.deck) + i + 1
		}
		d.deck = append(d.deck, pages...)
		var err error
		links[s.Name], err = d.publish(s.Name, pages)
		if errors.Is(err, chart.ErrSmall) {
			err = errors.New("this section does not fit a slide: shorten its heading and paragraphs")
		}
		if err != nil {
			return &reviewfile.Error{Line: s.Line, Err: err}
		}
	}
	if d.onlyDeck {
		return nil
	}
	for _, s := range append(slices.Clone(r.Sections), reviewfile.Section{Blocks: r.Notes}) {
		blocks, err := d.drawBlocks(s, figures, colours)
		if err != nil {
			return err
		}
		if s.Name != "" || blocks != nil {
			p.Review = append(p.Review, page.Part{Heading: template.HTML(s.HeadingHTML), Blocks: blocks, Slides: links[s.Name]})
		}
	}
	p.Headline = r.Sections[0].Heading.String()
	if !d.Inline {
		p.Deck = "slides.pdf"
		title := p.Headline
		d.renderLater(p.Deck, func(w io.Writer) error { return chart.RenderDeck(w, title, d.deck) })
	}
	return nil
}

// figureOf returns the slide of a section.
func (d *Drawing) figureOf(s reviewfile.Section, figures map[string]chart.Figure, colours storeColours) chart.Figure {
	f := chart.Figure{Rows: s.Rows}
	if s.Image != nil {
		f = figures[s.Image.Path]
	}
	if s.Rows != nil && s.Rows.Table != nil {
		for i, c := range s.Rows.Table.Columns {
			s.Rows.Table.Columns[i].Store = colours.storeOf(c.Label)
		}
	}
	f.Stores = colours.stores
	f.Provenance = f.Provenance.WithoutPage()
	f.Provenance.Program = d.Program
	f.Provenance.InDeck = chart.InDeck{Number: 1, Drafted: f.Provenance.InDeck.Drafted}
	return withSlidePreset(f).WithWords(chart.Words{Title: s.Heading, Subtitle: s.Subtitle, Warnings: s.Warnings, Footer: s.Footer})
}

// drawBlocks returns what the page shows of a section.
func (d *Drawing) drawBlocks(s reviewfile.Section, figures map[string]chart.Figure, colours storeColours) (blocks []page.Block, _ error) {
	for _, b := range s.Blocks {
		if b.Image == nil {
			blocks = append(blocks, page.Block{HTML: template.HTML(b.HTML)})
			continue
		}
		f := figures[b.Image.Path]
		if f.Image != nil {
			blocks = append(blocks, page.Block{Picture: template.URL(f.Image.DataURL()), Alt: b.Image.Alt})
			continue
		}
		f.Stores = colours.stores
		if s.Heading != nil {
			f.Title = s.Heading.String()
		}
		for _, part := range f.WithWords(chart.Words{}).Pictures() {
			shown := d.describe(part)
			var err error
			shown.Light, shown.Dark, err = InPage(part, chart.Slide)
			if err != nil {
				return nil, &reviewfile.Error{Line: b.Image.Line, Err: fmt.Errorf("draw %s: %w", b.Image.Path, err)}
			}
			blocks = append(blocks, page.Block{Figure: &shown})
		}
	}
	return blocks, nil
}

// storeColours gives each store one colour in all slides.
type storeColours struct {
	stores []string
	names  map[string]string // the store of each name, in lower case
}

func coloursOf(r *reviewfile.Review, figures map[string]chart.Figure) storeColours {
	c := storeColours{names: map[string]string{}}
	for _, f := range figures {
		c.stores = append(c.stores, f.Stores...)
	}
	if r.Origin != nil {
		c.stores = append(c.stores, r.Origin.Stores...)
		for name, store := range r.Origin.Columns {
			c.names[strings.ToLower(name)] = store
		}
	}
	c.stores = slices.Compact(slices.Sorted(slices.Values(c.stores)))
	for _, store := range c.stores {
		c.names[strings.ToLower(storename.Label(store))] = store
	}
	return c
}

// storeOf returns the store with the longest name that begins a heading, or "".
func (c storeColours) storeOf(heading slide.Text) (store string) {
	longest := 0
	for name, own := range c.names {
		if len(name) > longest && strings.HasPrefix(strings.ToLower(heading.String()), name) {
			longest = len(name)
			store = own
		}
	}
	return store
}

package web

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/deck"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

const (
	deckPath   = "/files/slides.pdf"
	reportPath = "/files/report.html"
)

// opening is the top of a page of results: its heading, its downloads and its slides.
type opening struct {
	Title, Lead string
	Links       []page.Link
	PDF         page.Link   // empty if there is no deck
	Alerts      []block     // those of `report`, on the first page
	Answer      *answerView // nil on the first page
	Slides      []page.Chart
	Deferred    bool   // a script loads the slides
	Nothing     string // why there is no result
	Failed      string
	Resume      string            // a command line
	Experiment  *listedExperiment // nil on the first page
}

func (s *Server) findSelected(r *http.Request, selected string) (*selection.Expression, []int64, error) {
	expression, err := s.parseSelection(r, selected)
	if err != nil {
		return nil, nil, err
	}
	ids, err := s.find(r.Context(), expression)
	return expression, ids, err
}

// readSelected compares the runs of a selection.
func (s *Server) readSelected(r *http.Request, selected string) (compared, error) {
	expression, ids, err := s.findSelected(r, selected)
	if err != nil {
		return compared{}, err
	}
	return s.read(r, expression, ids)
}

func (s *Server) deckOf(ctx context.Context, c compared) (page.Page, []chart.Figure, error) {
	d := deck.Drawing{From: s.Archive, Program: s.Program, Selection: c.Selection}
	return d.Deck(ctx, s.Archive, c.Comparison, c.differences, c.answer.Choice.Missing)
}

// deck serves the slides of the selected runs as one PDF.
func (s *Server) deck(w http.ResponseWriter, r *http.Request) error {
	c, err := s.readSelected(r, r.FormValue("select"))
	if err != nil {
		return err
	}
	page, slides, err := s.deckOf(r.Context(), c)
	if err != nil {
		return err
	}
	if len(slides) == 0 {
		return &notFound{"These runs have no slides."}
	}
	attach(w, c.fileName("slides.pdf"), "application/pdf")
	return chart.RenderDeck(w, page.Title, slides)
}

// openingOf draws at most `maxSlides` slides of a comparison.
func (s *Server) openingOf(ctx context.Context, c compared, maxSlides int) (opening, error) {
	p, slides, err := s.deckOf(ctx, c)
	if err != nil {
		return opening{}, err
	}
	o := opening{
		Title: p.Title,
		Lead:  p.Lead,
		Links: []page.Link{{Name: "Full report", Address: to(reportPath, c.Selection)}},
	}
	if len(slides) == 0 {
		return o, nil
	}
	o.PDF = page.Link{Name: fmt.Sprintf("All %d slides as PDF", len(slides)), Address: to(deckPath, c.Selection)}
	if len(slides) == 1 {
		o.PDF.Name = "The slide as PDF"
	}
	if len(slides) > maxSlides { // the first slide has the main values of these two
		slides = slices.DeleteFunc(slides, func(f chart.Figure) bool {
			return f.Provenance.Kind == "target" || f.Provenance.Kind == "headroom"
		})
	}
	o.Slides, err = drawInline(slides[:min(len(slides), maxSlides)])
	return o, err
}

func drawInline(slides []chart.Figure) (figures []page.Chart, _ error) {
	for _, slide := range slides {
		light, dark, err := deck.InPage(slide, chart.SlidePreset)
		if err != nil {
			return nil, err
		}
		figures = append(figures, page.Chart{Light: light, Dark: dark})
	}
	return figures, nil
}

// explain puts the reason why there are no slides in their place, so that the rest of the page still appears.
func (o *opening) explain(err error) {
	if _, missing := errors.AsType[*notFound](err); missing {
		o.Nothing = err.Error()
	} else if err != nil {
		o.Failed = errorText(err)
	}
}

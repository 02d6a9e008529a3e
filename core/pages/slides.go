package pages

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/chart/kinds"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/review"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
)

const deckPath = "/files/slides.pdf"

// opening is the top of a page of results: its heading, its downloads and its slides.
type opening struct {
	Title, Lead string
	Links       []report.Link
	PDF         report.Link // empty if there is no deck
	Violated    report.Link // empty if no run violated a guarantee
	Alerts      []report.Alert
	Verdict     []report.Section
	Slides      []report.Figure
	Deferred    bool   // a script loads the slides
	Nothing     string // why there is no result
	Failed      string
	Experiment  *listedExperiment // nil on the first page

	page report.Page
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

func (s *Server) deckOf(ctx context.Context, c compared) (report.Page, []chart.Figure, error) {
	d := review.Drawing{From: s.Archive, Program: s.Program, Selection: c.selected}
	return d.Deck(ctx, s.Archive, c.Comparison, c.differences)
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
	attach(w, "slides.pdf", "application/pdf")
	return chart.RenderDeck(w, page.Title, slides)
}

// openingOf draws at most `most` slides of a comparison. Runs without slides get the main chart of each workload.
func (s *Server) openingOf(ctx context.Context, c compared, most int) (opening, error) {
	page, slides, err := s.deckOf(ctx, c)
	if err != nil {
		return opening{}, err
	}
	o := opening{
		Title:  page.Title,
		Lead:   c.lead(page),
		Links:  []report.Link{{Name: "Full report", Address: to("/compare", c.selected)}},
		Alerts: invalidating(page, c.Review),
		page:   page,
	}
	if len(slides) == 0 {
		o.Slides, err = s.drawMainCharts(ctx, c, most)
		return o, err
	}
	o.PDF = report.Link{Name: fmt.Sprintf("All %d slides as PDF", len(slides)), Address: to(deckPath, c.selected)}
	if len(slides) == 1 {
		o.PDF.Name = "The slide as PDF"
	}
	if len(slides) > most { // the first slide has the main values of these two
		slides = slices.DeleteFunc(slides, func(f chart.Figure) bool {
			return f.Provenance.Kind == "target" || f.Provenance.Kind == "headroom"
		})
	}
	o.Slides, err = drawInline(slides[:min(len(slides), most)])
	return o, err
}

// invalidating returns the violations and invalid results with which a report opens.
func invalidating(page report.Page, r *conclusion.Review) (alerts []report.Alert) {
	if r != nil {
		for _, source := range r.Sources {
			for _, text := range source.Distrust {
				alerts = append(alerts, report.Alert{Invalid: true, Text: text})
			}
		}
	}
	for _, section := range page.Opening() {
		if section.Conclusion != nil {
			alerts = append(alerts, section.Conclusion.Alerts...)
		}
	}
	return slices.DeleteFunc(alerts, func(a report.Alert) bool { return !a.Invalid })
}

// violatedRuns links to the selected runs that violated a guarantee. They have failed, so no chart shows them.
func (s *Server) violatedRuns(r *http.Request, selected string) (report.Link, error) {
	_, ids, err := s.findSelected(r, selected)
	if err != nil {
		return report.Link{}, err
	}
	verified, err := s.Archive.Verified(r.Context(), ids...)
	maps.DeleteFunc(verified, func(_ int64, result record.Result) bool { return result != record.Violated })
	if err != nil || len(verified) == 0 {
		return report.Link{}, err
	}
	runs := slices.Sorted(maps.Keys(verified))
	return report.Link{Name: format.Count(len(runs), "run"), Address: runList(runs)}, nil
}

func drawInline(slides []chart.Figure) (figures []report.Figure, _ error) {
	theme := chart.SlidePreset
	theme.Live = true
	for _, slide := range slides {
		var light, dark bytes.Buffer
		err := errors.Join(slide.Render(&light, chart.SVG, theme), slide.Render(&dark, chart.SVG, theme.Dark()))
		if err != nil {
			return nil, err
		}
		figures = append(figures, report.Figure{Light: light.Bytes(), Dark: dark.Bytes()})
	}
	return figures, nil
}

// drawMainCharts adds the timeline if there is only one run.
func (s *Server) drawMainCharts(ctx context.Context, c compared, most int) (figures []report.Figure, _ error) {
	d := &review.Drawing{From: s.Archive, Program: s.Program, Selection: c.selected, Inline: true}
	for _, l := range c.Workloads[:min(len(c.Workloads), most)] {
		kind, options := kinds.Fitting(l)
		chosen := []kinds.Chosen{{Kind: kind, Options: options}}
		if c.Compared == 1 && l.Runs[0].Origin == nil {
			timeline, _ := kinds.Find("timeline")
			chosen = append(chosen, kinds.Chosen{Kind: timeline})
		}
		drawn, err := d.Kinds(ctx, l, "", chosen...)
		if err != nil {
			return nil, err
		}
		figures = append(figures, drawn...)
	}
	figures = slices.DeleteFunc(figures, func(f report.Figure) bool { return f.Missing != "" })
	return figures[:min(len(figures), most)], nil
}

// explain puts the reason why there are no slides in their place, so that the rest of the page still appears.
func (o *opening) explain(err error) {
	if _, missing := errors.AsType[*notFound](err); missing {
		o.Nothing = err.Error()
	} else if err != nil {
		o.Failed = errorText(err)
	}
}

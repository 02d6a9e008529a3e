package review

import (
	"bytes"
	"context"
	"errors"
	"io"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/chart/kinds"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/report"
)

// SlideFile is a slide in one format.
type SlideFile struct {
	Name    string // a path with slashes, relative to the page
	Content []byte // nil if the slide does not apply to the runs
}

// Write writes the file's content.
func (f SlideFile) Write(w io.Writer) error {
	_, err := w.Write(f.Content)
	return err
}

// SlideFiles returns the files of the slides that [Page] drew or omitted.
func (d *Drawing) SlideFiles() []SlideFile { return d.slides }

// drawSlides draws the slides of a workload, and returns those that apply.
func (d *Drawing) drawSlides(ctx context.Context, l *comparison.Workload, suffix string) ([]report.Slide, error) {
	if !d.WithSlides {
		return nil, nil
	}
	var links []report.Slide
	for _, slide := range kinds.SlidesOf(l) {
		png, shown, err := d.renderSlide(ctx, l, slide)
		omitted := errors.Is(err, kinds.ErrBrief) || errors.Is(err, chart.ErrEmpty) || errors.Is(err, chart.ErrSmall) || errors.Is(err, archive.ErrPruned)
		if err != nil && !omitted {
			return nil, err
		}
		stem := "slides/" + slide.Topic + suffix
		link := report.Slide{Topic: slide.Topic, PNG: stem + ".png", SVG: stem + ".svg", Figure: &shown}
		d.slides = append(d.slides, SlideFile{link.PNG, png}, SlideFile{link.SVG, shown.SVG})
		if !omitted {
			links = append(links, link)
		}
	}
	return links, nil
}

func (d *Drawing) renderSlide(ctx context.Context, l *comparison.Workload, slide kinds.Slide) (png []byte, shown report.Figure, err error) {
	err = slide.Read(ctx, d.From, l)
	if err != nil {
		return nil, shown, err
	}
	figure, err := slide.Make(l, slide.Options)
	if err != nil {
		return nil, shown, err
	}
	figure = d.stampSlide(figure)
	var asPNG bytes.Buffer
	err = figure.Render(&asPNG, chart.PNG, chart.SlidePreset)
	if err != nil {
		return nil, shown, err
	}
	shown, err = d.drawSlide(figure)
	return asPNG.Bytes(), shown, err
}

// stampSlide is like [Drawing.stamp] for the slide preset.
func (d *Drawing) stampSlide(figure chart.Figure) chart.Figure {
	d.stamp(&figure)
	delete(figure.Provenance.Options, "theme")
	figure.Provenance.Options["preset"] = "slide"
	return figure
}

// drawSlide renders a slide. The page shows it with all its text, as an audience would see it.
func (d *Drawing) drawSlide(figure chart.Figure) (report.Figure, error) {
	shown, err := d.withFile(figure, chart.SlidePreset)
	if err != nil {
		return shown, err
	}
	shown.Light, shown.Dark, err = d.inPage(figure, chart.SlidePreset)
	return shown, err
}

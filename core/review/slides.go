package review

import (
	"bytes"
	"context"
	"errors"
	"io"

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
	for _, slide := range kinds.Slides() {
		png, svg, err := d.renderSlide(ctx, l, slide)
		omitted := errors.Is(err, kinds.ErrBrief) || errors.Is(err, chart.ErrEmpty) || errors.Is(err, chart.ErrSmall)
		if err != nil && !omitted {
			return nil, err
		}
		stem := "slides/" + slide.Topic + suffix
		link := report.Slide{Topic: slide.Topic, PNG: stem + ".png", SVG: stem + ".svg"}
		d.slides = append(d.slides, SlideFile{link.PNG, png}, SlideFile{link.SVG, svg})
		if !omitted {
			links = append(links, link)
		}
	}
	return links, nil
}

func (d *Drawing) renderSlide(ctx context.Context, l *comparison.Workload, slide kinds.Slide) (png, svg []byte, err error) {
	if err := slide.Read(ctx, d.From, l); err != nil {
		return nil, nil, err
	}
	figure, err := slide.Make(l, slide.Options)
	if err != nil {
		return nil, nil, err
	}
	d.stamp(&figure)
	delete(figure.Provenance.Options, "theme")
	figure.Provenance.Options["preset"] = "slide"
	var asPNG, asSVG bytes.Buffer
	if err := figure.Render(&asSVG, chart.SVG, chart.SlidePreset); err != nil {
		return nil, nil, err
	}
	if err := figure.Render(&asPNG, chart.PNG, chart.SlidePreset); err != nil {
		return nil, nil, err
	}
	return asPNG.Bytes(), asSVG.Bytes(), nil
}

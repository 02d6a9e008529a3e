package review

import (
	"bytes"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/report"
)

// drawTable returns the slide of a review's table, or none if there is no review.
func (d *Drawing) drawTable(r *comparison.Review) ([]report.Slide, error) {
	link := linkSlide("the whole review", "review")
	if !d.WithSlides {
		return nil, nil
	}
	if r == nil {
		d.addFiles(link, chart.Figure{}, nil)
		return nil, nil
	}
	figure := chart.Figure{Title: r.Title, Subtitle: r.Caveat, Table: report.ReviewCells(r), Warnings: r.Doubts}
	marked := slices.ContainsFunc(figure.Table, func(row []string) bool { return strings.Contains(strings.Join(row, ""), "★") })
	if marked {
		figure.SlideFooter = []string{"◄ clearly better"}
	}
	figure.SlideFooter = append(figure.SlideFooter, r.Notes...)
	var svg bytes.Buffer
	err := figure.Render(&svg, chart.SVG, chart.SlidePreset)
	if err != nil {
		return nil, err
	}
	d.addFiles(link, figure, svg.Bytes())
	return []report.Slide{link}, nil // the page has the table itself, so it only links to the files
}

package review

import (
	"bytes"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/internal/values/phrase"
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
	title := strings.TrimSuffix(r.Finding, ".")
	unnamed := func(c comparison.ScorecardColumn) bool { return !strings.Contains(title, c.Name) }
	if slices.ContainsFunc(r.Columns, unnamed) {
		title = r.Title + phrase.If(!strings.HasSuffix(r.Title, "?"), ":") + " " + title
	}
	const longestTitle = 170 // a third line would squeeze the table
	if len(title) > longestTitle {
		title = r.Title
	}
	figure := chart.Figure{Title: title, Subtitle: r.Caveat, Table: report.ReviewCells(r), Warnings: r.Doubts}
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

package present

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/deck"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/view/reviewfile"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// Report holds the options of a written report.
type Report struct {
	Dir, Title, Margin string
	Slides             []string // the names of the chosen slides
	Missing            []string // the warnings with which the review opens
}

const (
	indexFile      = "index.html"
	slideDirectory = "slides"
)

// drawingOf returns how to draw the report of a result.
func (r Report) drawingOf(
	ctx context.Context, a *cmdenv.App, from *archive.Archive, q results.Query, result *results.Result,
) (*deck.Drawing, deck.Asked, error) {
	metrics := strings.Join(q.Criteria.Metrics, ",")
	drawing := &deck.Drawing{
		From:       from,
		Program:    program(),
		Selection:  result.Selection,
		Versus:     q.Versus,
		Margin:     r.Margin,
		Metric:     metrics,
		Say:        cmdenv.Hinted,
		SlideNames: r.Slides,
	}
	var again strings.Builder
	again.WriteString(reportAgain(a, r.Dir, r.Title, q.Versus, r.Margin, metrics, result.Selection, q.Require))
	if len(r.Slides) > 0 {
		again.WriteString(" --slides " + escape.Shell(strings.Join(r.Slides, ",")))
	}
	for _, rename := range storename.SidesFrom(ctx).Renames {
		again.WriteString(" --name " + escape.Shell(rename.Side()+"="+rename.Name))
	}
	asked := deck.Asked{Title: r.Title, Versus: q.Versus, Archive: a.ArchivePath, Command: again.String(), Missing: r.Missing}
	return drawing, asked, difference.Explain(ctx, result.Differences, from, nil)
}

// WriteReport writes the draft of a review, with its slides and its page, to the [DraftDirectory] of a directory.
func WriteReport(ctx context.Context, a *cmdenv.App, from *archive.Archive, report Report, q results.Query, r *results.Result) error {
	report.Dir = DraftDirectory(a, report.Dir)
	drawing, asked, err := report.drawingOf(ctx, a, from, q, r)
	if err != nil {
		return err
	}
	asked.Origin, err = originOf(ctx, from, report, q)
	if err != nil {
		return err
	}
	page, err := deck.Page(ctx, from, r.Comparison, r.Differences, asked, drawing)
	if err != nil {
		return err
	}
	if err := cmdenv.MakeOutputDir(report.Dir); err != nil {
		return fmt.Errorf("create the report directory: %w", err)
	}
	noteMissingSlides(a, r.Comparison)
	for _, reason := range drawing.MissingSlides() {
		fmt.Fprintln(a.Stderr, reason)
	}
	out := reportDirectory{app: a, dir: report.Dir}
	addresses, err := out.writeAll(append(chartFiles(page), drawing.Files()...), page)
	if err != nil {
		return err
	}
	review := addresses[reviewfile.Name]
	redraw := "benchctl report --from " + escape.Shell(out.path(review)) + a.ArchiveFlag()
	fmt.Fprintf(a.Stderr, "to use your own words, edit %s and run: %s\n", reviewfile.Name, redraw)
	noteMissingGlyphs(a, drawing)
	out.noteFileName(map[string]string{".pdf": addresses[page.Deck], ".html": addresses[indexFile], ".md": review})
	return out.removeOutdated("", slideDirectory, deck.ChartDirectory)
}

// EditedReview is an author's review, with what is needed to draw it.
type EditedReview struct {
	Report
	Review  *reviewfile.Review
	Figures map[string]chart.Figure // by the paths of the review's images
	Copies  map[string]chart.Figure // the charts that need a PNG, by its path

	// Result is that of the draft, unless WhyNoAppendix is set.
	Query         results.Query
	Result        *results.Result
	WhyNoAppendix string
}

// RedrawReview writes the slides and the page of an edited review into its directory.
func RedrawReview(ctx context.Context, a *cmdenv.App, from *archive.Archive, e EditedReview) error {
	drawing := &deck.Drawing{Program: program(), SlideNames: e.Slides}
	p := page.Page{Lead: "This page lacks its appendix, because " + e.WhyNoAppendix + "."}
	if e.WhyNoAppendix == "" {
		ofDraft := e.Report
		ofDraft.Slides = nil // it may name the author's sections
		appendix, asked, err := ofDraft.drawingOf(ctx, a, from, e.Query, e.Result)
		if err != nil {
			return err
		}
		appendix.Inline = true
		p, err = appendix.Appendix(ctx, from, e.Result.Comparison, e.Result.Differences, asked)
		if err != nil {
			return err
		}
	}
	for _, name := range slices.Sorted(maps.Keys(e.Copies)) {
		drawing.AddChart(name, e.Copies[name], chart.PNG)
	}
	err := drawing.DrawReview(e.Review, e.Figures, &p)
	if err != nil {
		return err
	}
	out := reportDirectory{app: a, dir: e.Dir, authored: e.Review.Edited}
	for _, image := range e.Review.Images() { // the author may have used a slide as a picture
		out.written = append(out.written, out.path(image.Path))
	}
	_, err = out.writeAll(drawing.Files(), p)
	if err != nil {
		return err
	}
	noteMissingGlyphs(a, drawing)
	return out.removeOutdated(slideDirectory)
}

func noteMissingGlyphs(a *cmdenv.App, drawing *deck.Drawing) {
	if missing := drawing.MissingGlyphs(); missing != "" {
		tables.WriteNotes(a.Stderr, "!", []string{fmt.Sprintf(
			"no installed font has %q, so the slides show escape codes: install a font for that script", missing)})
	}
}

// chartFiles returns the files of the charts in a page's appendix.
func chartFiles(page page.Page) (files []deck.File) {
	for _, section := range page.Sections {
		if section.Figure != nil {
			files = append(files, deck.File{Name: section.Figure.File, Content: section.Figure.SVG})
		}
	}
	return files
}

// reportAgain returns the command line that reproduces a report.
func reportAgain(a *cmdenv.App, dir, title, versus, margin, metrics, selection string, require []string) string {
	words := []string{"benchctl", "report"}
	if selection != "" {
		words = append(words, escape.Shell(selection))
	}
	words = append(words, "-o", escape.Shell(dir))
	if title != "" {
		words = append(words, "--title", escape.Shell(title))
	}
	if versus != "" {
		words = append(words, "--vs", escape.Shell(versus))
	}
	if margin != "" {
		words = append(words, "--margin", escape.Shell(margin))
	}
	if metrics != "" {
		words = append(words, "--metric", escape.Shell(metrics))
	}
	for _, target := range require {
		words = append(words, "--require", escape.Shell(target))
	}
	return strings.Join(append(words, "--archive", escape.Shell(a.ArchivePath)), " ")
}

// noteMissingSlides says why the review's sizing lacks a slide.
func noteMissingSlides(a *cmdenv.App, c *concluded.Comparison) {
	if c.Review == nil {
		return
	}
	for _, source := range c.Review.Sources {
		if !source.Sizing || source.Workload == nil {
			continue
		}
		for _, chosen := range plot.OfSizing() {
			err := chosen.Fits(source.Workload)
			if err != nil {
				fmt.Fprintf(a.Stderr, "no %s slide: %s\n", chosen.Name, cmdenv.Hinted(err))
			}
		}
	}
}

package present

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/view/deck"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/plot"
)

// Report holds the options of a written report.
type Report struct {
	Dir, Title, Margin string
	Slides             []string // the names of the chosen slides
	Missing            []string // the sentences with which the page opens
}

// WriteReport writes the report and its charts to a directory.
func WriteReport(ctx context.Context, a *cmdenv.App, from *archive.Archive, o Report, q results.Query, r *results.Result) error {
	dir := o.Dir
	c := r.Comparison
	metrics := strings.Join(q.Criteria.Metrics, ",")
	drawing := &deck.Drawing{
		From:       from,
		Program:    program(),
		Selection:  c.Selection,
		Versus:     q.Versus,
		Margin:     o.Margin,
		Metric:     metrics,
		Say:        cmdenv.Hinted,
		WithSlides: true,
		SlideNames: o.Slides,
	}
	again := reportAgain(a, dir, o.Title, q.Versus, o.Margin, metrics, c.Selection, q.Require)
	if len(o.Slides) > 0 {
		again += " --slides " + escape.Shell(strings.Join(o.Slides, ","))
	}
	for _, rename := range storename.SidesFrom(ctx).Renames {
		again += " --name " + escape.Shell(rename.Side()+"="+rename.Name)
	}
	asked := deck.Asked{Title: o.Title, Versus: q.Versus, Archive: a.ArchivePath, Command: again}
	if err := difference.Explain(ctx, r.Differences, from, nil); err != nil {
		return err
	}
	page, err := deck.Page(ctx, from, c, r.Differences, asked, drawing)
	if err != nil {
		return err
	}
	page.Lead = strings.Join(append(o.Missing, page.Lead), " ")
	if err := cmdenv.MakeOutputDir(dir); err != nil {
		return fmt.Errorf("create the report directory: %w", err)
	}
	out := reportDirectory{app: a, dir: dir}
	addresses := map[string]string{}
	for _, file := range append(chartFiles(page), drawing.SlideFiles()...) {
		if file.Content == nil {
			out.omitted = append(out.omitted, filepath.Join(dir, file.Name))
			continue
		}
		addresses[file.Name], err = out.write(file.Name, file.Write)
		if err != nil {
			return err
		}
	}
	noteMissingSlides(a, c)
	for _, reason := range drawing.MissingSlides() {
		fmt.Fprintln(a.Stderr, reason)
	}
	relink(page, addresses)
	page.Deck = addresses[page.Deck]
	markdown, err := out.write("report.md", page.WriteMarkdown)
	if err != nil {
		return err
	}
	index, err := out.write("index.html", page.WriteHTML)
	if err != nil {
		return err
	}
	fmt.Fprintln(a.Stderr, "wrote", filepath.Join(dir, index))
	if page.Deck != "" {
		fmt.Fprintln(a.Stderr, "wrote", filepath.Join(dir, page.Deck))
	}
	out.noteFileName(map[string]string{".pdf": page.Deck, ".html": index, ".md": markdown})
	return out.removeOutdated()
}

// chartFiles returns the files of the charts that a page shows.
func chartFiles(page page.Page) (files []deck.SlideFile) {
	for _, section := range page.Sections {
		if section.Figure != nil {
			files = append(files, deck.SlideFile{Name: section.Figure.File, Content: section.Figure.SVG})
		}
	}
	return files
}

// relink points a page at the addresses that its charts and slides were written to.
func relink(page page.Page, addresses map[string]string) {
	for _, section := range page.Sections {
		if section.Figure != nil {
			section.Figure.File = addresses[section.Figure.File]
		}
		if section.Conclusion == nil {
			continue
		}
		for i := range section.Conclusion.Slides {
			slide := &section.Conclusion.Slides[i]
			slide.PNG = addresses[slide.PNG]
			slide.SVG = addresses[slide.SVG]
		}
	}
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
func noteMissingSlides(a *cmdenv.App, c *conclusion.Comparison) {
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

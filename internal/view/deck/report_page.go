// Package deck builds reports for design reviews from an archive. It draws their charts
// and collects the commands and files needed to reproduce them.
package deck

import (
	"context"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/workloads"
)

// Asked holds the user's options for a report.
type Asked struct {
	Title   string // defaults to the names of the workloads and stores
	Versus  string // the baseline group; see conclusion.Comparison.Contrasts for the default
	Archive string // the archive's name
	Command string // the command line that produces the report
}

// Page builds the report for a comparison and the differences between its groups, with their explanations if they have any.
func Page(
	ctx context.Context, from *archive.Archive, c *conclusion.Comparison, differences []*difference.Differences, asked Asked, d *Drawing,
) (page.Page, error) {
	page, err := d.page(ctx, from, c, differences, asked)
	return page, d.finish(err)
}

// Deck returns the slides of a report's PDF, and the report without its charts. It is much quicker than [Page].
func (d *Drawing) Deck(ctx context.Context, from *archive.Archive, c *conclusion.Comparison,
	differences []*difference.Differences) (page.Page, []chart.Figure, error) {
	own := *d
	own.WithSlides = true
	own.onlyDeck = true
	page, err := own.page(ctx, from, c, differences, Asked{Versus: d.Versus, Archive: from.Path()})
	return page, own.deck, err
}

func (d *Drawing) page(
	ctx context.Context, from *archive.Archive, c *conclusion.Comparison, differences []*difference.Differences, asked Asked,
) (page.Page, error) {
	experiments, err := from.Experiments(ctx, c.Experiments()...)
	if err != nil {
		return page.Page{}, err
	}
	files, err := filesOf(ctx, from, c, experiments)
	if err != nil {
		return page.Page{}, err
	}
	d.compared = c
	d.review = c.Review
	d.stores = c.Stores()
	changes, err := d.drawOverTime(ctx, from, c)
	if err != nil {
		return page.Page{}, err
	}
	var slides []page.Slide
	if d.WithSlides {
		slides, err = d.drawDeck(ctx, from)
	} else {
		slides, err = d.drawSizings(ctx)
	}
	if err != nil {
		return page.Page{}, err
	}
	page, err := page.New(page.Review{
		Comparison: c, Differences: differences, Versus: asked.Versus, Title: asked.Title, Archive: asked.Archive, Command: asked.Command,
		Experiments: experiments, Files: files, Changes: changes, Slides: slides,
		Draw: func(l *conclusion.Workload, suffix string) ([]page.Figure, error) {
			source := condition.ReviewSource(c.Review, l, true)
			if l.AboutSizing() && source != nil {
				return d.drawSource(ctx, source, suffix, plot.OfSizing()[sizingTimeline:])
			}
			return d.Workload(ctx, l, suffix)
		},
	})
	if err == nil && d.WithSlides && !d.onlyDeck {
		d.omitOthers()
		d.addDeck(&page)
	}
	return page, err
}

// sizingTimeline is the place in [plot.OfSizing] of the first chart that is no slide.
const sizingTimeline = 2

// drawSizings draws the charts that a page without files shows in place of the slides of its sizings.
func (d *Drawing) drawSizings(ctx context.Context) (slides []page.Slide, _ error) {
	if d.review == nil {
		return nil, nil
	}
	for _, source := range d.review.Sources {
		if !source.Sizing || source.Workload == nil {
			continue
		}
		figures, err := d.drawSource(ctx, source, "", plot.OfSizing()[:sizingTimeline])
		if err != nil {
			return nil, err
		}
		for _, figure := range figures {
			slides = append(slides, page.Slide{Topic: figure.Kind, Figure: &figure})
		}
	}
	return slides, nil
}

// drawSource draws some charts of a review's source. Their provenance selects only its runs.
func (d *Drawing) drawSource(ctx context.Context, source *conclusion.ReviewSource, suffix string, some []plot.Chosen) ([]page.Figure, error) {
	own := *d
	own.Selection = d.selectionOf(source.Experiments)
	return own.Kinds(ctx, source.Workload, suffix, some...)
}

// filesOf returns the files needed to repeat the experiments: experiment files, and
// workloads that are not built in.
func filesOf(ctx context.Context, from *archive.Archive, c *conclusion.Comparison, experiments []record.Experiment) ([]page.File, error) {
	var files []page.File
	var ids []int64
	for _, e := range experiments {
		ids = append(ids, e.ID)
		plan, err := design.Decode(e.Plan)
		if err != nil || plan.Source == "" {
			continue // an old plan, or one that came only from flags
		}
		if !slices.ContainsFunc(files, func(f page.File) bool { return f.Text == plan.Source }) {
			files = append(files, page.File{Name: "The experiment file " + plan.Name, Text: plan.Source})
		}
	}
	archived, err := from.WorkloadsAsRun(ctx, ids...)
	if err != nil {
		return nil, err
	}
	for _, l := range c.Workloads {
		shipped, err := workloads.Find(fmt.Sprintf("%s@%d", l.Name, l.Version))
		isShipped := err == nil && shipped.SHA256() == l.SHA256
		i := slices.IndexFunc(archived, func(w record.Workload) bool { return w.SHA256 == l.SHA256 })
		if i >= 0 && (!isShipped || archived[i].UsersText) {
			files = append(files, page.File{Name: "The workload " + l.Ref(), Text: archived[i].Source})
		}
	}
	return files, nil
}

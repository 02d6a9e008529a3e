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
	"github.com/benchctl/benchctl/workloads"
)

// Asked holds the user's options for a report.
type Asked struct {
	Title   string // defaults to the names of the workloads and stores
	Versus  string // the baseline group; see conclusion.Comparison.Contrasts for the default
	Archive string // the archive's name
	Command string // the command line that produces the report
}

// Page builds the report for a comparison and the differences between its groups.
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
	return page, own.deckOf(page), err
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
	if err := difference.Explain(ctx, differences, from, nil); err != nil {
		return page.Page{}, err
	}
	d.compared = c
	d.review = c.Review
	d.stores = c.Stores()
	d.withoutSlide = map[int64]string{}
	for _, id := range listedExperiments(c) {
		d.withoutSlide[id] = "none of its selected runs has a result"
	}
	first, err := d.drawReview(ctx, from, c)
	if err != nil {
		return page.Page{}, err
	}
	changes, err := d.drawOverTime(ctx, from, c)
	if err != nil {
		return page.Page{}, err
	}
	page, err := page.New(page.Review{
		Comparison: c, Differences: differences, Versus: asked.Versus, Title: asked.Title, Archive: asked.Archive, Command: asked.Command,
		Experiments: experiments, Files: files, Changes: changes, FirstSlides: first.slides,
		Draw: func(l *conclusion.Workload, suffix string) ([]page.Figure, error) {
			source := condition.ReviewSource(c.Review, l, true)
			if l.AboutSizing() && source != nil {
				return first.timeline[source], nil
			}
			if l.AboutSizing() { // only the files, because the page shows these charts
				_, err := d.drawSlides(ctx, l, nil, suffix)
				if err != nil {
					return nil, err
				}
			}
			return d.Workload(ctx, l, suffix)
		},
		Slides: func(l *conclusion.Workload, suffix string) ([]page.Slide, error) {
			source := condition.ReviewSource(c.Review, l, false)
			if source != nil {
				return first.slidesOf[source], nil
			}
			if d.onlyDeck && c.Review != nil { // these would be in the appendix
				return nil, nil
			}
			slides, err := d.drawSlides(ctx, l, nil, suffix)
			if err != nil || c.Review != nil {
				return slides, err
			}
			listed, err := d.drawListed(ctx, from, l, slides)
			return append(slides, listed...), err
		},
	})
	if err == nil && d.WithSlides && !d.onlyDeck {
		d.omitOthers()
		d.addDeck(&page)
	}
	return page, err
}

// filesOf returns the files needed to repeat the experiments: experiment files, and
// workloads that are not built in.
func filesOf(ctx context.Context, from *archive.Archive, c *conclusion.Comparison, experiments []record.Experiment) ([]page.File, error) {
	var files []page.File
	for _, e := range experiments {
		plan, err := design.Decode(e.Plan)
		if err != nil || plan.Source == "" {
			continue // an old plan, or one that came only from flags
		}
		if !slices.ContainsFunc(files, func(f page.File) bool { return f.Text == plan.Source }) {
			files = append(files, page.File{Name: "The experiment file " + plan.Name, Text: plan.Source})
		}
	}
	archived, err := from.Workloads(ctx)
	if err != nil {
		return nil, err
	}
	for _, l := range c.Workloads {
		if shipped, err := workloads.Find(fmt.Sprintf("%s@%d", l.Name, l.Version)); err == nil && shipped.SHA256() == l.SHA256 {
			continue
		}
		if i := slices.IndexFunc(archived, func(w record.Workload) bool { return w.SHA256 == l.SHA256 }); i >= 0 {
			files = append(files, page.File{Name: "The workload " + l.Ref(), Text: archived[i].Source})
		}
	}
	return files, nil
}

// Package deck builds design reviews. [Page] plans the slides, writes them as a draft in Markdown, and adds an appendix.
// [Drawing.DrawReview] draws the slides and the page from such a file after its author has edited it.
package deck

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/view/reviewfile"
	"github.com/benchctl/benchctl/workloads"
)

// Asked holds the user's options for a report.
type Asked struct {
	Title   string   // heads the first slide
	Versus  string   // the baseline group, or "" for the default
	Archive string   // the archive's name
	Command string   // the command line that produces the report
	Missing []string // sentences on what the selected runs lack
	Origin  reviewfile.Origin
}

// Page builds the draft and the appendix for a comparison and the differences between its groups, with their
// explanations if they have any.
func Page(
	ctx context.Context, from *archive.Archive, c *concluded.Comparison, differences []*difference.Differences, asked Asked, d *Drawing,
) (page.Page, error) {
	p, err := d.draftAndAppendix(ctx, from, c, differences, asked)
	return p, d.finish(err)
}

// Deck returns the slides of a draft, and a page with only its title and its lead. It is much quicker than [Page].
func (d *Drawing) Deck(ctx context.Context, from *archive.Archive, c *concluded.Comparison,
	differences []*difference.Differences, missing []string) (page.Page, []chart.Figure, error) {
	own := *d
	own.Inline = true
	own.onlyDeck = true
	p, err := own.draftAndAppendix(ctx, from, c, differences, Asked{Versus: d.Versus, Archive: from.Path(), Missing: missing})
	return p, own.deck, err
}

func (d *Drawing) draftAndAppendix(
	ctx context.Context, from *archive.Archive, c *concluded.Comparison, differences []*difference.Differences, asked Asked,
) (page.Page, error) {
	p, err := d.Appendix(ctx, from, c, differences, asked)
	if err != nil {
		return p, err
	}
	slides, err := d.planSlides(ctx, from)
	if err != nil {
		return p, err
	}
	draft := d.writeDraft(slides, asked)
	for _, figure := range draft.charts {
		asked.Origin.AddChart(figure.Provenance)
	}
	text := d.withColours(asked.Origin).Sign(draft.text())
	review, err := reviewfile.Parse(text)
	if err != nil {
		return p, fmt.Errorf("read the draft: %w", err)
	}
	if !d.Inline {
		d.files = append(d.files, &File{Name: reviewfile.Name, Content: text})
		for _, image := range review.Images() {
			d.AddChart(image.Path, draft.charts[image.Path], chart.SVG)
			d.AddChart(strings.TrimSuffix(image.Path, ".svg")+".png", draft.charts[image.Path], chart.PNG)
		}
	}
	err = d.drawReview(review, review.Sections, draft.charts, &p)
	d.omitOthers()
	return p, err
}

// withColours completes an origin with the stores, and the names that the tables give them.
func (d *Drawing) withColours(o reviewfile.Origin) reviewfile.Origin {
	o.Stores = d.stores
	o.Columns = map[string]string{}
	if d.review != nil {
		for _, c := range d.review.Columns {
			name := condition.ReviewNames(d.review).Side(c.Name, c.Version)
			if !strings.HasPrefix(name, storename.Label(c.Store)) {
				o.Columns[name] = c.Store
			}
		}
	}
	return o
}

// Appendix builds a page without its review.
func (d *Drawing) Appendix(
	ctx context.Context, from *archive.Archive, c *concluded.Comparison, differences []*difference.Differences, asked Asked,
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
	content := page.Review{
		Comparison: c, Differences: differences, Versus: asked.Versus, Title: asked.Title, Archive: asked.Archive, Command: asked.Command,
		Experiments: experiments, Files: files, Changes: changes,
		Draw: func(w *concluded.Workload, suffix string) ([]page.Chart, error) {
			source := condition.ReviewSource(c.Review, w, true)
			if w.AboutSizing() && source != nil {
				return d.drawSource(ctx, source, suffix, plot.OfSizing())
			}
			return d.Workload(ctx, w, suffix)
		},
	}
	p := content.Heading()
	if d.onlyDeck {
		c.Summarize(differences, experiments) // as page.New does
	} else {
		p, err = page.New(content)
	}
	p.Lead = strings.Join(append(slices.Clone(asked.Missing), p.Lead), " ")
	return p, err
}

// drawSource draws some charts of a review's source. Their provenance selects only its runs.
func (d *Drawing) drawSource(ctx context.Context, source *concluded.ReviewSource, suffix string, some []plot.Chosen) ([]page.Chart, error) {
	own := *d
	own.Selection = d.selectionOf(source.Experiments)
	return own.Kinds(ctx, source.Workload, suffix, some...)
}

// filesOf returns the files needed to repeat the experiments: experiment files, and
// workloads that are not built in.
func filesOf(ctx context.Context, from *archive.Archive, c *concluded.Comparison, experiments []record.Experiment) ([]page.File, error) {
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
	for _, wl := range c.Workloads {
		shipped, err := workloads.Find(fmt.Sprintf("%s@%d", wl.Name, wl.Version))
		isShipped := err == nil && shipped.SHA256() == wl.SHA256
		i := slices.IndexFunc(archived, func(w record.Workload) bool { return w.SHA256 == wl.SHA256 })
		if i >= 0 && (!isShipped || archived[i].UsersText) {
			files = append(files, page.File{Name: "The workload " + wl.Ref(), Text: archived[i].Source})
		}
	}
	return files, nil
}

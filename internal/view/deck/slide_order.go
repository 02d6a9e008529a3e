package deck

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/plot"
)

// opening holds the slides of a review. Each is drawn from one of its sources, so that it agrees with the table.
type opening struct {
	slides   []page.Slide
	slidesOf map[*conclusion.ReviewSource][]page.Slide
	timeline map[*conclusion.ReviewSource][]page.Figure // of a sizing's failovers, for the appendix
}

// drawReview draws the slides in the order of the table's rows.
func (d *Drawing) drawReview(ctx context.Context, from *archive.Archive, c *conclusion.Comparison) (o opening, err error) {
	r := c.Review
	o.slidesOf = map[*conclusion.ReviewSource][]page.Slide{}
	o.timeline = map[*conclusion.ReviewSource][]page.Figure{}
	for _, sizing := range []bool{true, false} {
		for i := 0; r != nil && i < len(r.Sources); i++ {
			if r.Sources[i].Sizing != sizing || r.Sources[i].Workload == nil {
				continue
			}
			err = d.drawSource(ctx, c, r.Sources[i], &o)
			if err != nil {
				return o, err
			}
		}
	}
	for i := 0; r != nil && i < len(c.Workloads); i++ {
		listed, err := d.drawListed(ctx, from, c.Workloads[i], o.slides)
		if err != nil {
			return o, err
		}
		o.slides = append(o.slides, listed...)
	}
	results, err := d.drawTable(ctx, r, "the results", "review")
	if err != nil {
		return o, err
	}
	features, err := d.drawTable(ctx, r, "features", "features")
	o.slides = slices.Concat(results, o.slides, features)
	return o, err
}

// drawTable draws a slide of a review's table, unless there is no review. The page has the table itself, so it
// only links to the files.
func (d *Drawing) drawTable(ctx context.Context, r *conclusion.Review, topic, name string) ([]page.Slide, error) {
	if !d.WithSlides {
		return nil, nil
	}
	if r == nil {
		d.omit("slides/" + name)
		return nil, nil
	}
	figure, err := Table(ctx, d.From, r, name)
	if err != nil {
		return nil, err
	}
	return d.publish(d.stampSlide(figure), topic, "slides/"+name)
}

// drawSource gives the newest source of a workload the file names that depend on the selected workloads. The first
// comparison's slides also have plain names, which a later experiment with another workload does not change.
func (d *Drawing) drawSource(ctx context.Context, c *conclusion.Comparison, source *conclusion.ReviewSource, o *opening) (err error) {
	selected := d.Selection
	defer func() { d.Selection = selected }()
	if len(c.SelectedOf()) > 1 { // a slide's provenance must select its own runs
		d.Selection = narrow(selected, "experiment:"+strconv.FormatInt(source.Experiment, 10))
	}
	among := c
	if !source.Sizing {
		_, among = c.SplitSizing()
	}
	suffix := fmt.Sprintf("-%s-experiment-%d", source.Workload.FileName(), source.Experiment)
	i := slices.IndexFunc(among.Workloads, func(l *conclusion.Workload) bool { return condition.ReviewSource(c.Review, l, source.Sizing) == source })
	if i >= 0 {
		suffix = page.FileSuffix(among, among.Workloads[i])
	}
	names := []string{suffix}
	first := c.Review.Sources[slices.IndexFunc(c.Review.Sources, func(s *conclusion.ReviewSource) bool { return s.Sizing == source.Sizing })]
	if i >= 0 && suffix != "" && source == first {
		names = []string{"", suffix}
	}
	o.slidesOf[source], err = d.drawSlides(ctx, source.Workload, source.Distrust, names...)
	o.slides = append(o.slides, o.slidesOf[source]...)
	if err != nil || !source.Sizing {
		return err
	}
	charts := plot.OfSizing()
	timeline := len(charts) - 1
	o.timeline[source], err = d.Kinds(ctx, source.Workload, suffix, charts[timeline])
	if err != nil || d.WithSlides {
		return err
	}
	figures, err := d.Kinds(ctx, source.Workload, suffix, charts[:timeline]...) // a page without files shows them in place of slides
	for _, figure := range figures {
		o.slides = append(o.slides, page.Slide{Topic: figure.Kind, Figure: &figure})
	}
	return err
}

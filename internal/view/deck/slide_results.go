package deck

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/workload/ramp"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file gives a slide of their results to the experiments that no other slide shows.

// mostOwnSlides keeps a report on a long list of experiments quick.
const mostOwnSlides = 12

// resultsSlide is `plot answers --brief`, which suits any runs.
func resultsSlide() plot.Slide {
	kind, _ := plot.Find("answers")
	return plot.Slide{Topic: "stores", Chosen: plot.Chosen{Kind: kind, Options: plot.Options{Brief: true}}}
}

// listedExperiments returns the experiments that must have a slide: those that the user has listed, or the only one.
func listedExperiments(c *conclusion.Comparison) []int64 {
	selected := slices.Sorted(maps.Keys(c.SelectedOf()))
	e, err := selection.Parse(c.Selection)
	if len(selected) == 1 || err == nil && condition.ReviewListsExperiments(e) {
		return selected
	}
	return nil
}

// drawListed draws a slide for each listed experiment of a workload whose runs are on none of the `others`.
func (d *Drawing) drawListed(ctx context.Context, from *archive.Archive, l *conclusion.Workload, others []page.Slide) (slides []page.Slide, _ error) {
	if !d.WithSlides {
		return nil, nil
	}
	var shown []int64
	for _, slide := range others {
		figure := d.drawn[slide.PNG]
		if figure.Provenance.SHA256 == l.SHA256 {
			shown = append(shown, figure.Experiments...)
		}
	}
	listed := listedExperiments(d.compared)
	for _, g := range selection.GroupBy(l.Selected().Runs, "experiment") {
		id := g.Rows[0].Experiment
		switch {
		case !slices.Contains(listed, id):
		case slices.Contains(shown, id):
			delete(d.withoutSlide, id)
		case d.review != nil && g.Rows[0].Params[ramp.Param] != "" && g.Rows[0].Origin == nil:
			d.withoutSlide[id] = "the report's table has no room for this sizing; report it by itself"
		case d.ownSlides == mostOwnSlides:
			d.withoutSlide[id] = fmt.Sprintf("at most %d further experiments get one; list fewer", mostOwnSlides)
		default:
			own, err := d.drawExperiment(ctx, from, g.Rows)
			if err != nil {
				return nil, err
			}
			slides = append(slides, own...)
		}
	}
	return slides, nil
}

// drawExperiment reads the runs of one experiment and workload by themselves, and draws their results.
func (d *Drawing) drawExperiment(ctx context.Context, from *archive.Archive, runs []*comparison.Run) ([]page.Slide, error) {
	id := runs[0].Experiment
	selected := narrow(d.Selection, "experiment:"+strconv.FormatInt(id, 10))
	e, err := selection.Parse(selected)
	if err != nil {
		return nil, err
	}
	var ids []int64
	for _, r := range runs {
		ids = append(ids, r.ID)
	}
	slices.Sort(ids)
	slide := resultsSlide()
	own, err := results.ForChart(ctx, from, ids, e, plot.NeedsOf(slide.Kind))
	if err != nil || len(own.Workloads) == 0 {
		return nil, err
	}
	l := own.Workloads[0]
	figure, err := makeSlide(ctx, d.From, l, slide)
	if err != nil {
		return nil, err
	}
	figure = d.stampSlide(figure)
	figure.Provenance.Selection = selected
	figure.Subtitle = fmt.Sprintf("Experiment %d: %s", id, figure.Subtitle)
	links, err := d.publish(figure, slide.Topic, fmt.Sprintf("slides/%s-%s-experiment-%d", slide.Topic, l.FileName(), id))
	if isOmitted(err) {
		d.withoutSlide[id] = "its runs have no value to draw"
		return nil, nil
	}
	d.ownSlides++
	delete(d.withoutSlide, id)
	return links, err
}

// MissingSlides says, after [Page], why some of the listed experiments have no slide.
func (d *Drawing) MissingSlides() (reasons []string) {
	for _, id := range slices.Sorted(maps.Keys(d.withoutSlide)) {
		reasons = append(reasons, fmt.Sprintf("no slide for experiment %d: %s", id, d.withoutSlide[id]))
	}
	return reasons
}

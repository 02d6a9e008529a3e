package main

import (
	"context"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/chart/kinds"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/results"
)

// sizingFigure draws a chart of the only selected workload that has a sizing experiment.
func (a *app) sizingFigure(ctx context.Context, from *archive.Archive, kind kinds.Kind, c *comparison.Comparison, options kinds.Options) (chart.Figure, error) {
	err := results.JudgeGates(ctx, from, c)
	if err != nil {
		return chart.Figure{}, asRequireError(err)
	}
	sized := slices.DeleteFunc(slices.Clone(c.Workloads), func(l *comparison.Workload) bool { return len(l.Sizings()) == 0 })
	if len(sized) > 0 {
		c = &comparison.Comparison{Workloads: sized}
	}
	l, err := onlyWorkload(c)
	if err != nil {
		return chart.Figure{}, err
	}
	if omitted := l.OmittedFromSizing(); omitted != "" {
		report.Notes(a.stderr, "!", []string{omitted})
	}
	return figureOf(ctx, from, kind, l, options)
}

// noteMissingSlides says why the review's sizing lacks a slide.
func (a *app) noteMissingSlides(c *comparison.Comparison) {
	if c.Review == nil {
		return
	}
	for _, source := range c.Review.Sources {
		if !source.Sizing || source.Workload == nil {
			continue
		}
		for _, chosen := range kinds.OfSizing() {
			err := chosen.Fits(source.Workload)
			if err != nil {
				fmt.Fprintf(a.stderr, "no %s slide: %s\n", chosen.Name, hinted(err))
			}
		}
	}
}

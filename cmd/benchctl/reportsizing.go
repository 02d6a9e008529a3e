package main

import (
	"fmt"

	"github.com/benchctl/benchctl/core/chart/kinds"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
)

// noteMissingSlides says why the review's sizing lacks a slide.
func (a *app) noteMissingSlides(c *conclusion.Comparison) {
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

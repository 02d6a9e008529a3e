package reportcmd

import (
	"fmt"

	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	plotpkg "github.com/benchctl/benchctl/internal/view/plot"
)

// noteMissingSlides says why the review's sizing lacks a slide.
func noteMissingSlides(a *cmdenv.App, c *conclusion.Comparison) {
	if c.Review == nil {
		return
	}
	for _, source := range c.Review.Sources {
		if !source.Sizing || source.Workload == nil {
			continue
		}
		for _, chosen := range plotpkg.OfSizing() {
			err := chosen.Fits(source.Workload)
			if err != nil {
				fmt.Fprintf(a.Stderr, "no %s slide: %s\n", chosen.Name, cmdenv.Hinted(err))
			}
		}
	}
}

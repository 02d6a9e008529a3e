package runcmd

import (
	"context"
	"fmt"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/app/drivergaps"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// findUnfilled returns the rows of the review that a checked driver cannot fill in the suites.
func (f *checkFlags) findUnfilled(ctx context.Context, s drivergaps.Subject) ([]drivergaps.Gap, error) {
	_, spec, err := FindSuite("sizing", false)
	if err != nil {
		return nil, err
	}
	spec.Require = []string{"p99<1s"} // a sizing needs a target, but any will do
	plan, err := experiment.NewPlan(spec)
	if err != nil {
		return nil, err
	}
	s.Deployed = func(nodes int) (driver.Setup, error) {
		flags := setupFlags{nodes: nodes, variables: f.variables}
		if !s.Setup.External { // the options of an existing cluster do not suit a deployed one
			flags.byStore = f.byStore
		}
		return flags.of(s.Description, f.timeout)
	}
	return drivergaps.Examine(ctx, s, plan.Runs[0])
}

func printUnfilled(a *cmdenv.App, c CheckDocument) {
	if len(c.Unfilled) == 0 {
		return
	}
	fmt.Fprintf(a.Stdout, "\nTo fill more rows of the review, add these to %s's driver, as far as the store has the feature:\n", c.Plugin)
	for _, gap := range c.Unfilled {
		fmt.Fprintf(a.Stdout, "  %-32s %s\n", gap.Rows, strings.Join(gap.Needs, ", "))
		if gap.Detail != "" {
			fmt.Fprintf(a.Stdout, "      %s\n", gap.Detail)
		}
	}
}

package plotting

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/plot"
)

// EmptyError is the error for a chart with no data.
type EmptyError struct{ why string }

func (e *EmptyError) Error() string { return "there is nothing to draw: " + e.why }

// ExplainEmpty adds the reason to the error of rendering a figure without values. [Runs.Draw] then tries other runs.
func ExplainEmpty(figure chart.Figure, err error) error {
	if !errors.Is(err, chart.ErrEmpty) {
		return err
	}
	if len(figure.Missing) > 0 {
		return &EmptyError{strings.Join(figure.Missing, "; ")}
	}
	return &EmptyError{"no operation of the selected runs succeeded: `benchctl runs` shows the error counts"}
}

// IsInapplicable reports whether err means that a chart does not apply to the runs.
func IsInapplicable(err error) bool {
	reasons := []error{usererr.ErrUsage, difference.ErrTarget, chart.ErrSmall, archive.ErrPruned}
	matches := func(reason error) bool { return errors.Is(err, reason) }
	return errors.As(err, new(*EmptyError)) || slices.ContainsFunc(reasons, matches)
}

// FigureOf builds a figure of the given kind, or returns a usage error if the kind does
// not apply to the runs.
func FigureOf(
	ctx context.Context, from *archive.Archive, kind plot.Kind, load *concluded.Workload, options plot.Options,
) (chart.Figure, error) {
	if err := kind.Fits(load); err != nil {
		return chart.Figure{}, usererr.MarkUsage(err)
	}
	if err := kind.Read(ctx, from, load); err != nil {
		return chart.Figure{}, err
	}
	if err := options.Read(ctx, from, load); err != nil {
		return chart.Figure{}, err
	}
	figure, err := kind.Make(load, options)
	if err != nil {
		return figure, usererr.MarkUsage(err)
	}
	return figure, nil
}

// OnlyWorkload returns the comparison's single workload. Runs of different workloads
// cannot share a chart.
func OnlyWorkload(c *concluded.Comparison) (*concluded.Workload, error) {
	switch len(c.Workloads) {
	case 0:
		return nil, fmt.Errorf("there is nothing to draw: %s", c.WhyEmpty())
	case 1:
		return c.Workloads[0], nil
	}
	return nil, usererr.Usagef("the selected runs are of different workloads, %s: add workload:NAME to the selection", c.Refs())
}

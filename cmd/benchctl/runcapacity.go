package main

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/chart/kinds"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/results"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/commands/plotting"
	"github.com/benchctl/benchctl/internal/execution/experimentplan"
)

// applyAxes applies --raise and --axis.
func (f *runFlags) applyAxes(spec *experiment.Spec, given func(flag string) bool) error {
	if given("raise") {
		if spec.Capacity != nil || len(spec.Workloads) > 1 {
			return usagef("--raise needs a single workload that has no `raise`")
		}
		spec.Raise(&spec.Workloads[0], experimentplan.Axis{Param: f.raise})
	}
	switch {
	case spec.Capacity != nil:
		if err := spec.ChooseAxes(f.axes); err != nil {
			return usagef("--axis: %w", err)
		}
	case given("axis"):
		return usagef("--axis needs the suite capacity, or an experiment file with `raise`")
	}
	return nil
}

// drawCapacities writes a chart of each axis that has results, in the directory of the report.
func (a *app) drawCapacities(ctx context.Context, from *archive.Archive, r *results.Result, reportFile string) error {
	if r.Compared == 0 {
		return nil
	}
	sweep, _ := kinds.Find("sweep")
	needs := kinds.NeedsOf(sweep)
	needs.Lost = true
	c, err := conclusion.OfRead(comparison.Experiment(ctx, from, r.Experiment, needs))
	if err != nil {
		return err
	}
	var errs []error
	for _, axis := range r.Plan.Capacity.Axes {
		measured := slices.IndexFunc(r.Verdict.Capacities, func(c *comparison.Capacity) bool {
			return c.Axis == axis.Name && slices.ContainsFunc(c.Steps, func(s comparison.CapacityStep) bool {
				return slices.ContainsFunc(s.Runs, func(r comparison.CapacityRun) bool { return len(r.Values) > 0 })
			})
		})
		for _, l := range c.Workloads {
			if measured < 0 || l.Ref() != r.Verdict.Capacities[measured].Workload {
				continue
			}
			l.Verdict = r.Verdict
			figure, err := sweep.Make(l, kinds.Options{Over: selection.ParamPrefix + axis.Param})
			if err == nil {
				addProvenance(&figure, "", map[string]string{})
				file := strings.TrimSuffix(reportFile, filepath.Ext(reportFile)) + "-" + format.FileName(axis.Name) + ".svg"
				_, err = a.writePictures(a.writeOwn, figure, file, chart.SVG, chart.Slide)
			}
			if _, empty := errors.AsType[*plotting.EmptyError](err); !empty {
				errs = append(errs, err)
			}
		}
	}
	return errors.Join(errs...)
}

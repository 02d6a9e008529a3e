package runcmd

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/app/plotting"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/present"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// applyAxes applies --raise and --axis.
func (f *runFlags) applyAxes(spec *experiment.Spec, given func(flag string) bool) error {
	if given("raise") {
		if spec.Capacity != nil || len(spec.Workloads) > 1 {
			return cmdenv.Usagef("--raise needs a single workload that has no `raise`")
		}
		spec.Raise(&spec.Workloads[0], design.Axis{Param: f.raise})
	}
	switch {
	case spec.Capacity != nil:
		if err := spec.ChooseAxes(f.axes); err != nil {
			return cmdenv.Usagef("--axis: %w", err)
		}
	case given("axis"):
		return cmdenv.Usagef("--axis needs the suite capacity, or an experiment file with `raise`")
	}
	return nil
}

// drawCapacities writes a chart of each axis that has results, in the directory of the report.
func drawCapacities(ctx context.Context, a *cmdenv.App, from *archive.Archive, r *results.Result, reportFile string) error {
	if r.Compared == 0 {
		return nil
	}
	sweep, _ := plot.Find("sweep")
	needs := plot.NeedsOf(sweep)
	needs.Lost = true
	c, err := concluded.OfRead(reader.Experiment(ctx, from, r.Experiment, needs))
	if err != nil {
		return err
	}
	var errs []error
	for _, axis := range r.Plan.Capacity.Axes {
		measured := slices.IndexFunc(r.Verdict.Capacities, func(c *sizing.Capacity) bool {
			return c.Axis == axis.Name && slices.ContainsFunc(c.Steps, func(s sizing.CapacityStep) bool {
				return slices.ContainsFunc(s.Runs, func(r sizing.CapacityRun) bool { return len(r.Values) > 0 })
			})
		})
		for _, w := range c.Workloads {
			if measured < 0 || w.Ref() != r.Verdict.Capacities[measured].Workload {
				continue
			}
			w.Verdict = r.Verdict
			figure, err := sweep.Make(w, plot.Options{Over: selection.ParamPrefix + axis.Param})
			if err == nil {
				present.AddProvenance(&figure, "", map[string]string{})
				file := strings.TrimSuffix(reportFile, filepath.Ext(reportFile)) + "-" + format.FileName(axis.Name) + ".svg"
				_, err = present.WritePictures(a, a.WriteOwn, figure, file, chart.SVG, chart.Slide)
			}
			if _, empty := errors.AsType[*plotting.EmptyError](err); !empty {
				errs = append(errs, err)
			}
		}
	}
	return errors.Join(errs...)
}

package reportcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/app/plotting"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/present"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// EveryKind is the KIND argument that selects all charts.
const EveryKind = "all"

// forOneChart lists the flags that `plot all` does not accept.
var forOneChart = []string{"title", "x-log", "y-log", "y-range"}

// plotAll draws every applicable chart into a directory, and explains why it skipped the
// others. It also draws charts that show the same results, because scripts rely on the file names.
func plotAll(a *cmdenv.App, cmd *cobra.Command, selection string, f *plotFlags) error {
	ctx := cmd.Context()
	given := cmd.Flags().Changed
	if err := checkKindFlags(plot.Kind{Name: EveryKind, Flags: []string{"brief"}}, given); err != nil {
		return err
	}
	for _, flag := range forOneChart {
		if given(flag) {
			return cmdenv.Usagef("--%s applies only to a single chart, not to %s", flag, EveryKind)
		}
	}
	dir := cmp.Or(f.output, "charts")
	if err := cmdenv.CheckOutput("-o", dir); err != nil {
		return err
	}
	theme, err := f.look.chartTheme()
	if err != nil {
		return err
	}
	picture, err := chart.ParseFormat("." + cmp.Or(f.format, string(chart.SVG)))
	if err != nil {
		return cmdenv.Usagef("invalid --format %q: want svg, png or pdf", f.format)
	}
	from, err := a.ReadArchive(ctx)
	if err != nil {
		return err
	}
	defer from.Close()
	needs := plot.NeedsOf(plot.All...)
	needs.Targets = strings.Join(f.require, "\n")
	runs, err := SelectChartRuns(ctx, a, from, chart.Provenance{Selection: selection}, "", needs)
	if err == nil {
		ctx, err = withSides(ctx, a, from, runs.Expression, f.names, runs.IDs, nil)
	}
	if err == nil {
		err = a.ExplainNoRuns(ctx, from, cmdenv.AsRequireError(runs.Read(ctx)))
	}
	if err != nil {
		return err
	}
	err = cmdenv.MakeOutputDir(dir)
	if err != nil {
		return fmt.Errorf("create the chart directory: %w", err)
	}
	options := plot.Options{Selection: runs.Expression.String(), Brief: f.options.Brief}
	return drawAll(ctx, a, runs, options, func(name string, figure chart.Figure) (string, error) {
		present.AddProvenance(&figure, selection, f.look.given(given))
		return present.WritePictures(a, a.WriteOwn, figure, filepath.Join(dir, name+"."+string(picture)), picture, theme)
	})
}

// drawAll passes the chart of each kind that applies to `write`, and then prints each note once.
func drawAll(
	ctx context.Context, a *cmdenv.App, runs *plotting.Runs, options plot.Options,
	write func(kind string, figure chart.Figure) (file string, err error),
) error {
	var warnings, omissions []string
	var load *concluded.Workload
	omitting := map[string][]string{} // the kinds that each omission applies to
	drawn := map[string]string{}      // the file of each kind
	for _, kind := range plot.All {
		var file string
		notes, err := runs.Draw(ctx, plot.Chosen{Kind: kind, Options: options}, func(figure chart.Figure) (err error) {
			file, err = write(kind.Name, figure)
			return err
		})
		if plotting.IsInapplicable(err) {
			fmt.Fprintf(a.Stderr, "no %s: %s\n", kind.Name, cmdenv.Hinted(cmdenv.AsRequireError(err)))
			continue
		}
		if err != nil {
			return a.ExplainNoRuns(ctx, runs.From, err)
		}
		drawn[kind.Name] = file
		load = cmp.Or(load, notes.Workload)
		for _, text := range notes.Omissions {
			if omitting[text] == nil {
				omissions = append(omissions, text)
			}
			omitting[text] = append(omitting[text], kind.Name)
		}
		for _, warning := range notes.Warnings {
			if !slices.Contains(warnings, warning) {
				warnings = append(warnings, warning)
			}
		}
	}
	if load == nil {
		return errors.New("there is nothing to draw: no chart kind applies to the selected runs")
	}
	for _, text := range omissions {
		tables.WriteNotes(a.Stderr, "·", []string{strings.Join(omitting[text], ", ") + ": " + text})
	}
	tables.WriteNotes(a.Stderr, "!", warnings)
	if first := firstToShow(load, drawn); len(first) > 0 {
		fmt.Fprintln(a.Stderr, "show first:", strings.Join(first, ", "))
	}
	return nil
}

// firstToShow returns the few files that summarize a workload: its default chart, and then the
// first charts of its report.
func firstToShow(load *concluded.Workload, drawn map[string]string) (files []string) {
	const maxFiles = 4
	fitting, _ := plot.Fitting(load)
	for _, chosen := range append([]plot.Chosen{{Kind: fitting}}, plot.ForPage(load)...) {
		if file := drawn[chosen.Name]; file != "" && len(files) < maxFiles && !slices.Contains(files, file) {
			files = append(files, file)
		}
	}
	return files
}

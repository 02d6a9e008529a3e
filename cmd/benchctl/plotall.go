package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/chart/kinds"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/results"
)

// everyKind is the KIND argument that selects all charts.
const everyKind = "all"

// forOneChart lists the flags that `plot all` does not accept.
var forOneChart = []string{"title", "x-log", "y-log", "y-range"}

// plotAll draws every applicable chart into a directory, and explains why it skipped the
// others. It also draws charts that show the same results, because scripts rely on the file names.
func (a *app) plotAll(cmd *cobra.Command, selection, dir, format string, require []string, look *chartStyle) error {
	ctx, given := cmd.Context(), cmd.Flags().Changed
	if err := checkKindFlags(kinds.Kind{Name: everyKind}, given); err != nil {
		return err
	}
	for _, flag := range forOneChart {
		if given(flag) {
			return usagef("--%s applies only to a single chart, not to %s", flag, everyKind)
		}
	}
	if dir == "" {
		return usagef("name the output directory with -o DIR")
	}
	if err := checkOutput("-o", dir); err != nil {
		return err
	}
	theme, err := look.chartTheme()
	if err != nil {
		return err
	}
	picture, err := chart.ParseFormat("." + cmp.Or(format, string(chart.SVG)))
	if err != nil {
		return usagef("invalid --format %q: want svg, png or pdf", format)
	}
	from, err := a.readArchive(ctx)
	if err != nil {
		return err
	}
	defer from.Close()
	needs := kinds.NeedsOf(kinds.All...)
	needs.Targets = strings.Join(require, "\n")
	c, err := a.selectChartRuns(ctx, from, "", chart.Provenance{Selection: selection}, "", needs)
	if err != nil {
		return err
	}
	load, err := judgedWorkload(ctx, from, c)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("create the chart directory: %w", err)
	}
	var warnings, omissions []string
	omitting := map[string][]string{} // the kinds that each omission applies to
	drawn := map[string]string{}      // the file of each kind
	for _, kind := range kinds.All {
		of := load
		if errors.Is(kind.Fits(load), kinds.ErrSeveralRuns) {
			if of, err = loadNewestRun(ctx, from, load, selection, kind); err != nil {
				return err
			}
		}
		var figure chart.Figure
		if kind.Name == "history" && len(c.SelectedOf()) > 1 {
			figure, err = a.historyOfAll(ctx, from, kind, selection, needs)
		} else {
			figure, err = figureOf(ctx, from, kind, of, kinds.Options{Selection: c.Selection})
		}
		file := filepath.Join(dir, kind.Name+"."+string(picture))
		if err == nil {
			addProvenance(&figure, selection, look.given(given))
			file, err = a.writePictures(a.writeOwn, figure, file, picture, theme)
		}
		if isInapplicable(err) {
			fmt.Fprintf(a.stderr, "no %s: %s\n", kind.Name, hinted(err))
			continue
		}
		if err != nil {
			return err
		}
		drawn[kind.Name] = file
		for _, text := range omissionsOf(figure) {
			if omitting[text] == nil {
				omissions = append(omissions, text)
			}
			omitting[text] = append(omitting[text], kind.Name)
		}
		for _, warning := range slices.Concat(figure.Warnings, figure.Caveats) {
			if !slices.Contains(warnings, warning) {
				warnings = append(warnings, warning)
			}
		}
	}
	if len(drawn) == 0 {
		return errors.New("there is nothing to draw: no chart kind applies to the selected runs")
	}
	for _, text := range omissions {
		report.Notes(a.stderr, "·", []string{strings.Join(omitting[text], ", ") + ": " + text})
	}
	report.Notes(a.stderr, "!", warnings)
	if first := firstToShow(load, drawn); len(first) > 0 {
		fmt.Fprintln(a.stderr, "show first:", strings.Join(first, ", "))
	}
	return nil
}

// historyOfAll builds the figure of `plot history`, which needs the tables of the experiments.
func (a *app) historyOfAll(ctx context.Context, from *archive.Archive, kind kinds.Kind, selection string, needs comparison.Needs) (chart.Figure, error) {
	expression, err := selected(ctx, from, []string{selection})
	if err != nil {
		return chart.Figure{}, err
	}
	ids, _, err := comparison.Find(ctx, from, expression)
	if err != nil {
		return chart.Figure{}, err
	}
	c, err := results.ForHistory(ctx, from, ids, expression, needs)
	if err != nil {
		return chart.Figure{}, err
	}
	return a.figureOfRuns(ctx, from, kind, c, kinds.Options{})
}

// firstToShow returns the few files that summarize a workload: its default chart, and then the
// first charts of its report.
func firstToShow(load *comparison.Workload, drawn map[string]string) (files []string) {
	const most = 4
	fitting, _ := kinds.Fitting(load)
	for _, chosen := range append([]kinds.Chosen{{Kind: fitting}}, kinds.ForPage(load)...) {
		if file := drawn[chosen.Name]; file != "" && len(files) < most && !slices.Contains(files, file) {
			files = append(files, file)
		}
	}
	return files
}

// isInapplicable reports whether err means that a chart does not apply to the runs.
func isInapplicable(err error) bool {
	var usage *usageError
	var empty *emptyError
	return errors.As(err, &usage) || errors.As(err, &empty) || errors.Is(err, chart.ErrSmall) || errors.Is(err, archive.ErrPruned)
}

// loadNewestRun loads only the newest of the runs, for charts that show a single run.
func loadNewestRun(ctx context.Context, from *archive.Archive, load *comparison.Workload, selection string, kind kinds.Kind) (*comparison.Workload, error) {
	expression, err := selected(ctx, from, []string{selection})
	if err != nil {
		return nil, err
	}
	run := slices.MaxFunc(load.Runs, func(a, b *comparison.Run) int {
		return cmp.Or(a.StartedAt.Compare(b.StartedAt), cmp.Compare(a.ID, b.ID))
	})
	needs := kinds.NeedsOf(kind)
	needs.Targets = strings.Join(load.GivenTargets(), "\n")
	c, err := comparison.Again(ctx, from, []int64{run.ID}, expression, needs)
	if err != nil {
		return nil, err
	}
	return onlyWorkload(c)
}

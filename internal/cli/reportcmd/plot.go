package reportcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/app/plotting"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/present"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// plotFlags holds the flags of `plot`.
type plotFlags struct {
	output, from, format            string
	look                            chartStyle
	options                         plot.Options
	metrics, serverMetrics, require []string
	names                           []string
	reviews                         plotting.Reviews // shared by the charts of an edited review
}

// Plot returns the command `benchctl plot`.
func Plot(a *cmdenv.App) *cobra.Command {
	var f plotFlags
	cmd := &cobra.Command{
		Use:   "plot KIND|all [SELECT] [-o FILE|DIR]",
		Short: "Draw a chart: " + strings.Join(mainKinds, ", ") + " and more",
		Long: `Draw a chart of runs into KIND.png, or with -o as SVG, PNG or PDF.

` + kindsHelp() + `
SELECT is a selection, as in ` + "`benchctl runs`" + `. docs/guides/queries.md
says which runs a chart uses.
` + sidesHelp + `

` + "`plot all`" + ` draws every chart that applies to the runs into the directory DIR.

A crowded chart is split into parts, which are stacked in FILE. Parts that do not
fit, or with --preset slide all parts but the first, get their own files, such as
cdf-part2.svg.

--from CHART replaces KIND and SELECT: it redraws that chart from the same runs in
the archive, and other flags can change it. Without -o, it overwrites CHART.`,
		Example: `  benchctl plot threads
  benchctl plot throughput workload:create-set-delete op:create,set -o writes.pdf
  benchctl plot sweep workload:read-write --over reads -o reads.svg
  benchctl plot verdict --by store --vs etcd workload:create-set-delete
  benchctl plot stores zookeeper,etcd --name etcd=Today --title Options --preset slide
  benchctl plot all -o charts
  benchctl plot --from reads.svg --dark --size 1280x720 -o reads.png`,
		Annotations: map[string]string{cmdenv.Selects: "yes"},
		Args: func(cmd *cobra.Command, args []string) error {
			if f.from != "" {
				return nil // RunE checks the arguments
			}
			return cobra.MinimumNArgs(1)(cmd, args)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			cmd.SetContext(results.JudgeOnce(cmd.Context()))
			switch {
			case f.from != "" && len(args) > 0:
				return cmdenv.Usagef("--from %s already determines the chart kind and the runs: remove %q", f.from, strings.Join(args, " "))
			case f.from == "" && args[0] == EveryKind:
				return plotAll(a, cmd, strings.Join(args[1:], " "), &f)
			case f.format != "":
				return cmdenv.Usagef("--format applies only to `benchctl plot all`: for one chart, the file extension sets the format")
			case f.from == "":
				return plotRuns(a, cmd, chart.Provenance{Kind: args[0], Selection: strings.Join(args[1:], " ")}, &f)
			}
			drawn, err := f.restore(cmd.Flags())
			if err != nil {
				return err
			}
			return plotRuns(a, cmd, drawn, &f)
		},
	}
	f.declare(cmd)
	return cmd
}

func (f *plotFlags) declare(cmd *cobra.Command) {
	cmd.Flags().StringVarP(&f.output, "output", "o", "",
		"write to `FILE` (.svg, .png or .pdf), or for plot all to a directory (default KIND.png, or charts)")
	cmd.Flags().StringVar(&f.format, "format", "", "file `FORMAT` for plot all: svg, png or pdf (default svg)")
	cmd.Flags().StringVar(&f.from, "from", f.from, "redraw `CHART` from the runs recorded in it")
	cmd.Flags().StringVar(&f.options.Over, "over", "",
		"for sweep and tradeoff, the parameter `NAME`, threads, nodes or option.NAME to plot over; for grid, two "+
			"of them as X,Y; for history, a label or key to plot over instead of time")
	cmd.Flags().StringVar(&f.options.By, "by", "",
		"for verdict, group the runs by `KEY`, or by several keys separated by commas (default: the first key "+
			"that varies); for history, draw every setup, the stores in one setup, a line for each number of threads, "+
			"or the lines that changed (setup, store, threads or series; default: setup)")
	cmd.Flags().StringVar(&f.options.Versus, "vs", "",
		"for verdict and grid, use the group with this `VALUE`, such as a store, as the baseline")
	cmdenv.MarginFlag(cmd, &f.options.Margin)
	cmd.Flags().Lookup("margin").Usage += "; for history, mark only changes of at least that size"
	cmd.Flags().IntVar(&f.options.Change, "change", 0, "for history, draw only the `N`th change that benchctl history lists")
	cmdenv.MetricFlag(cmd, &f.metrics, "draw")
	cmd.Flags().StringArrayVar(&f.require, "require", nil,
		"draw `TARGET`, such as 'p99<50ms', and say who meets it (repeatable; default: the targets of the runs' "+
			"experiment)")
	cmd.Flags().StringSliceVar(&f.serverMetrics, "server-metric", nil,
		"for timeline, draw the server metrics with these `NAMES`, such as backend_commits, instead of resource "+
			"usage")
	cmd.Flags().BoolVar(&f.options.Published, "published", false, "add published results for the same workload")
	cmd.Flags().BoolVar(&f.options.Floor, "floor", false,
		"for latency, add the measured time of one write and fsync on the nodes' disk, and show median latencies "+
			"as multiples of it")
	cmd.Flags().BoolVar(&f.options.Brief, "brief", false, "draw only the main setup")
	nameFlag(cmd, &f.names)
	f.look.flags(cmd.Flags())
}

// plotRuns draws one chart. `asked` has its kind and selection or, with --from, all that the file records.
func plotRuns(a *cmdenv.App, cmd *cobra.Command, asked chart.Provenance, f *plotFlags) error {
	ctx := cmd.Context()
	given := cmd.Flags().Changed
	_, _, err := f.chart(asked, given) // a wrong flag is reported before a missing archive
	if err != nil {
		return err
	}
	theme, err := f.look.chartTheme()
	if err != nil {
		return err
	}
	file := cmp.Or(f.output, present.DefaultPlotFile(asked.Kind))
	err = cmdenv.CheckOutput("-o", f.output)
	if err != nil {
		return err
	}
	format, err := chart.ParseFormat(file)
	if err != nil {
		return &cmdenv.UsageError{Err: err}
	}
	from, err := a.ReadArchive(ctx)
	if err != nil {
		return err
	}
	defer from.Close()
	notes, err := f.draw(ctx, a, from, asked, given, func(figure chart.Figure) error {
		if asked.Picture != 0 {
			return redrawPart(a, figure, asked, file, format, theme)
		}
		_, err := present.WritePictures(a, a.WriterFor(f.output), figure, file, format, theme)
		return err
	})
	if errors.Is(err, plotting.ErrOtherNumbers) {
		return fmt.Errorf("%w; plot the chart without --from", err)
	}
	if err != nil {
		return err
	}
	tables.WriteNotes(a.Stderr, "·", notes.Omissions)
	tables.WriteNotes(a.Stderr, "!", notes.Warnings)
	return nil
}

// draw builds the figure of a chart, and passes it to `write`.
func (f *plotFlags) draw(
	ctx context.Context, a *cmdenv.App, from *archive.Archive, asked chart.Provenance, given func(flag string) bool, write func(chart.Figure) error,
) (notes plotting.Notes, _ error) {
	chosen, needs, err := f.chart(asked, given)
	if err != nil {
		return notes, err
	}
	runs, err := SelectChartRuns(ctx, a, from, asked, f.from, needs)
	if err != nil {
		return notes, err
	}
	ctx, err = withSides(ctx, a, from, runs.Expression, f.names, runs.IDs, asked.Options)
	if err != nil {
		return notes, err
	}
	runs.AsInDeck = chosen.Name != asked.Kind
	runs.Reviews = f.reviews
	notes, err = runs.Draw(ctx, chosen, func(figure chart.Figure) error {
		if asked.Words != nil {
			figure = figure.WithWords(*asked.Words)
		}
		err := f.look.apply(&figure, given)
		if err != nil {
			return err
		}
		present.AddProvenance(&figure, asked.Selection, f.look.given(given))
		return write(figure)
	})
	if err != nil {
		return notes, a.ExplainNoRuns(ctx, from, cmdenv.AsRequireError(err))
	}
	return notes, nil
}

// chart checks the flags of a kind, and returns the chart to draw and the data that it needs.
func (f *plotFlags) chart(asked chart.Provenance, given func(flag string) bool) (chosen plot.Chosen, needs difference.Needs, err error) {
	chosen, known := plotting.FindKind(asked.Kind)
	if !known {
		return chosen, needs, unknownKind(asked.Kind)
	}
	err = checkKindFlags(chosen.Kind, given)
	if err != nil {
		return chosen, needs, err
	}
	options := f.options
	options.Metric = strings.Join(f.metrics, ",")
	options.ServerMetric = strings.Join(f.serverMetrics, ",")
	options.Basis = asked.Basis
	chosen, needs, err = plotting.WithOptions(chosen, options)
	if err != nil {
		return chosen, needs, cmdenv.Usagef("--metric: %v", err)
	}
	needs.Targets = strings.Join(f.require, "\n")
	needs.Listed = f.from != ""
	return chosen, needs, nil
}

// errMissingRuns marks the error for a chart whose runs are not in the archive.
var errMissingRuns = errors.New("missing runs")

// SelectChartRuns finds the selected runs or, when a chart file is redrawn, the runs recorded in that file.
func SelectChartRuns(
	ctx context.Context, a *cmdenv.App, from *archive.Archive, of chart.Provenance, file string, needs difference.Needs,
) (*plotting.Runs, error) {
	expression, err := cmdenv.Selected(ctx, from, []string{of.Selection})
	if err != nil {
		return nil, err
	}
	r := &plotting.Runs{From: from, Expression: expression, Needs: needs, File: file, LeftOut: of.LeftOut, Violations: of.Violations, InDeck: of.InDeck}
	if file == "" {
		r.Warn = func(absent []string) { tables.WriteNotes(a.Stderr, "!", absent) }
		var unmatched []selection.Missing
		r.IDs, unmatched, err = reader.Find(ctx, from, expression)
		if err != nil {
			return nil, a.ExplainNoRuns(ctx, from, err)
		}
		a.WarnOfUnmatched(ctx, from, unmatched)
		a.NoteOtherBuilds(ctx, from, expression)
		return r, nil
	}
	var missing []string
	r.IDs, missing, err = from.Identified(ctx, of.Runs)
	if err != nil {
		return nil, err
	}
	if len(missing) > 0 {
		return nil, usererr.Errorf(errMissingRuns,
			"%s has %d of the %d runs that %s was drawn from (%s is missing): use --archive to choose an archive that"+
				" has them all",
			a.ArchivePath, len(r.IDs), len(of.Runs), file, missing[0])
	}
	if !needs.Alone {
		r.IDs, err = withUnfinished(ctx, from, r.IDs, expression)
	}
	return r, err
}

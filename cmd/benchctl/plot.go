package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/chart/kinds"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/results"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/spelling"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

func (a *app) plotCommand() *cobra.Command {
	var output, from, format string
	var look chartStyle
	var options kinds.Options
	var metrics, serverMetrics, require []string
	cmd := &cobra.Command{
		Use:   "plot KIND|all [SELECT] -o FILE|DIR",
		Short: "Draw a chart: " + strings.Join(kinds.Names(), ", "),
		Long: `Draw a chart of runs as SVG, PNG or PDF, depending on the extension of FILE.
KIND is one of:

` + kindsHelp() + `
SELECT is a selection, as in ` + "`benchctl runs`" + `. The default is all complete runs.

` + "`plot all`" + ` draws every chart that applies to the runs into the directory DIR, and
explains why it skipped the others.

A chart with more than six panels, or more than six lines in a panel, is split
into parts. FILE holds all parts, below each other. With --preset slide, it holds
only the first. Each later part also gets its own file, such as cdf-part2.svg.

Every chart file records the runs that it was drawn from. --from CHART replaces
KIND and SELECT: it redraws that chart from the same runs in the archive, with any
changes that other flags make. Without -o, it overwrites CHART.`,
		Example: `  benchctl plot throughput workload:create-set-delete -o throughput.svg
  benchctl plot throughput workload:create-set-delete op:create,set -o writes.pdf
  benchctl plot sweep workload:read-write --over reads -o reads.svg
  benchctl plot verdict --by store --vs etcd workload:create-set-delete -o verdict.svg
  benchctl plot grid workload:read-write --over reads,size -o grid.svg
  benchctl plot history --brief -o over-time.png
  benchctl plot history --by threads -o threads-over-time.svg
  benchctl plot all workload:create-set-delete -o charts
  benchctl plot --from reads.svg --dark --size 1280x720 -o reads.png`,
		Annotations: map[string]string{selects: "yes"},
		Args: func(cmd *cobra.Command, args []string) error {
			if from != "" {
				return nil // RunE checks the arguments
			}
			return cobra.MinimumNArgs(1)(cmd, args)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if from != "" && len(args) > 0 {
				return usagef("--from %s already determines the chart kind and the runs: remove %q", from, strings.Join(args, " "))
			}
			if from == "" && args[0] == everyKind {
				return a.plotAll(cmd, strings.Join(args[1:], " "), output, format, require, &look)
			}
			if format != "" {
				return usagef("--format applies only to `benchctl plot all`: for one chart, the file extension sets the format")
			}
			var drawn chart.Provenance
			if from == "" {
				drawn.Kind, drawn.Selection = args[0], strings.Join(args[1:], " ")
			} else {
				var err error
				if drawn, err = readChart(from); err != nil {
					return err
				}
				if err := restoreFlags(cmd.Flags(), drawn.Options); err != nil {
					return fmt.Errorf("%s: %w", from, err)
				}
				if drawn.Kind == "throughput" && len(metrics) == 0 { // releases up to 0.9.0 drew only this metric
					metrics = []string{string(workload.FigurePerThread)}
				}
				if output == "" {
					output = from
				}
			}
			kind, ok := kinds.Find(drawn.Kind)
			if !ok {
				return usagef("unknown chart %q%s; choose from %s", drawn.Kind, cmp.Or(suggestKind(drawn.Kind), spelling.Meant(drawn.Kind, kinds.Names())), strings.Join(kinds.Names(), ", "))
			}
			if err := checkKindFlags(kind, cmd.Flags().Changed); err != nil {
				return err
			}
			var toRead string
			var err error
			if options.Metric, toRead, err = chartMetrics(kind, metrics); err != nil {
				return err
			}
			options.ServerMetric = strings.Join(serverMetrics, ",")
			theme, err := look.chartTheme()
			if err != nil {
				return err
			}
			if output == "" {
				return usagef("name the file to write with -o FILE.svg, .png or .pdf")
			}
			if err := checkOutput("-o", output); err != nil {
				return err
			}
			picture, err := chart.ParseFormat(output)
			if err != nil {
				return &usageError{err}
			}
			archive, err := a.readArchive(cmd.Context())
			if err != nil {
				return err
			}
			defer archive.Close()
			needs := kinds.NeedsOf(kind)
			needs.Metrics = toRead
			needs.Costs = needs.Costs || options.Brief
			needs.Targets = strings.Join(require, "\n")
			needs.Listed = from != "" && !listsOmittedRuns(from, drawn)
			options.Basis = drawn.Basis
			needs.Alike = needs.Alike || comparison.SidedBy(strings.Split(options.By, ",")...).Alike
			drawn.Options = map[string]string{"by": options.By}
			c, err := a.selectChartRuns(cmd.Context(), archive, kind.Name, drawn, from, needs)
			if err != nil {
				return err
			}
			figure, err := a.figureOfRuns(cmd.Context(), archive, kind, c, options)
			if err != nil {
				return err
			}
			if err := look.apply(&figure, cmd.Flags().Changed); err != nil {
				return err
			}
			addProvenance(&figure, drawn.Selection, look.given(cmd.Flags().Changed))
			if drawn.Picture != 0 {
				err = a.redrawPicture(figure, drawn.Picture, output, picture, theme)
			} else {
				err = a.drawPictures(figure, output, picture, theme)
			}
			if err != nil {
				return err
			}
			report.Notes(a.stderr, "·", omissionsOf(figure))
			report.Notes(a.stderr, "!", slices.Concat(figure.Warnings, figure.Caveats))
			return nil
		},
	}
	cmd.Flags().StringVarP(&output, "output", "o", "", "write to `FILE` (.svg, .png or .pdf), or for plot all to a directory")
	cmd.Flags().StringVar(&format, "format", "", "file `FORMAT` for plot all: svg, png or pdf (default svg)")
	cmd.Flags().StringVar(&from, "from", "", "redraw `CHART` from the runs recorded in it")
	cmd.Flags().StringVar(&options.Over, "over", "", "for sweep and tradeoff, the parameter `NAME`, threads, nodes or option.NAME to plot over; for grid, two of them as X,Y; for history, a label or key to plot over instead of time")
	cmd.Flags().StringVar(&options.By, "by", "", "for verdict, group the runs by `KEY`, or by several keys separated by commas (default: the first key that varies); for history, draw a line for each store, for each number of threads, or for each series that changed (store, threads or series)")
	cmd.Flags().StringVar(&options.Versus, "vs", "", "for verdict and grid, use the group with this `VALUE`, such as a store, as the baseline")
	marginFlag(cmd, &options.Margin)
	cmd.Flags().Lookup("margin").Usage += "; for history, mark only changes of at least that size"
	cmd.Flags().IntVar(&options.Change, "change", 0, "for history, draw only the `N`th change that benchctl history lists")
	metricFlag(cmd, &metrics, "draw")
	cmd.Flags().StringArrayVar(&require, "require", nil, "draw `TARGET`, such as 'p99<50ms', and say who meets it (repeatable; default: the targets of the runs' experiment)")
	cmd.Flags().StringSliceVar(&serverMetrics, "server-metric", nil, "for timeline, draw the server metrics with these `NAMES`, such as backend_commits, instead of resource usage")
	cmd.Flags().BoolVar(&options.Published, "published", false, "add published results for the same workload")
	cmd.Flags().BoolVar(&options.Floor, "floor", false, "for latency, add the measured time of one write and fsync on the nodes' disk, and show median latencies as multiples of it")
	cmd.Flags().BoolVar(&options.Brief, "brief", false, "draw the slide that a report has, for answers, sweep, replication, threads, latency, hardware, stability, failover and history")
	look.flags(cmd.Flags())
	return cmd
}

// suggestKind names the chart that shows what a word stands for, or returns "".
func suggestKind(word string) string {
	switch word {
	case "scaling", "scalability":
		return " (`threads` draws the scaling by threads, and `replication` that by nodes)"
	case "nodes":
		return " (`replication` draws the results by nodes)"
	case "cpu", "memory", "disk", "resources", "usage":
		return " (`cost` draws the resource usage)"
	}
	_, err := comparison.ParseMetrics(word)
	return phrase.If(err == nil && word != "", " (`answers --metric "+word+"` draws that metric)")
}

// chartMetrics checks the --metric flag. It returns the lists of metrics to draw and to read.
func chartMetrics(kind kinds.Kind, given []string) (toDraw, toRead string, err error) {
	toDraw = strings.Join(given, ",")
	if toRead = kind.MetricsToRead(toDraw); toRead != toDraw {
		if _, err := comparison.ParseMetrics(toRead); err != nil {
			return "", "", &usageError{err}
		}
		return toDraw, toRead, nil
	}
	names, err := parseMetrics(given)
	toDraw = strings.Join(names, ",")
	return toDraw, toDraw, err
}

// figureOf builds a figure of the given kind, or returns a usage error if the kind does
// not apply to the runs.
func figureOf(ctx context.Context, from *archive.Archive, kind kinds.Kind, load *comparison.Workload, options kinds.Options) (chart.Figure, error) {
	if err := kind.Fits(load); err != nil {
		return chart.Figure{}, &usageError{err}
	}
	if err := kind.Read(ctx, from, load); err != nil {
		return chart.Figure{}, err
	}
	if err := options.Read(ctx, from, load); err != nil {
		return chart.Figure{}, err
	}
	figure, err := kind.Make(load, options)
	if err != nil {
		return figure, &usageError{err}
	}
	return figure, nil
}

// figureOfRuns is like figureOf, for the only workload of a comparison. A history may span several
// versions of a workload.
func (a *app) figureOfRuns(ctx context.Context, from *archive.Archive, kind kinds.Kind, c *comparison.Comparison, options kinds.Options) (chart.Figure, error) {
	if slices.ContainsFunc(kinds.OfSizing(), func(k kinds.Chosen) bool { return k.Name == kind.Name }) {
		return a.sizingFigure(ctx, from, kind, c, options)
	}
	if kind.Name != "history" || len(c.Workloads) == 0 {
		load, err := judgedWorkload(ctx, from, c)
		if err != nil {
			return chart.Figure{}, err
		}
		return figureOf(ctx, from, kind, load, options)
	}
	criteria, err := criteriaOf(options.Margin)
	if err != nil {
		return chart.Figure{}, err
	}
	if err := c.JudgeRequired(ctx, from); err != nil {
		return chart.Figure{}, asRequireError(err)
	}
	for _, load := range c.Workloads {
		if err := kind.Read(ctx, from, load); err != nil {
			return chart.Figure{}, err
		}
	}
	figure, err := kinds.History(c, criteria.HistoryIn(c), options)
	if err != nil {
		return figure, &usageError{err}
	}
	return figure, nil
}

// selectChartRuns loads the runs for a chart. These are the selected runs or, when a chart file is
// redrawn, the runs recorded in that file.
func (a *app) selectChartRuns(ctx context.Context, from *archive.Archive, kind string, of chart.Provenance, file string, needs comparison.Needs) (*comparison.Comparison, error) {
	expression, err := selected(ctx, from, []string{of.Selection})
	if err != nil {
		return nil, err
	}
	if file == "" {
		var c *comparison.Comparison
		ids, missing, err := comparison.Find(ctx, from, expression)
		if err == nil && kind == "history" {
			c, err = results.ForHistory(ctx, from, ids, expression, needs)
		} else if err == nil {
			c, err = comparison.Again(ctx, from, ids, expression, needs)
		}
		if err != nil {
			return nil, a.explainNoRuns(ctx, from, asRequireError(err))
		}
		a.warnOfUnmatched(ctx, from, missing)
		report.Notes(a.stderr, "!", c.Absent)
		return c, nil
	}
	ids, missing, err := from.Identified(ctx, of.Runs)
	if err != nil {
		return nil, err
	}
	if len(missing) > 0 {
		return nil, fmt.Errorf("%s has %d of the %d runs that %s was drawn from (%s is missing): use --archive to choose an archive that has them all",
			a.archivePath, len(ids), len(of.Runs), file, missing[0])
	}
	var c *comparison.Comparison
	if isOverTime(of) {
		c, err = historyAgain(ctx, from, ids, expression, needs)
	} else {
		c, err = comparison.Again(ctx, from, ids, expression, needs)
	}
	if err != nil {
		return nil, asRequireError(err)
	}
	if len(c.Workloads) == 0 && expression.OfOperations() {
		return nil, fmt.Errorf("the selection %q of %s matches no operation of these runs in %s: it uses numbers that differ between archives; plot the chart without --from",
			of.Selection, file, a.archivePath)
	}
	return c, nil
}

// isOverTime reports whether a chart may show a table of experiments. Such a chart records its form.
func isOverTime(p chart.Provenance) bool { return p.Kind == "history" && p.Options["by"] != "" }

// historyAgain reads the history of a chart's runs. A chart records only complete runs, so it adds the
// other selected runs of their experiments, which mark these as incomplete.
func historyAgain(ctx context.Context, from *archive.Archive, ids []int64, e *selection.Expression, needs comparison.Needs) (*comparison.Comparison, error) {
	if e.OfOperations() { // a run without a result has no operation that could match
		return results.ForHistory(ctx, from, ids, e, needs)
	}
	drawn := slices.Sorted(slices.Values(ids))
	unfinished := map[string][]int64{}
	experiments := map[string]bool{}
	match := e.Matcher()
	keys := e.Keys()
	err := from.Values(ctx, append(keys, "experiment", "state"), func(id int64, values []string) {
		experiment, state := values[len(keys)], values[len(keys)+1]
		if _, found := slices.BinarySearch(drawn, id); found {
			experiments[experiment] = true
		} else if state != string(record.Complete) && match(values[:len(keys)]) {
			unfinished[experiment] = append(unfinished[experiment], id)
		}
	})
	if err != nil {
		return nil, err
	}
	for experiment := range experiments {
		ids = append(ids, unfinished[experiment]...)
	}
	slices.Sort(ids)
	return results.ForHistory(ctx, from, ids, e, needs)
}

// judgedWorkload returns the only workload of a comparison, with the verdict of its gate.
func judgedWorkload(ctx context.Context, from *archive.Archive, c *comparison.Comparison) (*comparison.Workload, error) {
	l, err := onlyWorkload(c)
	if err != nil {
		return nil, err
	}
	return l, asRequireError(results.JudgeGates(ctx, from, c))
}

// kindsHelp lists the kinds of charts.
func kindsHelp() string {
	var b strings.Builder
	for _, kind := range kinds.All {
		fmt.Fprintf(&b, "  %-11s %s\n", kind.Name, strings.ReplaceAll(kind.Help, "\n", "\n"+strings.Repeat(" ", 14)))
	}
	return b.String()
}

// checkKindFlags rejects flags that apply only to other kinds of chart.
func checkKindFlags(kind kinds.Kind, given func(flag string) bool) error {
	for _, other := range kinds.All {
		for _, flag := range other.Flags {
			if given(flag) && !slices.Contains(kind.Flags, flag) {
				return usagef("--%s applies only to %s, not to %s", flag, kindsWith(flag), kind.Name)
			}
		}
	}
	return nil
}

// kindsWith names the kinds that take a flag.
func kindsWith(flag string) string {
	var names []string
	for _, k := range kinds.All {
		if slices.Contains(k.Flags, flag) {
			names = append(names, k.Name)
		}
	}
	return strings.Join(names, ", ")
}

// restoreFlags restores the flags recorded in a chart file, except those given on the command
// line.
func restoreFlags(flags *pflag.FlagSet, options map[string]string) error {
	for name, value := range options {
		known := name == "require" || slices.Contains(lookFlags, name) || slices.ContainsFunc(kinds.All, func(k kinds.Kind) bool { return slices.Contains(k.Flags, name) })
		if !known {
			return usagef("the chart was drawn with option %q, which this version of benchctl does not support", name)
		}
		if flags.Changed(name) {
			continue
		}
		values := []string{value}
		if name == "require" {
			values = strings.Fields(value)
		}
		for _, value := range values {
			if err := flags.Set(name, value); err != nil {
				return &usageError{err}
			}
		}
	}
	return nil
}

// onlyWorkload returns the comparison's single workload. Runs of different workloads
// cannot share a chart.
func onlyWorkload(c *comparison.Comparison) (*comparison.Workload, error) {
	switch len(c.Workloads) {
	case 0:
		return nil, fmt.Errorf("there is nothing to draw: %s", c.Nothing())
	case 1:
		return c.Workloads[0], nil
	}
	return nil, usagef("the selected runs are of different workloads, %s: add workload:NAME to the selection", c.Refs())
}

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/exchange"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/execution/wallclock"
)

func (a *app) exportCommand() *cobra.Command {
	var as, of, output string
	var warmups bool
	var metrics []string
	cmd := &cobra.Command{
		Use:   "export [SELECT] --format FORMAT [-o FILE|DIR]",
		Short: "Export runs as " + strings.Join(exportFormats(), ", "),
		Long: `Stream runs from the archive in a format that other programs read.

  benchfmt     input for benchstat: one line per operation of a run
  csv, jsonl   the columns of the archive's tables, plus the run's attributes
  parquet      the same columns, for DuckDB, ClickHouse, Spark and pandas
  openmetrics  text for Prometheus, with the timestamps of the measurements
  hdrlog       an HdrHistogram interval log
  perfdash     latency percentiles as JSON for Kubernetes' performance dashboard

SELECT is a selection, as in ` + "`benchctl runs`" + `. Without -o, the export goes to
standard output. If -o names a directory (one that exists, or a path that ends in
/), Parquet is written as one file per run, and existing files are left unchanged.

benchfmt, hdrlog and perfdash cannot mark an invalid result, so they omit it
unless SELECT has invalid:true. The other formats mark it.
docs/format/export.md lists the columns and units.`,
		Example: `  benchctl export workload:create-set-delete --format benchfmt | benchstat -col store -
  benchctl export last:1 --format csv --of samples -o samples.csv
  benchctl export --format parquet --of seconds -o lake/`,
		Args:        cobra.ArbitraryArgs,
		Annotations: map[string]string{selects: "yes"},
		RunE: func(cmd *cobra.Command, args []string) error {
			if as == "" { // infer the format from the file extension
				as = strings.TrimPrefix(filepath.Ext(output), ".")
			}
			if as == "" {
				return usagef("name the format with --format: %s", strings.Join(exportFormats(), ", "))
			}
			names, err := parseMetrics(metrics)
			if err != nil {
				return err
			}
			e := export{app: a, metrics: names, format: exchange.Format(as), of: exchange.Of(of), include: exchange.Include{Warmups: warmups}, output: output}
			if err := e.check(); err != nil {
				return err
			}
			from, err := a.readArchive(cmd.Context())
			if err != nil {
				return err
			}
			defer from.Close()
			expression, err := selected(cmd.Context(), from, args)
			if err != nil {
				return err
			}
			e.include.Invalid, err = expression.AsksForInvalid()
			if err != nil {
				return err
			}
			if err := e.write(cmd.Context(), from, expression); err != nil {
				return a.explainNoRuns(cmd.Context(), from, err)
			}
			return nil
		},
	}
	metricFlag(cmd, &metrics, "with --format benchfmt, also write")
	cmd.Flags().StringVar(&as, "format", "", "output `FORMAT`: "+strings.Join(exportFormats(), ", ")+" (default: from the extension of FILE)")
	cmd.Flags().StringVar(&of, "of", string(exchange.Summaries),
		"the `DATA` to export: summaries (a row per phase and type of operation), seconds (per thread and second), "+
			"samples (per executed operation), server-phases (server metrics per phase) or server-seconds (server metrics over time)")
	cmd.Flags().BoolVar(&warmups, "warmup", false, "include warm-up phases in csv and jsonl summaries")
	cmd.Flags().StringVarP(&output, "output", "o", "", "write to `FILE`, or for parquet to a directory")
	return cmd
}

func exportFormats() []string {
	var names []string
	for _, f := range exchange.Formats {
		names = append(names, string(f.Name))
	}
	return names
}

// export holds the options of the export command.
type export struct {
	*app
	format  exchange.Format
	of      exchange.Of
	include exchange.Include
	metrics []string // in addition to the standard ones
	output  string   // empty: standard output
}

// check validates the options before the archive is opened.
func (e *export) check() error {
	if err := e.format.Check(e.of); err != nil {
		return &usageError{err}
	}
	if err := checkOutput("-o", e.output); err != nil {
		return err
	}
	if e.include.Warmups && !e.format.LeavesWarmups(e.of) {
		return usagef("--warmup applies only to summaries in csv and jsonl")
	}
	if len(e.metrics) > 0 && e.format != exchange.Benchfmt {
		return usagef("--metric is only for benchfmt: the other formats have fixed columns")
	}
	switch f, isFile := e.environment.stdout.(*os.File); {
	case e.toDir() && e.format != exchange.Parquet:
		return usagef("%s is a directory, and only parquet can be exported to a directory: name a file", e.output)
	case e.output == "" && e.format.Binary() && isFile && term.IsTerminal(int(f.Fd())):
		return usagef("%s is a binary format and cannot be printed to a terminal: write it to a file with -o FILE", e.format)
	}
	return nil
}

func (e *export) toDir() bool {
	info, err := os.Stat(e.output)
	return err == nil && info.IsDir() || strings.HasSuffix(e.output, "/")
}

func (e *export) write(ctx context.Context, from *archive.Archive, expression *selection.Expression) error {
	if e.format == exchange.Benchfmt || e.format == exchange.Perfdash {
		return e.compared(ctx, from, expression)
	}
	ids, missing, err := comparison.Find(ctx, from, expression)
	if err != nil {
		return err
	}
	e.warnOfUnmatched(ctx, from, missing)
	if ids == nil { // nil means all runs
		if err := from.Values(ctx, nil, func(run int64, _ []string) { ids = append(ids, run) }); err != nil {
			return err
		}
	}
	if len(ids) == 0 {
		return &comparison.NoRuns{}
	}
	err = e.warnOfUnknownTimes(ctx, from, ids)
	if err != nil {
		return err
	}
	line := newConsole(e.stderr)
	defer line.clear()
	progress := func(done, of int, rows int64) {
		line.status("exported %s of %s, %s rows", format.Integer(done), format.Count(of, "run"), format.Integer(rows))
	}
	if e.toDir() {
		laid, err := exchange.Lay(ctx, from, ids, e.of, e.output, progress)
		line.clear()
		if err != nil {
			return err
		}
		e.reportLayout(laid)
		e.warnOfPruned(laid.Pruned)
		return nil
	}
	return e.put(func(to io.Writer) error {
		written, err := exchange.Write(ctx, from, ids, e.of, e.format, e.include, to, progress)
		line.clear()
		if err != nil {
			return err
		}
		e.warnOfPruned(written.Pruned)
		if written.Rows == 0 && written.Omitted == 0 {
			return fmt.Errorf("there are no %s of the selected runs in %s: none were recorded, or they were pruned", e.of, e.format)
		}
		return e.reportOmitted(written.Omitted, written.Rows > 0)
	})
}

func (e *export) warnOfPruned(runs int) {
	if runs > 0 {
		e.printWarning(fmt.Sprintf("skipped %s whose samples were pruned", format.Count(runs, "run")))
	}
}

// reportOmitted says how many invalid results the export omits. It is an error if nothing remains.
func (e *export) reportOmitted(invalid int, othersRemain bool) error {
	if invalid == 0 {
		return nil
	}
	text := fmt.Sprintf("omitted %s, which %s cannot mark; to export invalid results, add invalid:true to the selection, or use csv",
		format.Count(invalid, "invalid result"), e.format)
	if !othersRemain {
		return errors.New("there is nothing to export: " + text)
	}
	e.printWarning(text)
	return nil
}

// countInvalidRows returns the number of invalid results in a comparison.
func countInvalidRows(c *comparison.Comparison) (invalid int) {
	for _, l := range c.Workloads {
		for _, r := range l.Rows {
			if r.IsInvalid() {
				invalid++
			}
		}
	}
	return invalid
}

// warnOfUnknownTimes counts the paired runs whose turns were not recorded, if the export has wall-clock times.
func (e *export) warnOfUnknownTimes(ctx context.Context, from *archive.Archive, ids []int64) error {
	var effect string
	switch {
	case e.format == exchange.HDRLog:
		effect = "the log's times omit the pauses between them"
	case e.format == exchange.OpenMetrics && e.of == exchange.Seconds:
		effect = "each second has the label `second` and the time of its run's end"
	default:
		return nil
	}
	unknown := 0
	for _, id := range ids {
		run, err := from.Run(ctx, id)
		if err != nil {
			return err
		}
		clock, err := wallclock.ReadClock(ctx, from, &run)
		if err != nil {
			return err
		}
		if clock == nil {
			unknown++
		}
	}
	if unknown > 0 {
		e.printWarning(fmt.Sprintf("the turns of %s were not recorded, so %s", format.Count(unknown, "paired run"), effect))
	}
	return nil
}

// compared exports the same runs that tables and charts compare. The formats that it
// writes cannot hold warnings, so it prints the warnings to standard error.
func (e *export) compared(ctx context.Context, from *archive.Archive, expression *selection.Expression) error {
	needs := comparison.Criteria{Metrics: e.metrics}.Needs()
	c, err := comparison.Select(ctx, from, expression, needs)
	if err != nil {
		return err
	}
	e.warnOfUnmatched(ctx, from, c.Missing)
	if len(c.Workloads) == 0 {
		return fmt.Errorf("there is nothing to export: %s", c.Nothing())
	}
	if invalid := countInvalidRows(c); invalid > 0 && !e.include.Invalid {
		needs.OnlyValid = true
		c, err = comparison.Select(ctx, from, expression, needs)
		if err == nil {
			err = e.reportOmitted(invalid, len(c.Workloads) > 0)
		}
		if err != nil {
			return err
		}
	}
	err = e.put(func(to io.Writer) error {
		if e.format == exchange.Perfdash {
			return exchange.WritePerfdash(to, c)
		}
		_, err := exchange.WriteBenchfmt(to, c)
		return err
	})
	if err != nil {
		return err
	}
	for _, l := range c.Workloads {
		report.Notes(e.stderr, "!", l.Warnings)
	}
	report.Notes(e.stderr, "!", slices.Concat(c.Absent, c.RunWarnings))
	return nil
}

// put writes to the output file, or to standard output until the reader closes it.
func (e *export) put(write func(io.Writer) error) error {
	if e.output != "" {
		if err := stream(e.output, write); err != nil {
			return err
		}
		fmt.Fprintln(e.stderr, "wrote", e.output)
		return nil
	}
	err := write(stoppingWriter{e.data})
	if errors.Is(err, errGone) {
		return nil // app.printed reports a real write error
	}
	return err
}

func (e *export) reportLayout(laid exchange.Laid) {
	directory := filepath.Join(e.output, string(e.of))
	said := []string{fmt.Sprintf("wrote %s with %s rows into %s", format.Count(laid.Written, "file"), format.Integer(laid.Rows), directory)}
	if laid.Written == 0 {
		said[0] = "nothing new for " + directory
	}
	for _, some := range []struct {
		n    int
		says string
	}{
		{laid.Kept, "%s already exported"}, {laid.Running, "%s still in progress"}, {laid.Nothing, "%s without " + string(e.of)},
		{laid.Unnamed, "%s with an old schema (migrate with `benchctl archive upgrade`)"},
	} {
		if some.n > 0 {
			said = append(said, fmt.Sprintf(some.says, format.Count(some.n, "run")))
		}
	}
	fmt.Fprintln(e.stderr, strings.Join(said, "; "))
}

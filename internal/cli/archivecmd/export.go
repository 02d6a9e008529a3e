package archivecmd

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

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/app/exchange"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/wallclock"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// ExportFormats returns the values of --format.
func ExportFormats() []string {
	var names []string
	for _, f := range exchange.Formats {
		names = append(names, string(f.Name))
	}
	return names
}

// Export returns the command `benchctl export`.
func Export(a *cmdenv.App) *cobra.Command {
	var as, of, output string
	var warmups bool
	var metrics []string
	cmd := &cobra.Command{
		Use:   "export [SELECT] --format FORMAT [-o FILE|DIR]",
		Short: "Export runs as " + strings.Join(ExportFormats(), ", "),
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

benchfmt, hdrlog and perfdash omit invalid results unless SELECT has invalid:true.
docs/reference/export.md lists the columns and units.`,
		Example: `  benchctl export workload:create-set-delete --format benchfmt | benchstat -col store -
  benchctl export last:1 --format csv --of samples -o samples.csv
  benchctl export --format parquet --of seconds -o lake/`,
		Args:        cobra.ArbitraryArgs,
		Annotations: map[string]string{cmdenv.Selects: "yes"},
		RunE: func(cmd *cobra.Command, args []string) error {
			if as == "" { // infer the format from the file extension
				as = strings.TrimPrefix(filepath.Ext(output), ".")
			}
			if as == "" {
				return cmdenv.Usagef("name the format with --format: %s", strings.Join(ExportFormats(), ", "))
			}
			names, err := cmdenv.ParseMetrics(metrics)
			if err != nil {
				return err
			}
			e := export{App: a, metrics: names, format: exchange.Format(as), of: exchange.Of(of), include: exchange.Include{Warmups: warmups}, output: output}
			if err := e.check(); err != nil {
				return err
			}
			from, err := a.ReadArchive(cmd.Context())
			if err != nil {
				return err
			}
			defer from.Close()
			expression, err := cmdenv.Selected(cmd.Context(), from, args)
			if err != nil {
				return err
			}
			e.include.Invalid, err = expression.AsksForInvalid()
			if err != nil {
				return err
			}
			if err := e.write(cmd.Context(), from, expression); err != nil {
				return a.ExplainNoRuns(cmd.Context(), from, err)
			}
			return nil
		},
	}
	cmdenv.MetricFlag(cmd, &metrics, "with --format benchfmt, also write")
	cmd.Flags().StringVar(&as, "format", "", "output `FORMAT`: "+strings.Join(ExportFormats(), ", ")+" (default: from the extension of FILE)")
	cmd.Flags().StringVar(&of, "of", string(exchange.Summaries),
		"the `DATA` to export: summaries (a row per phase and type of operation), seconds (per thread and second), "+
			"samples (per executed operation), server-phases (server metrics per phase) or server-seconds (server metrics over time)")
	cmd.Flags().BoolVar(&warmups, "warmup", false, "include warm-up phases in csv and jsonl summaries")
	cmd.Flags().StringVarP(&output, "output", "o", "", "write to `FILE`, or for parquet to a directory")
	return cmd
}

// export holds the options of the export command.
type export struct {
	*cmdenv.App
	format  exchange.Format
	of      exchange.Of
	include exchange.Include
	metrics []string // in addition to the standard ones
	output  string   // empty: standard output
}

// check validates the options before the archive is opened.
func (e *export) check() error {
	if err := e.format.Check(e.of); err != nil {
		return &cmdenv.UsageError{Err: err}
	}
	if err := cmdenv.CheckOutput("-o", e.output); err != nil {
		return err
	}
	if e.include.Warmups && !e.format.LeavesWarmups(e.of) {
		return cmdenv.Usagef("--warmup applies only to summaries in csv and jsonl")
	}
	if len(e.metrics) > 0 && e.format != exchange.Benchfmt {
		return cmdenv.Usagef("--metric is only for benchfmt: the other formats have fixed columns")
	}
	switch f, isFile := e.Environment.Stdout.(*os.File); {
	case e.toDir() && e.format != exchange.Parquet:
		return cmdenv.Usagef("%s is a directory, and only parquet can be exported to a directory: name a file", e.output)
	case e.output == "" && e.format.Binary() && isFile && term.IsTerminal(int(f.Fd())):
		return cmdenv.Usagef("%s is a binary format and cannot be printed to a terminal: write it to a file with -o FILE", e.format)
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
	ids, missing, err := reader.Find(ctx, from, expression)
	if err != nil {
		return err
	}
	e.WarnOfUnmatched(ctx, from, missing)
	if ids == nil { // nil means all runs
		if err := from.Values(ctx, nil, func(run int64, _ []string) { ids = append(ids, run) }); err != nil {
			return err
		}
	}
	if len(ids) == 0 {
		return &reader.NoRuns{}
	}
	err = e.warnOfUnknownTimes(ctx, from, ids)
	if err != nil {
		return err
	}
	line := cmdenv.NewConsole(e.Stderr)
	defer line.Clear()
	progress := func(done, of int, rows int64) {
		line.Status("exported %s of %s, %s rows", format.Integer(done), format.Count(of, "run"), format.Integer(rows))
	}
	if e.toDir() {
		laid, err := exchange.Lay(ctx, from, ids, e.of, e.output, progress)
		line.Clear()
		if err != nil {
			return err
		}
		e.reportLayout(laid)
		e.warnOfPruned(laid.Pruned)
		return nil
	}
	return e.put(func(to io.Writer) error {
		written, err := exchange.Write(ctx, from, ids, e.of, e.format, e.include, to, progress)
		line.Clear()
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
		e.PrintWarning(fmt.Sprintf("skipped %s whose samples were pruned", format.Count(runs, "run")))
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
	e.PrintWarning(text)
	return nil
}

// countInvalidRows returns the number of invalid results in a comparison.
func countInvalidRows(c *comparison.Comparison) (invalid int) {
	for _, w := range c.Workloads {
		for _, r := range w.Rows {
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
		e.PrintWarning(fmt.Sprintf("the turns of %s were not recorded, so %s", format.Count(unknown, "paired run"), effect))
	}
	return nil
}

// compared exports the same runs that tables and charts compare. The formats that it
// writes cannot hold warnings, so it prints the warnings to standard error.
func (e *export) compared(ctx context.Context, from *archive.Archive, expression *selection.Expression) error {
	needs := difference.Criteria{Metrics: e.metrics}.Needs()
	c, err := reader.Select(ctx, from, expression, needs)
	if err != nil {
		return err
	}
	e.WarnOfUnmatched(ctx, from, c.Missing)
	if len(c.Workloads) == 0 {
		return fmt.Errorf("there is nothing to export: %s", c.WhyEmpty())
	}
	if invalid := countInvalidRows(c); invalid > 0 && !e.include.Invalid {
		needs.OnlyValid = true
		c, err = reader.Select(ctx, from, expression, needs)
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
	for _, w := range c.Workloads {
		tables.WriteNotes(e.Stderr, "!", w.Warnings)
	}
	tables.WriteNotes(e.Stderr, "!", slices.Concat(c.Absent, c.RunWarnings))
	return nil
}

// put writes to the output file, or to standard output until the reader closes it.
func (e *export) put(write func(io.Writer) error) error {
	if e.output != "" {
		if err := cmdenv.Stream(e.output, write); err != nil {
			return err
		}
		fmt.Fprintln(e.Stderr, "wrote", e.output)
		return nil
	}
	err := write(cmdenv.StoppingWriter{Output: e.Data})
	if errors.Is(err, cmdenv.ErrGone) {
		return nil // cmdenv.App.Printed reports a real write error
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
	fmt.Fprintln(e.Stderr, strings.Join(said, "; "))
}

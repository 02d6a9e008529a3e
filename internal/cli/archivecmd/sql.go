package archivecmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/machine"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/queryrows"
)

// rowsOutput returns the output stream for a format.
func rowsOutput(a *cmdenv.App, format string) io.Writer {
	switch format {
	case "json":
		return cmdenv.StoppingWriter{Output: a.JSON}
	case "csv":
		return cmdenv.StoppingWriter{Output: a.Data}
	}
	return cmdenv.StoppingWriter{Output: a.Stdout}
}

// SQL returns the command `benchctl sql`.
func SQL(a *cmdenv.App) *cobra.Command {
	format, asJSON := "table", false
	var timeout time.Duration
	var memory int64 // MiB
	cmd := &cobra.Command{
		Use:   "sql [QUERY]",
		Short: "Query the archive with SQL",
		Long: `Run a read-only SQL query on the archive. .tables and .schema [TABLE] describe it.
leads and sizings have the conclusions of experiments, results has each run's
metrics, and samples has a row for every operation, decoded on demand. Extra
functions include median(x) and percentile(x, p), and average(x, geometric)
combines the runs of a series as reports do.

Without QUERY, or if it is -, the query is read from standard input. See also
docs/reference/archive.md.`,
		Example: `  benchctl sql "select started_at, op_name, ahead, behind, ratio, low, high
                from leads where main_setup order by started_at"
  benchctl sql "select series, store, nodes, threads, conditions,
                       average(p99_ns, geometric)
                from results group by series"`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) == 2 && strings.HasPrefix(args[0], ".") { // such as .schema runs
				return nil
			}
			return cobra.MaximumNArgs(1)(cmd, args)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if !slices.Contains(queryrows.RowFormats, format) {
				return cmdenv.Usagef("invalid --format %q: want one of %s", format, strings.Join(queryrows.RowFormats, ", "))
			}
			if asJSON {
				if cmd.Flags().Changed("format") && format != "json" {
					return cmdenv.Usagef("--json cannot be used with --format %s", format)
				}
				format = "json"
			}
			query, err := readQuery(a, cmd, args)
			if err != nil {
				return err
			}
			query, err = translateDotCommand(query)
			if err != nil {
				return err
			}
			from, err := a.ReadArchive(cmd.Context())
			if err != nil {
				return err
			}
			defer from.Close()
			ctx, cancel := cmd.Context(), context.CancelFunc(func() {})
			if timeout > 0 {
				ctx, cancel = context.WithTimeout(ctx, timeout)
			}
			defer cancel()
			maxBytes := memory << 20
			if maxBytes <= 0 {
				maxBytes = machine.Memory() / 2
			}
			ctx, stop := machine.WithMemory(ctx, maxBytes)
			defer stop()
			err = printQuery(ctx, a, from, query, format)
			switch {
			case err != nil && errors.Is(context.Cause(ctx), machine.ErrMemory):
				return tooLargeError(maxBytes)
			case errors.Is(err, context.DeadlineExceeded):
				return fmt.Errorf("the query took longer than %s: filter by run, or raise --timeout", timeout)
			}
			return err
		},
	}
	cmd.Flags().StringVar(&format, "format", format, "output `FORMAT`: "+strings.Join(queryrows.RowFormats, ", "))
	cmd.Flags().DurationVar(&timeout, "timeout", 0, "abort the query after `DURATION` (default: no limit)")
	cmd.Flags().Int64Var(&memory, "memory", 0,
		"abort the query if benchctl uses more than `MIB` mebibytes of memory (default: half of the memory available to it)")
	cmd.Flags().BoolVar(&asJSON, "json", false, "short for --format json")
	return cmd
}

// printQuery runs a query and prints its result.
func printQuery(ctx context.Context, a *cmdenv.App, from *archive.Archive, query, format string) error {
	rows, err := from.Query(ctx, query)
	if err != nil {
		return err
	}
	defer rows.Close()
	if rows.Warning != "" {
		a.PrintWarning(rows.Warning)
	}
	err = queryrows.WriteRows(rowsOutput(a, format), rows, format)
	if errors.Is(err, cmdenv.ErrGone) {
		return nil // cmdenv.App.Printed reports a real write error
	}
	return err
}

func tooLargeError(maxBytes int64) error {
	return fmt.Errorf("the query took more than %s of memory: filter by run, or raise --memory", format.Size(maxBytes))
}

package reportcmd

import (
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/view/rundetails"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// printAccounts prints the details of runs as JSON.
func printAccounts(a *cmdenv.App, accounts []record.Account) error {
	return jsondoc.Write(a.JSON, jsondoc.Runs{
		Version: jsondoc.Version, Archive: a.ArchivePath, Runs: accounts,
	})
}

// Runs returns the command `benchctl runs`.
func Runs(a *cmdenv.App) *cobra.Command {
	var all, asJSON bool
	cmd := &cobra.Command{
		Use:   "runs [SELECT]",
		Short: "List runs",
		Long: `List runs. SELECT filters them with key:value terms, such as

  store:etcd,raftembed nodes:3 threads:10..50 NOT state:failed

Commas separate alternatives. FROM..TO is an inclusive range, and either end may
be omitted. NOT before a term excludes the runs that match it. since:DATE and
until:DATE filter by start time, and last:N keeps the N newest matches.
docs/reference/selections.md lists the keys.

The name of a store, workload or setup needs no key: etcd means store:etcd. A
number alone selects that experiment, "last" the newest experiment, and
"previous" the one before it. DATE may be an age in hours, days or weeks, such as
since:30d.

For a complete run, "ops/s" is the throughput over all measured phases, and
"worst p99" is the highest p99 latency of any operation. "ops/s" and "ops" do not
count the events that watchers received. A dash means unknown. An "invalid" run
is complete, but has a warning that invalidates its results.`,
		Example: `  benchctl runs store:raftembed state:complete
  benchctl runs since:2026-01-01 last:5
  benchctl runs raftembed since:30d`,
		Args:        cobra.ArbitraryArgs,
		Annotations: map[string]string{cmdenv.Selects: "yes"},
		RunE: func(cmd *cobra.Command, args []string) error {
			from, err := a.ReadArchive(cmd.Context())
			if err != nil {
				return err
			}
			defer from.Close()
			expression, err := cmdenv.Selected(cmd.Context(), from, args)
			if err != nil {
				return err
			}
			ids, missing, err := reader.Find(cmd.Context(), from, expression)
			if err != nil {
				return a.ExplainNoRuns(cmd.Context(), from, err)
			}
			a.WarnOfUnmatched(cmd.Context(), from, missing)
			if asJSON {
				accounts, err := from.Accounts(cmd.Context(), ids...)
				if err != nil {
					return err
				}
				if len(accounts) == 0 {
					return a.ExplainNoRuns(cmd.Context(), from, &reader.NoRuns{})
				}
				return printAccounts(a, accounts)
			}
			lines, err := from.RunList(cmd.Context(), ids...)
			if err != nil {
				return err
			}
			var uncounted []int64
			none := true
			for l := range lines {
				none = false
				if l.Uncounted && l.State == record.Interrupted {
					uncounted = append(uncounted, l.ID)
				}
			}
			if none {
				return a.ExplainNoRuns(cmd.Context(), from, &reader.NoRuns{})
			}
			warnOfUnsummarized(a, uncounted...)
			if all || !a.OnTerminal() {
				return rundetails.WriteRuns(a.Stdout, lines)
			}
			return printNewestRuns(a, lines, expression.Last())
		},
	}
	cmdenv.AllFlag(cmd, &all)
	cmdenv.JSONFlag(cmd, &asJSON)
	return cmd
}

// warnOfUnsummarized explains why runs have no results: their process was killed, and a
// read-only command cannot compute the summaries.
func warnOfUnsummarized(a *cmdenv.App, runs ...int64) {
	var numbers []string
	for _, id := range runs {
		numbers = append(numbers, strconv.FormatInt(id, 10))
	}
	if len(numbers) > 0 {
		note := "samples recorded before benchctl was killed are archived but not yet summarized: run " + strings.Join(numbers, ", ") +
			"; `benchctl archive upgrade` or the next run will summarize them"
		tables.WriteNotes(a.Stderr, "!", []string{note})
	}
}

package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/execution/nextcommand"
)

// readArchive opens the archive read-only. Reads warn about corrupt runs and skip them.
func (a *app) readArchive(ctx context.Context) (*archive.Archive, error) {
	return a.openToRead(ctx, a.archivePath)
}

func (a *app) openToRead(ctx context.Context, path string) (*archive.Archive, error) {
	from, err := archive.OpenReadOnly(ctx, path)
	if err != nil {
		return nil, err
	}
	a.warnOfLostLog(from)
	from.OnDamage(func(p archive.Problem) {
		report.Notes(a.stderr, "!", []string{fmt.Sprintf("run %d of %s is corrupt and was skipped (%s); run `%s` for details", p.RunID, path, p.Text, nextcommand.Verify(path))})
	})
	return from, nil
}

func (a *app) warnOfLostLog(from *archive.Archive) {
	if lost := from.Lost(); lost != "" {
		report.Notes(a.stderr, "!", []string{fmt.Sprintf("archive %s: %s", from.Path(), lost)})
	}
}

// openQuietly opens the archive read-only without printing warnings. It is for callers that
// report corruption themselves, and for shell completion.
func (a *app) openQuietly(ctx context.Context) (*archive.Archive, error) {
	return archive.OpenReadOnly(ctx, a.archivePath)
}

func (a *app) runsCommand() *cobra.Command {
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
is complete, but has a warning that invalidates its results.
On a terminal, the list has the newest runs and the columns that fit, unless you
pass --all. It omits the date, labels, changed options and the workload last.`,
		Example: `  benchctl runs store:raftembed state:complete
  benchctl runs since:2026-01-01 last:5
  benchctl runs raftembed since:30d`,
		Args:        cobra.ArbitraryArgs,
		Annotations: map[string]string{selects: "yes"},
		RunE: func(cmd *cobra.Command, args []string) error {
			from, err := a.readArchive(cmd.Context())
			if err != nil {
				return err
			}
			defer from.Close()
			expression, err := selected(cmd.Context(), from, args)
			if err != nil {
				return err
			}
			ids, missing, err := comparison.Find(cmd.Context(), from, expression)
			if err != nil {
				return a.explainNoRuns(cmd.Context(), from, err)
			}
			a.warnOfUnmatched(cmd.Context(), from, missing)
			if asJSON {
				accounts, err := from.Accounts(cmd.Context(), ids...)
				if err != nil {
					return err
				}
				if len(accounts) == 0 {
					return a.explainNoRuns(cmd.Context(), from, &comparison.NoRuns{})
				}
				return a.writeJSON(accounts)
			}
			lines, err := from.RunList(cmd.Context(), ids...)
			if err != nil {
				return err
			}
			var uncounted []int64
			none := true
			for l := range lines {
				if none = false; l.Uncounted && l.State == record.Interrupted {
					uncounted = append(uncounted, l.ID)
				}
			}
			if none {
				return a.explainNoRuns(cmd.Context(), from, &comparison.NoRuns{})
			}
			a.warnOfUnsummarized(uncounted...)
			if all || !a.onTerminal() {
				return report.WriteRuns(a.stdout, lines)
			}
			return a.printNewestRuns(lines, expression.Last())
		},
	}
	allFlag(cmd, &all)
	jsonFlag(cmd, &asJSON)
	return cmd
}

// warnOfUnsummarized explains why runs have no results: their process was killed, and a
// read-only command cannot compute the summaries.
func (a *app) warnOfUnsummarized(runs ...int64) {
	var numbers []string
	for _, id := range runs {
		numbers = append(numbers, strconv.FormatInt(id, 10))
	}
	if len(numbers) > 0 {
		report.Notes(a.stderr, "!", []string{"samples recorded before benchctl was killed are archived but not yet summarized: run " + strings.Join(numbers, ", ") +
			"; `benchctl archive upgrade` or the next run will summarize them"})
	}
}

// newest is the id that stands for the newest run or experiment.
const newest = -1

// parseNumber parses the number of a run or experiment, or "last".
func parseNumber(text string) (int64, error) {
	if text == selection.Last {
		return newest, nil
	}
	n, err := strconv.ParseInt(text, 10, 64)
	if err == nil && n < 1 {
		err = errors.New("numbers start at 1")
	}
	return n, err
}

func (a *app) showCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:     "show RUN",
		Short:   "Show the details of a run, given its number or \"last\"",
		Example: "  benchctl show last",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			id, err := parseNumber(args[0])
			if err != nil {
				return usagef("invalid run %q: want a run number or \"last\"; `benchctl runs` lists the runs", args[0])
			}
			from, err := a.readArchive(cmd.Context())
			if err != nil {
				return err
			}
			defer from.Close()
			if id == newest {
				if id, _, err = from.Newest(cmd.Context()); err != nil {
					return err
				}
				if id == 0 {
					return a.explainNoRuns(cmd.Context(), from, &comparison.NoRuns{})
				}
			}
			account, err := from.Account(cmd.Context(), id)
			if err != nil {
				return err
			}
			if account.State == record.Interrupted && account.EndedAt.IsZero() {
				a.warnOfUnsummarized(id)
			}
			if asJSON {
				return a.writeJSON([]record.Account{account})
			}
			return report.Show(a.stdout, account)
		},
	}
	jsonFlag(cmd, &asJSON)
	return cmd
}

// writeJSON prints the details of runs as JSON.
func (a *app) writeJSON(accounts []record.Account) error {
	return report.WriteJSON(a.json, report.Document{
		Version: report.DocumentVersion, Archive: a.archivePath, Runs: accounts,
	})
}

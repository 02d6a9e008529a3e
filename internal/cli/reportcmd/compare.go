package reportcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/app/answering"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/present"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Compare returns the command `benchctl compare`.
func Compare(a *cmdenv.App) *cobra.Command {
	var by, versus, baseline, layout, margin string
	var metrics []string
	var failOn, accept, require []string
	var self, explain, strict, asJSON bool
	cmd := &cobra.Command{
		Use:   "compare [A B] | compare --by KEY[,KEY] [--vs VALUE] [SELECT] | compare --baseline FILE [SELECT] | compare --self [SELECT]",
		Short: "Compare runs, with confidence intervals and significance tests",
		Long: `Compare the runs of two selections, or group the runs of one selection by a key.
A and B are selections, as in ` + "`benchctl runs`" + `. Each is one argument, so quote a
selection that contains spaces. Three or more names give one group each. Without
A and B, compare takes the stores of the newest experiment, or of the experiment
whose number you give.

The first name is the baseline. With --by, name the baseline with --vs (for its
default, see docs/reference/selections.md).

Each group gets its change from the baseline with a confidence interval, and a
verdict: better, worse, equivalent, inconclusive or not judged (see
docs/guides/trust.md). Stores get a lead, such as "etcd 1.4×", instead of a signed
change. Neither group is called better if they differ in their transport, or in a
guarantee that the workload uses. --notes adds the p-values.

--fail-on exits with code 6 if a result is significantly worse, and its estimate
is beyond a threshold, such as throughput<-5% or 'set p99>+10%'. By default,
error-rate>+0.1pp (percentage points) applies too. docs/guides/regressions.md has
the rules and the other exit codes.

--metric and --fail-on accept the metrics below. Latency counts from the time at
which an operation was due, and service time from the time at which it started.

` + cmdenv.MetricsHelp(),
		Example: `  benchctl compare store:etcd store:zookeeper
  benchctl compare previous last
  benchctl compare 'store:etcd nodes:1' 'store:etcd nodes:3'
  benchctl compare --by store --vs etcd workload:create-set-delete
  benchctl compare label.build:a label.build:b --fail-on 'p99>+10%' --fail-on 'throughput<-5%'
  benchctl compare --baseline release.db --fail-on 'throughput<-5%'`,
		Args:        cobra.ArbitraryArgs,
		Annotations: map[string]string{cmdenv.Selects: "yes"},
		RunE: func(cmd *cobra.Command, args []string) error {
			cmdenv.PostponeGC()
			cmd.SetContext(results.JudgeOnce(cmd.Context()))
			hasSideFlags := by != "" || baseline != "" || versus != ""
			hasGateFlags := strict || len(failOn)+len(accept)+len(require) > 0
			hasResultFlags := explain || layout != "" || margin != "" || len(metrics) > 0
			switch {
			case self && (hasSideFlags || hasGateFlags || hasResultFlags):
				return cmdenv.Usagef("--self cannot be used with other comparison flags, except --json")
			case self:
				return compareSelf(cmd.Context(), a, args, asJSON)
			case baseline != "" && by != "":
				return cmdenv.Usagef("--baseline cannot be used with --by: --baseline compares two archives, --by compares runs within one")
			case len(require) > 0 && (baseline != "" || len(failOn) > 0):
				return cmdenv.Usagef("--require cannot be used with --baseline or --fail-on: check the targets with `benchctl report --require`")
			case by == "" && versus != "":
				return cmdenv.Usagef("--vs chooses the baseline among the values of --by: add --by KEY")
			case by == "" && baseline == "" && len(args) == 2 && cmdenv.AreFiles(args):
				return cmdenv.Usagef("%s and %s are files: compare them with --baseline %s --archive %s",
					args[0], args[1], escape.Shell(args[0]), escape.Shell(args[1]))
			}
			if err := cmdenv.CheckGateFlags(failOn, accept, strict, layout, asJSON); err != nil {
				return err
			}
			criteria, err := cmdenv.GateCriteria(margin, metrics, failOn, accept)
			if err != nil {
				return err
			}
			criteria.FailOnInconclusive = strict
			if by != "" && versus == "" && len(failOn) > 0 {
				return cmdenv.Usagef("a gate with --by needs --vs: add --vs VALUE to say which value of %s is the baseline", by)
			}
			// A gate must name its sides, so that an empty variable in a script cannot make it pass.
			if by == "" && baseline == "" && len(failOn)+len(require) == 0 && meansOneExperiment(args) {
				by = "store"
				args, err = experimentWithStores(cmd.Context(), a, args)
				if err != nil {
					return err
				}
			}
			sides, err := a.ExpandSides(cmd.Context(), args, by != "" || baseline != "", baseline != "")
			if err != nil {
				return err
			}
			q := answering.CompareQuery(criteria, versus)
			q.Explain = explain
			q.Require = require
			q.OverTime = q.OverTime && !explain && len(require) == 0 // these flags ask about runs
			return compare(cmd.Context(), a, q, sides.Selections, compareFlags{cmp.Or(by, sides.ListKey), baseline, layout, asJSON})
		},
	}
	cmd.Flags().StringVar(&by, "by", "", "group the runs by `KEY`, or by several keys separated by commas")
	cmd.Flags().StringVar(&versus, "vs", "", "use the group with this `VALUE` of --by as the baseline (required with --fail-on)")
	cmd.Flags().StringVar(&baseline, "baseline", "", "use the runs in the archive `FILE` as the baseline, such as those of the last release")
	cmd.Flags().StringArrayVar(&failOn, "fail-on", nil, "exit with code 6 if a significant change is beyond `THRESHOLD` (repeatable)")
	cmd.Flags().BoolVar(&explain, "explain", false, "list the server metrics and profiled functions that changed most (needs 4 repeats)")
	cmd.Flags().BoolVar(&self, "self", false, "A/A test: split identical runs into groups and report this machine's false positive rate")
	cmdenv.FormatFlag(cmd, &layout)
	cmdenv.RequireFlag(cmd.Flags(), &require)
	cmdenv.AcceptFlag(cmd.Flags(), &accept)
	cmdenv.InconclusiveFlag(cmd.Flags(), &strict)
	cmdenv.MarginFlag(cmd, &margin)
	cmdenv.MetricFlag(cmd, &metrics, "also compare")
	a.NotesFlag(cmd)
	cmdenv.JSONFlag(cmd, &asJSON)
	return cmd
}

// meansOneExperiment reports whether the arguments are absent, or only a number or "last".
func meansOneExperiment(args []string) bool {
	_, err := cmdenv.ParseNumber(strings.Join(args, " "))
	return len(args) == 0 || err == nil
}

// experimentWithStores selects an experiment, by default the newest. It rejects one that has a single store.
func experimentWithStores(ctx context.Context, a *cmdenv.App, args []string) ([]string, error) {
	from, err := a.OpenQuietly(ctx)
	if err != nil {
		return nil, err
	}
	defer from.Close()
	from.OnDamage(func(archive.Problem) {}) // the comparison reports corrupt runs
	word := cmp.Or(strings.Join(args, " "), selection.Last)
	id, _ := cmdenv.ParseNumber(word) // see meansOneExperiment
	if id == cmdenv.Newest {
		_, id, err = from.Newest(ctx)
		if err != nil {
			return nil, err
		}
	}
	runs, err := from.RunsOf(ctx, id)
	if err != nil {
		return nil, err
	}
	if len(runs) > 0 && !slices.ContainsFunc(runs, func(r record.Run) bool { return r.Store != runs[0].Store }) {
		return nil, cmdenv.Usagef("experiment %d has only the store %s: name two selections, or use --by KEY or --baseline FILE", id, runs[0].Store)
	}
	return []string{word}, nil
}

// compareFlags holds the flags of `compare` that choose the sides and the output.
type compareFlags struct {
	by, baseline, layout string
	asJSON               bool
}

// compare compares two selections, two archives, or the groups of one selection.
func compare(ctx context.Context, a *cmdenv.App, q results.Query, args []string, f compareFlags) error {
	from, err := a.ReadArchive(ctx)
	if err != nil {
		return err
	}
	defer from.Close()
	switch {
	case f.baseline != "":
		if q.Baseline, err = openBaseline(ctx, a, f.baseline); err != nil {
			return err
		}
		defer q.Baseline.Close()
		q.BaselineSelection, err = cmdenv.Selected(ctx, from, args[1:])
		if err != nil {
			return err
		}
		args = args[:1]
	case f.by == "":
		if q.Other, err = cmdenv.Selected(ctx, from, args[1:]); err != nil {
			return err
		}
		args = args[:1]
	}
	if q.Selection, err = cmdenv.Selected(ctx, from, args); err != nil {
		return err
	}
	q.By, err = answering.Keys(f.by)
	if err != nil {
		return cmdenv.Usagef("--by %s", err)
	}
	r, err := results.Of(ctx, from, q)
	if errors.Is(err, difference.ErrSides) { // another setup of a named store may be the missing side
		a.NoteOtherBuilds(ctx, from, q.Selection, q.Other)
	}
	if err != nil {
		return a.ExplainNoRuns(ctx, from, cmdenv.AsRequireError(err))
	}
	a.WarnOfUnmatched(ctx, from, r.Missing)
	tables.WriteNotes(a.Stderr, "!", answering.AbsentMetrics(r.Differences, q.Criteria.Metrics))
	noteAge(r.Verdict, r.Until)
	err = printComparison(ctx, a, from, q, r, f)
	if err != nil {
		return err
	}
	if len(q.Criteria.Thresholds) > 0 {
		a.WarnOfThresholds(r.Verdict)
	}
	if f.asJSON || f.layout == "markdown" { // these usually go to a file, so the error is all that a log has
		return r.Err()
	}
	return withoutResults(r)
}

// withoutResults returns the error of a comparison. That of a regression names only the thresholds, because the table has the results.
func withoutResults(r *results.Result) error {
	if !errors.Is(r.Err(), results.ErrRegression) || errors.Is(r.Err(), experiment.ErrViolated) {
		return r.Err()
	}
	var exceeded []string
	for _, result := range r.Verdict.Gate.With(gate.Regressed) {
		exceeded = append(exceeded, result.Threshold.String())
	}
	return fmt.Errorf("%w: %s", results.ErrRegression, strings.Join(slices.Compact(exceeded), ", "))
}

func printComparison(ctx context.Context, a *cmdenv.App, from *archive.Archive, q results.Query, r *results.Result, f compareFlags) error {
	if f.asJSON {
		err := r.AddSearches(ctx, from, q)
		if err != nil {
			return err
		}
		return jsondoc.Write(a.JSON, jsondoc.NewDifferences(r.Differences, r.ForJSON()))
	}
	choice, err := lead(ctx, a, from, q, r, a.Stdout, f.layout)
	if err != nil {
		return err
	}
	doc, err := present.AnswerStyle(a).Comparison(ctx, answering.Answer{From: from, Query: q, Result: r, Choice: choice})
	if err != nil {
		return err
	}
	if f.layout == "markdown" {
		return doc.Write(a.Stdout, document.Markdown)
	}
	page := a.Page(a.AllNotes || q.Explain || len(q.Criteria.Metrics)+len(q.Criteria.Thresholds) > 0)
	err = doc.Write(page, document.Text)
	if err != nil || len(q.Require) == 0 {
		return err
	}
	return tables.PrintTargets(page, r.Targets)
}

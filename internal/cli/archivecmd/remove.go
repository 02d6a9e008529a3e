package archivecmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/listing"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// acceptancesWithout takes the experiments' results out of the kept acceptances, and returns those that it changed.
func acceptancesWithout(kept []record.Acceptance, h *results.History, experiments []int64) (shortened []record.Acceptance) {
	for i, a := range kept {
		left := history.AcceptedResultsWithout(h.Series, a, experiments)
		if left < a.Results {
			kept[i].Results = left
			shortened = append(shortened, kept[i])
		}
	}
	return shortened
}

// Removal is the JSON output of `archive remove`.
type Removal struct {
	Experiments []jsondoc.Experiment `json:"experiments"`
	Runs        []int64              `json:"runs"`
	Withdrawn   []record.Acceptance  `json:"withdrawn"`
	Shortened   []record.Acceptance  `json:"shortened"`
	Split       []int64              `json:"split"` // the experiments that stay because a date splits them
	Freed       int64                `json:"freed"`

	listed   []listing.Listed
	plan     *archive.Removal
	labels   map[int64]string // by experiment
	warnings []string
}

func (r *Removal) amount() string {
	return format.Count(len(r.listed), "experiment") + " with " + format.Count(len(r.Runs), "run")
}

func removeCommand(a *cmdenv.App) *cobra.Command {
	var yes, dryRun, asJSON bool
	cmd := &cobra.Command{
		Use:   "remove SELECT",
		Short: "Delete whole experiments",
		Long: `List the selected experiments and their accepted changes, ask, and delete them
for good. SELECT must match all runs of an experiment or none, and no selected
experiment may be running. Their numbers are never used again.

A date, as in until:90d, may match no run, and an experiment that has runs on
both sides of the date is kept. After NOT, both cases are errors.`,
		Example: `  benchctl archive remove experiment:3 --dry-run
  benchctl archive remove until:90d --yes`,
		Args:        cobra.MinimumNArgs(1),
		Annotations: map[string]string{cmdenv.Selects: "yes"},
		RunE: func(cmd *cobra.Command, args []string) error {
			r, err := planRemoval(cmd.Context(), a, args)
			if err != nil {
				return err
			}
			deletes := !dryRun && len(r.listed) > 0
			switch {
			case deletes && !yes:
				err = confirmRemoval(cmd.Context(), a, cmd.InOrStdin(), r)
			case asJSON || len(r.listed) == 0:
				tables.WriteNotes(a.Stderr, "!", r.warnings)
			default:
				err = printRemoval(a, a.Stdout, r)
			}
			if err == nil && deletes {
				err = remove(cmd.Context(), a, r)
			}
			switch {
			case err != nil:
				return err
			case asJSON:
				r.Experiments = moreslices.Map(r.listed, jsondoc.NewExperiment)
				return jsondoc.Write(a.JSON, r)
			case dryRun:
				fmt.Fprintln(a.Stdout, "would remove", r.amount())
			default:
				fmt.Fprintln(a.Stdout, "removed", r.amount())
			}
			if r.Freed > 0 {
				fmt.Fprintf(a.Stdout, "%s is smaller by %s\n", a.ArchivePath, format.Size(r.Freed))
			}
			return nil
		},
	}
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask")
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "list what would be deleted, and change nothing")
	cmdenv.JSONFlag(cmd, &asJSON)
	return cmd
}

func planRemoval(ctx context.Context, a *cmdenv.App, words []string) (*Removal, error) {
	from, err := a.OpenQuietly(ctx) // skipping corrupt runs could make a part of an experiment look whole
	if err != nil {
		return nil, err
	}
	defer from.Close()
	choice, err := wholeExperiments(ctx, a, from, words, retentionDates)
	if err != nil {
		return nil, err
	}
	r := &Removal{ // no list is nil, so that JSON shows empty ones
		listed:    []listing.Listed{},
		Runs:      []int64{},
		Withdrawn: []record.Acceptance{},
		Shortened: []record.Acceptance{},
		Split:     append([]int64{}, choice.split...),
		labels:    map[int64]string{},
	}
	for _, id := range choice.split {
		r.warnings = append(r.warnings, fmt.Sprintf("experiment %d is kept, because the date selects only some of its runs", id))
	}
	if len(choice.whole) == 0 {
		return r, nil
	}
	r.plan, err = from.PlanRemoval(ctx, choice.whole)
	if err != nil {
		return nil, err
	}
	r.Runs = append(r.Runs, r.plan.Runs...)
	r.Withdrawn = append(r.Withdrawn, r.plan.Withdrawn...)
	for _, id := range choice.whole {
		r.listed = append(r.listed, listing.Describe(ctx, from, id))
		r.labels[id] = describeLabels(ctx, from, id)
	}
	from.OnDamage(func(archive.Problem) {}) // a history omits corrupt runs
	r.warnOfLaterImports(ctx, from, choice.whole)
	return r, r.shortenAcceptances(ctx, from, choice.whole)
}

// describeLabels returns a line with the labels of an experiment's runs, or "" if they have none.
func describeLabels(ctx context.Context, from *archive.Archive, experiment int64) string {
	runs, err := from.RunsOf(ctx, experiment)
	if err != nil { // a corrupt experiment can still be removed, and its entry shows the error
		return "labels: unknown"
	}
	values := map[string][]string{}
	for _, run := range runs {
		for name, value := range run.Labels {
			values[name] = append(values[name], value)
		}
	}
	var labels []string
	for _, name := range slices.Sorted(maps.Keys(values)) {
		slices.Sort(values[name])
		labels = append(labels, name+"="+format.JoinFew(slices.Compact(values[name]), ", "))
	}
	if labels == nil {
		return ""
	}
	return "labels: " + strings.Join(labels, "; ")
}

// warnOfLaterImports warns if an import is removed, because later imports skipped the rows that it held.
// The warning does not depend on finding one: an import that skipped all its rows left no experiment.
func (r *Removal) warnOfLaterImports(ctx context.Context, from *archive.Archive, removed []int64) {
	first := slices.IndexFunc(r.listed, func(e listing.Listed) bool { return e.Kind == "import" })
	if first < 0 {
		return
	}
	later := map[int64]bool{}
	err := from.Values(ctx, []string{"experiment", selection.Origin}, func(_ int64, values []string) {
		id, _ := strconv.ParseInt(values[0], 10, 64) // the column is an integer
		_, isRemoved := slices.BinarySearch(removed, id)
		if id > r.listed[first].ID && !isRemoved && values[1] != selection.Measured {
			later[id] = true
		}
	})
	imports := "later imports"
	if err == nil && len(later) > 0 {
		imports += " (" + nameNumbers("experiment", slices.Sorted(maps.Keys(later))) + ")"
	}
	r.warnings = append(r.warnings, imports+" may need repeating, because an import skips the rows that an earlier one holds")
}

// nameNumbers returns a phrase such as "experiments 1, 4". It shortens a long list.
func nameNumbers(noun string, ids []int64) string {
	if len(ids) == 1 {
		return fmt.Sprintf("%s %d", noun, ids[0])
	}
	return noun + "s " + format.JoinFew(decimals(ids), ", ")
}

// listNumbers is like [nameNumbers], but lists every number.
func listNumbers(noun string, ids []int64) string {
	if len(ids) != 1 {
		noun += "s"
	}
	return noun + " " + strings.Join(decimals(ids), ", ")
}

func decimals(ids []int64) []string {
	return moreslices.Map(ids, func(id int64) string { return strconv.FormatInt(id, 10) })
}

// shortenAcceptances takes the experiments' results out of the accepted levels that remain.
func (r *Removal) shortenAcceptances(ctx context.Context, from *archive.Archive, experiments []int64) error {
	criteria := difference.Criteria{Nightly: true} // the levels are those that the gate accepted
	for _, kept := range r.plan.Kept {
		if kept.Run != 0 && kept.Results > 1 && !slices.Contains(criteria.Metrics, kept.Metric) {
			criteria.Metrics = append(criteria.Metrics, kept.Metric)
		}
	}
	if criteria.Metrics == nil {
		return nil
	}
	everything, err := cmdenv.Selected(ctx, from, nil)
	if err != nil {
		return err
	}
	h, err := results.HistoryOf(ctx, from, everything, criteria)
	if err != nil {
		return fmt.Errorf("read the accepted levels: %w", err)
	}
	r.Shortened = append(r.Shortened, acceptancesWithout(r.plan.Kept, h, experiments)...)
	return nil
}

func printRemoval(a *cmdenv.App, out io.Writer, r *Removal) error {
	describe := func(e listing.Listed) []string {
		lines := cmdenv.DescribeExperiment(e)
		if r.labels[e.ID] != "" {
			lines = slices.Insert(lines, 1, r.labels[e.ID])
		}
		return lines
	}
	err := cmdenv.ExperimentTable(r.listed, a.Screen().Width(), a.CompleteCommands, describe).Write(out)
	var notes []string
	for _, one := range r.Withdrawn {
		notes = append(notes, fmt.Sprintf("this withdraws acceptance %s for these runs' series: %s", one.ID, one.Reason))
	}
	for _, one := range r.Shortened {
		notes = append(notes, fmt.Sprintf("acceptance %s stays, but its level loses results: %s", one.ID, one.Reason))
	}
	fmt.Fprintln(out)
	tables.WriteNotes(out, "!", slices.Compact(notes))
	tables.WriteNotes(a.Stderr, "!", r.warnings)
	return err
}

// confirmRemoval prints the list together with the question, because standard output may be redirected.
func confirmRemoval(ctx context.Context, a *cmdenv.App, in io.Reader, r *Removal) error {
	err := errors.Join(archive.CheckWritable(ctx, a.ArchivePath), printRemoval(a, a.Stderr, r))
	if err != nil {
		return err
	}
	if !canAsk(in) {
		return cmdenv.Usagef("nothing was removed, because there is no terminal to ask on: add --yes to remove %s", r.amount())
	}
	return confirm(ctx, a, in, fmt.Sprintf("Remove %s from %s for good?", r.amount(), a.ArchivePath), "nothing was removed")
}

func remove(ctx context.Context, a *cmdenv.App, r *Removal) error {
	into, err := a.WriteArchive(ctx, nil)
	if err != nil {
		return err
	}
	defer into.Close()
	line := cmdenv.NewConsole(a.Stderr)
	into.OnLock(lockReporter(a, line))
	before, err := os.Stat(a.ArchivePath)
	if err != nil {
		return err
	}
	line.Status("removing %s", r.amount())
	err = into.Remove(ctx, r.plan)
	if err != nil {
		line.Clear()
		return err
	}
	shrunk, err := into.Prune(ctx, archive.Pruned{}, func(doing string, _, _ int) { line.Status("%s", doing) })
	line.Clear()
	if err != nil { // the experiments are gone, so the command has succeeded
		a.PrintWarning("the disk space was not returned, but later runs will reuse it: " + err.Error())
	}
	warnOfUnusedSpace(a, shrunk)
	after, err := os.Stat(a.ArchivePath) // shrunk.Freed includes the removal's own log
	if err == nil {
		r.Freed = max(before.Size()-after.Size(), 0)
	}
	return nil
}

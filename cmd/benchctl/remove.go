package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/results"
	"github.com/benchctl/benchctl/internal/commands/acceptances"
)

// removal is the JSON output of `archive remove`.
type removal struct {
	Experiments []results.Listed    `json:"experiments"`
	Runs        []int64             `json:"runs"`
	Withdrawn   []record.Acceptance `json:"withdrawn"`
	Shortened   []record.Acceptance `json:"shortened"`
	Freed       int64               `json:"freed"`

	plan *archive.Removal
}

func (r *removal) amount() string {
	return format.Count(len(r.Experiments), "experiment") + " with " + format.Count(len(r.Runs), "run")
}

func (a *app) removeCommand() *cobra.Command {
	var yes, dryRun, asJSON bool
	cmd := &cobra.Command{
		Use:   "remove SELECT",
		Short: "Delete whole experiments",
		Long: `List the selected experiments and their accepted changes, ask, and delete them
for good. SELECT must match all runs of an experiment or none, and no selected
experiment may be running. Their numbers are never used again.`,
		Example:     "  benchctl archive remove experiment:3 --dry-run",
		Args:        cobra.MinimumNArgs(1),
		Annotations: map[string]string{selects: "yes"},
		RunE: func(cmd *cobra.Command, args []string) error {
			r, err := a.planRemoval(cmd.Context(), args)
			if err != nil {
				return err
			}
			if !yes && !dryRun {
				err = a.confirmRemoval(cmd.Context(), cmd.InOrStdin(), r)
			} else if !asJSON {
				err = a.printRemoval(a.stdout, r)
			}
			if err == nil && !dryRun {
				err = a.remove(cmd.Context(), r)
			}
			switch {
			case err != nil:
				return err
			case asJSON:
				return report.WriteJSON(a.json, r)
			case dryRun:
				fmt.Fprintln(a.stdout, "would remove", r.amount())
			default:
				fmt.Fprintln(a.stdout, "removed", r.amount())
			}
			if r.Freed > 0 {
				fmt.Fprintf(a.stdout, "%s is smaller by %s\n", a.archivePath, format.Size(r.Freed))
			}
			return nil
		},
	}
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask")
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "list what would be deleted, and change nothing")
	jsonFlag(cmd, &asJSON)
	return cmd
}

func (a *app) planRemoval(ctx context.Context, words []string) (*removal, error) {
	from, err := a.openQuietly(ctx) // skipping corrupt runs could make a part of an experiment look whole
	if err != nil {
		return nil, err
	}
	defer from.Close()
	experiments, err := a.wholeExperiments(ctx, from, words)
	if err != nil {
		return nil, err
	}
	plan, err := from.PlanRemoval(ctx, experiments)
	if err != nil {
		return nil, err
	}
	r := &removal{ // no list is nil, so that JSON shows empty ones
		Runs:      append([]int64{}, plan.Runs...),
		Withdrawn: append([]record.Acceptance{}, plan.Withdrawn...),
		Shortened: []record.Acceptance{},
		plan:      plan,
	}
	for _, id := range experiments {
		r.Experiments = append(r.Experiments, results.Describe(ctx, from, id))
	}
	from.OnDamage(func(archive.Problem) {}) // a history omits corrupt runs
	return r, r.shortenAcceptances(ctx, from, experiments)
}

// shortenAcceptances takes the experiments' results out of the accepted levels that remain.
func (r *removal) shortenAcceptances(ctx context.Context, from *archive.Archive, experiments []int64) error {
	criteria := comparison.Criteria{Nightly: true}
	for _, kept := range r.plan.Kept {
		if kept.Run != 0 && kept.Results > 1 && !slices.Contains(criteria.Metrics, kept.Metric) {
			criteria.Metrics = append(criteria.Metrics, kept.Metric)
		}
	}
	if criteria.Metrics == nil {
		return nil
	}
	everything, err := selected(ctx, from, nil)
	if err != nil {
		return err
	}
	h, err := results.HistoryOf(ctx, from, everything, criteria)
	if err != nil {
		return fmt.Errorf("read the accepted levels: %w", err)
	}
	r.Shortened = append(r.Shortened, acceptances.Shorten(r.plan.Kept, h, experiments)...)
	return nil
}

func (a *app) printRemoval(out io.Writer, r *removal) error {
	err := experimentTable(r.Experiments, a.screen().Width(), a.completeCommands).Write(out)
	var notes []string
	for _, one := range r.Withdrawn {
		notes = append(notes, fmt.Sprintf("this withdraws acceptance %s for these runs' series: %s", one.ID, one.Reason))
	}
	for _, one := range r.Shortened {
		notes = append(notes, fmt.Sprintf("acceptance %s stays, but its level loses results: %s", one.ID, one.Reason))
	}
	fmt.Fprintln(out)
	report.Notes(out, "!", slices.Compact(notes))
	return err
}

// confirmRemoval prints the list together with the question, because standard output may be redirected.
func (a *app) confirmRemoval(ctx context.Context, in io.Reader, r *removal) error {
	err := errors.Join(archive.CheckWritable(ctx, a.archivePath), a.printRemoval(a.stderr, r))
	if err != nil {
		return err
	}
	if f, isFile := in.(descriptor); !isFile || !term.IsTerminal(int(f.Fd())) {
		return usagef("nothing was removed, because there is no terminal to ask on: add --yes to remove %s", r.amount())
	}
	fmt.Fprintf(a.stderr, "Remove %s from %s for good? [y/N] ", r.amount(), a.archivePath)
	answers := make(chan string, 1)
	go func() { // a blocked read must not delay Ctrl-C
		answer, _ := bufio.NewReader(in).ReadString('\n') // no answer means no
		answers <- strings.ToLower(strings.TrimSpace(answer))
	}()
	select {
	case <-ctx.Done():
		fmt.Fprintln(a.stderr)
		return ctx.Err()
	case answer := <-answers:
		if answer != "y" && answer != "yes" {
			return errors.New("nothing was removed")
		}
		return nil
	}
}

func (a *app) remove(ctx context.Context, r *removal) error {
	into, err := a.writeArchive(ctx, nil)
	if err != nil {
		return err
	}
	defer into.Close()
	line := newConsole(a.stderr)
	into.OnLock(a.lockReporter(line))
	before, err := os.Stat(a.archivePath)
	if err != nil {
		return err
	}
	line.status("removing %s", r.amount())
	err = into.Remove(ctx, r.plan)
	if err != nil {
		line.clear()
		return err
	}
	shrunk, err := into.Prune(ctx, archive.Pruned{}, func(doing string, _, _ int) { line.status("%s", doing) })
	line.clear()
	if err != nil { // the experiments are gone, so the command has succeeded
		a.printWarning("the disk space was not returned, but later runs will reuse it: " + err.Error())
	}
	a.warnOfUnusedSpace(shrunk)
	after, err := os.Stat(a.archivePath) // shrunk.Freed includes the removal's own log
	if err == nil {
		r.Freed = max(before.Size()-after.Size(), 0)
	}
	return nil
}

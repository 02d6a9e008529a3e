package reportcmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/tracking/historygate"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// reasonPlaceholder stands for the reason in the commands that a gate prints.
const reasonPlaceholder = "REASON"

func acceptCommand(a *cmdenv.App) *cobra.Command {
	var reason string
	var failOn, accept []string
	var retire bool
	cmd := &cobra.Command{
		Use:   "accept [SELECT]",
		Short: "Accept the levels that fail a history gate, or retire missing series",
		Long: `Accept a regression, so that history --fail-on passes again. If a selected metric
is beyond a threshold, its newest level becomes the reference with which later
results are compared. Other metrics keep their reference.

The gate also fails if a regularly measured series is missing from the newest
job, such as last night's benchmarks. With --retire, the gate ignores the
selected missing series until they are measured again.`,
		Example: `  benchctl history accept --fail-on 'p99>+20%' --reason 'fsync is now on'
  benchctl history accept --retire --reason 'we no longer run ZooKeeper'`,
		Args:        cobra.ArbitraryArgs,
		Annotations: map[string]string{cmdenv.Selects: "yes"},
		RunE: func(cmd *cobra.Command, args []string) error {
			reason = strings.TrimSpace(reason)
			if reason == "" || reason == reasonPlaceholder {
				return cmdenv.Usagef("say why the change is acceptable with --reason")
			}
			if retire == (len(failOn) > 0) { // both or neither
				return cmdenv.Usagef("give either the gate's thresholds with --fail-on, or --retire")
			}
			criteria, err := cmdenv.GateCriteria("", nil, failOn, accept)
			if err != nil {
				return err
			}
			return acceptChanges(cmd.Context(), a, args, criteria, reason, retire)
		},
	}
	cmd.Flags().StringArrayVar(&failOn, "fail-on", nil, "accept the results that are beyond `THRESHOLD` (repeatable)")
	cmd.Flags().StringVar(&reason, "reason", "", "why the change is acceptable, as `TEXT` (required)")
	cmd.Flags().BoolVar(&retire, "retire", false, "retire the series that are missing from the newest job")
	cmdenv.AcceptFlag(cmd.Flags(), &accept)
	return cmd
}

func acceptChanges(ctx context.Context, a *cmdenv.App, words []string, criteria difference.Criteria, reason string, retire bool) error {
	criteria.Nightly = true
	h, err := readHistory(ctx, a, words, criteria, false)
	if err != nil {
		return err
	}
	proposed, done := h.Acceptable, "Accepted the newest level of "+format.Count(len(h.Acceptable), "result")
	if retire {
		proposed, done = h.Absent, "Retired "+format.Integer(len(h.Absent))+" series"
	}
	if len(proposed) == 0 && retire {
		return errors.New("nothing to retire: no selected series is missing from the newest job")
	}
	if len(proposed) == 0 {
		return errors.New("nothing to accept: no selected level is beyond a threshold")
	}
	var rows []record.Acceptance
	var subjects []string
	for _, acceptance := range proposed {
		rows, subjects = append(rows, acceptance.Acceptance), append(subjects, acceptance.Subject)
	}
	into, err := a.WriteArchive(ctx, nil)
	if err != nil {
		return err
	}
	id, err := into.Accept(ctx, reason, rows)
	if err := errors.Join(err, into.Close()); err != nil {
		return err
	}
	fmt.Fprintln(a.Stdout, done+":")
	tables.WriteNotes(a.Stdout, "·", subjects)
	fmt.Fprintf(a.Stdout, "To undo this, run: benchctl history withdraw %s%s\n", id, a.ArchiveFlag())
	return nil
}

func withdrawCommand(a *cmdenv.App) *cobra.Command {
	return &cobra.Command{
		Use:   "withdraw ID",
		Short: "Withdraw an acceptance",
		Long: `Undo a history accept, so that history --fail-on uses the earlier reference level
again. benchctl history prints the ID of each acceptance.`,
		Example:           "  benchctl history withdraw 5f3a9c01",
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE:              func(cmd *cobra.Command, args []string) error { return withdraw(cmd.Context(), a, args[0]) },
	}
}

func withdraw(ctx context.Context, a *cmdenv.App, id string) error {
	from, err := a.ReadArchive(ctx) // opening for writing would create a missing archive
	if err != nil {
		return err
	}
	all, err := from.Acceptances(ctx)
	if err := errors.Join(err, from.Close()); err != nil {
		return err
	}
	if !slices.ContainsFunc(all, func(one record.Acceptance) bool { return one.ID == id }) {
		return cmdenv.Usagef("there is no acceptance %q: the notes of `benchctl history` give the IDs", id)
	}
	into, err := a.WriteArchive(ctx, nil)
	if err != nil {
		return err
	}
	if err := errors.Join(into.Withdraw(ctx, id), into.Close()); err != nil {
		return err
	}
	fmt.Fprintf(a.Stdout, "Withdrew acceptance %s.\n", id)
	return nil
}

// setAcceptCommands sets the commands that end the failure of a history gate.
func setAcceptCommands(a *cmdenv.App, h *historygate.History, criteria difference.Criteria) {
	command := "benchctl history accept"
	if h.Selection != "" {
		command += " " + escape.Shell(h.Selection)
	}
	end := a.ArchiveFlag() + " --reason " + reasonPlaceholder
	if len(h.Absent) > 0 && h.Verdict != nil {
		h.RetireCommand = command + " --retire" + end
	}
	if len(h.Acceptable) == 0 {
		return
	}
	for _, t := range criteria.Thresholds {
		command += " --fail-on " + escape.Shell(t.String())
	}
	if len(criteria.Accept) > 0 {
		command += " --accept " + strings.Join(criteria.Accept, ",")
	}
	h.AcceptCommand = command + end
}

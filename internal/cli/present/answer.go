package present

import (
	"context"
	"fmt"

	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/view/terminal"
)

// TerminalFor returns the printer of the answer to a query.
func TerminalFor(
	ctx context.Context, a *cmdenv.App, from *archive.Archive, q results.Query, r *results.Result, choice results.Choice,
) (terminal.Terminal, error) {
	t := terminal.Terminal{More: format.If(!a.AllNotes, "--notes"), Bars: a.OnTerminal(), Metrics: q.Criteria.Needs().Metrics}
	scope, err := terminal.ScopeOf(ctx, from, q, r, choice)
	if err != nil || q.Baseline != nil {
		return t, err
	}
	if a.AllNotes {
		scope.Hidden = nil
	}
	err = terminal.ReadShown(ctx, from, r, scope)
	if err != nil { // an unreadable plan must not cost the runs their answer
		tables.WriteNotes(a.Stderr, "!", []string{"cannot name the options of the stores: " + err.Error()})
	}
	t.Scope = scope
	t.Plot = plotAdvice(a, q, r)
	return t, nil
}

// plotAdvice returns the command that draws one experiment, or two that are compared, or else "".
func plotAdvice(a *cmdenv.App, q results.Query, r *results.Result) string {
	ids := r.Experiments()
	if len(ids) == 2 && len(r.Differences) == 1 && q.Other != nil && r.Differences[0].Sides[1].Blocks == 0 {
		return fmt.Sprintf("benchctl plot answers %d,%d%s", ids[0], ids[1], a.ArchiveFlag())
	}
	if len(r.SelectedOf()) != 1 || len(r.Workloads) != 1 || len(r.Differences) > 0 {
		return ""
	}
	l := r.Workloads[0]
	kind, options := plot.Fitting(l)
	picture := kind.Name + format.If(options.Over != "", " --over "+escape.Shell(options.Over))
	switch {
	case len(l.Runs) == 1 && len(l.Faults) > 0 && l.Runs[0].PrunedAt.IsZero():
		picture = "timeline"
	case options.Over == "threads" && l.Answers.Over != options.Over:
		picture = "threads"
	}
	return fmt.Sprintf("benchctl plot %s %d%s", picture, l.Runs[0].Experiment, a.ArchiveFlag())
}

package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/results"
	"github.com/benchctl/benchctl/internal/commands/baselinechoice"
	"github.com/benchctl/benchctl/internal/values/escape"
	"github.com/benchctl/benchctl/internal/values/hint"
)

// settleBaseline returns the result from the baseline that the user means. Gates and JSON keep the baseline of an
// explicit --by, because scripts rely on it.
func (a *app) settleBaseline(ctx context.Context, c baselinechoice.Comparison, sides sideArguments, asJSON bool) (*results.Result, error) {
	switch {
	case len(c.Query.By) == 0 || c.Query.Versus != "":
		return c.Result, nil
	case sides.listKey != "":
		return c.FromNamed(ctx, sides.named[sides.listKey])
	case asJSON || len(c.Query.Criteria.Thresholds) > 0:
		return c.Result, nil
	}
	return c.ForPeople(ctx, sides.named)
}

// checkGuessedBaseline says which baseline a gate took if the user named none. If the exit code depends on a doubtful
// baseline, it withdraws the verdict, and returns the refusal with which the command must end after its output.
func (a *app) checkGuessedBaseline(ctx context.Context, c baselinechoice.Comparison, sides sideArguments) (refusal, err error) {
	if len(c.Query.By) == 0 || c.Query.Versus != "" || sides.listKey != "" || len(c.Query.Criteria.Thresholds) == 0 {
		return nil, nil
	}
	doubt, err := c.CheckGate(ctx, func(err error) int { return exitCode(ctx, err) })
	if err != nil {
		return nil, err
	}
	taken := "the gate's baseline is " + strings.Join(c.Baselines(), " or, in other workloads, ") + ", which sorts first"
	switch {
	case doubt == nil:
		report.Notes(a.stderr, "·", []string{taken + "; --vs chooses the baseline"})
	case doubt.Decisive:
		c.Result.Verdict = c.Unjudged(doubt)
		remedy := fmt.Sprintf("to get a verdict, add `--vs %s` or `--vs %s`", escape.Shell(doubt.First), escape.Shell(doubt.Guessed))
		c.Result.Verdict.Notes = append(c.Result.Verdict.Notes, remedy)
		refusal = fmt.Errorf("%w: %s; choose one:\n  %s\n  %s",
			results.ErrNotJudged, doubt.Reason(), a.commandWithBaseline(doubt.First), a.commandWithBaseline(doubt.Guessed))
	default:
		report.Notes(a.stderr, "!", []string{fmt.Sprintf("%s: add --vs %s to start from the side that came first", taken, escape.Shell(doubt.First))})
	}
	return refusal, nil
}

// commandWithBaseline returns the command line with --vs as its last flag.
func (a *app) commandWithBaseline(name string) string {
	end := slices.Index(a.args, "--")
	if end < 0 {
		end = len(a.args)
	}
	again := *a
	again.args = slices.Insert(slices.Clone(a.args), end, "--vs", name)
	return again.command()
}

// noBaseline is the error for a missing --baseline archive.
type noBaseline struct {
	error
	file string
}

func (e *noBaseline) Error() string {
	return fmt.Sprintf("--baseline: there is no archive at %s", e.file)
}

func (e *noBaseline) Unwrap() error { return e.error }

// openBaseline opens the archive of --baseline.
func (a *app) openBaseline(ctx context.Context, file string) (*archive.Archive, error) {
	if sameFile(file, a.archivePath) {
		return nil, usagef("--baseline %s is the archive itself: choose a different archive to compare with --archive", file)
	}
	baseline, err := a.openToRead(ctx, file)
	if errors.Is(err, archive.ErrMissing) {
		return nil, &noBaseline{hint.Without(err), file}
	}
	if err != nil {
		return nil, fmt.Errorf("--baseline: %w", hint.Without(err)) // drop the hints, which refer to --archive
	}
	return baseline, nil
}

package main

import (
	"context"
	"errors"
	"fmt"
	"slices"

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
	case len(c.Query.Criteria.Thresholds) > 0:
		return c.Result, a.checkGuessedBaseline(ctx, c)
	case asJSON:
		return c.Result, nil
	}
	return c.ForPeople(ctx, sides.named)
}

// checkGuessedBaseline rejects a gate whose exit code depends on a doubtful baseline, and warns of any other doubt.
func (a *app) checkGuessedBaseline(ctx context.Context, c baselinechoice.Comparison) error {
	doubt, err := c.CheckGate(ctx, func(err error) int { return exitCode(ctx, err) })
	if err != nil || doubt == nil {
		return err
	}
	if doubt.Decisive {
		return fmt.Errorf("%w: its outcome depends on the baseline, and %s came first but %s sorts first; choose one:\n  %s\n  %s",
			results.ErrNotJudged, doubt.First, doubt.Guessed, a.commandWithBaseline(doubt.First), a.commandWithBaseline(doubt.Guessed))
	}
	const swapped = "the gate's baseline is %[1]s, so every change is from %[1]s to the other side: add --vs %[2]s to start from %[3]s"
	report.Notes(a.stderr, "!", []string{fmt.Sprintf(swapped, doubt.Guessed, escape.Shell(doubt.First), doubt.First)})
	return nil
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

package cmdenv

import (
	"context"
	"errors"
	"fmt"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/app/runner"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/workload"
)

// The exit codes, which docs/reference/behaviour.md lists.
const (
	ExitDone        = 0
	ExitFailed      = 1
	ExitUsage       = 2
	ExitPlugin      = 3
	ExitWorkload    = 4
	ExitArchive     = 5
	ExitThreshold   = 6
	ExitViolated    = 7
	ExitLeftBehind  = 8
	ExitInterrupted = 130
)

// UsageError is a mistake in the command line.
type UsageError struct{ Err error }

func (e *UsageError) Error() string { return e.Err.Error() }
func (e *UsageError) Unwrap() error { return e.Err }

// Usagef formats a [UsageError].
func Usagef(format string, args ...any) error {
	return &UsageError{fmt.Errorf(format, args...)}
}

// ExitCode returns the exit code of a command that ended with err. The command was interrupted if ctx has ended.
func ExitCode(ctx context.Context, err error) int {
	var (
		usage       *UsageError
		badWorkload *workload.Error
	)
	switch {
	case err == nil:
		return ExitDone
	case ctx.Err() != nil && !errors.Is(err, archive.ErrArchive): // an archive error takes precedence, because data may be lost
		return ExitInterrupted
	case errors.As(err, &usage), errors.Is(err, runner.ErrRejected):
		return ExitUsage
	case errors.Is(err, results.ErrRegression), errors.Is(err, results.ErrInconclusive), errors.Is(err, results.ErrTargetMissed):
		return ExitThreshold
	case errors.As(err, &badWorkload), errors.Is(err, archive.ErrWorkloadChanged):
		return ExitWorkload
	case errors.Is(err, experiment.ErrViolated):
		return ExitViolated
	case errors.Is(err, client.ErrPlugin):
		return ExitPlugin
	case errors.Is(err, archive.ErrArchive), errors.Is(err, comparison.ErrDocument), errors.Is(err, experiment.ErrPlan):
		return ExitArchive
	case errors.Is(err, archive.ErrLeftBehind):
		return ExitLeftBehind
	}
	return ExitFailed
}

package difference

import (
	"errors"

	"github.com/benchctl/benchctl/internal/workload/target"
)

// ErrTarget marks a target that is malformed or applies to none of the runs.
var ErrTarget = errors.New("invalid target")

// ParseTargets parses absolute targets. Its error is a [TargetError].
func ParseTargets(texts []string) ([]target.Target, error) {
	targets := make([]target.Target, len(texts))
	for i, text := range texts {
		var err error
		if targets[i], err = target.Parse(text); err != nil {
			return nil, TargetError{err}
		}
	}
	return targets, nil
}

// TargetError is an [ErrTarget] that keeps the message of its cause.
type TargetError struct{ Err error }

func (e TargetError) Error() string { return e.Err.Error() }

// Is makes the error match [ErrTarget].
func (TargetError) Is(kind error) bool { return kind == ErrTarget }

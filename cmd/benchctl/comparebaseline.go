package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/internal/values/hint"
)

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

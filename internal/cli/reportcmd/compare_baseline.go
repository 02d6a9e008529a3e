package reportcmd

import (
	"context"
	"errors"
	"fmt"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/text/usererr"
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
func openBaseline(ctx context.Context, a *cmdenv.App, file string) (*archive.Archive, error) {
	if cmdenv.SameFile(file, a.ArchivePath) {
		return nil, cmdenv.Usagef("--baseline %s is the archive itself: choose a different archive to compare with --archive", file)
	}
	baseline, err := a.OpenToRead(ctx, file)
	if errors.Is(err, archive.ErrMissing) {
		return nil, &noBaseline{usererr.Without(err), file}
	}
	if err != nil {
		return nil, fmt.Errorf("--baseline: %w", usererr.Without(err)) // drop the hints, which refer to --archive
	}
	return baseline, nil
}

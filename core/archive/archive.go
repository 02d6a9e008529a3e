// Package archive opens the SQLite file that holds runs. Package results compares and judges them.
package archive

import (
	"context"

	"github.com/benchctl/benchctl/internal/archive"
)

// Archive is an open archive. Its method Query runs read-only SQL, and Close releases it.
type Archive = archive.Archive

// The errors of opening an archive, and of reading from one.
var (
	ErrMissing      = archive.ErrMissing
	ErrNotArchive   = archive.ErrNotArchive
	ErrDamaged      = archive.ErrDamaged
	ErrTooNew       = archive.ErrTooNew
	ErrNoExperiment = archive.ErrNoExperiment
	ErrQuery        = archive.ErrQuery
)

// Open opens an archive for writing. It creates a missing archive, and upgrades an older one.
func Open(ctx context.Context, path string) (*Archive, error) { return archive.Open(ctx, path) }

// OpenReadOnly opens an archive without changing it.
func OpenReadOnly(ctx context.Context, path string) (*Archive, error) {
	return archive.OpenReadOnly(ctx, path)
}

// Package archive opens the SQLite file that holds runs.
package archive

import (
	"context"

	"github.com/benchctl/benchctl/internal/archive"
)

// Archive is an open archive.
type Archive = archive.Archive

// Open opens an archive for writing, and creates it if necessary.
func Open(ctx context.Context, path string) (*Archive, error) { return archive.Open(ctx, path) }

// OpenReadOnly opens an archive without changing it.
func OpenReadOnly(ctx context.Context, path string) (*Archive, error) {
	return archive.OpenReadOnly(ctx, path)
}

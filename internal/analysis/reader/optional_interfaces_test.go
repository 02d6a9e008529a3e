package reader

import (
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/storeoption"
)

// These interfaces are satisfied only through type assertions, which fail silently.
var (
	_ ColumnSource       = (*archive.Archive)(nil)
	_ DesignSource       = (*archive.Archive)(nil)
	_ GroupDetailed      = (*archive.Archive)(nil)
	_ Lenient            = (*archive.Archive)(nil)
	_ storeoption.Source = (*archive.Archive)(nil)
	_ recentSource       = (*archive.Archive)(nil)
	_ renamingSource     = (*archive.Archive)(nil)
)

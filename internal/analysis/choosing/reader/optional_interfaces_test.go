package reader

import (
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/storeoption"
)

// These interfaces are satisfied only through type assertions, which fail silently.
var (
	_ columnSource        = (*archive.Archive)(nil)
	_ designSource        = (*archive.Archive)(nil)
	_ groupQuantileSource = (*archive.Archive)(nil)
	_ lenientSource       = (*archive.Archive)(nil)
	_ storeoption.Source  = (*archive.Archive)(nil)
	_ recentSource        = (*archive.Archive)(nil)
	_ renamingSource      = (*archive.Archive)(nil)
)

package reader_test

import (
	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/storeoption"
)

// These interfaces are satisfied only through type assertions, which fail silently.
var (
	_ reader.ColumnSource        = (*archive.Archive)(nil)
	_ reader.DesignSource        = (*archive.Archive)(nil)
	_ reader.GroupQuantileSource = (*archive.Archive)(nil)
	_ reader.LenientSource       = (*archive.Archive)(nil)
	_ storeoption.Source         = (*archive.Archive)(nil)
	_ reader.RecentSource        = (*archive.Archive)(nil)
	_ reader.RenamingSource      = (*archive.Archive)(nil)
)

package comparison

import (
	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/internal/execution/optiondefaults"
)

// The archive satisfies these interfaces only through type assertions, which fail silently.
var (
	_ ColumnSource          = (*archive.Archive)(nil)
	_ DesignSource          = (*archive.Archive)(nil)
	_ Detailed              = (*archive.Archive)(nil)
	_ GroupDetailed         = (*archive.Archive)(nil)
	_ GroupSource           = (*archive.Archive)(nil)
	_ Lenient               = (*archive.Archive)(nil)
	_ PhaseValueSource      = (*archive.Archive)(nil)
	_ SampleSource          = (*archive.Archive)(nil)
	_ Source                = (*archive.Archive)(nil)
	_ SteadySource          = (*archive.Archive)(nil)
	_ acceptanceSource      = (*archive.Archive)(nil)
	_ eventSource           = (*archive.Archive)(nil)
	_ evidenceSource        = (*archive.Archive)(nil)
	_ invocationSource      = (*archive.Archive)(nil)
	_ nodeCPUSource         = (*archive.Archive)(nil)
	_ nodeUsageSource       = (*archive.Archive)(nil)
	_ optiondefaults.Source = (*archive.Archive)(nil)
	_ readingsSource        = (*archive.Archive)(nil)
	_ recentSource          = (*archive.Archive)(nil)
	_ remoteSource          = (*archive.Archive)(nil)
	_ renamingSource        = (*archive.Archive)(nil)
	_ requiringSource       = (*archive.Archive)(nil)
	_ searchSource          = (*archive.Archive)(nil)
)

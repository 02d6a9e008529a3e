package comparison

import "github.com/benchctl/benchctl/internal/archive"

// These interfaces are satisfied only through type assertions, which fail silently.
var (
	_ groupSource      = (*archive.Archive)(nil)
	_ phaseValueSource = (*archive.Archive)(nil)
	_ coverageSource   = (*archive.Archive)(nil)
	_ Source           = (*archive.Archive)(nil)
	_ steadySource     = (*archive.Archive)(nil)
	_ eventSource      = (*archive.Archive)(nil)
	_ nodeCPUSource    = (*archive.Archive)(nil)
	_ readingsSource   = (*archive.Archive)(nil)
	_ remoteSource     = (*archive.Archive)(nil)
	_ RequiringSource  = (*archive.Archive)(nil)
)

package sizing

import "github.com/benchctl/benchctl/internal/archive"

// These interfaces are satisfied only through type assertions, which fail silently.
var (
	_ Detailed        = (*archive.Archive)(nil)
	_ nodeUsageSource = (*archive.Archive)(nil)
)

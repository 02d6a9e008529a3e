package sizing

import "github.com/benchctl/benchctl/internal/archive"

// This interface is satisfied only through a type assertion, which fails silently.
var _ Detailed = (*archive.Archive)(nil)

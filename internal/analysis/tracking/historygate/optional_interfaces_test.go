package historygate

import "github.com/benchctl/benchctl/internal/archive"

// These interfaces are satisfied only through type assertions, which fail silently.
var (
	_ acceptanceSource = (*archive.Archive)(nil)
	_ invocationSource = (*archive.Archive)(nil)
	_ searchSource     = (*archive.Archive)(nil)
)

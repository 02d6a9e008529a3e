package targetcheck

import "github.com/benchctl/benchctl/internal/archive"

// These interfaces are satisfied only through type assertions, which fail silently.
var (
	_ evidenceSource = (*archive.Archive)(nil)
)

package condition

import "github.com/benchctl/benchctl/internal/archive"

// The archive satisfies these interfaces only through type assertions, which fail silently.
var (
	_ notesSource   = (*archive.Archive)(nil)
	_ testbedSource = (*archive.Archive)(nil)
)

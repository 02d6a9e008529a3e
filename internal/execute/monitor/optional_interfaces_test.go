package monitor

import (
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/deploy/client"
)

// These interfaces are satisfied only through type assertions, which fail silently.
var (
	_ PhaseValueWriter = (*archive.RunWriter)(nil)
	_ WarningWriter    = (*archive.RunWriter)(nil)
	_ profileWriter    = (*archive.RunWriter)(nil)
	_ MetricsLocator   = (*client.Client)(nil)
)

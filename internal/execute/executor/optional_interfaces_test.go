package executor

import (
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/execute/scrape"
)

// These interfaces are satisfied only through type assertions, which fail silently.
var (
	_ TurnTaker           = (*client.Client)(nil)
	_ Inspector           = (*client.Client)(nil)
	_ PhaseValueWriter    = (*archive.RunWriter)(nil)
	_ WarningWriter       = (*archive.RunWriter)(nil)
	_ profileWriter       = (*archive.RunWriter)(nil)
	_ metricsLocator      = (*client.Client)(nil)
	_ guaranteesWriter    = (*archive.RunWriter)(nil)
	_ scrape.Writer       = (*archive.RunWriter)(nil)
	_ driver.LeaderFinder = (*client.Client)(nil)
	_ libraryLoader       = (*client.Client)(nil)
	_ recoveryLoader      = (*client.Client)(nil)
)

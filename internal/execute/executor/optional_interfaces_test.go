package executor

import (
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/client"
)

// These interfaces are satisfied only through type assertions, which fail silently.
var (
	_ TurnTaker           = (*client.Client)(nil)
	_ Inspector           = (*client.Client)(nil)
	_ metricsLocator      = (*client.Client)(nil)
	_ driver.LeaderFinder = (*client.Client)(nil)
	_ libraryLoader       = (*client.Client)(nil)
	_ recoveryLoader      = (*client.Client)(nil)
)

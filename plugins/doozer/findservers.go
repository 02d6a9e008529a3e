package doozer

import (
	"context"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/installed"
)

// FindServers implements driver.ServerFinder.
func (doozer) FindServers(ctx context.Context, setup driver.Setup) []driver.InstalledServer {
	path, err := server(setup)
	return []driver.InstalledServer{installed.Describe(ctx, "doozerd", "-v", path, err)}
}

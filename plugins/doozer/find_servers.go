package doozer

import (
	"context"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/serverbinary"
)

// FindServers implements driver.ServerFinder.
func (doozer) FindServers(ctx context.Context, setup driver.Setup) []driver.InstalledServer {
	path, err := server(setup)
	return []driver.InstalledServer{serverbinary.Describe(ctx, "doozerd", "-v", path, err)}
}

func server(setup driver.Setup) (string, error) {
	return setup.Installed(name, "binary", "build it from source (no distribution packages it)", "doozerd")
}

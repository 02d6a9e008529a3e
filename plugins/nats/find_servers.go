package nats

import (
	"context"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/serverbinary"
)

// FindServers implements driver.ServerFinder.
func (natsDriver) FindServers(ctx context.Context, setup driver.Setup) []driver.InstalledServer {
	if setup.Option("binary") == "" {
		return nil // the server is bundled
	}
	path, err := setup.Installed(name, "binary", "")
	return []driver.InstalledServer{serverbinary.Describe(ctx, "nats-server", "--version", path, err)}
}

package etcd

import (
	"context"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/serverbinary"
)

// FindServers implements driver.ServerFinder.
func (etcd) FindServers(ctx context.Context, setup driver.Setup) []driver.InstalledServer {
	if setup.Option("binary") == "" {
		return nil // the server is bundled
	}
	path, err := setup.Installed(name, "binary", "")
	return []driver.InstalledServer{serverbinary.Describe(ctx, "etcd", "--version", path, err)}
}

package redis

import (
	"context"
	"path/filepath"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/serverbinary"
)

// FindServers implements driver.ServerFinder.
func (redis) FindServers(ctx context.Context, setup driver.Setup) []driver.InstalledServer {
	path, err := server(setup)
	found := serverbinary.Describe(ctx, "Redis", "--version", path, err)
	if found.Version != "" && filepath.Base(path) == "valkey-server" {
		found.Version += " (Valkey)"
	}
	return []driver.InstalledServer{found}
}

// server returns the server binary to deploy.
func server(setup driver.Setup) (string, error) {
	return setup.Installed(name, "binary", "install one (Debian's package is redis-server)", "redis-server", "valkey-server")
}

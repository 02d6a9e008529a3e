package kine

import (
	"context"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/serverbinary"
)

// FindServers implements driver.ServerFinder.
func (kine) FindServers(ctx context.Context, setup driver.Setup) []driver.InstalledServer {
	path, err := server(setup)
	servers := []driver.InstalledServer{serverbinary.Describe(ctx, name, "--version", path, err)}
	if setup.Option(optionBackend) != backendPostgres {
		return servers
	}
	path, err = findPostgres(setup)
	return append(servers, serverbinary.Describe(ctx, "PostgreSQL", "--version", path, err))
}

// deployedVersion returns the version of the deployed kine, which may be installed only on its node host.
func deployedVersion(ctx context.Context, setup driver.Setup) (string, error) {
	if len(setup.Servers) > 0 {
		return setup.Servers[0].Version, nil
	}
	binary, err := server(setup)
	if err != nil {
		return "", err
	}
	return versionOf(ctx, binary)
}

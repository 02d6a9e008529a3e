package kine

import (
	"context"
	"fmt"
	"strings"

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

// server returns the kine binary to deploy.
func server(setup driver.Setup) (string, error) {
	return setup.Installed(name, "binary", "install it from https://github.com/k3s-io/kine/releases", "kine")
}

// versionOf runs a kine binary to get its version, such as 0.17.6. The server's API
// reports only the etcd version that it emulates.
func versionOf(ctx context.Context, binary string) (string, error) {
	printed, err := serverbinary.Output(ctx, binary, "--version")
	if err != nil {
		return "", err
	}
	rest, ok := strings.CutPrefix(printed, "kine version ")
	if !ok {
		return "", fmt.Errorf("%s --version did not print a kine version: set the option kine.binary to a kine binary", binary)
	}
	version, _, _ := strings.Cut(strings.TrimSpace(rest), " ")
	return strings.TrimPrefix(version, "v"), nil
}

package consul

import (
	"context"
	"fmt"
	"strings"

	"golang.org/x/mod/semver"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/serverbinary"
)

// FindServers implements driver.ServerFinder.
func (consul) FindServers(ctx context.Context, setup driver.Setup) []driver.InstalledServer {
	path, err := server(setup)
	return []driver.InstalledServer{serverbinary.Describe(ctx, "Consul", "version", path, err)}
}

// server returns the Consul binary to deploy.
func server(setup driver.Setup) (string, error) {
	return setup.Installed(name, "binary", "install it from https://releases.hashicorp.com/consul or conda-forge", "consul")
}

// versionOf runs a Consul binary to get its version, such as v1.7.3.
func versionOf(ctx context.Context, binary string) (string, error) {
	printed, err := serverbinary.Output(ctx, binary, "version")
	if err != nil {
		return "", err
	}
	version, _, _ := strings.Cut(strings.TrimPrefix(printed, "Consul "), "\n")
	if !semver.IsValid(version) {
		return "", fmt.Errorf("%s version did not print a Consul version: set the option consul.binary to a Consul binary", binary)
	}
	return version, nil
}

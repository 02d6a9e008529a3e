package etcd

import (
	"context"
	"fmt"
	"regexp"

	"github.com/coreos/go-semver/semver"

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

var printedVersion = regexp.MustCompile(`(?m)^etcd Version: (\S+)$`)

// deployedVersion returns the version of the named binary, which may be installed only on the node hosts.
func deployedVersion(setup driver.Setup) (*semver.Version, error) {
	if len(setup.Servers) > 0 {
		return semver.NewVersion(setup.Servers[0].Version)
	}
	return versionOf(setup.Option("binary"))
}

// versionOf runs an etcd binary to get its version.
func versionOf(binary string) (*semver.Version, error) {
	printed, err := serverbinary.Output(context.Background(), binary, "--version")
	if err != nil {
		return nil, err
	}
	found := printedVersion.FindStringSubmatch(printed)
	if found == nil {
		return nil, fmt.Errorf("%s --version did not print an etcd version", binary)
	}
	return semver.NewVersion(found[1])
}

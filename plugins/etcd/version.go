package etcd

import (
	"context"
	"fmt"
	"os/exec"
	"regexp"
	"time"

	"github.com/coreos/go-semver/semver"

	"github.com/benchctl/benchctl/core/driver"
)

// These are the first versions in which a single node waits for the fsync before it
// acknowledges a write. See https://github.com/etcd-io/etcd/issues/14370.
var (
	syncsFirst34 = semver.New("3.4.21")
	syncsFirst35 = semver.New("3.5.5")
)

// mayAckBeforeSync reports whether a one-node cluster of the given version may acknowledge
// a write just before the write is synced.
func mayAckBeforeSync(v *semver.Version) bool {
	return v.LessThan(*syncsFirst34) || v.Major == 3 && v.Minor == 5 && v.LessThan(*syncsFirst35)
}

// singleNodeDurability returns the durability of a one-node cluster of the given version.
func singleNodeDurability(version *semver.Version) (durability driver.Durability, note string) {
	if mayAckBeforeSync(version) {
		return driver.DurableMemory, fmt.Sprintf("etcd %s with one node may acknowledge a write just before it is synced; 3.4.21 and 3.5.5 do not", version)
	}
	return driver.DurableFsync, ""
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
	ctx, cancel := context.WithTimeout(context.Background(), driver.AskWithin)
	defer cancel()
	command := exec.CommandContext(ctx, binary, "--version")
	command.WaitDelay = time.Second // a child process may keep the output pipe open
	printed, err := command.Output()
	if err != nil {
		return nil, fmt.Errorf("%s --version: %w", binary, err)
	}
	found := printedVersion.FindSubmatch(printed)
	if found == nil {
		return nil, fmt.Errorf("%s --version did not print an etcd version", binary)
	}
	return semver.NewVersion(string(found[1]))
}

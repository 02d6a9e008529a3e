package clitest

import (
	"errors"
	"os"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/deploy/emulate/cgroup"
	"github.com/benchctl/benchctl/internal/deploy/emulate/network"
	"github.com/benchctl/benchctl/internal/deploy/process"
	"github.com/benchctl/benchctl/internal/loadgen/adapter"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// NeedCgroups skips a test unless it can limit the CPU and memory of nodes.
func NeedCgroups(t testing.TB) {
	t.Helper()
	testenv.Need(t, testenv.Root, func() error { return cgroup.Check(hardware.ParseNodeLimits("0.5", "64MiB")) })
}

// NeedSeccomp skips a test unless the kernel has seccomp listeners.
func NeedSeccomp(t testing.TB) {
	t.Helper()
	testenv.Need(t, testenv.Seccomp, func() error {
		actions, err := os.ReadFile("/proc/sys/kernel/seccomp/actions_avail")
		if err == nil && !strings.Contains(string(actions), "user_notif") {
			err = errors.New("the kernel has no seccomp listeners")
		}
		return err
	})
}

// NeedNamespaces skips a test unless it can put nodes into network namespaces.
func NeedNamespaces(t testing.TB) {
	t.Helper()
	testenv.Need(t, testenv.Namespaces, func() error { return network.Check(t.Context(), "") })
}

// NeedAdapters skips a test unless the store's named adapters are installed.
func NeedAdapters(t *testing.T, store string, names ...string) {
	t.Helper()
	for _, name := range names {
		testenv.Need(t, testenv.Adapters, func() error {
			_, err := adapter.Command(t.Context(), store, name, process.MakeEnv(nil))
			return err
		})
	}
}

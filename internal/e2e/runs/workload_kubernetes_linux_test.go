package runs_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/etcd"
	"github.com/benchctl/benchctl/plugins/kine"
)

// TestKubernetesOpensOneConnectionPerResource asks the kernel for the plugin's connections.
// There is one for each of the three resources, and one for compaction.
func TestKubernetesOpensOneConnectionPerResource(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		driver driver.Driver
		want   []int // connections of each node, in ascending order
	}{
		"etcd":         {etcd.Driver(), []int{4}},
		"etcd cluster": {etcd.Driver(), []int{1, 1, 2}},
		"kine":         {kine.Driver(), []int{4}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			testenv.Slow(t)
			drivertest.Needs(t, c.driver)
			store := c.driver.Info().Name
			s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), "run", "kubernetes@2", "--store", store, "--nodes", strconv.Itoa(len(c.want)), "--repeat", "1",
				"--param", "cluster=10", "--param", "pod-size=100", "--warmup", "30ms", "--duration", "10m", "--timeout", "1m")
			s.Measuring()
			plugin := s.PIDOf("benchctl-plugin-" + store)
			// A driver may briefly open another connection, to ask for the leader or for metrics.
			clitest.Eventually(t, fmt.Sprint("the plugin has the connections ", c.want), func() bool {
				return slices.Equal(slices.Sorted(maps.Values(connectionsOf(t, plugin))), c.want)
			})
			testenv.Must(t, s.Cmd.Process.Signal(os.Interrupt))
			if code := s.Wait(); code != cmdenv.ExitInterrupted {
				t.Errorf("exit code %d:\n%s", code, &s.Stderr)
			}
		})
	}
}

// connectionsOf counts the established TCP connections of a process by their remote address.
func connectionsOf(t *testing.T, pid int) map[string]int {
	t.Helper()
	files, err := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", pid))
	testenv.Must(t, err)
	own := map[string]bool{}
	for _, file := range files {
		if target, err := os.Readlink(file); err == nil { // the file may have been closed
			own[target] = true
		}
	}
	table, err := os.ReadFile(fmt.Sprintf("/proc/%d/net/tcp", pid))
	testenv.Must(t, err)
	const remote, state, inode, established = 2, 3, 9, "01"
	counts := map[string]int{}
	for line := range strings.Lines(string(table)) {
		if f := strings.Fields(line); len(f) > inode && f[state] == established && own["socket:["+f[inode]+"]"] {
			counts[f[remote]]++
		}
	}
	return counts
}

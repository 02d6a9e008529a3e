package clusters_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// memoryCgroup returns the directory of a new cgroup, v2 or v1, with a memory limit.
func memoryCgroup(t *testing.T, limit int64) string {
	testenv.NeedRoot(t)
	parent, file := "/sys/fs/cgroup/memory", "memory.limit_in_bytes"
	if _, err := os.Stat(filepath.Join(parent, file)); err != nil {
		parent, file = "/sys/fs/cgroup", "memory.max"
	}
	dir, err := os.MkdirTemp(parent, "benchctl-test-*")
	if err != nil {
		testenv.Skip(t, testenv.Root, "cannot create a cgroup")
	}
	t.Cleanup(func() {
		if err := os.Remove(dir); err != nil {
			t.Error(err)
		}
	})
	if err := os.WriteFile(filepath.Join(dir, file), fmt.Append(nil, limit), 0o600); err != nil {
		testenv.Skip(t, testenv.Root, "cannot limit the memory of a cgroup")
	}
	return dir
}

// containedZooKeeper is a default server with a heap of 1 GiB, in a cgroup with a memory limit.
func containedZooKeeper(limit int64) clitest.DefaultServer {
	server := clitest.DefaultZooKeeper
	server.Command = func(t *testing.T, dir string, extra []string) ([]string, string) {
		args, address := clitest.ZooKeeperCommand(t, dir, extra)
		args = slices.Insert(args, slices.Index(args, "-cp"), "-Xms1g", "-Xmx1g")
		enter := []string{"sh", "-c", `echo $$ >"$0/cgroup.procs" && exec "$@"`, memoryCgroup(t, limit)}
		return append(enter, args...), address
	}
	return server
}

func TestZooKeeperInAContainer(t *testing.T) {
	t.Parallel()
	const (
		published = "4lw.commands.whitelist=mntr,envi"
		fatal     = "data-size --param size=200MB" // within the heap, but not within 384 MiB
		large     = "data-size --param size=5MB --threads 4 --timeout 1m" + briefly
	)
	for name, c := range map[string]struct {
		setting string
		limit   int64
		fits    bool
	}{
		"published heap exceeds the limit": {published, 384 << 20, false},
		"hidden heap exceeds the limit":    {"", 384 << 20, false},
		"published heap fits":              {published, 1536 << 20, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if c.setting != published {
				testenv.NeedProgram(t, testenv.JDK, "jcmd")
			}
			cluster := containedZooKeeper(c.limit).Start(t, "forceSync=no", c.setting)
			other := cluster.Share()
			expectRejected(cluster, fatal+" --storage-limit heap=1g,used-heap=20m", "memory-limit=SIZE")
			advice := cluster.Exits(cmdenv.ExitUsage, strings.Fields("run "+large)...).Stderr.String()
			statement, sizes := followAdvice(cluster, advice)
			if sizes["memory-limit"] != c.limit {
				t.Fatalf("the advice gives %s under a limit of %d bytes", statement, c.limit)
			}
			if c.fits {
				expectResult(cluster.Exits(cmdenv.ExitDone, strings.Fields("run "+large+" --storage-limit "+statement)...))
			} else {
				expectRejected(cluster, large+" --storage-limit "+statement, "384 MiB", "-Xmx")
				expectResult(cluster.Exits(cmdenv.ExitDone, strings.Fields("run"+briefly)...))
			}
			other.ExpectUndisturbed(t)
		})
	}
}

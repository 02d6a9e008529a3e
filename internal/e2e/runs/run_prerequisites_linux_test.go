package runs_test

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// TestAMissingPrerequisiteIsNamed runs benchctl in private namespaces, each with one
// prerequisite missing.
func TestAMissingPrerequisiteIsNamed(t *testing.T) {
	t.Parallel()
	testenv.NeedRoot(t)
	clitest.NeedNamespaces(t)
	const (
		memory = "run --store memory --nodes 1 --threads 1 --warmup 5ms --duration 5ms"
		nodes  = "run read-write --param reads=50 --store raftembed --option raftembed.placement=processes --nodes 1 --threads 1 --warmup 5ms --duration 1s"
	)
	for _, c := range []struct {
		name, setup, args string
		want              string // empty if benchctl does not need the prerequisite
	}{
		{"proc", "mount -t tmpfs tmpfs /proc", memory, "benchctl: /proc is not mounted"},
		{"proc, to find plugins", "mount -t tmpfs tmpfs /proc; PATH=/nowhere", memory, "benchctl: /proc is not mounted"},
		{"proc, to list plugins", "mount -t tmpfs tmpfs /proc; PATH=/nowhere", "plugin list", "benchctl: /proc is not mounted"},
		{"sh", "mount --bind /dev/null /bin/sh", memory, "benchctl: benchctl needs /bin/sh"},
		{"file descriptors", "ulimit -n 10", memory, "raise it with `ulimit -n`"},
		{"writable temp", `mount -t tmpfs -o ro tmpfs "$TMPDIR"`, memory, "read-only file system: set TMPDIR"},
		{"executable temp and HOME", `mount -t tmpfs -o noexec tmpfs "$TMPDIR"; unset HOME`, memory, ""},
		{"executable plugin", `mkdir p; mount -t tmpfs -o noexec,mode=755 tmpfs p; cp "$(command -v benchctl-plugin-memory)" p; export BENCHCTL_PLUGIN_PATH=p`, memory, "is mounted noexec"},
		{"loopback", "true", nodes, "the loopback interface is down"},
		{"fuse", "ip link set lo up; mount -t tmpfs tmpfs /dev; mknod -m 666 /dev/null c 1 3", nodes + " --fault power:leader@100ms+100ms", "disk faults need FUSE (open /dev/fuse: no such file"},
	} {
		t.Run(c.name, func(t *testing.T) {
			cmd := exec.Command("unshare", "--mount", "--net", "sh", "-ec", c.setup+`; exec "$0" `+c.args, filepath.Join(clitest.Installed(t), "benchctl"))
			cmd.Dir = t.TempDir()
			cmd.Env = append(cmd.Environ(), "TMPDIR="+t.TempDir())
			out, err := cmd.CombinedOutput()
			if (err == nil) != (c.want == "") || !strings.Contains(string(out), c.want) {
				t.Errorf("%v, want %q in\n%s", err, c.want, out)
			}
		})
	}
}

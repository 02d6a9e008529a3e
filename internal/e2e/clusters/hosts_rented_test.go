package clusters_test

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/zookeeper"
)

// TestRentedMachines runs benchctl from a simulated laptop: see testdata/rented/lab/lab.sh.
func TestRentedMachines(t *testing.T) {
	t.Parallel()
	runRentedCases(t, "testdata/rented")
}

// runRentedCases runs the scripts in a directory, one at a time.
func runRentedCases(t *testing.T, dir string) {
	testenv.NeedRoot(t)
	clitest.NeedNamespaces(t)
	testenv.NeedProgram(t, testenv.SSH, "/usr/sbin/sshd")
	testenv.NeedProgram(t, testenv.Python, "python3")
	testenv.NeedProgram(t, testenv.IPRoute, "ip")
	scripts, err := filepath.Glob(filepath.Join(dir, "*.sh"))
	if len(scripts) == 0 {
		t.Fatalf("no cases in %s: %v", dir, err)
	}
	path := rentedBin(t) + string(os.PathListSeparator) + os.Getenv("PATH")
	for _, script := range scripts {
		t.Run(strings.TrimSuffix(filepath.Base(script), ".sh"), func(t *testing.T) {
			text, err := os.ReadFile(script)
			testenv.Must(t, err)
			if bytes.Contains(text, []byte("\n# needs: quiet\n")) {
				testenv.Quiet(t)
			}
			if bytes.Contains(text, []byte("\n# needs: zookeeper\n")) {
				drivertest.Needs(t, zookeeper.Driver())
			}
			if bytes.Contains(text, []byte("\n# needs: etcd-server\n")) {
				testenv.NeedProgram(t, testenv.Etcd, "etcd")
			}
			if bytes.Contains(text, []byte("\n# needs: busybox\n")) {
				testenv.NeedProgram(t, testenv.Busybox, "busybox")
			}
			cmd := exec.CommandContext(t.Context(), "bash", script)
			cmd.Env = append(os.Environ(), "PATH="+path)
			out, err := cmd.CombinedOutput()
			const notTried = 77
			if cmd.ProcessState.ExitCode() == notTried {
				testenv.Skip(t, testenv.Namespaces, string(out))
			}
			t.Logf("%s", out)
			testenv.Must(t, err)
		})
	}
}

// rentedBin builds real binaries, because the test binary is too large to upload to every host.
func rentedBin(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	testenv.Must(t, os.Chmod(dir, 0o755)) // the laptop's user is not root
	args := []string{dir, "./cmd/benchctl-agent"}
	for _, store := range []string{"etcd", "memory", "raftembed", "zookeeper"} {
		args = append(args, "./plugins/"+store+"/cmd/...")
	}
	for _, build := range []*exec.Cmd{
		exec.CommandContext(t.Context(), "go", "build", "-ldflags=-s -w", "-o", dir+"/", testenv.Path("cmd/benchctl")),
		exec.CommandContext(t.Context(), testenv.Path(".ci/build-static"), args...),
	} {
		out, err := build.CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %v\n%s", build, err, out)
		}
	}
	return dir
}

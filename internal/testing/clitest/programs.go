package clitest

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"syscall"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// Installed returns the directory with benchctl and the plugins. They are links to the test
// binary, except those of [buildRealPrograms].
func Installed(t testing.TB) string {
	t.Helper()
	found, err := exec.LookPath("benchctl")
	testenv.Must(t, err)
	return filepath.Dir(found)
}

// bin is the directory that [Built] has created.
var bin string

// Built builds the real binaries once, for benchmarks, and returns their directory.
var Built = sync.OnceValues(func() (_ string, err error) {
	if bin, err = os.MkdirTemp("", "benchctl-bin-*"); err != nil {
		return "", err
	}
	out, err := exec.Command("go", "build", "-o", bin+"/", testenv.Path("cmd/..."), testenv.Path("plugins/...")).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("go build: %w\n%s", err, out)
	}
	return bin, nil
})

// unwrappedColumns is a width at which assertions need not allow for wrapped lines.
const unwrappedColumns = "10000"

// buildRealPrograms installs real binaries, which are several times smaller than the test binary.
// That saves time, because benchctl hashes a plugin at each launch, and uploads it and the agent
// to each host. The short tier launches too few of the other programs to repay linking them, and
// coverage is recorded only in the test binary.
func buildRealPrograms() error {
	self, err := exec.LookPath("benchctl")
	if err != nil {
		return err
	}
	tier := "short"
	packages := []string{testenv.Path("plugins/memory/cmd/..."), testenv.Path("plugins/raftembed/cmd/...")}
	if !testing.Short() && testing.CoverMode() == "" {
		tier = "full"
		packages = []string{testenv.Path("plugins/.../cmd/..."), testenv.Path("cmd/benchctl-agent")}
	}
	return installShared(testenv.Path(".tools/test/programs/"+tier), packages, filepath.Dir(self))
}

// installShared builds programs in a directory that all packages of tests share, so that each is linked
// once, and copies them.
func installShared(shared string, packages []string, into string) error {
	lock, err := lockDirectory(shared)
	if err != nil {
		return err
	}
	defer lock.Close()
	args := append([]string{"build", "-ldflags=-s -w", "-o", shared + "/"}, packages...)
	out, err := exec.Command("go", args...).CombinedOutput()
	if err != nil {
		return fmt.Errorf("build plugins: %w\n%s", err, out)
	}
	programs, err := lock.Readdirnames(0)
	if err != nil {
		return err
	}
	for _, name := range programs {
		err = os.RemoveAll(filepath.Join(into, name)) // a link to the test binary
		if err != nil {
			return err
		}
	}
	return os.CopyFS(into, os.DirFS(shared))
}

// lockDirectory creates a directory, and locks it until the result is closed.
func lockDirectory(path string) (*os.File, error) {
	err := os.MkdirAll(path, 0o755)
	if err != nil {
		return nil, err
	}
	dir, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	err = syscall.Flock(int(dir.Fd()), syscall.LOCK_EX)
	if err != nil {
		return nil, errors.Join(err, dir.Close())
	}
	return dir, nil
}

// TestPlugin returns a directory for BENCHCTL_PLUGIN_PATH in which the test binary is a store's
// plugin. A test needs that for the wrappers that Main puts around a driver.
func TestPlugin(t testing.TB, store string) string {
	t.Helper()
	dir := t.TempDir()
	testenv.Must(t, os.Link(filepath.Join(Installed(t), "benchctl"), filepath.Join(dir, "benchctl-plugin-"+store)))
	return dir
}

// AgentImage is the image available in the cluster that .ci/kubernetes starts.
const AgentImage = "benchctl-agent:test"

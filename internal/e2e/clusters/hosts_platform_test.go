package clusters_test

import (
	"context"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/host/agent"
	"github.com/benchctl/benchctl/internal/deploy/launch"
	"github.com/benchctl/benchctl/internal/execute/launcher"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

const foreignPlatform = "netbsd-riscv64"

// foreignHost returns this machine as a host that claims another platform.
func foreignHost(t *testing.T) host.Host {
	t.Helper()
	near, far := net.Pipe()
	programs := t.TempDir()
	served := make(chan error, 1)
	go func() {
		served <- agent.Serve(context.Background(), far, host.About{Address: "127.0.0.1", Platform: foreignPlatform}, programs)
	}()
	on, err := agent.Connect(t.Context(), "n1", near)
	testenv.Must(t, err)
	t.Cleanup(func() {
		on.Close()
		testenv.Must(t, <-served)
	})
	return on
}

// writeBuild copies a store's plugin, with an extra byte that changes its hash.
func writeBuild(t *testing.T, store, path string) (sha256 string) {
	t.Helper()
	binary, err := os.ReadFile(filepath.Join(clitest.Installed(t), "benchctl-plugin-"+store))
	testenv.Must(t, err)
	testenv.Must(t, os.WriteFile(path, append(binary, 0), 0o700))
	sha256, err = launch.Sum(path)
	testenv.Must(t, err)
	return sha256
}

func TestPluginsByPlatform(t *testing.T) {
	testenv.Slow(t)
	dir := t.TempDir()
	t.Chdir(dir)
	t.Setenv("BENCHCTL_PLUGIN_PATH", dir)
	plugins := launcher.Plugins{Search: launch.NewSearch(os.Getenv)}
	stores := plugins.Search.Names()
	on := foreignHost(t)
	build := filepath.Join(dir, "benchctl-plugin-memory-"+foreignPlatform)
	local, err := plugins.Launch(t.Context(), "memory", nil)
	testenv.Must(t, err)
	defer local.Close()

	expectError := func(err error, want string) {
		t.Helper()
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	check := func() error { return plugins.CheckOn(t.Context(), on, "memory", nil) }
	expectError(check(), "not found: build it with `make cross PLATFORM="+foreignPlatform)

	sum := writeBuild(t, "memory", build)
	if got := plugins.Search.Names(); !slices.Equal(got, stores) {
		t.Errorf("the stores are %v, want %v", got, stores)
	}
	testenv.Must(t, exec.Command("benchctl", "plugin", "lock", "memory").Run())
	locked := plugins
	testenv.Must(t, locked.Lock([]string{"memory"}))
	testenv.Must(t, check())
	remote, err := locked.LaunchOn(t.Context(), on, "memory", nil)
	testenv.Must(t, err)
	defer remote.Close()
	forNodes, err := local.Own.Builds.For(on)
	testenv.Must(t, err)
	if remote.Identity.SHA256 != sum || forNodes.Path != build {
		t.Errorf("the load runs %s, and the nodes %s", remote.Identity.Path, forNodes.Path)
	}

	writeBuild(t, "raftembed", build)
	expectError(locked.CheckOn(t.Context(), on, "memory", nil), "does not match "+launch.LockFile)
	lockedLocal, err := locked.Launch(t.Context(), "memory", nil)
	testenv.Must(t, err)
	defer lockedLocal.Close()
	_, err = lockedLocal.Own.Builds.For(on)
	expectError(err, "does not match "+launch.LockFile)

	testenv.Must(t, os.Chmod(build, 0o777))
	_, err = local.Own.Builds.For(on)
	expectError(err, "is not trusted")
}

func TestStaleBuildForAnotherPlatform(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("BENCHCTL_PLUGIN_PATH", dir)
	binary, err := os.ReadFile(filepath.Join(clitest.Installed(t), "benchctl-plugin-raftembed"))
	testenv.Must(t, err)
	stale := strings.ReplaceAll(string(binary), "(hashicorp/raft 1.", "(hashicorp/raft 0.")
	testenv.Must(t, os.WriteFile(filepath.Join(dir, "benchctl-plugin-raftembed-"+foreignPlatform), []byte(stale), 0o700))
	plugins := launcher.Plugins{Search: launch.NewSearch(os.Getenv)}
	err = plugins.CheckOn(t.Context(), foreignHost(t), "raftembed", nil)
	if err == nil || !strings.Contains(err.Error(), "rebuild it with `make cross") {
		t.Error(err)
	}
}

// A script serves every platform. This one prints the error of an older glibc's loader.
func TestPluginThatNeedsNewerLibc(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("BENCHCTL_PLUGIN_PATH", dir)
	script := "#!/bin/sh\necho \"$0: /lib64/libc.so.6: version \\`GLIBC_2.34' not found\" >&2\nexit 1\n"
	testenv.Must(t, os.WriteFile(filepath.Join(dir, "benchctl-plugin-dynamic"), []byte(script), 0o700))
	plugins := launcher.Plugins{Search: launch.NewSearch(os.Getenv)}
	err := plugins.CheckOn(t.Context(), foreignHost(t), "dynamic", nil)
	if err == nil {
		t.Fatal("the plugin was accepted")
	}
	clitest.ExpectMentions(t, err.Error(), "host n1 lacks", "GLIBC_2.34", "statically")
}

func TestLoadGetsItsOwnPods(t *testing.T) {
	plan := &experiment.Plan{Runs: []experiment.PlannedRun{{NodeHosts: []string{"ssh:n1"}}, {NodeHosts: []string{"kube:1"}}}}
	plan.Hosts = []string{"local", "ssh:n1", "kube:1", "kube:2"}
	want := []string{"local", "ssh:n1", "kube:1:load", "kube:2"}
	for range 2 { // a printed command repeats the new names
		plan.Hosts = launcher.SeparatePods(plan)
		if !slices.Equal(plan.Hosts, want) {
			t.Errorf("got %v, want %v", plan.Hosts, want)
		}
	}
	name, err := launcher.ParseHosts("kube:1:load")
	if err != nil || name.Pods != 1 {
		t.Errorf("parsed as %+v, %v", name, err)
	}
}

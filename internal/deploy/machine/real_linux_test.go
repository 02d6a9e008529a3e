package machine_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/internal/deploy/machine"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// TestMain lets the test binary also act as a child process that enters a mount namespace
// or cgroup and prints the result of Read.
func TestMain(m *testing.M) {
	dir := os.Getenv("MACHINE_TEST_DIR")
	if dir == "" {
		os.Exit(m.Run())
	}
	if os.Getenv("MACHINE_TEST_MOUNT") != "" {
		exit(unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""))
		exit(unix.Mount("tmpfs", dir, "tmpfs", 0, ""))
	}
	for _, group := range filepath.SplitList(os.Getenv("MACHINE_TEST_GROUP")) {
		exit(set(filepath.Join(group, "cgroup.procs"), strconv.Itoa(os.Getpid())))
	}
	e, err := machine.Read(context.Background(), dir)
	exit(err)
	exit(json.NewEncoder(os.Stdout).Encode(e))
}

// set writes to an existing file.
func set(path, text string) error {
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = file.WriteString(text)
	return errors.Join(err, file.Close())
}

func exit(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// readInSubprocess returns the environment as another process sees it.
func readInSubprocess(t *testing.T, dir string, attributes *syscall.SysProcAttr, env ...string) (e record.Environment) {
	t.Helper()
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(append(os.Environ(), "MACHINE_TEST_DIR="+dir), env...)
	cmd.SysProcAttr, cmd.Stderr = attributes, os.Stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(out, &e); err != nil {
		t.Fatal(err)
	}
	return e
}

func needsRoot(t *testing.T) {
	t.Helper()
	testenv.NeedRoot(t)
}

func TestFilesystemInPrivateMountNamespace(t *testing.T) {
	needsRoot(t)
	dir := t.TempDir()
	e := readInSubprocess(t, dir, &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWNS}, "MACHINE_TEST_MOUNT=1")
	if e.Filesystem != "tmpfs" {
		t.Errorf("in a mount namespace of its own: %q", e.Filesystem)
	}
	if outside, err := machine.Read(t.Context(), dir); err != nil || outside.Filesystem == "tmpfs" {
		t.Errorf("outside of it: %q, %v", outside.Filesystem, err)
	}
}

// TestRealCgroupLimit creates real cgroups, v2 or v1, if this machine allows it.
func TestRealCgroupLimit(t *testing.T) {
	needsRoot(t)
	made := func(parent string) string {
		dir, err := os.MkdirTemp(parent, "benchctl-test-*")
		if err != nil {
			return ""
		}
		t.Cleanup(func() {
			for range 100 { // retry until the kernel considers the cgroup empty
				if os.Remove(dir) == nil {
					return
				}
				time.Sleep(10 * time.Millisecond)
			}
			t.Errorf("%s is left", dir)
		})
		return dir
	}
	try := func(files map[string]string, parents ...string) (groups []string) {
		for _, parent := range parents {
			if dir := made(parent); dir != "" {
				groups = append(groups, dir)
			}
		}
		for name, text := range files {
			written := false
			for _, dir := range groups {
				written = written || set(filepath.Join(dir, name), text) == nil
			}
			if !written {
				return nil
			}
		}
		return groups
	}
	const root = "/sys/fs/cgroup"
	groups := try(map[string]string{"cpu.max": "50000 100000", "memory.max": "268435456"}, root)
	if groups == nil {
		groups = try(map[string]string{"cpu.cfs_quota_us": "50000", "memory.limit_in_bytes": "268435456"}, root+"/cpu", root+"/memory")
	}
	if groups == nil {
		testenv.Skip(t, testenv.Root, "cannot create a cgroup")
	}
	e := readInSubprocess(t, t.TempDir(), nil, "MACHINE_TEST_GROUP="+strings.Join(groups, string(filepath.ListSeparator)))
	if e.CPULimit != 0.5 || e.MemoryLimitBytes != 256<<20 {
		t.Errorf("%v cores and %d bytes in %v", e.CPULimit, e.MemoryLimitBytes, groups)
	}
}

// TestUnrelatedProcessCountsAsBackgroundLoad runs a busy process that is detached from
// this process's tree.

func TestUnrelatedProcessCountsAsBackgroundLoad(t *testing.T) {
	testenv.Slow(t)
	first := machine.Look()
	time.Sleep(100 * time.Millisecond) // the kernel counts in ticks of 10 ms
	if first.Until(machine.Look()) == nil {
		t.Skip("this system does not report it")
	}
	const work = "i=0; while [ $i -lt 1500000 ]; do i=$((i+1)); done; "
	ended := filepath.Join(t.TempDir(), "ended")
	before := machine.Look()
	// The parent exits immediately, and the process gets its own session.
	foreign := exec.Command("/bin/sh", "-c", `setsid /bin/sh -c "$0" & exit`, work+"times > "+ended+".new; mv "+ended+".new "+ended)
	if err := foreign.Run(); err != nil {
		t.Fatal(err)
	}
	var times []byte
	for deadline := time.Now().Add(5 * time.Minute); len(times) == 0; time.Sleep(10 * time.Millisecond) {
		times, _ = os.ReadFile(ended)
		if time.Now().After(deadline) {
			t.Fatal("it has not ended")
		}
	}
	fields := strings.Fields(string(times)) // the first field is the shell's user time, such as 0m1.230s
	user, err := time.ParseDuration(fields[0])
	if err != nil {
		t.Fatal(err)
	}
	if got := before.Until(machine.Look()); got == nil || got.ForeignCPUSeconds < user.Seconds()/2 {
		t.Errorf("another process has used %v; seen %+v", user, got)
	}
}

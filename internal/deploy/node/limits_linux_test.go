package node

import (
	"bufio"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/emulate/cgroup"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// hog is a shell command that needs more memory than any limit of these tests.
const hog = "dd if=/dev/zero of=/dev/null bs=256M count=1"

func needCgroups(t *testing.T) {
	t.Helper()
	testenv.Need(t, testenv.Root, func() error { return cgroup.Check(hardware.ParseNodeLimits("0.5", "64MiB")) })
}

func withLimits(d *Deployment) {
	d.Setup.NodeCPU = "0.5"
	d.Setup.NodeMemory = "64MiB"
}

// serverAfter returns a node that runs shell code before it becomes the test server.
func serverAfter(t *testing.T, name string, place driver.Place, code string) driver.Node {
	n := nodeOf(name, server(t, "", place, 0), place)
	n.Command = append([]string{"/bin/sh", "-c", code + "\nexec \"$0\""}, n.Command...)
	return n
}

var nodeCgroup = regexp.MustCompile(`(benchctl-limits-\w+)-node-\d+`)

// cgroupOf returns the name of the node's cgroup that holds a process, and the part of it that names the owner.
func cgroupOf(t *testing.T, pid int) (name, owner string) {
	t.Helper()
	content, err := os.ReadFile(fmt.Sprintf("/proc/%d/cgroup", pid))
	match := nodeCgroup.FindStringSubmatch(string(content))
	if match == nil {
		t.Fatalf("process %d is in no node's cgroup: %s (%v)", pid, content, err)
	}
	return match[0], match[1]
}

func cgroupsOf(owner string) (dirs []string) {
	filepath.WalkDir("/sys/fs/cgroup", func(path string, entry fs.DirEntry, err error) error {
		if err == nil && strings.HasPrefix(entry.Name(), owner) {
			dirs = append(dirs, path)
		}
		return nil
	})
	return dirs
}

func TestEachNodeHasItsOwnCgroup(t *testing.T) {
	needCgroups(t)
	before, _ := os.ReadFile("/proc/self/cgroup")
	c, _, err := deploy(t, 2, func(_ driver.Setup, places []driver.Place) []driver.Node {
		busy := serverAfter(t, "a", places[0], "while :; do :; done &")
		busy.Helpers = []driver.Process{server(t, "helper", places[0], 1)}
		return []driver.Node{busy, serverAfter(t, "b", places[1], "")}
	}, withLimits)
	if err != nil {
		t.Fatal(err)
	}
	first, owner := cgroupOf(t, c.processes()["a"].pid)
	helper, _ := cgroupOf(t, c.processes()["a"].processes[0])
	second, _ := cgroupOf(t, c.processes()["b"].pid)
	err = errors.Join(c.KillNode(t.Context(), "a"), c.StartNode(t.Context(), "a"))
	if err != nil {
		t.Fatal(err)
	}
	restarted, _ := cgroupOf(t, c.processes()["a"].pid)
	if helper != first || restarted != first || second == first {
		t.Errorf("a is in %s, its helper in %s, its restart in %s, and b in %s", first, helper, restarted, second)
	}
	programOf := func(node string) os.FileInfo {
		info, err := os.Stat(fmt.Sprintf("/proc/%d/exe", c.processes()[node].pid))
		if err != nil {
			t.Fatal(err)
		}
		return info
	}
	if os.SameFile(programOf("a"), programOf("b")) {
		t.Error("the nodes share the pages of one program")
	}
	eventually(t, "the busy node is throttled", func() bool { return c.Throttling()["a"].Throttled > 0 })
	err = errors.Join(c.LiftCPUQuota(true), c.LiftCPUQuota(false), c.Close(false))
	after, _ := os.ReadFile("/proc/self/cgroup")
	if left := cgroupsOf(owner); err != nil || len(left) > 0 || string(after) != string(before) {
		t.Errorf("%v; %q is left, and this process moved from %s to %s", err, left, before, after)
	}
}

func TestAMemoryKillEndsTheWholeNode(t *testing.T) {
	needCgroups(t)
	exits := make(chan LifecycleEvent, 2)
	c, _, err := deploy(t, 1, func(_ driver.Setup, places []driver.Place) []driver.Node {
		return []driver.Node{serverAfter(t, "a", places[0], "(until rm grow; do sleep 0.05; done; "+hog+") &")}
	}, func(d *Deployment) {
		withLimits(d)
		d.Report = func(e LifecycleEvent) {
			if e.Kind == Exited {
				exits <- e
			}
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	os.WriteFile(filepath.Join(c.nodes[0].place.Dir, "grow"), nil, 0o600)
	if e := <-exits; !e.OutOfMemory || !strings.Contains(e.Detail, "64") || len(c.Running()) > 0 {
		t.Errorf("after %+v, %q are running", e, c.Running())
	}
	err = c.StartNode(t.Context(), "a")
	if err != nil {
		t.Fatal(err)
	}
	other, _ := os.FindProcess(c.processes()["a"].pid)
	other.Kill()
	if e := <-exits; e.OutOfMemory {
		t.Errorf("another SIGKILL is reported as %+v", e)
	}
}

func TestAMemoryKillDuringTheStart(t *testing.T) {
	needCgroups(t)
	for code, want := range map[string]bool{"exec " + hog: true, hog + "; sleep 600": true, "kill -9 $$": false} {
		_, seen, err := deploy(t, 1, func(_ driver.Setup, places []driver.Place) []driver.Node {
			return []driver.Node{serverAfter(t, "a", places[0], code)}
		}, withLimits)
		if err == nil || errors.Is(err, ErrOutOfMemory) != want || want && !strings.Contains(seen.seen(), string(Exited)) {
			t.Errorf("%s: %v, after the events %s", code, err, seen.seen())
		}
	}
}

// The controller is another process, so with cgroup v2 it needs a cgroup of its own.
func TestNoCgroupOutlivesItsController(t *testing.T) {
	needCgroups(t)
	controller := exec.Command(os.Args[0])
	if _, err := os.Stat("/sys/fs/cgroup/cgroup.controllers"); err == nil {
		systemdRun := testenv.NeedProgram(t, testenv.Root, "systemd-run")
		controller = exec.Command(systemdRun, "--scope", "-p", "Delegate=yes", os.Args[0])
	}
	dir := t.TempDir()
	controller.Env = append(os.Environ(), "NODE_TEST_CONTROLLER="+dir, "NODE_TEST_CPU=0.5", "NODE_TEST_MEMORY=64MiB")
	output, _ := controller.StdoutPipe()
	if err := controller.Start(); err != nil {
		t.Fatal(err)
	}
	defer controller.Wait()
	defer controller.Process.Kill()
	line, _ := bufio.NewReader(output).ReadString('\n')
	var pid int
	if _, err := fmt.Sscan(line, &pid); err != nil {
		t.Fatal(line)
	}
	_, owner := cgroupOf(t, pid)
	if len(cgroupsOf(owner)) == 0 {
		t.Fatalf("the cgroups of %s cannot be found", owner)
	}
	controller.Process.Kill()
	eventually(t, "the cgroups are removed", func() bool { return len(cgroupsOf(owner)) == 0 })
	eventually(t, "the node's last command has run", func() bool { // it writes beside the directory, which is removed next
		said, _ := os.ReadFile(dir + ".finally")
		return len(said) > 0
	})
}

func TestNodesOfAnotherProgramCannotBeLimited(t *testing.T) {
	_, seen, err := deploy(t, 1, func(_ driver.Setup, places []driver.Place) []driver.Node {
		n := serverAfter(t, "a", places[0], "")
		n.Cgroup = "container"
		return []driver.Node{n}
	}, withLimits)
	if err == nil || seen.seen() != "" {
		t.Errorf("%v, after the events %s", err, seen.seen())
	}
}

package node

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/host/agent"
	"github.com/benchctl/benchctl/internal/deploy/process"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// escaping is a node whose descendants leave its process group, and append their IDs to the file "ids":
// a child, an orphan without an environment, and an orphan that has also closed its files.
const (
	escaping = `stay='echo $$ >>ids; exec sleep 600'
(env -i PATH="$PATH" setsid sh -c "$stay" &)
setsid sh -c "$stay" &
(env -i PATH="$PATH" setsid sh -c "$stay" 3<&- >/dev/null 2>&1 &)
wait`
	escapees = 3

	sharedBytes = 64 << 20
	forks       = 8
	nobody      = 65534
)

// init lets the test binary act as a forking node, or as a controller.
func init() {
	role, dir, _ := strings.Cut(os.Getenv("NODE_TEST_TREE"), " ")
	switch role {
	case "":
		return
	case "forking":
		forkIdleChildren()
	case "unprivileged":
		fmt.Print(faultsWithoutPermission(dir))
		os.Exit(0)
	default:
		c, err := startScript(dir, host.This, driver.Node{Command: []string{"/bin/sh", "-c", escaping}}, role == "keeping")
		must(err)
		for len(idsIn(c)) < escapees {
			time.Sleep(time.Millisecond)
		}
		if role == "pausing" {
			must(c.PauseNode("a"))
		}
		fmt.Println(strings.Trim(fmt.Sprint(idsIn(c)), "[]"))
	}
	time.Sleep(time.Hour)
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

// forkIdleChildren fills memory, and shares it with children that each start a session.
func forkIdleChildren() {
	_, err := unix.Mmap(-1, 0, sharedBytes, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_PRIVATE|unix.MAP_ANON|unix.MAP_POPULATE)
	must(err)
	ids := ""
	for range forks {
		ids += fmt.Sprintln(forkIdle())
	}
	must(os.WriteFile("ids", []byte(ids), 0o600))
}

// forkIdle forks a child that never returns to the Go runtime.
//
//go:norace
func forkIdle() uintptr {
	id, _, _ := syscall.RawSyscall6(unix.SYS_CLONE, uintptr(unix.SIGCHLD), 0, 0, 0, 0, 0)
	for id == 0 {
		_, _, _ = syscall.RawSyscall6(unix.SYS_SETSID, 0, 0, 0, 0, 0, 0)
		_, _, _ = syscall.RawSyscall6(unix.SYS_PPOLL, 0, 0, 0, 0, 0, 0)
	}
	return id
}

// startScript deploys one node, named "a".
func startScript(dir string, on host.Host, n driver.Node, keep bool) (*Cluster, error) {
	n.Name = "a"
	return Deploy(context.Background(), Deployment{
		Dir: dir, Name: "cluster", Setup: driver.Setup{Nodes: 1}, Ports: 1, Report: func(LifecycleEvent) {}, Hosts: []host.Host{on}, Keep: keep,
		Provision: func(context.Context, driver.Setup, []driver.Place) ([]driver.Node, error) {
			return []driver.Node{n}, nil
		},
	})
}

func idsIn(c *Cluster) []int {
	text, _ := os.ReadFile(filepath.Join(c.nodes[0].place.Dir, "ids"))
	return numbers(string(text))
}

func numbers(text string) (all []int) {
	for field := range strings.FieldsSeq(text) {
		n, _ := strconv.Atoi(field)
		all = append(all, n)
	}
	return all
}

// startTree starts a node, and waits until it has listed a number of processes.
func startTree(t *testing.T, on host.Host, n driver.Node, processes int) (*Cluster, []int) {
	t.Helper()
	c, err := startScript(t.TempDir(), on, n, false)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close(false) })
	eventually(t, "the node has forked", func() bool { return len(idsIn(c)) >= processes })
	return c, idsIn(c)
}

func agentHost(t *testing.T) host.Host {
	t.Helper()
	near, far := net.Pipe()
	served := make(chan error)
	programs := t.TempDir()
	go func() { served <- agent.Serve(context.Background(), far, host.About{Address: Host}, programs) }()
	h, err := agent.Connect(t.Context(), "n1", near)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		h.Close()
		<-served
	})
	return h
}

// expectStates checks that each process has one of the states of proc(5). A reaped process has X.
func expectStates(t *testing.T, when string, ids []int, states string) {
	t.Helper()
	for _, id := range ids {
		if state := stateLetter(id); !strings.Contains(states, state) {
			t.Errorf("%s: process %d has the state %s, want one of %s", when, id, state, states)
		}
	}
}

func stateLetter(id int) string {
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", id))
	_, rest, _ := strings.Cut(string(stat), ") ")
	return (rest + "X")[:1]
}

func TestFaultsReachAllProcessesOfOneNode(t *testing.T) {
	hosts := map[string]func(*testing.T) host.Host{"local": func(*testing.T) host.Host { return host.This }, "agent": agentHost}
	ends := map[string]func(*Cluster) error{
		"kill":         func(c *Cluster) error { return c.KillNode(context.Background(), "a") },
		"stop":         func(c *Cluster) error { return c.StopNode(context.Background(), "a") },
		"close paused": func(c *Cluster) error { return errors.Join(c.PauseNode("a"), c.Close(false)) },
	}
	for where, connect := range hosts {
		for how, end := range ends {
			t.Run(where+"/"+how, func(t *testing.T) {
				on := connect(t)
				n := driver.Node{Command: []string{"/bin/sh", "-c", escaping}}
				c, ids := startTree(t, on, n, escapees)
				_, others := startTree(t, on, n, escapees)
				if err := c.PauseNode("a"); err != nil {
					t.Fatal(err)
				}
				expectStates(t, "paused", ids, "TD")
				expectStates(t, "the other node", others, "RSD")
				if err := errors.Join(c.ResumeNode(t.Context(), "a"), c.FindProcesses("a")); err != nil {
					t.Fatal(err)
				}
				expectStates(t, "resumed", ids, "RSD")
				if err := end(c); err != nil {
					t.Fatal(err)
				}
				expectStates(t, "ended", ids, "ZX")
				expectStates(t, "the other node", others, "RSD")
			})
		}
	}
}

func TestStopWaitsForTheServerBehindAWrapper(t *testing.T) {
	// The server shuts down only after its wrapper has been reaped.
	const server = `trap 'while kill -0 $PPID; do sleep 0.01; done; sleep 0.1; echo 0 >>ids; exit' TERM; echo $$ >ids; while :; do sleep 0.01; done`
	for where, on := range map[string]host.Host{"local": host.This, "agent": agentHost(t)} {
		c, _ := startTree(t, on, driver.Node{Command: []string{"/bin/sh", "-c", `sh -c "$0"; exit`, server}}, 1)
		err := c.StopNode(t.Context(), "a")
		if err != nil || len(idsIn(c)) != 2 {
			t.Errorf("%s: the server did not finish its shutdown: %v", where, err)
		}
	}
}

func TestKillEndsAStopThatAnOrphanIgnores(t *testing.T) {
	c, ids := startTree(t, host.This, driver.Node{Command: []string{"/bin/sh", "-c", `sh -c 'trap "" TERM; echo $$ >ids; exec sleep 600'; exit`}}, 1)
	processes, _ := c.nodes[0].state()
	processes[0].Signal(syscall.SIGTERM)
	eventually(t, "the wrapper has exited", func() bool { return gone(processes[0].ID()) })
	expectStates(t, "stopping", ids, "RSD")
	if err := c.KillNode(t.Context(), "a"); err != nil {
		t.Fatal(err)
	}
	expectStates(t, "killed", ids, "X")
}

func TestPauseCatchesChildrenThatAreBeingForked(t *testing.T) {
	c, _ := startTree(t, host.This, driver.Node{Command: []string{"/bin/sh", "-c",
		`setsid sh -c 'for i in $(seq 200); do setsid sleep 600 & echo $! >>ids; done; wait' & wait`}}, 1)
	for range 5 {
		if err := c.PauseNode("a"); err != nil {
			t.Fatal(err)
		}
		expectStates(t, "paused", idsIn(c), "TD")
		if err := c.ResumeNode(t.Context(), "a"); err != nil {
			t.Fatal(err)
		}
	}
	if err := c.KillNode(t.Context(), "a"); err != nil {
		t.Fatal(err)
	}
	expectStates(t, "killed", idsIn(c), "ZX")
}

func TestNodeWithCgroupLeavesItsProcessesToFinally(t *testing.T) {
	c, ids := startTree(t, host.This, driver.Node{
		Command: []string{"/bin/sh", "-c", `setsid sh -c 'echo $$ >ids; exec sleep 600' & wait`}, Cgroup: "absent",
		Finally: []string{"/bin/sh", "-c", "grep -q ') [RSD]' /proc/$(cat ids)/stat && kill -9 $(cat ids) && echo 0 >>ids"},
	}, 1)
	if err := c.KillNode(t.Context(), "a"); err != nil {
		t.Fatal(err)
	}
	if len(idsIn(c)) != 2 {
		t.Errorf("Finally did not find process %d running", ids[0])
	}
}

func TestNoProcessSurvivesItsController(t *testing.T) {
	for _, role := range []string{"running", "pausing", "keeping", "with-reaper"} {
		t.Run(role, func(t *testing.T) {
			_, others := startTree(t, host.This, driver.Node{Command: []string{"/bin/sh", "-c", escaping}}, escapees)
			dir := t.TempDir()
			controller := exec.Command("/proc/self/exe")
			controller.Env = append(os.Environ(), "NODE_TEST_TREE="+role+" "+dir)
			out, _ := controller.StdoutPipe()
			if err := controller.Start(); err != nil {
				t.Fatal(err)
			}
			ids := make([]int, escapees)
			_, err := fmt.Fscan(out, &ids[0], &ids[1], &ids[2])
			if err == nil && role == "with-reaper" {
				testenv.Suspend(t, controller.Process.Pid) // so that neither cleans up after the other
				syscall.Kill(reaperOf(t, ids[0]), syscall.SIGKILL)
			}
			controller.Process.Kill()
			controller.Wait()
			if err != nil {
				t.Fatal(err)
			}
			for _, id := range ids {
				eventually(t, "the process has ended", func() bool { return ended(id) })
			}
			expectStates(t, "the node of another controller", others, "RSD")
			eventually(t, "the janitor has finished", func() bool {
				left, _ := os.ReadDir(dir)
				return len(left) == 0 || role == "keeping"
			})
		})
	}
}

// reaperOf returns the nearest ancestor of a process that is a reaper.
func reaperOf(t *testing.T, id int) int {
	t.Helper()
	for id > 1 && id != os.Getpid() {
		args, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", id))
		if strings.HasPrefix(string(args), "reaper\x00") {
			return id
		}
		_, parent, _ := strings.Cut(readStatus(id), "\nPPid:")
		id = 0
		fmt.Sscan(parent, &id)
	}
	t.Fatal("the process has no reaper")
	return 0
}

func TestMemoryOfForksCountsOnce(t *testing.T) {
	testenv.WithoutRace(t)
	self, _ := os.Executable()
	c, _ := startTree(t, host.This, driver.Node{Command: []string{self}, Env: []string{"NODE_TEST_TREE=forking"}}, forks)
	if got := readUsage(t.Context(), c.processes())["a"].RSSBytes; got < sharedBytes || got > 3*sharedBytes {
		t.Errorf("%d MiB for %d processes that share %d MiB", got>>20, forks+1, sharedBytes>>20)
	}
}

func TestUsageIncludesOrphans(t *testing.T) {
	const written = 1 << 20
	orphan := fmt.Sprintf(`(setsid sh -c 'head -c %d /dev/zero >/dev/null; echo $$ >ids; exec sleep 600' &); exec sleep 600`, written)
	c, _ := startTree(t, host.This, driver.Node{Command: []string{"/bin/sh", "-c", orphan}}, 1)
	if used := readUsage(t.Context(), c.processes())["a"]; used.HandedBytes == nil || *used.HandedBytes < written {
		t.Errorf("the orphan's writes are missing from %+v", used)
	}
}

// faultsWithoutPermission starts a node with a child of root, and then gives up the permission to signal that child.
func faultsWithoutPermission(dir string) error {
	script := fmt.Sprintf(`setsid sh -c 'echo $$ >ids; exec sleep 600' & exec setpriv --reuid %d sleep 600`, nobody)
	c, err := startScript(dir, host.This, driver.Node{Command: []string{"/bin/sh", "-c", script}}, false)
	must(err)
	root := c.processes()["a"].pid
	for len(idsIn(c)) == 0 || !strings.Contains(readStatus(root), fmt.Sprint("Uid:\t", nobody)) {
		time.Sleep(time.Millisecond)
	}
	must(syscall.Setresuid(nobody, nobody, 0))
	defer func() { must(syscall.Setresuid(0, 0, 0)) }() // the reaper has kept its permissions, and ends the child
	if err := c.PauseNode("a"); !errors.Is(err, process.ErrSurvived) || stateLetter(root) == "T" {
		return fmt.Errorf("pause: %w; the node has the state %s", err, stateLetter(root))
	}
	if err := c.KillNode(context.Background(), "a"); !errors.Is(err, process.ErrSurvived) {
		return fmt.Errorf("kill: %w", err)
	}
	if err := c.StartNode(context.Background(), "a"); !errors.Is(err, process.ErrSurvived) {
		return fmt.Errorf("restart: %w", err)
	}
	return nil
}

func readStatus(id int) string {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", id))
	return string(status)
}

func TestFaultsFailIfAProcessCannotBeSignalled(t *testing.T) {
	testenv.NeedRoot(t)
	dir := t.TempDir()
	controller := exec.Command("/proc/self/exe")
	controller.Env = append(os.Environ(), "NODE_TEST_TREE=unprivileged "+dir)
	if out, err := controller.CombinedOutput(); err != nil || string(out) != "<nil>" {
		t.Errorf("%v: %s", err, out)
	}
	eventually(t, "the janitor has finished", func() bool {
		left, _ := os.ReadDir(dir)
		return len(left) == 0
	})
}

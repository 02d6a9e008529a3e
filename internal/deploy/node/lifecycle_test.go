package node

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func eventually(t *testing.T, what string, ok func() bool) {
	t.Helper()
	deadline := time.Now().Add(time.Minute)
	for !ok() {
		if time.Now().After(deadline) {
			t.Fatalf("not in time: %s", what)
		}
		time.Sleep(5 * time.Millisecond)
	}
}

// ended reports whether a process has exited, even if it is still a zombie. Whether
// orphans are reaped depends on the machine's init process.
func ended(pid int) bool {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return gone(pid)
	}
	_, rest, _ := strings.Cut(string(stat), ") ")
	return strings.HasPrefix(rest, "Z")
}

// control deploys a single-node cluster, prints the node's process ID and waits to be
// killed.
func control(dir string) {
	setup := driver.Setup{Nodes: 1, NodeCPU: os.Getenv("NODE_TEST_CPU"), NodeMemory: os.Getenv("NODE_TEST_MEMORY")}
	c, err := Deploy(context.Background(), Deployment{
		Dir: dir, Name: "cluster", Setup: setup, Ports: 1, Report: func(LifecycleEvent) {},
		Provision: func(_ context.Context, _ driver.Setup, places []driver.Place) ([]driver.Node, error) {
			address := Host + ":" + strconv.Itoa(places[0].Ports[0])
			return []driver.Node{{
				Name: "a", Command: []string{os.Args[0]}, Env: []string{"NODE_TEST_ADDRESS=" + address},
				Ready:   driver.Probe{Address: address, Send: "ping", Expect: "pong"},
				Finally: []string{"/bin/sh", "-c", "echo ended >" + dir + ".finally"},
			}}, nil
		},
	})
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(c.processes()["a"].pid)
	time.Sleep(time.Hour)
}

// script returns a node command that runs the shell code `first`, starts a child, prints
// both process IDs, and then runs the shell code `rest`. Put any setup that must be
// complete before the IDs appear in `first`.
func script(first, rest string) []string {
	return []string{"/bin/sh", "-c", first + " sleep 60 & echo $$ $!; " + rest}
}

func childOf(t *testing.T, dir string) (pid int) {
	t.Helper()
	eventually(t, "the node has written its line", func() bool {
		fields := strings.Fields(logOf(dir))
		if len(fields) < 2 {
			return false
		}
		pid, _ = strconv.Atoi(fields[1])
		return pid > 0
	})
	return pid
}

func TestNodeChildrenExitWithNode(t *testing.T) {
	cases := map[string]struct {
		command []string
		end     func(*Cluster) error
	}{
		"killed":       {script("", "wait"), func(c *Cluster) error { return c.KillNode(context.Background(), "a") }},
		"stopped":      {script("", "wait"), func(c *Cluster) error { return c.StopNode(context.Background(), "a") }},
		"closed":       {script("", "wait"), func(c *Cluster) error { return c.Close(false) }},
		"ends itself":  {script("", "exit 0"), func(*Cluster) error { return nil }},
		"is stubborn":  {script("trap '' TERM;", "while :; do wait; done"), func(c *Cluster) error { return c.StopNode(context.Background(), "a") }},
		"daemon-style": {script("", "(sleep 60 &); wait"), func(c *Cluster) error { return c.StopNode(context.Background(), "a") }},
	}
	for name, test := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c, _, dir := one(t, test.command...)
			c.nodes[0].Ready = driver.Probe{}
			if err := c.Start(t.Context()); err != nil {
				t.Fatal(err)
			}
			child := childOf(t, dir)
			if err := test.end(c); err != nil {
				t.Error(err)
			}
			eventually(t, "the child has ended", func() bool { return ended(child) })
		})
	}
}

// insider is a fake Controller for nodes in the plugin's process.
type insider struct {
	mu    sync.Mutex
	calls []string
	dir   string
	fail  error
}

func (i *insider) note(call string) error {
	i.mu.Lock()
	defer i.mu.Unlock()
	if _, err := os.Stat(i.dir); err != nil {
		call += " (its directory has gone)"
	}
	i.calls = append(i.calls, call)
	return i.fail
}

func (i *insider) StartNode(_ context.Context, node string) error { return i.note("start " + node) }
func (i *insider) StopNode(_ context.Context, node string) error  { return i.note("stop " + node) }
func (i *insider) KillNode(_ context.Context, node string) error  { return i.note("kill " + node) }

func TestNodesInPluginProcess(t *testing.T) {
	inside, seen := &insider{}, &events{}
	d := deploymentOf(t, driver.Node{Name: "a"}, driver.Node{Name: "b"})
	d.Report = seen.report
	if _, err := d.describe(t.Context()); err == nil || !strings.Contains(err.Error(), "node a has no command") {
		t.Errorf("without a controller: %v", err)
	}
	d.Inside = inside
	c, err := d.describe(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	inside.dir = filepath.Dir(c.Places()[0].Dir)
	if err := c.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	for _, call := range []func(context.Context, string) error{c.StopNode, c.StartNode, c.KillNode} {
		if err := call(t.Context(), "a"); err != nil {
			t.Error(err)
		}
	}
	seen.wait(t, "node-stopped a, node-started a, node-ready a, node-killed a")
	inside.fail = errors.New("plugin has gone")
	if err := c.StopNode(t.Context(), "b"); err == nil || err.Error() != "stop node b: plugin has gone" {
		t.Errorf("StopNode: %v", err)
	}
	if running := c.Running(); len(running) != 1 || running[0] != "b" {
		t.Errorf("running: %v", running)
	}
	if err := c.Close(false); err != nil { // b is still running, and must be killed before its files are removed
		t.Error(err)
	}
	if _, err := os.Stat(inside.dir); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the cluster's directory is left: %v", err)
	}
	calls := strings.Join(inside.calls, ", ")
	if want := "stop a, start a, kill a, stop b, kill b"; !strings.HasSuffix(calls, want) {
		t.Errorf("calls: %s; want %s", calls, want)
	}
}

func TestCloseCancelsStart(t *testing.T) {
	c, _, _ := one(t, "/bin/sh", "-c", "exec sleep 60")
	started := make(chan error, 1)
	go func() { started <- c.Start(context.Background()) }()
	eventually(t, "the node runs", func() bool { return len(c.Running()) == 1 })
	if err := c.Close(false); err != nil {
		t.Error(err)
	}
	if err := <-started; err == nil || !strings.Contains(err.Error(), "node a exited before it was ready (signal: killed)") {
		t.Errorf("Start: %v", err)
	}
	if err := c.StartNode(t.Context(), "a"); !errors.Is(err, errClosed) {
		t.Errorf("StartNode: %v", err)
	}
}

func TestSamplingContinuesWhileNodeIsStopped(t *testing.T) {
	c, _, dir := one(t, script("trap '' TERM;", "while :; do wait; done")...)
	c.nodes[0].Ready = driver.Probe{}
	if err := c.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	childOf(t, dir)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	sampled := make(chan record.NodeSecond, 100)
	done := make(chan struct{})
	go func() {
		defer close(done)
		Sample(ctx, time.Now(), c, host.This, []int{os.Getpid()}, func(s record.NodeSecond) { sampled <- s })
	}()
	stopped := make(chan error, 1)
	go func() { stopped <- c.StopNode(context.Background(), "a") }() // takes the whole grace period
	processes, _ := c.nodes[0].state()
	p := processes[0]
	eventually(t, "the node has been told to end", p.exitRequested.Load)
	for len(sampled) > 0 { // discard earlier samples
		<-sampled
	}
	seen := map[string]bool{}
	for len(seen) < 2 {
		select {
		case s := <-sampled:
			seen[s.Node] = true
		case err := <-stopped:
			t.Fatalf("while the node was stopped only %v were sampled: %v", seen, err)
		}
	}
	p.Signal(syscall.SIGKILL) // no need to wait for the rest of the grace period
	if err := <-stopped; err != nil {
		t.Error(err)
	}
	cancel()
	<-done
}

// busy is a script that uses CPU time, prints "busy" and sleeps.
const busy = "i=0; while [ $i -lt 300000 ]; do i=$((i+1)); done; echo busy; exec sleep 60"

func TestRestartedNodeIsSampledFromStart(t *testing.T) {
	testenv.Slow(t)
	c, _, dir := one(t, "/bin/sh", "-c", "/bin/sh -c '"+busy+"' & wait") // a wrapper whose child does the work
	c.nodes[0].Ready = driver.Probe{}
	if err := c.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the node has worked", func() bool { return strings.Count(logOf(dir), "busy") == 1 })
	ctx, cancel := context.WithCancel(t.Context())
	var seconds []record.NodeSecond
	done := make(chan struct{})
	looked := make(chan struct{}, 100)
	zero := time.Now()
	go func() {
		defer close(done)
		Sample(ctx, zero, c, host.This, []int{os.Getpid()}, func(s record.NodeSecond) {
			if s.Node == "a" {
				seconds = append(seconds, s)
				looked <- struct{}{}
			}
		})
	}()
	<-looked
	if err := c.KillNode(t.Context(), "a"); err != nil {
		t.Fatal(err)
	}
	if err := c.StartNode(t.Context(), "a"); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the node has worked again", func() bool { return strings.Count(logOf(dir), "busy") == 2 })
	cancel()
	<-done
	if seconds[0].CPUSeconds > 0.05 {
		t.Errorf("what it used before the run is counted: %+v", seconds[0])
	}
	used := 0.0
	for _, s := range seconds[1:] {
		used += s.CPUSeconds
	}
	if used < 0.05 {
		t.Errorf("%.2f s of work after its second start: %+v", used, seconds)
	}
}

func TestErrorShowsLogOfLatestStartOnly(t *testing.T) {
	c, _, dir := one(t, "/bin/sh", "-c", "test -e again && exit 4; touch again; echo first start; exec sleep 60")
	c.nodes[0].Ready = driver.Probe{}
	if err := c.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the node has begun", func() bool { _, err := os.Stat(filepath.Join(dir, "node-1", "again")); return err == nil })
	if err := c.KillNode(t.Context(), "a"); err != nil {
		t.Fatal(err)
	}
	c.nodes[0].Ready = driver.Probe{Address: c.Endpoints()[0]}
	if err := c.StartNode(t.Context(), "a"); err == nil || err.Error() != "node a exited before it was ready (exit status 4); its log is empty" {
		t.Errorf("StartNode: %v", err)
	}
}

func TestFilesStayInNodeDirectory(t *testing.T) {
	for _, name := range []string{"../x", "/tmp/x", ""} {
		c, _, _ := one(t)
		c.nodes[0].Files = map[string]string{name: "x"}
		if err := c.Start(t.Context()); err == nil || !strings.Contains(err.Error(), "outside the node's directory") {
			t.Errorf("file %q: %v", name, err)
		}
	}
}

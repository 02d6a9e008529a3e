package node

import (
	"context"
	"errors"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// TestMain lets the test binary also act as a server that answers "ping" with "pong", or
// as a controller that runs such a server. A server exits immediately if one of its
// dependencies is unreachable.
func TestMain(m *testing.M) {
	if address := os.Getenv("NODE_TEST_ADDRESS"); address != "" {
		serve(address)
	}
	if dir := os.Getenv("NODE_TEST_CONTROLLER"); dir != "" {
		control(dir)
		return
	}
	goleak.VerifyTestMain(m)
}

func serve(address string) {
	for needed := range strings.FieldsSeq(os.Getenv("NODE_TEST_NEEDS")) {
		conn, err := net.Dial("tcp", needed)
		if err != nil {
			os.Stderr.WriteString("lacks what it needs: " + err.Error() + "\n")
			os.Exit(3)
		}
		conn.Close()
	}
	l, err := net.Listen("tcp", address)
	if err != nil {
		os.Stderr.WriteString("cannot listen: " + err.Error() + "\n")
		os.Exit(1)
	}
	for {
		conn, err := l.Accept()
		if err != nil {
			os.Exit(1)
		}
		b := make([]byte, 4)
		if n, _ := conn.Read(b); string(b[:n]) == "ping" {
			conn.Write([]byte("pong"))
		}
		conn.Close()
	}
}

// events collects a cluster's events.
type events struct {
	mu  sync.Mutex
	all []string
}

func (e *events) report(event LifecycleEvent) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.all = append(e.all, string(event.Kind)+" "+event.Node)
}

func (e *events) seen() string {
	e.mu.Lock()
	defer e.mu.Unlock()
	return strings.Join(e.all, ", ")
}

func (e *events) wait(t *testing.T, want string) {
	t.Helper()
	deadline := time.Now().Add(time.Minute)
	for {
		got := e.seen()
		if strings.Contains(got, want) {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("events: %s; want %s", got, want)
		}
		time.Sleep(5 * time.Millisecond)
	}
}

// one creates a single-node cluster. The node runs the given command or, if none is given,
// the test server.
func one(t *testing.T, command ...string) (*Cluster, *events, string) {
	t.Helper()
	provision := func(_ context.Context, _ driver.Setup, places []driver.Place) ([]driver.Node, error) {
		address := net.JoinHostPort(Host, strconv.Itoa(places[0].Ports[0]))
		spec := driver.Node{
			Name: "a", Endpoint: address, Command: command, Files: map[string]string{"conf/x": "content"},
			Ready: driver.Probe{Address: address, Send: "ping", Expect: "pong"},
		}
		if command == nil {
			self, err := os.Executable()
			if err != nil {
				return nil, err
			}
			spec.Command, spec.Env = []string{self}, []string{"NODE_TEST_ADDRESS=" + address}
		}
		return []driver.Node{spec}, nil
	}
	seen := &events{}
	d := Deployment{Dir: t.TempDir(), Name: "cluster", Setup: driver.Setup{Nodes: 1}, Ports: 1, Provision: provision, Report: seen.report}
	c, err := d.describe(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Dir(c.Places()[0].Dir)
	t.Cleanup(func() {
		if err := c.Close(false); err != nil {
			t.Error(err)
		}
		if _, err := os.Stat(dir); !errors.Is(err, os.ErrNotExist) {
			t.Errorf("the cluster's directory is left: %v", err)
		}
	})
	return c, seen, dir
}

// deploymentOf returns a local deployment whose plugin provisions the given nodes.
func deploymentOf(t *testing.T, nodes ...driver.Node) Deployment {
	t.Helper()
	provision := func(context.Context, driver.Setup, []driver.Place) ([]driver.Node, error) { return nodes, nil }
	return Deployment{
		Dir: t.TempDir(), Name: "cluster", Setup: driver.Setup{Nodes: len(nodes)}, Ports: 1, Provision: provision, Report: func(LifecycleEvent) {},
	}
}

// logOf returns the log of a single-node cluster.
func logOf(dir string) string {
	content, _ := os.ReadFile(filepath.Join(dir, "node-1", "node.log")) // does not exist before the node starts
	return string(content)
}

func gone(pid int) bool { return errors.Is(syscall.Kill(pid, 0), syscall.ESRCH) }

func TestStartStopAndKillNode(t *testing.T) {
	c, seen, dir := one(t)
	if err := c.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	if content, err := os.ReadFile(filepath.Join(dir, "node-1", "conf", "x")); string(content) != "content" || err != nil {
		t.Errorf("file: %q, %v", content, err)
	}
	first := c.processes()["a"].pid
	if err := c.StopNode(t.Context(), "a"); err != nil {
		t.Fatal(err)
	}
	if !gone(first) || len(c.Running()) != 0 {
		t.Errorf("runs after stop: %v", c.Running())
	}
	if err := c.StopNode(t.Context(), "a"); err == nil {
		t.Error("a node that does not run was stopped")
	}
	if err := c.StartNode(t.Context(), "a"); err != nil {
		t.Fatal(err)
	}
	second := c.processes()["a"].pid
	if err := c.KillNode(t.Context(), "a"); err != nil {
		t.Fatal(err)
	}
	if !gone(second) {
		t.Error("lives after kill")
	}
	if err := c.StartNode(t.Context(), "a"); err != nil {
		t.Fatal(err)
	}
	if err := syscall.Kill(c.processes()["a"].pid, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	seen.wait(t, "node-started a, node-ready a, node-stopped a, node-started a, node-ready a, node-killed a, node-started a, node-ready a, node-exited a")
	if err := c.StartNode(t.Context(), "b"); err == nil || !strings.Contains(err.Error(), "unknown node b; the nodes are a") {
		t.Errorf("unknown node: %v", err)
	}
}

func TestNodeNeverReady(t *testing.T) {
	cases := map[string]struct {
		command []string
		want    string
	}{
		"ends at once": {[]string{"/bin/sh", "-c", "echo reading config; echo no disk >&2; exit 3"}, "node a exited before it was ready (exit status 3); its log ends:\nreading config\nno disk"},
		"never serves": {[]string{"/bin/sh", "-c", "echo waiting for friends; exec sleep 60"}, "); its log ends:\nwaiting for friends"},
		"no program":   {[]string{"/nowhere/server"}, "start node a: fork/exec /nowhere/server: no such file or directory"},
	}
	for name, test := range cases {
		t.Run(name, func(t *testing.T) {
			c, _, dir := one(t, test.command...)
			ctx, giveUp := context.WithCancel(t.Context())
			defer giveUp()
			if name == "never serves" {
				go func() { // give up once the node has logged its message
					for !strings.Contains(logOf(dir), "waiting for friends\n") && ctx.Err() == nil {
						time.Sleep(5 * time.Millisecond)
					}
					giveUp()
				}()
			}
			err := c.Start(ctx)
			if err == nil || !strings.Contains(err.Error(), test.want) {
				t.Errorf("error %v, want %s", err, test.want)
			}
			if hints := usererr.HintOf(err); (name == "never serves") != (len(hints) == 1 && hints[0].Remedy == usererr.LongerReadyTimeout) {
				t.Errorf("hints %v: only a node that is not ready in time should suggest a longer timeout", hints)
			}
		})
	}
}

func TestPortInUse(t *testing.T) {
	c, _, _ := one(t)
	l, err := net.Listen("tcp", c.Endpoints()[0])
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	err = c.Start(t.Context())
	if err == nil || !strings.Contains(err.Error(), "address already in use") {
		t.Errorf("error %v", err)
	}
}

func TestSampleReportsResourceUsage(t *testing.T) {
	c, _, _ := one(t)
	if err := c.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var seconds []record.NodeSecond
	first, done := make(chan struct{}), make(chan struct{})
	zero, before := time.Now(), cpuSeconds()
	go func() {
		defer close(done)
		Sample(ctx, zero, c, host.This, []int{os.Getpid()}, func(s record.NodeSecond) {
			if seconds = append(seconds, s); len(seconds) == 2 { // one row per process
				close(first)
			}
		})
	}()
	<-first
	const work = 0.2 // CPU seconds that the client uses in the final partial second
	from := cpuSeconds()
	for n := 0; cpuSeconds() < from+work; n++ {
		_ = strings.Repeat("x", n%1000)
	}
	cancel()
	<-done
	maximum, cpu := cpuSeconds()-before, 0.0
	next, rows := map[string]int{}, map[string]int{}
	for _, s := range seconds {
		if s.Second < next[s.Node] || s.RSSBytes <= 0 { // a late sample skips a second
			t.Errorf("%+v", s)
		}
		next[s.Node] = s.Second + 1
		rows[s.Node]++
		if s.Node == record.ClientNode {
			cpu += s.CPUSeconds
		}
	}
	const ticks = 0.03 // the kernel counts in ticks of 10 ms
	if rows["a"] < 2 || rows["a"] != rows[record.ClientNode] || cpu < work-ticks || cpu > maximum+ticks {
		t.Errorf("%d seconds of the node, %d of the client, which used %.2f s, and not %.2f to %.2f s", rows["a"], rows[record.ClientNode], cpu, work, maximum)
	}
}

// cpuSeconds returns the CPU time that this process has used.
func cpuSeconds() float64 {
	var used syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &used) // cannot fail for this process
	return time.Duration(used.Utime.Nano() + used.Stime.Nano()).Seconds()
}

// stateOf returns a process's state from /proc, such as S, R, or T for stopped.
func stateOf(t *testing.T, pid int) string {
	t.Helper()
	stat, err := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/stat")
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(stat), ") ")
	return rest[:1]
}

func TestPauseNode(t *testing.T) {
	c, seen, _ := one(t)
	if err := c.PauseNode("a"); err == nil || err.Error() != "pause node a: it has no running process" {
		t.Errorf("PauseNode: %v", err)
	}
	if err := c.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	pid := c.processes()["a"].pid
	paused := func() {
		t.Helper()
		if err := c.PauseNode("a"); err != nil {
			t.Fatal(err)
		}
		if state := stateOf(t, pid); state != "T" && state != "D" {
			t.Errorf("state %s after PauseNode", state)
		}
	}
	paused()
	if err := c.ResumeNode(t.Context(), "a"); err != nil || stateOf(t, pid) == "T" {
		t.Errorf("%v, %s", err, stateOf(t, pid))
	}
	seen.wait(t, "node-ready a, node-paused a, node-resumed a")
	// A paused process cannot handle signals, but StopNode must still stop it.
	paused()
	processes, _ := c.nodes[0].state()
	if err := c.StopNode(t.Context(), "a"); err != nil || !gone(pid) || processes[0].How() != "signal: terminated" {
		t.Errorf("%v, %s", err, processes[0].How())
	}
	if err := c.StartNode(t.Context(), "a"); err != nil {
		t.Fatal(err)
	}
	pid = c.processes()["a"].pid
	paused()
	if err := c.Close(false); err != nil || !gone(pid) {
		t.Errorf("closed while it was paused: %v", err)
	}
}

func TestFindsLeaderWhileAnotherNodeHangs(t *testing.T) {
	c, _, _ := one(t)
	c.nodes[0].Leads = driver.Probe{Address: "127.0.0.1:1"}
	hung := &member{Name: "b", Leads: c.nodes[0].Ready, place: c.nodes[0].place, host: host.This, running: true}
	c.nodes = append(c.nodes, hung)
	defer func() { c.nodes = c.nodes[:1] }()
	if err := c.start(t.Context(), c.nodes[0]); err != nil {
		t.Fatal(err)
	}
	if name, err := c.Leader(t.Context()); name != "b" || err != nil {
		t.Errorf("%s, %v", name, err)
	}
	hung.pause(true)
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if name, err := c.Leader(ctx); err == nil {
		t.Errorf("%s leads, which is paused", name)
	}
}

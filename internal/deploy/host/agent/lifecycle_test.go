package agent_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/host/agent"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// working starts a process with a child in a new directory on a host, and returns the
// process and both IDs.
func working(ctx context.Context, h host.Host, in string) (p host.Process, pids []int, err error) {
	dir, err := h.MakeFolder(ctx, host.Folder{In: in, Name: "test"})
	if err != nil {
		return nil, nil, err
	}
	if p, err = h.Start(ctx, script(dir, "sleep 600 & echo $!; wait")); err != nil {
		return nil, nil, err
	}
	child := 0
	for child == 0 && ctx.Err() == nil {
		said, err := h.ReadFile(ctx, dir+"/log", 0, 100)
		if err != nil {
			return nil, nil, err
		}
		_, _ = fmt.Sscan(string(said), &child)
	}
	return p, []int{p.ID(), child}, ctx.Err()
}

// control starts a process through an agent, prints the process IDs and waits to be
// killed.
func control() {
	stream, err := agent.StartCommand(command(os.Getenv("AGENT_TEST_PROGRAMS")))
	if err != nil {
		panic(err)
	}
	h, err := agent.Connect(context.Background(), "n1", stream)
	if err != nil {
		panic(err)
	}
	_, pids, err := working(context.Background(), h, os.Getenv("AGENT_TEST_DIR"))
	if err != nil {
		panic(err)
	}
	fmt.Println(pids[0], pids[1])
	time.Sleep(time.Hour)
}

func empty(t *testing.T, dir string) {
	t.Helper()
	eventually(t, "nothing is in the directory", func() bool {
		left, err := os.ReadDir(dir)
		return len(left) == 0 && (err == nil || errors.Is(err, fs.ErrNotExist))
	})
}

func TestCleansUpAfterKilledController(t *testing.T) {
	dir := t.TempDir()
	controller := exec.Command(os.Args[0])
	controller.Env = append(os.Environ(), "AGENT_TEST=controller", "AGENT_TEST_DIR="+dir, "AGENT_TEST_PROGRAMS="+t.TempDir())
	out, err := controller.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := controller.Start(); err != nil {
		t.Fatal(err)
	}
	line, _ := bufio.NewReader(out).ReadString('\n')
	if err := controller.Process.Kill(); err != nil {
		t.Error(err)
	}
	_ = controller.Wait() // it was killed
	var node, child int
	if _, err := fmt.Sscan(line, &node, &child); err != nil {
		t.Fatalf("the controller said %q", line)
	}
	eventually(t, "the processes have ended", func() bool { return ended(node) && ended(child) })
	empty(t, dir)
}

func TestClosedStream(t *testing.T) {
	h, _, cut := served(t, 1<<30)
	dir := t.TempDir()
	p, pids, err := working(t.Context(), h, dir)
	if err != nil {
		t.Fatal(err)
	}
	cut()
	eventually(t, "the processes have ended", func() bool { return ended(pids[0]) && ended(pids[1]) })
	empty(t, dir)
	<-p.Ended()
	if want := "host n1 is no longer reachable"; p.How() != want {
		t.Errorf("the process has ended: %s; want %s", p.How(), want)
	}
	if _, err := h.TakePorts(t.Context(), 1); !errors.Is(err, host.ErrLost) {
		t.Errorf("ports of a host that is lost: %v", err)
	}
}

// mute is a connection that can silently drop all data, like a cut cable.
type mute struct {
	net.Conn
	cut atomic.Bool
}

func (m *mute) Write(p []byte) (int, error) {
	if m.cut.Load() {
		return len(p), nil
	}
	return m.Conn.Write(p)
}

func (m *mute) Read(p []byte) (int, error) {
	n, err := m.Conn.Read(p)
	for err == nil && m.cut.Load() {
		n, err = m.Conn.Read(p)
	}
	return n, err
}

func TestSilentConnectionLoss(t *testing.T) {
	agent.Hurry(t, 4*time.Second) // long enough for a busy machine to respond
	near, far := net.Pipe()
	cable, served := &mute{Conn: near}, make(chan error, 1)
	go func() {
		served <- agent.Serve(context.Background(), far, host.About{Address: "127.0.0.1"}, t.TempDir())
	}()
	h, err := agent.Connect(t.Context(), "n1", cable)
	if err != nil {
		t.Fatal(err)
	}
	defer h.Close()
	dir := t.TempDir()
	p, pids, err := working(t.Context(), h, dir)
	if err != nil {
		t.Fatal(err)
	}
	cable.cut.Store(true)
	if err := <-served; err != nil {
		t.Error(err)
	}
	eventually(t, "the processes have ended", func() bool { return ended(pids[0]) && ended(pids[1]) })
	empty(t, dir)
	<-p.Ended()
	if _, err := h.TakePorts(t.Context(), 1); !errors.Is(err, host.ErrLost) {
		t.Errorf("ports of a host that is lost: %v", err)
	}
}

func TestStoppedAgent(t *testing.T) {
	cmd := command(t.TempDir())
	stream, err := agent.StartCommand(cmd)
	if err != nil {
		t.Fatal(err)
	}
	h, err := agent.Connect(t.Context(), "n1", stream)
	if err != nil {
		t.Fatal(err)
	}
	defer h.Close()
	err = cmd.Process.Signal(unix.SIGTERM)
	if err != nil {
		t.Fatal(err)
	}
	eventually(t, "the host is lost", func() bool { return host.Lost(t.Context(), h) })
	err = h.CheckPorts(t.Context())
	if want := "host n1 is no longer reachable: its agent was stopped, or has received nothing for 20s"; err.Error() != want {
		t.Errorf("%v; want %s", err, want)
	}
}

func TestKilledAgent(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux ends processes with the one that started them")
	}
	cmd := command(t.TempDir(), "-address", "127.0.0.2")
	stream, err := agent.StartCommand(cmd)
	if err != nil {
		t.Fatal(err)
	}
	h, err := agent.Connect(t.Context(), "n1", stream)
	if err != nil {
		t.Fatal(err)
	}
	defer h.Close()
	if at := h.About().Address; at != "127.0.0.2" {
		t.Errorf("its address is %s", at)
	}
	dir := t.TempDir()
	p, pids, err := working(t.Context(), h, dir)
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Process.Kill(); err != nil {
		t.Error(err)
	}
	eventually(t, "the processes have ended", func() bool { return ended(pids[0]) && ended(pids[1]) })
	empty(t, dir)
	<-p.Ended()
	if want := "host n1 is no longer reachable: signal: killed"; p.How() != want {
		t.Errorf("the process has ended: %s; want %s", p.How(), want)
	}
}

// Uploads to a full disk fail with ENOSPC and leave nothing behind.
func TestHostWithFullDisk(t *testing.T) {
	testenv.NeedRoot(t)
	small := t.TempDir()
	if err := unix.Mount("tmpfs", small, "tmpfs", 0, "size=64k"); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := unix.Unmount(small, 0); err != nil {
			t.Error(err)
		}
	})
	stream, err := agent.StartCommand(command(filepath.Join(small, "programs")))
	if err != nil {
		t.Fatal(err)
	}
	h, err := agent.Connect(t.Context(), "n1", stream)
	if err != nil {
		t.Fatal(err)
	}
	dir := directory(t, h)
	large := filepath.Join(t.TempDir(), "program")
	if err := os.WriteFile(large, make([]byte, 1<<20), 0o700); err != nil {
		t.Fatal(err)
	}
	err = h.PlaceProgram(t.Context(), &host.Program{Name: "program", Path: large}, dir+"/program")
	if !errors.Is(err, unix.ENOSPC) || !strings.HasPrefix(err.Error(), "host n1: save the uploaded program program: ") {
		t.Errorf("a large program: %v", err)
	}
	if err := h.WriteFile(t.Context(), small+"/x", make([]byte, 1<<20)); !errors.Is(err, unix.ENOSPC) {
		t.Errorf("a large file: %v", err)
	}
	if err := os.Remove(small + "/x"); err != nil {
		t.Error(err)
	}
	if err := h.Close(); err != nil {
		t.Error(err)
	}
	empty(t, filepath.Join(small, "programs"))
}

package agent_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/host/agent"
	"github.com/benchctl/benchctl/internal/deploy/machine"
)

// TestMain lets the test binary also act as an agent, or as a controller that starts a
// process through one.
func TestMain(m *testing.M) {
	switch {
	case os.Getenv("AGENT_TEST") == "agent":
		os.Exit(agent.Main(os.Args[1:], os.Stderr))
	case os.Getenv("AGENT_TEST") == "controller":
		control()
		return
	}
	goleak.VerifyTestMain(m)
}

// served returns a host backed by an in-process agent, its program cache directory, and a
// function that cuts the pipe. The pipe also breaks after the given number of bytes.
func served(t *testing.T, bytes int) (h host.Host, programs string, cut func()) {
	t.Helper()
	near, far := net.Pipe()
	programs = filepath.Join(t.TempDir(), "programs")
	done := make(chan error, 1)
	go func() { done <- agent.Serve(context.Background(), far, host.About{Address: "127.0.0.1"}, programs) }()
	h, err := agent.Connect(t.Context(), "n1", &wire{Conn: near, cutAt: int64(bytes)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		h.Close()
		if err := <-done; err != nil {
			t.Errorf("the agent has ended: %v", err)
		}
	})
	return h, programs, func() { far.Close() }
}

// command returns a command that runs the test binary as an agent with the given cache
// directory.
func command(programs string, args ...string) *exec.Cmd {
	cmd := exec.Command(os.Args[0], append([]string{"-programs", programs}, args...)...)
	cmd.Env = append(os.Environ(), "AGENT_TEST=agent")
	return cmd
}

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

// ended reports whether a process has exited, even if it is still a zombie.
func ended(pid int) bool {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return errors.Is(syscall.Kill(pid, 0), syscall.ESRCH)
	}
	_, rest, _ := strings.Cut(string(stat), ") ")
	return strings.HasPrefix(rest, "Z")
}

// script returns a command that runs a shell script in dir and logs its output there.
func script(dir, text string) host.Command {
	return host.Command{Args: []string{"/bin/sh", "-c", text}, Dir: dir, Log: filepath.Join(dir, "log")}
}

func directory(t *testing.T, h host.Host) string {
	t.Helper()
	dir, err := h.MakeFolder(t.Context(), host.Folder{In: t.TempDir(), Name: "test", Below: []string{"a", "b"}})
	if err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestHostOverPipe(t *testing.T) {
	h, _, _ := served(t, 1<<30)
	ctx := t.Context()
	if about := h.About(); about.Name != "n1" || about.Address != "127.0.0.1" {
		t.Errorf("it is %+v", about)
	}
	dir := directory(t, h)
	if err := h.WriteFile(ctx, dir+"/a/conf/x", []byte("content")); err != nil {
		t.Error(err)
	}
	if end, err := h.ReadFile(ctx, dir+"/a/conf/x", 1, 4); string(end) != "tent" || err != nil {
		t.Errorf("read %q, %v", end, err)
	}
	if _, err := h.ReadFile(ctx, dir+"/nowhere", 0, 4); !errors.Is(err, fs.ErrNotExist) || !strings.HasPrefix(err.Error(), "host n1: ") {
		t.Errorf("read what is not there: %v", err)
	}
	ports, err := h.TakePorts(ctx, 2)
	if err != nil || len(ports) != 2 {
		t.Fatalf("ports %v, %v", ports, err)
	}
	taken, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", ports[0]))
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	if err := errors.Join(h.CheckPorts(ctx, ports[1])); err != nil {
		t.Error(err)
	}
	go func() {
		conn, err := taken.Accept()
		if err == nil {
			io.Copy(conn, conn)
			conn.Close()
		}
	}()
	conn, err := h.Dial(ctx, "tcp", taken.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	echo := make([]byte, 4)
	if _, err := conn.Write([]byte("ping")); err != nil {
		t.Error(err)
	}
	if _, err := io.ReadFull(conn, echo); string(echo) != "ping" {
		t.Errorf("%q came back, %v", echo, err)
	}
	if err := conn.Close(); err != nil {
		t.Error(err)
	}
	if _, err := conn.Read(echo); err == nil {
		t.Error("a closed connection is read")
	}
	if _, err := h.Dial(ctx, "tcp", fmt.Sprintf("127.0.0.1:%d", ports[1])); !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("dial where nobody listens: %v", err)
	}
	if m, err := h.Machine(ctx, dir); err != nil || m.Cores == 0 || m.Filesystem == "" || m.Fsync <= 0 {
		t.Errorf("%+v, %v", m, err)
	}
	if err := h.RemoveFolder(ctx, dir); err != nil {
		t.Error(err)
	}
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the directory is left: %v", err)
	}
}

func TestHostProcesses(t *testing.T) {
	h, _, _ := served(t, 1<<30)
	ctx := t.Context()
	dir := directory(t, h)
	for range 2 { // the second start appends to the log
		p, err := h.Start(ctx, script(dir, "echo here; exec sleep 60"))
		if err != nil {
			t.Fatal(err)
		}
		eventually(t, "it has spoken", func() bool {
			said, _ := h.ReadFile(ctx, dir+"/log", p.Logged(), 100)
			return string(said) == "here\n"
		})
		if used, err := h.Usage(ctx, []int{p.ID()}, nil); err != nil || used.Processes[p.ID()].RSSBytes <= 0 {
			t.Errorf("it uses %+v, %v", used, err)
		}
		p.Signal(syscall.SIGTERM)
		<-p.Ended()
		if p.How() != "signal: terminated" || !ended(p.ID()) {
			t.Errorf("it has ended: %s", p.How())
		}
		p.Signal(syscall.SIGKILL) // harmless after the exit
	}
	var out, err strings.Builder
	p, failed := h.Start(ctx, host.Command{Args: []string{"/bin/sh", "-c", "echo out; echo $WORD >&2; exit 3"}, Env: []string{"WORD=err"}, Dir: dir, Stdout: &out, Stderr: &err})
	if failed != nil {
		t.Fatal(failed)
	}
	<-p.Ended()
	if out.String() != "out\n" || err.String() != "err\n" || p.How() != "exit status 3" {
		t.Errorf("it said %q and %q: %s", &out, &err, p.How())
	}
	for program, want := range map[string]string{
		"/nowhere/java": "host n1: /nowhere/java not found: install it on that host, under the same path",
		"no-server":     "host n1: no-server not found: install it on that host, on PATH",
	} {
		if _, err := h.Start(ctx, host.Command{Args: []string{program}, Dir: dir}); err == nil || err.Error() != want {
			t.Errorf("%v\nwant %s", err, want)
		}
	}
}

func TestProgramIsUploadedOnce(t *testing.T) {
	h, programs, _ := served(t, 1<<30)
	dir := directory(t, h)
	content := []byte("#!/bin/sh\necho " + strings.Repeat("x", 1<<20) + "\n")
	file := filepath.Join(t.TempDir(), "program")
	if err := os.WriteFile(file, content, 0o700); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"a/one", "b/two"} {
		if err := h.PlaceProgram(t.Context(), &host.Program{Name: "/x/program", Path: file}, filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
		out, err := exec.Command(filepath.Join(dir, name)).Output()
		if err != nil || len(out) != 1<<20+1 {
			t.Errorf("%s says %d bytes, %v", name, len(out), err)
		}
	}
	kept, err := os.ReadDir(programs)
	if err != nil || len(kept) != 1 {
		t.Errorf("kept are %v, %v", kept, err)
	}
	other := filepath.Join(t.TempDir(), "other")
	header := append([]byte("\x7fELF\x02\x01\x01"), make([]byte, 57)...)
	header[16], header[18], header[20], header[52] = 2, 0xb7, 1, 64 // ELF header for aarch64
	if err := os.WriteFile(other, header, 0o700); err != nil {
		t.Fatal(err)
	}
	err = h.PlaceProgram(t.Context(), &host.Program{Name: "/x/benchctl-plugin-y", Path: other}, dir+"/y")
	if want := "host n1: the program benchctl-plugin-y is built for aarch64, but the host is x86_64"; err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("%v\nwant %s", err, want)
	}
}

// TestSignalsTakeEffectBeforeReturning checks the whole process group, without waiting.
func TestSignalsTakeEffectBeforeReturning(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("only Linux reports the states of threads")
	}
	h, _, _ := served(t, 1<<30)
	p, pids, err := working(t.Context(), h, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	expect := func(after, states string) {
		t.Helper()
		for _, pid := range pids {
			stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid)) // a process that is gone has no state
			if _, rest, found := strings.Cut(string(stat), ") "); found && !strings.Contains(states, rest[:1]) {
				t.Fatalf("after %s: %s", after, stat)
			}
		}
	}
	for range 20 {
		p.Signal(syscall.SIGCONT)
		p.Signal(syscall.SIGSTOP)
		expect("SIGSTOP", "T")
	}
	host.Kill(p)
	expect("SIGKILL", "ZX")
}

// Host interference can also be measured through an agent.
func TestActivity(t *testing.T) {
	h, _, _ := served(t, 1<<30)
	before, err := h.Activity(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	if before.Processors == 0 {
		t.Skip("the system does not tell")
	}
	time.Sleep(200 * time.Millisecond)
	after, err := h.Activity(t.Context(), nil)
	if err != nil || before.Until(after) == nil || len(after.Kernel) == 0 && len(machine.Look().Kernel) > 0 {
		t.Errorf("%+v, then %+v: %v", before, after, err)
	}
}

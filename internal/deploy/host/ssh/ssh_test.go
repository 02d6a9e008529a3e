package ssh_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/host/agent"
	"github.com/benchctl/benchctl/internal/deploy/host/ssh"
	"github.com/benchctl/benchctl/internal/testing/sshtest"
)

// TestMain lets the test binary also act as the agent.
func TestMain(m *testing.M) {
	if len(os.Args) > 1 && os.Args[1] == "-programs" {
		os.Exit(agent.Main(os.Args[1:], os.Stderr))
	}
	goleak.VerifyTestMain(m)
}

// itself returns an Agents function that provides the test binary.
func itself(t *testing.T) ssh.Agents {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	program := &host.Program{Name: "benchctl-agent", Path: self}
	return func(string, string) (*host.Program, error) { return program, nil }
}

func TestHostOverSSH(t *testing.T) {
	server := sshtest.Servers(t, 1)[0]
	t.Setenv("PATH", server.Path)
	for _, address := range []string{"", "127.0.0.9"} { // the second connection finds the agent cached
		h, err := ssh.Connect(t.Context(), ssh.Target{Destination: "n1", Address: address}, itself(t))
		if err != nil {
			t.Fatal(err)
		}
		if about := h.About(); about.Name != "n1" || address == "" && about.Address != server.Address || address != "" && about.Address != address {
			t.Errorf("it is %+v", about)
		}
		dir, err := h.MakeFolder(t.Context(), host.Folder{Name: "test"})
		if err != nil || filepath.Dir(dir) != server.Temp {
			t.Fatalf("a directory at %s: %v", dir, err)
		}
		p, err := h.Start(t.Context(), host.Command{Args: []string{"sleep", "600"}, Dir: dir})
		if err != nil {
			t.Fatal(err)
		}
		if err := h.Close(); err != nil {
			t.Error(err)
		}
		<-p.Ended()
		if left := server.Left(t); len(left) > 0 {
			t.Errorf("left are %v", left)
		}
	}
	for _, want := range []int{1, 0} {
		programs, err := ssh.Clean(t.Context(), ssh.Target{Destination: "n1"})
		if err != nil || len(programs) != want || want == 1 && (programs[0].Name != "benchctl-agent" || programs[0].Bytes == 0) {
			t.Errorf("removed: %v, %v", programs, err)
		}
	}
	if kept, err := os.ReadDir(server.Cache); err != nil || len(kept) > 0 {
		t.Errorf("kept are %v, %v", kept, err)
	}
}

// Each connection failure yields a one-line error that suggests a fix.
func TestUnreachableHosts(t *testing.T) {
	server := sshtest.Servers(t, 1)[0]
	t.Setenv("PATH", server.Path)
	refused := func(destination, want string) {
		t.Helper()
		_, err := ssh.Connect(t.Context(), ssh.Target{Destination: destination}, itself(t))
		if err == nil || !strings.HasPrefix(err.Error(), "host "+destination+" ") && !strings.HasPrefix(err.Error(), "host "+destination+": ") || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%v\nwant %s", err, want)
		}
	}
	refused("nobody@n1", "Permission denied (publickey): the host accepts none of your SSH keys: check that `ssh nobody@n1` works without a prompt")
	refused("no-such-host.invalid", "use a host name that `ssh no-such-host.invalid` can resolve")
	if err := os.WriteFile(filepath.Join(server.Cache, "benchctl"), nil, 0o600); err != nil { // a file blocks the cache directory
		t.Fatal(err)
	}
	refused("n1", "/benchctl is not writable: mkdir: ")
	server.End()
	refused("n1", "Connection refused: check that `ssh n1` works")
	t.Setenv("PATH", t.TempDir())
	if _, err := ssh.Connect(t.Context(), ssh.Target{Destination: "n1"}, itself(t)); err == nil || !strings.HasPrefix(err.Error(), "ssh not found on PATH") {
		t.Error(err)
	}
}

func TestRejectsUnknownHostKey(t *testing.T) {
	server := sshtest.Servers(t, 1)[0]
	t.Setenv("PATH", server.Path)
	path, _, _ := strings.Cut(server.Path, ":")
	if err := os.WriteFile(filepath.Join(path, "..", "known"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	_, err := ssh.Connect(t.Context(), ssh.Target{Destination: "n1"}, itself(t))
	if want := "host n1 cannot be reached by ssh: Host key verification failed: the host key is unknown or has changed: connect once with `ssh n1`"; err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("%v\nwant %s", err, want)
	}
}

// Cancelling the context interrupts a hanging ssh.
func TestCancelledConnection(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "ssh"), []byte("#!/bin/sh\nexec sleep 600\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
	ctx, cancel := context.WithCancel(t.Context())
	time.AfterFunc(10*time.Millisecond, cancel)
	if _, err := ssh.Connect(ctx, ssh.Target{Destination: "n1"}, itself(t)); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}

func TestTargets(t *testing.T) {
	for text, want := range map[string]ssh.Target{
		"n1":                        {Destination: "n1"},
		"ada@n1=10.0.0.1":           {Destination: "ada@n1", Address: "10.0.0.1"},
		"ssh://ada@n1:2222=fd00::1": {Destination: "ssh://ada@n1:2222", Address: "fd00::1"},
		"":                          {}, "-oProxyCommand=x": {}, "n1=": {}, "n1=node": {},
	} {
		got, err := ssh.Parse(text)
		if got != want || (err == nil) != (want.Destination != "") {
			t.Errorf("%q is %+v, %v", text, got, err)
		}
	}
}

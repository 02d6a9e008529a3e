package clitest

import (
	"fmt"
	"io"
	"net"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// OwnCluster is a running DefaultServer.
type OwnCluster struct {
	DefaultServer
	T       *testing.T
	Address string
	PID     int
}

// Launch starts the server without waiting for it.
func (s DefaultServer) Launch(t *testing.T, extra ...string) *OwnCluster {
	t.Helper()
	drivertest.Needs(t, s.Driver)
	testenv.Slow(t)
	testenv.WithoutRace(t)
	dir := t.TempDir()
	args, address := s.Command(t, dir, extra)
	pid := StartProcess(t, dir, args...)
	return &OwnCluster{s, t, address, pid}
}

// Start starts the server, and waits until it is ready.
func (s DefaultServer) Start(t *testing.T, extra ...string) *OwnCluster {
	t.Helper()
	c := s.Launch(t, extra...)
	Eventually(t, "the server is ready", func() bool { return c.Greet() == nil })
	return c
}

// Greet opens a new connection, and checks that the server answers on it.
func (c *OwnCluster) Greet() error {
	conn, err := net.DialTimeout("tcp", c.Address, time.Minute)
	if err != nil {
		return err
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(time.Minute))
	_, err = io.WriteString(conn, c.hello)
	var got []byte
	for part := make([]byte, 4096); !strings.Contains(string(got), c.answer); {
		if err != nil {
			return fmt.Errorf("%w after %.200q", err, got)
		}
		var n int
		n, err = conn.Read(part)
		got = append(got, part[:n]...)
	}
	return nil
}

// Share connects a bystander, which also keeps opening new connections until the test ends.
func (c *OwnCluster) Share() *Bystander {
	b, done := c.Enter(c.T, []string{c.Address}), make(chan struct{})
	var connecting sync.WaitGroup
	connecting.Go(func() {
		for {
			select {
			case <-done:
				return
			case <-time.After(100 * time.Millisecond):
			}
			if err := c.Greet(); err != nil {
				c.T.Errorf("the bystander's new connection failed: %v", err)
				return
			}
		}
	})
	c.T.Cleanup(func() { close(done); connecting.Wait() })
	return b
}

// Begin starts a command on the cluster, with a new archive.
func (c *OwnCluster) Begin(args ...string) *Process {
	c.T.Helper()
	return Start(c.T, filepath.Join(c.T.TempDir(), "a.db"), append(args, "--store", c.Info().Name, "--endpoints", c.Address)...)
}

// Exits runs a command on the cluster, checks its exit code, and logs its output.
func (c *OwnCluster) Exits(want int, args ...string) *Process {
	c.T.Helper()
	s := c.Begin(args...)
	if code := s.Wait(); code != want && (want != cmdenv.ExitDone || code != cmdenv.ExitThreshold) { // a busy machine may miss a target
		c.T.Fatalf("%v: exit code %d, want %d:\n%s%s", args, code, want, &s.Stderr, &s.Stdout)
	}
	c.T.Logf("%v:\n%s%s", args, &s.Stderr, &s.Stdout)
	return s
}

package virtual_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/emulate/network"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/host/agent"
	"github.com/benchctl/benchctl/internal/deploy/host/virtual"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// TestMain lets the test binary also act as a hub, an agent, a server that replies with
// its client's address, or a benchctl to be killed.
func TestMain(m *testing.M) {
	network.Main()
	switch {
	case len(os.Args) > 1 && os.Args[1] == "-address":
		os.Exit(agent.Main(os.Args[1:], os.Stderr))
	case len(os.Args) > 1 && os.Args[1] == "server":
		l, err := net.Listen("tcp", os.Args[2])
		for err == nil {
			var c net.Conn
			if c, err = l.Accept(); err == nil {
				fmt.Fprintln(c, c.RemoteAddr())
				c.Close()
			}
		}
		fmt.Println(err)
		os.Exit(1)
	}
	if len(os.Args) > 1 && os.Args[1] == "benchctl" {
		fmt.Println(work())
		return
	}
	os.Exit(m.Run())
}

// work creates a directory on a host, starts a process in it, prints the path and waits.
func work() error {
	ctx := context.Background()
	links, err := network.Start(ctx, network.Options{Hosts: make([]network.HostOptions, 1)})
	if err != nil {
		return err
	}
	h, err := virtual.Connect(ctx, "n0", links.Hosts[0], "/proc/self/exe")
	if err != nil {
		return err
	}
	dir, err := h.MakeFolder(ctx, host.Folder{Name: "test"})
	if err != nil {
		return err
	}
	if _, err := h.Start(ctx, host.Command{Args: []string{"sleep", "1000"}, Dir: dir, Log: filepath.Join(dir, "log")}); err != nil {
		return err
	}
	fmt.Println(dir)
	select {}
}

func TestDirectoriesAreRemovedAfterKill(t *testing.T) {
	hosts(t, 1) // skips the test if namespaces are unavailable
	cmd := exec.Command("/proc/self/exe", "benchctl")
	cmd.Env = append(os.Environ(), "TMPDIR="+t.TempDir())
	out, err := cmd.StdoutPipe()
	testenv.Must(t, err)
	testenv.Must(t, cmd.Start())
	dir, err := bufio.NewReader(out).ReadString('\n')
	testenv.Must(t, err)
	dir = strings.TrimSpace(dir)
	if _, err := os.Stat(dir); err != nil {
		t.Error(err)
	}
	testenv.Must(t, cmd.Process.Kill())
	_ = cmd.Wait() // it was killed
	for _, err := os.Stat(dir); !os.IsNotExist(err); _, err = os.Stat(dir) {
		time.Sleep(5 * time.Millisecond)
	}
}

// hosts starts a network of n hosts, each served by an agent.
func hosts(t *testing.T, n int) (*network.Network, []host.Host) {
	t.Helper()
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	testenv.Need(t, testenv.Namespaces, func() error { return network.Check(t.Context(), "") })
	links, err := network.Start(t.Context(), network.Options{Hosts: make([]network.HostOptions, n)})
	testenv.Must(t, err)
	t.Cleanup(links.Close)
	var all []host.Host
	for i, on := range links.Hosts {
		h, err := virtual.Connect(t.Context(), fmt.Sprint("n", i), on, "/proc/self/exe")
		testenv.Must(t, err)
		all = append(all, h)
	}
	return links, all
}

func TestNodeIsReachableFromAnotherHost(t *testing.T) {
	links, all := hosts(t, 2)
	server, client := all[0], all[1]
	dir, err := server.MakeFolder(t.Context(), host.Folder{In: t.TempDir(), Name: "test"})
	testenv.Must(t, err)
	testenv.Must(t, server.PlaceProgram(t.Context(), &host.Program{Name: "server", Path: "/proc/self/exe"}, filepath.Join(dir, "server")))
	ports, err := server.TakePorts(t.Context(), 1)
	testenv.Must(t, err)
	address := net.JoinHostPort(server.About().Address, fmt.Sprint(ports[0]))
	p, err := server.Start(t.Context(), host.Command{Args: []string{filepath.Join(dir, "server"), "server", address}, Dir: dir, Log: filepath.Join(dir, "log")})
	testenv.Must(t, err)
	ask := func(ctx context.Context) (string, error) {
		c, err := client.Dial(ctx, "tcp", address)
		if err != nil {
			return "", err
		}
		defer c.Close()
		said, err := io.ReadAll(c)
		return string(said), err
	}
	said, err := ask(t.Context())
	for ; err != nil; said, err = ask(t.Context()) { // retry until the server listens
		select {
		case <-p.Ended():
			t.Fatal("the server has ended:", p.How())
		case <-time.After(time.Millisecond):
		}
	}
	if !strings.HasPrefix(said, client.About().Address+":") {
		t.Errorf("the server is reached from %q, want %s", said, client.About().Address)
	}
	used, err := server.Usage(t.Context(), []int{p.ID()}, nil)
	if err != nil || used.Processes[p.ID()].RSSBytes <= 0 {
		t.Errorf("it uses %+v, %v", used, err)
	}
	testenv.Must(t, links.Cut(t.Context(), network.Between([]int{0}, []int{1})...))
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancel()
	if said, err := ask(ctx); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("over a cut link: %q, %v", said, err)
	}
	for _, h := range all {
		testenv.Must(t, h.Close())
	}
	<-p.Ended()
	if _, err := os.Stat(dir); !os.IsNotExist(err) {
		t.Errorf("the directory is left: %v", err)
	}
}

func TestHostIsLostWithItsNetwork(t *testing.T) {
	links, all := hosts(t, 1)
	links.Close()
	_, err := all[0].TakePorts(t.Context(), 1)
	if !errors.Is(err, host.ErrLost) || err.Error() != "host n0 is no longer reachable: its agent exited: signal: killed" {
		t.Error(err)
	}
}

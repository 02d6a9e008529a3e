package node

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// reachableDir returns a temporary directory that every user can enter.
func reachableDir(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	must(os.Chmod(filepath.Dir(dir), 0o711))
	return dir
}

func modeOf(path string) os.FileMode {
	info, err := os.Stat(path)
	must(err)
	return info.Mode().Perm()
}

func TestNodeRunsAsOrdinaryUser(t *testing.T) {
	testenv.NeedRoot(t)
	t.Parallel()
	for name, on := range map[string]host.Host{"local": host.This, "agent": agentHost(t)} {
		t.Run(name, func(t *testing.T) {
			// Only root can reach this program, or read it.
			program := filepath.Join(t.TempDir(), "server")
			must(os.WriteFile(program, []byte("#!/bin/sh\necho main $(id -u) $(id -G) $(cat data/conf) $1 >>$HOME/seen\nexec sleep 600\n"), 0o700))
			n := driver.Node{
				Name: "a", User: "no-such-account", Command: []string{program}, Data: "data", Joins: []string{"joins"},
				Files:   map[string]string{"data/conf": "file"},
				Helpers: []driver.Process{{Name: "helper", Command: []string{"sh", "-c", "echo helper $(id -u) >>helped; exec sleep 600"}}},
				Finally: []string{"sh", "-c", "echo finally $(id -u) >>seen"},
			}
			c, _, err := deploy(t, 1, func(driver.Setup, []driver.Place) []driver.Node { return []driver.Node{n} }, func(d *Deployment) {
				d.Dir = reachableDir(t)
				d.Hosts = []host.Host{on}
				d.Wrap = func(_ int, command []string) []string {
					return append([]string{"sh", "-c", `test $(id -u) = 0 && exec "$@"`, "wrapper"}, command...)
				}
			})
			if err != nil {
				t.Fatal(err)
			}
			await := func(file, want string) {
				eventually(t, file+" holds "+want, func() bool {
					got, _ := os.ReadFile(filepath.Join(c.nodes[0].place.Dir, file))
					return string(got) == want
				})
			}
			await("helped", "helper 65534\n")
			await("seen", "main 65534 65534 file\n")
			must(c.LoseNode(t.Context(), "a"))
			must(c.StartNode(t.Context(), "a"))
			await("seen", "main 65534 65534 file\nfinally 65534\nmain 65534 65534 file joins\n")
			if dir, file := modeOf(c.nodes[0].place.Dir), modeOf(program); dir != 0o700 || file != 0o700 {
				t.Errorf("the node's directory has mode %v, and the program %v", dir, file)
			}
		})
	}
}

func TestUnreachableDirectoryStaysPrivate(t *testing.T) {
	testenv.NeedRoot(t)
	t.Parallel()
	dir := reachableDir(t)
	must(os.Chmod(dir, 0o700))
	_, err := Deploy(t.Context(), Deployment{
		Dir:    dir,
		Setup:  driver.Setup{Nodes: 1},
		Report: func(LifecycleEvent) {},
		Provision: func(_ context.Context, _ driver.Setup, places []driver.Place) ([]driver.Node, error) {
			return []driver.Node{{Name: "node-1", User: "nobody", Command: []string{"ls", places[0].Dir}}}, nil
		},
	})
	if err == nil || !strings.Contains(err.Error(), dir) || !strings.Contains(err.Error(), "nobody") || modeOf(dir) != 0o700 {
		t.Errorf("got mode %v and error %v", modeOf(dir), err)
	}
}

func TestUserChangesNothingUnlessNamedAndRoot(t *testing.T) {
	t.Parallel()
	n := driver.Node{Command: []string{"sh", "-c", "id -u >ids; exec sleep 600"}}
	if os.Geteuid() != 0 {
		n.User = "daemon"
	}
	c, ids := startTree(t, host.This, n, 1)
	if mode := modeOf(filepath.Dir(c.nodes[0].place.Dir)); ids[0] != os.Geteuid() || mode != 0o700 {
		t.Errorf("the node runs as user %d, in a cluster directory with mode %v", ids[0], mode)
	}
}

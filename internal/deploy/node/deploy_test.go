package node

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// server returns a test server process that listens on one of a place's ports. The
// addresses in `needs` must be reachable when the server starts.
func server(t *testing.T, name string, place driver.Place, port int, needs ...string) driver.Process {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	return driver.Process{
		Name: name, Command: []string{self},
		Env:   []string{"NODE_TEST_ADDRESS=" + place.Address(port), "NODE_TEST_NEEDS=" + strings.Join(needs, " ")},
		Ready: driver.Probe{Address: place.Address(port), Send: "ping", Expect: "pong"},
	}
}

func nodeOf(name string, p driver.Process, place driver.Place) driver.Node {
	return driver.Node{Name: name, Endpoint: place.Address(0), Command: p.Command, Env: p.Env, Ready: p.Ready}
}

// deploy deploys the nodes that provision returns, and closes the cluster when the test
// ends.
func deploy(t *testing.T, nodes int, provision func(driver.Setup, []driver.Place) []driver.Node, more func(*Deployment)) (*Cluster, *events, error) {
	t.Helper()
	seen := &events{}
	d := Deployment{
		Dir: t.TempDir(), Name: "test", Setup: driver.Setup{Nodes: nodes}, Ports: 2, Report: seen.report,
		Provision: func(_ context.Context, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
			return provision(setup, places), nil
		},
	}
	if more != nil {
		more(&d)
	}
	c, err := Deploy(t.Context(), d)
	t.Cleanup(func() {
		if c != nil {
			if err := c.Close(false); err != nil {
				t.Error(err)
			}
		}
		eventually(t, "nothing is left behind", func() bool { // a disconnected host cleans up slightly later
			left, err := os.ReadDir(d.Dir)
			return err == nil && len(left) == 0
		})
	})
	return c, seen, err
}

// A node's helper starts before its main process, and both stop together.
func TestMultiProcessNode(t *testing.T) {
	c, seen, err := deploy(t, 1, func(_ driver.Setup, places []driver.Place) []driver.Node {
		at := places[0]
		n := nodeOf("a", server(t, "", at, 0, at.Address(1)), at)
		n.Helpers = []driver.Process{server(t, "db", at, 1)}
		return []driver.Node{n}
	}, nil)
	if err != nil {
		t.Fatal(err)
	}
	both := func() []int {
		t.Helper()
		running := c.processes()["a"].processes
		if len(running) != 2 {
			t.Fatalf("%v run", running)
		}
		return running
	}
	first := both()
	if err := syscall.Kill(first[0], syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	seen.wait(t, "node-started a, node-ready a, node-exited a")
	if !gone(first[1]) || len(c.Running()) > 0 {
		t.Errorf("without its helper the node runs on: %v", c.Running())
	}
	for _, end := range []func(context.Context, string) error{c.KillNode, c.StopNode} {
		if err := c.StartNode(t.Context(), "a"); err != nil {
			t.Fatal(err)
		}
		running := both()
		if err := end(t.Context(), "a"); err != nil {
			t.Fatal(err)
		}
		if !gone(running[0]) || !gone(running[1]) {
			t.Errorf("some of %v live on", running)
		}
	}
}

func TestNodesStartInOrder(t *testing.T) {
	chain := func(command ...string) func(_ driver.Setup, places []driver.Place) []driver.Node {
		return func(_ driver.Setup, places []driver.Place) []driver.Node {
			var nodes []driver.Node
			var before, needs []string
			for i, at := range places {
				n := nodeOf(driver.NodeName(i), server(t, "", at, 0, needs...), at)
				n.After = append([]string(nil), before...)
				nodes, before, needs = append(nodes, n), append(before, n.Name), append(needs, at.Address(0))
			}
			if command != nil {
				nodes[0].Command = command
			}
			return nodes
		}
	}
	c, _, err := deploy(t, 3, chain(), nil)
	if err != nil || len(c.Running()) != 3 {
		t.Errorf("%v", err)
	}
	_, seen, err := deploy(t, 3, chain("/bin/sh", "-c", "echo no disk; exit 3"), nil)
	if want := "node node-1 exited before it was ready (exit status 3); its log ends:\nno disk"; err == nil || err.Error() != want {
		t.Errorf("%v, want %s", err, want)
	}
	if strings.Contains(seen.seen(), "node-started node-2") {
		t.Errorf("it was not waited for: %s", seen.seen())
	}
}

func TestClusterIsInitiated(t *testing.T) {
	var secret, given string
	provision := func(setup driver.Setup, places []driver.Place) []driver.Node {
		secret = setup.Secret
		n := nodeOf("a", server(t, "", places[0], 0), places[0])
		n.Files = map[string]string{"conf/password": secret}
		return []driver.Node{n}
	}
	c, _, err := deploy(t, 1, provision, func(d *Deployment) {
		d.Initiate = func(_ context.Context, setup driver.Setup, places []driver.Place) error {
			given = setup.Secret
			if len(setup.Endpoints) != 1 || setup.Endpoints[0] != places[0].Address(0) {
				t.Errorf("endpoints %v of %v", setup.Endpoints, places)
			}
			return filepath.WalkDir(places[0].Dir, func(path string, entry fs.DirEntry, err error) error {
				if info, _ := entry.Info(); info.Mode().Perm()&0o077 != 0 {
					t.Errorf("others may look at %s: %v", path, info.Mode())
				}
				return err
			})
		}
	})
	if err != nil || len(secret) < 20 || secret != given || secret != c.Secret() {
		t.Errorf("%v; secrets %q, %q and %q", err, secret, given, c.Secret())
	}
	refused := errors.New("there is no majority")
	c, _, err = deploy(t, 1, provision, func(d *Deployment) {
		d.Initiate = func(context.Context, driver.Setup, []driver.Place) error { return refused }
	})
	if !errors.Is(err, refused) || len(c.Running()) > 0 || secret == given {
		t.Errorf("%v, and %v run", err, c.Running())
	}
}

func TestAnExitEndsTheStartUp(t *testing.T) {
	for name, initiates := range map[string]bool{"while another node starts": false, "while the cluster is initiated": true} {
		t.Run(name, func(t *testing.T) {
			provision := func(_ driver.Setup, places []driver.Place) []driver.Node {
				nodes := []driver.Node{nodeOf("a", server(t, "", places[0], 0), places[0]), nodeOf("b", server(t, "", places[1], 0), places[1])}
				if !initiates {
					nodes[0].Ready.Expect = "never"
				}
				return nodes
			}
			var pid int
			kill := func() { _ = syscall.Kill(pid, syscall.SIGKILL) }
			_, _, err := deploy(t, 2, provision, func(d *Deployment) {
				d.Within = time.Hour
				d.Report = func(e LifecycleEvent) {
					if e.Node == "b" && e.Kind == Started {
						pid, _ = strconv.Atoi(strings.TrimPrefix(e.Detail, "process "))
					}
					if e.Node == "b" && e.Kind == Serving && pid > 0 && !initiates {
						kill()
					}
				}
				d.Initiate = func(ctx context.Context, _ driver.Setup, _ []driver.Place) error {
					if pid > 0 {
						kill()
						<-ctx.Done()
					}
					return ctx.Err()
				}
			})
			if err == nil || !strings.Contains(err.Error(), "node b exited") || errors.Is(err, ErrNotReady) {
				t.Errorf("got %v, want the exit of node b", err)
			}
		})
	}
}

// The secret must be redacted from archived logs. A command line that contains the secret
// must be rejected, because other users can see command lines.
func TestSecretIsNotDisclosed(t *testing.T) {
	c, _, err := deploy(t, 1, func(setup driver.Setup, places []driver.Place) []driver.Node {
		return []driver.Node{{Name: "a", Command: []string{"/bin/sh", "-c", "echo my password is $PASSWORD; exit 1"}, Env: []string{"PASSWORD=" + setup.Secret}, Ready: driver.Probe{Address: places[0].Address(0)}}}
	}, nil)
	want := "my password is (secret)"
	if err == nil || !strings.HasSuffix(err.Error(), want) || c.Logs()["a"] != want {
		t.Errorf("%v; log %q", err, c.Logs()["a"])
	}
	for _, helper := range []bool{false, true} {
		_, _, err := deploy(t, 1, func(setup driver.Setup, _ []driver.Place) []driver.Node {
			n := driver.Node{Name: "a", Command: []string{"server"}}
			if helper {
				n.Helpers = []driver.Process{{Name: "db", Command: []string{"db", "--password=" + setup.Secret}}}
			} else {
				n.Command = append(n.Command, setup.Secret)
			}
			return []driver.Node{n}
		}, nil)
		if err == nil || !strings.HasPrefix(err.Error(), "node a has the cluster's secret in a command") {
			t.Error(err)
		}
	}
}

func TestAHelpersFinallyRunsWithoutTheNodesCommand(t *testing.T) {
	mark := filepath.Join(t.TempDir(), "ended")
	_, _, err := deploy(t, 1, func(_ driver.Setup, places []driver.Place) []driver.Node {
		helper := driver.Process{
			Name: "db", Command: []string{"/bin/sh", "-c", "exit 1"}, Ready: driver.Probe{Address: places[0].Address(0), Expect: "never"},
			Finally: []string{"/bin/sh", "-c", `echo >"$0"`, mark},
		}
		return []driver.Node{{Name: "a", Command: []string{"sleep", "60"}, Helpers: []driver.Process{helper}}}
	}, nil)
	_, missing := os.Stat(mark)
	if err == nil || missing != nil {
		t.Errorf("deployment: %v; the command's file: %v", err, missing)
	}
}

// A service may start processes for a node outside the node's process group. The node's
// Finally command must kill them.
func TestLeftoverProcessesAreKilled(t *testing.T) {
	c, _, err := deploy(t, 1, func(driver.Setup, []driver.Place) []driver.Node {
		return []driver.Node{{
			Name: "a", Command: []string{"/bin/sh", "-c", "setsid sleep 60 & echo $! > left; wait"},
			Finally: []string{"/bin/sh", "-c", "kill -9 $(cat left)"},
		}}
	}, nil)
	if err != nil {
		t.Fatal(err)
	}
	left := 0
	eventually(t, "it has started something", func() bool {
		text, _ := os.ReadFile(filepath.Join(c.nodes[0].place.Dir, "left"))
		left, _ = strconv.Atoi(strings.TrimSpace(string(text)))
		return left > 0
	})
	if err := c.KillNode(t.Context(), "a"); err != nil {
		t.Fatal(err)
	}
	eventually(t, "that has ended", func() bool { return ended(left) })
}

func TestRejectsInvalidNodeDescriptions(t *testing.T) {
	run := []string{"server"}
	cases := map[string][]driver.Node{
		"node b is listed twice":                                              {{Name: "b", Command: run}, {Name: "b", Command: run}},
		"node a must start after b, which is not listed before it":            {{Name: "a", Command: run, After: []string{"b"}}, {Name: "b", Command: run}},
		"node a has a helper \"\" without a command or a valid, unique name":  {{Name: "a", Command: run, Helpers: []driver.Process{{Command: run}}}},
		"node a has a helper \"x\" without a command or a valid, unique name": {{Name: "a", Command: run, Helpers: []driver.Process{{Name: "x", Command: run}, {Name: "x", Command: run}}}},
		"node a has no command, and the plugin cannot run it in-process":      {{Name: "a"}},
	}
	for want, nodes := range cases {
		_, err := Deploy(t.Context(), deploymentOf(t, nodes...))
		if err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%v\nwant %s", err, want)
		}
	}
}

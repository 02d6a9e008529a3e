package cli

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/plugins/etcd"
	"github.com/benchctl/benchctl/plugins/zookeeper"
)

// onTakenPorts wraps a driver so that one of a node's ports is already in use. With
// TAKE_PORT=early, the port is taken before the nodes start. With TAKE_PORT=late, it is
// taken later, so that the server itself fails to bind. Without the variable, the driver
// is unchanged.
func onTakenPorts(d driver.Driver) driver.Driver {
	when := os.Getenv("TAKE_PORT")
	if when == "" {
		return d
	}
	return drivertest.Provisioned{Driver: d, By: func(ctx context.Context, own driver.Provisioner, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
		port := 0 // any free port
		if when == "early" {
			port = places[0].Ports[0]
		}
		listener, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
		if err != nil {
			return nil, err
		}
		places = slices.Clone(places)
		places[0].Ports = slices.Clone(places[0].Ports)
		places[0].Ports[0] = listener.Addr().(*net.TCPAddr).Port
		return own.Provision(ctx, setup, places)
	}}
}

// subject is a store under fault injection. It is configured to detect failures quickly,
// and can be observed without benchctl.
type subject struct {
	driver  driver.Driver
	options map[string]string
	node    string                                    // the name of the store's nodes in the result of [processes]
	leads   func(dir string, arguments []string) bool // reports whether the node with this directory and command line is the leader
}

func (s subject) name() string { return s.driver.Info().Name }

// flags converts driver options to command-line flags.
func (s subject) flags(options map[string]string) []string {
	var flags []string
	for key, value := range options {
		flags = append(flags, "--option", s.name()+"."+key+"="+value)
	}
	return flags
}

var etcdSubject = subject{
	driver:  etcd.Driver(),
	options: map[string]string{"election": "500ms"},
	node:    "benchctl-plugin-etcd server",
	leads: func(_ string, arguments []string) bool {
		url := arguments[slices.Index(arguments, "--listen-client-urls")+1]
		response, err := http.Get(url + "/metrics")
		if err != nil {
			return false
		}
		defer response.Body.Close()
		page, _ := io.ReadAll(response.Body)
		return bytes.Contains(page, []byte("\netcd_server_is_leader 1\n"))
	},
}

const (
	// quickCompiler turns off the JVM's optimizing compiler, which a short test does not repay.
	quickCompiler = "-XX:TieredStopAtLevel=1"
	// forSeconds holds JVM flags that suit a process that lives for only seconds.
	forSeconds = quickCompiler + " -XX:+UseSerialGC"
)

var zookeeperSubject = subject{
	driver:  zookeeper.Driver(),
	options: map[string]string{"tick-time": "500ms", "session-timeout": "4s", "heap": "128m", "jvm-flags": forSeconds},
	node:    "java -Xms128m",
	leads: func(dir string, arguments []string) bool {
		configuration, _ := os.ReadFile(filepath.Join(dir, arguments[len(arguments)-1]))
		_, rest, _ := strings.Cut(string(configuration), "\nclientPort=")
		port, _, _ := strings.Cut(rest, "\n")
		conn, err := net.Dial("tcp", "127.0.0.1:"+port)
		if err != nil {
			return false
		}
		defer conn.Close()
		fmt.Fprint(conn, "srvr")
		answer, _ := io.ReadAll(conn)
		return strings.Contains(string(answer), "\nMode: leader\n")
	},
}

// creating writes a workload that creates keys slowly enough to leave CPU for the store's
// elections.
func creating(t *testing.T) string {
	t.Helper()
	return creatingUntil(t, "for: $duration", "params: {duration: {default: 1s, help: how long}}")
}

// creatingUntil is like [creating], but takes a custom end condition and its parameters.
func creatingUntil(t *testing.T, end, params string) string {
	t.Helper()
	load := filepath.Join(t.TempDir(), "load.yaml")
	err := os.WriteFile(load, []byte(`
name: load
version: 1
summary: Every thread creates keys
source: this test
`+params+`
keys: {space: thread}
values: {size: 10}
phases:
  - {name: warm-up, warmup: true, mix: {create: 1}, ops: 10}
  - {name: create, mix: {create: 1}, think: 20ms, `+end+`}
`), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	return load
}

// underLoad starts a run on three nodes and waits until a measured phase has begun.
func underLoad(t *testing.T, store subject, end string) *started {
	t.Helper()
	drivertest.Needs(t, store.driver)
	args := []string{"run", creatingUntil(t, end, ""), "--store", store.name(), "--nodes", "3", "--threads", "3", "--timeout", "500ms", "--warmup", "0s"}
	s := start(t, filepath.Join(t.TempDir(), "a.db"), append(args, store.flags(store.options)...)...)
	s.measuring()
	return s
}

// nodes returns the processes of the store's nodes.
func nodes(s *started, store subject) []int {
	var pids []int
	for pid, name := range s.processes() {
		if name == store.node {
			pids = append(pids, pid)
		}
	}
	return pids
}

func TestTheLeaderIsKilledMidRun(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	for _, store := range []subject{etcdSubject, zookeeperSubject} {
		t.Run(store.name(), func(t *testing.T) {
			t.Parallel()
			s := underLoad(t, store, "ops: 400") // a fixed count, so that a slow election extends the phase
			leader := 0
			eventually(t, "a node leads", func() bool {
				for _, pid := range nodes(s, store) {
					if store.leads(fmt.Sprintf("/proc/%d/cwd", pid), arguments(pid)) {
						leader = pid
					}
				}
				return leader != 0
			})
			before := time.Now()
			if err := syscall.Kill(leader, syscall.SIGKILL); err != nil {
				t.Fatal(err)
			}
			if code := s.wait(); code != cmdenv.ExitDone {
				t.Errorf("exit code %d:\n%s", code, s.stderr.String())
			}
			untilExit := time.Since(before)
			s.expect("select state from runs", "complete")
			s.expect(fmt.Sprintf("select ended.detail, ended.node = started.node from events ended, events started where ended.kind = 'node-exited' and started.detail = 'process %d'", leader), "signal: killed,1")
			moment, err := strconv.ParseInt(s.ask("select zero_unix_ns + at_ns from runs join events on run_id = runs.id where kind = 'node-exited'"), 10, 64)
			if late := time.Unix(0, moment).Sub(before); err != nil || late < 0 || late > untilExit {
				t.Errorf("the event is %v after the kill, %v", late, err)
			}
			s.expect("select count(*) > 0, sum(status not in ('timeout', 'unavailable')), count(*) = (select sum(errors) from summaries) from samples where status <> 'ok'", "1,0,1")
			s.expect("select count(*) > 0 from samples where status = 'ok' and start_ns > (select at_ns from events where kind = 'node-exited')", "1")
			s.expectSums()
			s.verify()
			s.noneLeft()
		})
	}
}

func TestAllNodesAreKilledMidRun(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	for _, store := range []subject{etcdSubject, zookeeperSubject} {
		t.Run(store.name(), func(t *testing.T) {
			t.Parallel()
			s := underLoad(t, store, "for: 20s")
			for _, pid := range nodes(s, store) {
				if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
					t.Error(err)
				}
			}
			if code := s.wait(); code != cmdenv.ExitFailed {
				t.Errorf("exit code %d, want %d", code, cmdenv.ExitFailed)
			}
			want := "benchctl: 1 of 1 runs failed; first failure: all nodes exited during the run: `benchctl show 1 --archive " + escape.Shell(s.archive) + "` prints their logs\n"
			if !strings.HasSuffix(s.stderr.String(), want) {
				t.Errorf("standard error:\n%s\nwant\n%s", s.stderr.String(), want)
			}
			s.expect("select state, error like 'all nodes exited%' from runs", "failed,1")
			s.expect("select count(*) from events where kind = 'node-exited' and detail = 'signal: killed'", "3")
			s.expect("select count(distinct node) > 0 from events where kind = 'node-log'", "1")
			s.expect("select sum(ops) > 0, sum(errors) > 0 from summaries where not warmup", "1,1")
			s.expect("select sum(status not in ('timeout', 'unavailable')) from samples where status <> 'ok'", "0")
			s.expectSums()
			s.verify()
			s.noneLeft()
		})
	}
}

package clitest

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/core/plugin"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/runcmd"
	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/deploy/process"
	"github.com/benchctl/benchctl/internal/loadgen/adapter"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/etcd"
	"github.com/benchctl/benchctl/plugins/raftembed"
	"github.com/benchctl/benchctl/plugins/raftembed/raftembedtest"
	"github.com/benchctl/benchctl/plugins/zookeeper"
)

// ExpectResult checks that every run is complete, and has measured each of its phases.
func (s *Process) ExpectResult() {
	s.T.Helper()
	s.Expect("select min(state = 'complete'), (select min(ops) > 0 from summaries where not warmup) from runs", "1,1")
}

func (c *OwnCluster) ExpectCleanAfterKill() {
	t := c.T
	slow := filepath.Join(t.TempDir(), "slow.yaml")
	operation := "create"
	if c.Info().Name == "etcd" {
		operation = "create-leased" // the lease outlives the process
	}
	text := "{name: slow, version: 1, summary: s, source: s, keys: {space: thread}, values: {size: 10}, phases: [{name: load, mix: {%s: 1}, rate: 5, for: 4m}]}"
	testenv.Must(t, os.WriteFile(slow, fmt.Appendf(nil, text, operation), 0o600))
	dead := c.Begin("run", slow, "--threads", "1")
	dead.Measuring()
	testenv.Must(t, dead.Cmd.Process.Kill())
	dead.Wait()
	dead.NoneLeft()
	ExpectMentions(t, c.Exits(cmdenv.ExitDone, "run", "--dry-run").Stderr.String(), "1 other run", "benchctl clean")

	live := Start(t, dead.Archive, "run", "--resume", "1")
	Eventually(t, "the resumed run has samples", func() bool { return live.Is("exists (select 1 from chunks where run_id = 2)") })
	var listed struct{ Runs []runcmd.CleanedRun }
	testenv.Must(t, json.Unmarshal(c.Exits(cmdenv.ExitDone, "clean", "--remove", "--json").Stdout.Bytes(), &listed))
	var got []string
	for _, run := range listed.Runs {
		got = append(got, fmt.Sprint(run.State, " ", run.Removed))
	}
	if diff := cmp.Diff([]string{"dead true", "live false"}, got); diff != "" {
		t.Fatalf("clean (-want +got):\n%s", diff)
	}
	ExpectMentions(t, c.Exits(cmdenv.ExitDone, "clean", "--remove", listed.Runs[1].Prefix).Stdout.String(), string(client.LeftoverLive)+"\n")
	testenv.Must(t, live.Cmd.Process.Signal(os.Interrupt))
	live.Ends("the live run", cmdenv.ExitInterrupted)
	ExpectMentions(t, live.Stderr.String(), "benchctl clean")
	ExpectMentions(t, c.Exits(cmdenv.ExitDone, "clean").Stdout.String(), "No run")
}

const Briefly = " --duration 200ms --warmup 50ms"

// As makes a command run as the given user.
func As(id int, cmd *exec.Cmd) *exec.Cmd {
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: uint32(id), Gid: uint32(id)}}
	return cmd
}

// DirOf returns a temporary directory that the given user owns and can access.
func DirOf(t *testing.T, id int) string {
	t.Helper()
	dir := t.TempDir()
	if id == 0 {
		return dir
	}
	if err := os.Chmod(filepath.Dir(dir), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.Chown(dir, id, id); err != nil {
		t.Fatal(err)
	}
	return dir
}

// Ends waits for benchctl to exit with one of the given codes, and checks for leftovers.
func (s *Process) Ends(how string, codes ...int) {
	s.T.Helper()
	if code := s.Wait(); !slices.Contains(codes, code) {
		s.T.Errorf("%s: exit code %d, want %v:\n%s", how, code, codes, s.Stderr.String())
	}
	if left := Remains(s.Temporary); left != "" {
		s.T.Errorf("left behind after %s: %s", how, left)
	}
}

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

// Subject is a store under fault injection. It is configured to detect failures quickly,
// and can be observed without benchctl.
type Subject struct {
	Driver  driver.Driver
	Options map[string]string
	Node    string                                    // the name of the store's nodes in the result of [Processes]
	Leads   func(dir string, arguments []string) bool // reports whether the node with this directory and command line is the leader
}

func (s Subject) Name() string { return s.Driver.Info().Name }

// Flags converts driver options to command-line flags.
func (s Subject) Flags(options map[string]string) []string {
	var flags []string
	for key, value := range options {
		flags = append(flags, "--option", s.Name()+"."+key+"="+value)
	}
	return flags
}

var EtcdSubject = Subject{
	Driver:  etcd.Driver(),
	Options: map[string]string{"election": "500ms"},
	Node:    "benchctl-plugin-etcd server",
	Leads: func(_ string, arguments []string) bool {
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
	// QuickCompiler turns off the JVM's optimizing compiler, which a short test does not repay.
	QuickCompiler = "-XX:TieredStopAtLevel=1"
	// ForSeconds holds JVM flags that suit a process that lives for only seconds.
	ForSeconds = QuickCompiler + " -XX:+UseSerialGC"
)

var ZookeeperSubject = Subject{
	Driver:  zookeeper.Driver(),
	Options: map[string]string{"tick-time": "500ms", "session-timeout": "4s", "heap": "128m", "jvm-flags": ForSeconds},
	Node:    "java -Xms128m",
	Leads: func(dir string, arguments []string) bool {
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

// Creating writes a workload that creates keys slowly enough to leave CPU for the store's
// elections.
func Creating(t *testing.T) string {
	t.Helper()
	return CreatingUntil(t, "for: $duration", "params: {duration: {default: 1s, help: how long}}")
}

// CreatingUntil is like [Creating], but takes a custom end condition and its parameters.
func CreatingUntil(t *testing.T, end, params string) string {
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

// serveBuggyRaftembed serves a raftembed plugin whose deposed leader still answers reads,
// if the test binary was started as that plugin.
func serveBuggyRaftembed() {
	if filepath.Base(os.Args[0]) == "benchctl-plugin-raftembed" {
		raftembedtest.AnswerWhenDeposed()
		plugin.Serve(raftembed.Driver())
		os.Exit(0)
	}
}

// Says runs benchctl on the archive. It checks the exit code, and checks that the output
// matches the pattern.
func (s *Process) Says(pattern string, code int, args ...string) {
	s.T.Helper()
	cmd := exec.Command(filepath.Join(s.Bin, "benchctl"), append(args, "--archive", s.Archive)...)
	out, _ := cmd.CombinedOutput() // the exit code is checked below
	if got := cmd.ProcessState.ExitCode(); got != code || !regexp.MustCompile(pattern).Match(out) {
		s.T.Errorf("%v: exit code %d, want %d and %s:\n%s", args, got, code, pattern, out)
	}
}

// AgentImage is the image available in the cluster that .ci/kubernetes starts.
const AgentImage = "benchctl-agent:test"

func NeedAdapters(t *testing.T, store string, names ...string) {
	t.Helper()
	for _, name := range names {
		testenv.Need(t, testenv.Adapters, func() error {
			_, err := adapter.Command(t.Context(), store, name, process.MakeEnv(nil))
			return err
		})
	}
}

// ExpectVerified checks that every kind of operation has succeeded, that every verification has
// passed, that the archive is intact, and that no process or file is left.
func (s *Process) ExpectVerified() {
	s.T.Helper()
	if got := s.Ask("select group_concat(distinct workload || ': ' || op || ' ' || errors) from runs join summaries on run_id = runs.id where not warmup and ops = 0"); got != "" {
		s.T.Errorf("operations of which none succeeded: %s", got)
	}
	if got := s.Ask("select group_concat(workload || ': ' || property || ' ' || result || ': ' || detail) from runs join verdicts on run_id = runs.id where result <> 'held'"); got != "" {
		s.T.Errorf("verdicts: %s", got)
	}
	s.ExpectSums()
	s.Verify()
	s.NoneLeft()
}

package clitest

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/google/go-cmp/cmp"
	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/runcmd"
	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/loadgen/quota"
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

// Refuses checks that a run and its dry run are both rejected, with the given words.
func (c *OwnCluster) Refuses(args string, words ...string) {
	c.T.Helper()
	for _, more := range []string{"", " --dry-run"} {
		s := c.Exits(cmdenv.ExitUsage, strings.Fields("run "+args+more)...)
		ExpectMentions(c.T, s.Stderr.String(), words...)
		if strings.Contains(s.Stderr.String(), "--free-space") || s.Is("exists (select 1 from runs)") {
			c.T.Errorf("%s: a run began, or the advice is unsafe:\n%s", args, &s.Stderr)
		}
	}
}

// Shell executes a command, with the server's process ID in place of PID.
func (c *OwnCluster) Shell(command string) string {
	c.T.Helper()
	output, err := exec.CommandContext(c.T.Context(), "sh", "-c", strings.ReplaceAll(command, "PID", fmt.Sprint(c.PID))).Output()
	testenv.Must(c.T, err)
	return strings.TrimSpace(string(output))
}

// FillHeap writes other clients' data. The values shrink, so that the server's copies of its last 500
// writes always fit into the space that remains to be filled.
func (c *OwnCluster) FillHeap(bytes int) {
	client, _, err := zk.Connect([]string{c.Address}, time.Minute, zk.WithLogger(SilentLogger{}))
	testenv.Must(c.T, err)
	defer client.Close()
	var writes errgroup.Group
	writes.SetLimit(64)
	for bytes > 0 {
		value := make([]byte, bytes/1200+500)
		bytes -= len(value)
		writes.Go(func() error {
			_, err := client.Create("/data", value, zk.FlagSequence, zk.WorldACL(zk.PermAll))
			return err
		})
	}
	testenv.Must(c.T, writes.Wait())
}

// LookupCommand matches advice on how to look up a limit. Its groups are the limit's name and the command.
var LookupCommand = regexp.MustCompile("([a-z-]+) is the output of `([^`]+)`")

// FollowAdvice executes the commands in a message, and returns the value for --storage-limit.
func (c *OwnCluster) FollowAdvice(message string) (statement string, sizes map[string]int64) {
	var pairs []string
	for _, lookup := range LookupCommand.FindAllStringSubmatch(message, -1) {
		size := c.Shell(lookup[2])
		if lookup[1] == "memory-limit" && size == "" { // the server has the machine's memory
			size = "2g"
		}
		pairs = append(pairs, lookup[1]+"="+size)
	}
	statement = strings.Join(pairs, ",")
	sizes, err := quota.ParseNamed(statement)
	testenv.Must(c.T, err)
	return statement, sizes
}

// FillBudget runs the largest fill that benchctl accepts, and returns its size in MB, or 0.
func (c *OwnCluster) FillBudget(statement string) int {
	for megabytes := 16; megabytes > 0; megabytes = megabytes * 2 / 3 {
		const command = "run data-size --threads 4 --timeout 1m --option zookeeper.session-timeout=40s " +
			"--param value-size=1kB --param size=%dMB --storage-limit %s" + Briefly
		s := c.Begin(strings.Fields(fmt.Sprintf(command, megabytes, statement))...)
		if s.Wait() != cmdenv.ExitUsage {
			s.ExpectResult()
			return megabytes
		}
		ExpectMentions(c.T, s.Stderr.String(), "of storage")
	}
	return 0
}

// AmpleStorage raises the budget of every store.
const AmpleStorage = "quota-backend-bytes=2.5g,heap=4.25g,used-heap=0,memory-limit=8g,max_file_store=2.5g,used-max_file_store=0,unused-memory=2g,unused-disk=2g"

// ExpectCleanAfterKill checks that `clean` removes the keys of a killed run, and spares those of a live run.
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

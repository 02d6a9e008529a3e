package clusters_test

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/google/go-cmp/cmp"
	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/runcmd"
	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/loadgen/quota"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// briefly holds the flags that shorten a run.
const briefly = " --duration 200ms --warmup 50ms"

// ampleStorage raises the budget of every store.
const ampleStorage = "quota-backend-bytes=2.5g,heap=4.25g,used-heap=0,memory-limit=8g,max_file_store=2.5g,used-max_file_store=0,unused-memory=2g,unused-disk=2g"

// expectResult checks that every run is complete, and has measured each of its phases.
func expectResult(s *clitest.Process) {
	s.T.Helper()
	s.Expect("select min(state = 'complete'), (select min(ops) > 0 from summaries where not warmup) from runs", "1,1")
}

// expectVerified checks that every kind of operation has succeeded, that every verification has
// passed, that the archive is intact, and that no process or file is left.
func expectVerified(s *clitest.Process) {
	s.T.Helper()
	const failed = "select group_concat(distinct workload || ': ' || op || ' ' || errors) " +
		"from runs join summaries on run_id = runs.id where not warmup and ops = 0"
	if got := s.Ask(failed); got != "" {
		s.T.Errorf("operations of which none succeeded: %s", got)
	}
	const unverified = "select group_concat(workload || ': ' || property || ' ' || result || ': ' || detail) " +
		"from runs join verdicts on run_id = runs.id where result <> 'held'"
	if got := s.Ask(unverified); got != "" {
		s.T.Errorf("verdicts: %s", got)
	}
	s.ExpectSums()
	s.Verify()
	s.NoneLeft()
}

// expectRejected checks that a run and its dry run are both rejected, with the given words.
func expectRejected(c *clitest.OwnCluster, args string, words ...string) {
	c.T.Helper()
	for _, more := range []string{"", " --dry-run"} {
		s := c.Exits(cmdenv.ExitUsage, strings.Fields("run "+args+more)...)
		clitest.ExpectMentions(c.T, s.Stderr.String(), words...)
		if strings.Contains(s.Stderr.String(), "--free-space") || s.Is("exists (select 1 from runs)") {
			c.T.Errorf("%s: a run began, or the advice is unsafe:\n%s", args, &s.Stderr)
		}
	}
}

// shellOutput executes a command, with the server's process ID in place of PID.
func shellOutput(c *clitest.OwnCluster, command string) string {
	c.T.Helper()
	output, err := exec.CommandContext(c.T.Context(), "sh", "-c", strings.ReplaceAll(command, "PID", fmt.Sprint(c.PID))).Output()
	testenv.Must(c.T, err)
	return strings.TrimSpace(string(output))
}

// fillHeap writes other clients' data. The values shrink, so that the server's copies of its last 500
// writes always fit into the space that remains to be filled.
func fillHeap(c *clitest.OwnCluster, bytes int) {
	client, _, err := zk.Connect([]string{c.Address}, time.Minute, zk.WithLogger(clitest.SilentLogger{}))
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

// lookupCommand matches advice on how to look up a limit. Its groups are the limit's name and the command.
var lookupCommand = regexp.MustCompile("([a-z-]+) is the output of `([^`]+)`")

// followAdvice executes the commands in a message, and returns the value for --storage-limit.
func followAdvice(c *clitest.OwnCluster, message string) (statement string, sizes map[string]int64) {
	var pairs []string
	for _, lookup := range lookupCommand.FindAllStringSubmatch(message, -1) {
		size := shellOutput(c, lookup[2])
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

// fillBudget runs the largest fill that benchctl accepts, and returns its size in MB, or 0.
func fillBudget(c *clitest.OwnCluster, statement string) int {
	for megabytes := 16; megabytes > 0; megabytes = megabytes * 2 / 3 {
		const command = "run data-size --threads 4 --timeout 1m --option zookeeper.session-timeout=40s " +
			"--param value-size=1kB --param size=%dMB --storage-limit %s" + briefly
		s := c.Begin(strings.Fields(fmt.Sprintf(command, megabytes, statement))...)
		if s.Wait() != cmdenv.ExitUsage {
			expectResult(s)
			return megabytes
		}
		clitest.ExpectMentions(c.T, s.Stderr.String(), "of storage")
	}
	return 0
}

// expectCleanAfterKill checks that `clean` removes the keys of a killed run, and spares those of a live run.
func expectCleanAfterKill(c *clitest.OwnCluster) {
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
	clitest.ExpectMentions(t, c.Exits(cmdenv.ExitDone, "run", "--dry-run").Stderr.String(), "1 other run", "benchctl clean")

	live := clitest.Start(t, dead.Archive, "run", "--resume", "1")
	clitest.Eventually(t, "the resumed run has samples", func() bool { return live.Is("exists (select 1 from chunks where run_id = 2)") })
	var listed struct{ Runs []runcmd.CleanedRun }
	testenv.Must(t, json.Unmarshal(c.Exits(cmdenv.ExitDone, "clean", "--remove", "--json").Stdout.Bytes(), &listed))
	var got []string
	for _, run := range listed.Runs {
		got = append(got, fmt.Sprint(run.State, " ", run.Removed))
	}
	if diff := cmp.Diff([]string{"dead true", "live false"}, got); diff != "" {
		t.Fatalf("clean (-want +got):\n%s", diff)
	}
	clitest.ExpectMentions(t, c.Exits(cmdenv.ExitDone, "clean", "--remove", listed.Runs[1].Prefix).Stdout.String(), string(client.LeftoverLive)+"\n")
	testenv.Must(t, live.Cmd.Process.Signal(os.Interrupt))
	live.Ends("the live run", cmdenv.ExitInterrupted)
	clitest.ExpectMentions(t, live.Stderr.String(), "benchctl clean")
	clitest.ExpectMentions(t, c.Exits(cmdenv.ExitDone, "clean").Stdout.String(), "No run")
}

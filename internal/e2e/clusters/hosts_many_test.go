package clusters_test

import (
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	diff "github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/deploy/emulate/network"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/sshtest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/testing/teststores"
)

// machines creates five SSH hosts, each with its own network address: n1 to n3 for nodes,
// and n4 and n5 for load generators. benchctl's ssh client runs on a sixth host. The clock
// of n5 is ahead by the given duration.
func machines(t *testing.T, ahead time.Duration) (*network.Network, []*sshtest.Server) {
	t.Helper()
	testenv.NeedRoot(t) // to run sshd and ssh in network namespaces
	links, err := network.Start(t.Context(), network.Options{Hosts: []network.HostOptions{4: {Clock: ahead}, 5: {}}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(links.Close)
	return links, sshtest.On(t, links.Hosts)
}

// onMachines runs benchctl with three nodes on n1 to n3.
func onMachines(t *testing.T, servers []*sshtest.Server, args ...string) *clitest.Process {
	t.Helper()
	return clitest.StartIn(t, "", []string{"PATH=" + servers[0].Path}, filepath.Join(t.TempDir(), "a.db"),
		append(args, "--nodes", "3", "--node-hosts", "ssh:n1,ssh:n2,ssh:n3")...)
}

// sinceMonotonicZero returns the offset of the wall clock from the monotonic clock.
func sinceMonotonicZero() time.Duration {
	minimum := time.Duration(math.MaxInt64)
	for range 100 { // the thread may be descheduled between the two readings
		minimum = min(minimum, -teststores.Monotonic()+time.Duration(time.Now().UnixNano()))
	}
	return minimum
}

// readNotes returns each thread's logged operations and their times.
func readNotes(t *testing.T, dir string) (did map[int][]string, at map[int][]time.Duration) {
	t.Helper()
	did, at = map[int][]string{}, map[int][]time.Duration{}
	files, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		text, err := os.ReadFile(filepath.Join(dir, file.Name()))
		if err != nil {
			t.Fatal(err)
		}
		thread, _ := strconv.Atoi(file.Name())
		for line := range strings.Lines(string(text)) {
			i := strings.LastIndex(line, " ")
			did[thread] = append(did[thread], line[:i])
			at[thread] = append(at[thread], time.Duration(clitest.Integer(t, line[i:])))
		}
	}
	return did, at
}

// countedPhases is the number of phases in the test workload. Each phase ends after a
// fixed number of operations, so the operations are the same on any number of hosts.
const countedPhases = 16

func counted(t *testing.T) string {
	t.Helper()
	text := `name: counted
version: 1
summary: writes that are counted
source: this test
keys: {space: thread}
values: {size: 20}
phases:
  - {name: create, mix: {create: 1}, ops: 40}
`
	for i := range countedPhases - 1 {
		text += fmt.Sprintf("  - {name: set-%d, mix: {set: 1}, ops: 10}\n", i+1)
	}
	file := filepath.Join(t.TempDir(), "counted.yaml")
	clitest.WriteFile(t, file, text)
	return file
}

// TestManyHostsExecuteOneLoad checks the run against the drivers' own logs of each
// thread's operations. The timestamps are comparable because all hosts share this
// machine's kernel clock, apart from the known offset of n5.
func TestManyHostsExecuteOneLoad(t *testing.T) {
	testenv.Quiet(t)
	const ahead = 90 * time.Minute
	_, servers := machines(t, ahead)
	workload := counted(t)
	var one map[int][]string
	for _, of := range []struct{ store, hosts, parts string }{
		{"etcd", "ssh:n4", "client 950"},
		{"etcd", "ssh:n4,ssh:n5", "client 380 / client-2 570"},
		{"zookeeper", "ssh:n4,ssh:n5", "client 380 / client-2 570"},
	} {
		t.Run(of.store+" from "+of.hosts, func(t *testing.T) {
			dir := t.TempDir()
			t.Setenv("BENCHCTL_PLUGIN_PATH", clitest.TestPlugin(t, of.store))
			s := onMachines(t, servers, "run", workload, "--store", of.store, "--threads", "5", "--warmup", "0s", "--hosts", of.hosts, "--env", teststores.Notes+"="+dir)
			if code := s.Wait(); code != cmdenv.ExitDone {
				t.Fatalf("exit code %d:\n%s", code, s.Stderr.String())
			}
			s.Expect("select state, (select sum(ops + errors) from summaries), (select min(result) || max(result) from verdicts) from runs", "complete,950,heldheld")
			s.Expect(`select group_concat(process || ' ' || n, ' / ') from (select process, count(*) as n from hosts
				join samples on thread >= first_thread and thread < first_thread + threads group by process order by process)`, of.parts)
			s.ExpectSums()
			did, at := readNotes(t, dir)
			if one == nil {
				one = did
			} else if d := diff.Diff(one, did); d != "" {
				t.Errorf("one load generator does something else: %s", d)
			}
			if strings.Contains(of.hosts, ",") {
				for thread := 2; thread < 5; thread++ { // the threads on n5
					for i := range at[thread] {
						at[thread][i] -= ahead
					}
				}
				expectClocks(s, at)
			}
			s.Verify()
			s.NoneLeft()
			for _, server := range servers {
				if left := clitest.Remains(server.Temp); left != "" {
					t.Errorf("left on %s: %s", server.Name, left)
				}
			}
		})
	}
}

// glance is the minimum time between the engine's clock reading and the driver's.
const glance = 20 * time.Microsecond

// expectClocks checks that the sample times from two load generators differ from the true
// times by no more than the archived bounds, and that both wait for each phase's common start.
// The second load generator starts at thread 2.
func expectClocks(s *clitest.Process, at map[int][]time.Duration) {
	s.T.Helper()
	zero := time.Duration(s.Rows("select zero_unix_ns from runs")[0][0]) - sinceMonotonicZero()
	var off, began [2][countedPhases]time.Duration // per load generator: the largest difference and the earliest start
	for i := range began {
		for phase := range began[i] {
			off[i][phase], began[i][phase] = math.MinInt64, math.MaxInt64
		}
	}
	next := map[int]int{}
	for _, row := range s.Rows("select thread, phases.phase, start_ns from samples join phases on name = samples.phase order by thread, start_ns") {
		thread, phase, told := int(row[0]), row[1], time.Duration(row[2])
		actualStart := at[thread][next[thread]] - zero
		next[thread]++
		of := min(thread/2, 1)
		off[of][phase], began[of][phase] = max(off[of][phase], told-actualStart), min(began[of][phase], actualStart)
	}
	bounds := s.Rows("select least_ns, most_ns from clocks order by process, at_ns") // two for each phase
	if len(bounds) != 2*2*countedPhases {
		s.T.Fatalf("of clocks is archived: %v", bounds)
	}
	starts := s.Rows("select started_ns from phases order by phase")
	apart := make([]time.Duration, countedPhases)
	for phase := range apart {
		for of := range off {
			before, after := bounds[2*(of*countedPhases+phase)], bounds[2*(of*countedPhases+phase)+1]
			minimum, maximum := time.Duration(min(before[0], after[0])), time.Duration(max(before[1], after[1]))
			if is := off[of][phase]; is > maximum || is < minimum-glance {
				s.T.Errorf("phase %d: times of load generator %d are off by %v, which is not within %v and %v", phase, of+1, is, minimum, maximum)
			}
			// How much later it begins depends on the machine's load. The packages generators and engine
			// test that with an injected clock.
			if early := time.Duration(starts[phase][0]) - began[of][phase]; early > maximum {
				s.T.Errorf("phase %d: load generator %d began %v before the common start, but its clock is at most %v ahead", phase, of+1, early, maximum)
			}
		}
		apart[phase] = (began[1][phase] - began[0][phase]).Abs()
	}
	s.T.Logf("the load generators began the phases within %v of each other, and their times were off by %v", apart, off)
}

// TestWatchersOnManyHosts runs writers and watchers on two hosts whose clocks are 90
// minutes apart, and verifies their combined history.
func TestWatchersOnManyHosts(t *testing.T) {
	_, servers := machines(t, 90*time.Minute)
	workload := filepath.Join(t.TempDir(), "watched.yaml")
	clitest.WriteFile(t, workload, `name: watched
version: 1
summary: keys that are changed, read and watched
source: this test
keys: {space: shared, choose: uniform, count: 5}
values: {size: 20}
phases:
  - {name: fill, warmup: true, mix: {create: 1}, fill: true}
  - {name: change, mix: {set: 1, get: 1}, rate: 200, for: 2s, watchers: 4}
`)
	s := onMachines(t, servers, "run", workload, "--store", "etcd", "--threads", "4", "--hosts", "ssh:n4,ssh:n5", "--verify", "linearizable")
	if code := s.Wait(); code != cmdenv.ExitDone {
		t.Fatalf("exit code %d:\n%s", code, s.Stderr.String())
	}
	s.Expect("select group_concat(property || ' ' || result, ' / ' order by property) from verdicts where phase = 'change'", "linearizable held / read-back held / watch held")
	s.Expect(`select count(*) = 4 * (select count(*) from samples where phase = 'change' and op = 'set'), count(distinct thread), max(latency_ns) < 60e9
		from samples where op = 'watch'`, "1,4,1")
	s.Expect("select group_concat(key, ' ' order by key) from phases, json_each(phases.hosts) where name = 'change'", "ssh:n1 ssh:n2 ssh:n3 ssh:n4 ssh:n5")
	t.Logf("99 %% of the changes were told within %s µs", s.Ask("select p99_ns / 1000 from summaries where op = 'watch'"))
	s.Verify()
	s.NoneLeft()
}

// TestCleanupOnManyHosts disrupts a run in several ways. It logs what the archive keeps
// and how long the affected host takes to clean up.
func TestCleanupOnManyHosts(t *testing.T) {
	cut := func(number int) func(*testing.T, *network.Network, *clitest.Process, *sshtest.Server) {
		return func(t *testing.T, links *network.Network, _ *clitest.Process, _ *sshtest.Server) {
			others := slices.Delete([]int{0, 1, 2, 3, 4, 5}, number, number+1)
			if err := links.Cut(t.Context(), network.Between([]int{number}, others)...); err != nil {
				t.Fatal(err)
			}
		}
	}
	for _, c := range []struct {
		name   string // short, because it becomes part of a socket path
		inject func(*testing.T, *network.Network, *clitest.Process, *sshtest.Server)
		on     int // index of the host to check
		code   int // benchctl's exit code
		kept   string
		reason string
	}{
		{"benchctl killed", func(t *testing.T, _ *network.Network, s *clitest.Process, _ *sshtest.Server) {
			if err := s.Cmd.Process.Kill(); err != nil {
				t.Fatal(err)
			}
		}, 0, -1, "interrupted,0", ""},
		{"agent killed", func(t *testing.T, _ *network.Network, _ *clitest.Process, server *sshtest.Server) {
			killAgent(t, server)
		}, 4, cmdenv.ExitInterrupted, "interrupted,0", "host n5 is no longer reachable"},
		{"load cut off", cut(4), 4, cmdenv.ExitInterrupted, "interrupted,0", "host n5 is no longer reachable"},
		{"node cut off", cut(2), 2, cmdenv.ExitInterrupted, "interrupted,0", "host n3 is no longer reachable"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			links, servers := machines(t, 0)
			s := onMachines(t, servers, "run", clitest.Creating(t), "--store", "etcd", "--threads", "4", "--timeout", "1s", "--duration", "30s", "--hosts", "ssh:n4,ssh:n5", "--notes")
			s.Measuring()
			began, faultTarget := time.Now(), servers[c.on]
			c.inject(t, links, s, faultTarget)
			var looking sync.WaitGroup
			looking.Go(func() {
				if left := clitest.Remains(faultTarget.Temp); left != "" {
					t.Errorf("left on %s: %s", faultTarget.Name, left)
					return
				}
				t.Logf("nothing was left on %s after %.1f s", faultTarget.Name, time.Since(began).Seconds())
			})
			if c.code == cmdenv.ExitInterrupted {
				interruptAfterVoidRun(s)
			}
			code := s.Wait()
			t.Logf("benchctl had ended after %.1f s", time.Since(began).Seconds())
			if said := s.Stdout.String() + s.Stderr.String() + s.Ask("select error from runs"); code != c.code || !strings.Contains(said, c.reason) {
				t.Errorf("exit code %d, want %d and %q:\n%s", code, c.code, c.reason, said)
			}
			looking.Wait()
			if out, err := exec.Command(filepath.Join(s.Bin, "benchctl"), "archive", "upgrade", "--archive", s.Archive).CombinedOutput(); err != nil {
				t.Errorf("%v: %s", err, out)
			}
			s.Expect("select state, lost_nodes from runs where id = 1", c.kept)
			s.Expect("select (select sum(ops + errors) from summaries) = (select count(*) from samples), count(distinct thread) from samples", "1,4")
			t.Logf("kept are %s operations, of the last %s s", s.Ask("select count(*) from samples"), s.Ask("select round((max(start_ns) - min(start_ns)) / 1e9, 1) from samples"))
			s.Verify()
			s.NoneLeft()
			for _, server := range servers {
				if left := clitest.Remains(server.Temp); left != "" {
					t.Errorf("left on %s: %s", server.Name, left)
				}
			}
		})
	}
}

func killAgent(t *testing.T, server *sshtest.Server) {
	t.Helper()
	killed := false
	running := clitest.Processes(server.Temp)
	for pid, name := range running {
		if name == "benchctl-agent -programs" {
			testenv.Must(t, syscall.Kill(pid, syscall.SIGKILL))
			killed = true
		}
	}
	if !killed {
		t.Fatalf("no agent among %v", running)
	}
}

// interruptAfterVoidRun spares a test the wait for the host and for the repeat.
func interruptAfterVoidRun(s *clitest.Process) {
	s.T.Helper()
	clitest.Eventually(s.T, "a void run", func() bool {
		return s.Is("exists (select 1 from runs where state = 'interrupted' and warning_details like '%host-lost%')")
	})
	testenv.Must(s.T, s.Cmd.Process.Signal(syscall.SIGINT))
}

package clusters_test

import (
	"fmt"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/text/escape"
)

// underLoad starts a run on three nodes and waits until a measured phase has begun.
func underLoad(t *testing.T, store clitest.Subject, end string) *clitest.Process {
	t.Helper()
	drivertest.Needs(t, store.Driver)
	args := []string{"run", clitest.CreatingUntil(t, end, ""), "--store", store.Name(), "--nodes", "3", "--threads", "3", "--timeout", "500ms", "--warmup", "0s"}
	s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), append(args, store.Flags(store.Options)...)...)
	s.Measuring()
	return s
}

// nodes returns the processes of the store's nodes.
func nodes(s *clitest.Process, store clitest.Subject) []int {
	var pids []int
	for pid, name := range s.Processes() {
		if name == store.Node {
			pids = append(pids, pid)
		}
	}
	return pids
}

func TestTheLeaderIsKilledMidRun(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	for _, store := range []clitest.Subject{clitest.EtcdSubject, clitest.ZookeeperSubject} {
		t.Run(store.Name(), func(t *testing.T) {
			t.Parallel()
			s := underLoad(t, store, "ops: 400") // a fixed count, so that a slow election extends the phase
			leader := 0
			clitest.Eventually(t, "a node leads", func() bool {
				for _, pid := range nodes(s, store) {
					if store.Leads(fmt.Sprintf("/proc/%d/cwd", pid), clitest.Arguments(pid)) {
						leader = pid
					}
				}
				return leader != 0
			})
			before := time.Now()
			if err := syscall.Kill(leader, syscall.SIGKILL); err != nil {
				t.Fatal(err)
			}
			if code := s.Wait(); code != cmdenv.ExitDone {
				t.Errorf("exit code %d:\n%s", code, s.Stderr.String())
			}
			untilExit := time.Since(before)
			s.Expect("select state from runs", "complete")
			s.Expect(fmt.Sprintf("select ended.detail, ended.node = started.node from events ended, events started where ended.kind = 'node-exited' and started.detail = 'process %d'", leader), "signal: killed,1")
			moment, err := strconv.ParseInt(s.Ask("select zero_unix_ns + at_ns from runs join events on run_id = runs.id where kind = 'node-exited'"), 10, 64)
			if late := time.Unix(0, moment).Sub(before); err != nil || late < 0 || late > untilExit {
				t.Errorf("the event is %v after the kill, %v", late, err)
			}
			s.Expect("select count(*) > 0, sum(status not in ('timeout', 'unavailable')), count(*) = (select sum(errors) from summaries) from samples where status <> 'ok'", "1,0,1")
			s.Expect("select count(*) > 0 from samples where status = 'ok' and start_ns > (select at_ns from events where kind = 'node-exited')", "1")
			s.ExpectSums()
			s.Verify()
			s.NoneLeft()
		})
	}
}

func TestAllNodesAreKilledMidRun(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	for _, store := range []clitest.Subject{clitest.EtcdSubject, clitest.ZookeeperSubject} {
		t.Run(store.Name(), func(t *testing.T) {
			t.Parallel()
			s := underLoad(t, store, "for: 20s")
			for _, pid := range nodes(s, store) {
				if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
					t.Error(err)
				}
			}
			if code := s.Wait(); code != cmdenv.ExitFailed {
				t.Errorf("exit code %d, want %d", code, cmdenv.ExitFailed)
			}
			clitest.ExpectMentions(t, s.Stderr.String(), "1 of 1 runs failed", "first failure: all nodes exited", "`benchctl show 1 --archive "+escape.Shell(s.Archive)+"`")
			s.Expect("select state, error like 'all nodes exited%' from runs", "failed,1")
			s.Expect("select count(*) from events where kind = 'node-exited' and detail = 'signal: killed'", "3")
			s.Expect("select count(distinct node) > 0 from events where kind = 'node-log'", "1")
			s.Expect("select sum(ops) > 0, sum(errors) > 0 from summaries where not warmup", "1,1")
			s.Expect("select sum(status not in ('timeout', 'unavailable')) from samples where status <> 'ok'", "0")
			s.ExpectSums()
			s.Verify()
			s.NoneLeft()
		})
	}
}

package clusters_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// recoveryWorkload writes a workload that fills a store with values of 10 kB, restarts all of its
// nodes, replaces one and, if the store can, defragments one. Each fault comes after `calm`.
func recoveryWorkload(t *testing.T, keys int, calm string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "recovery.yaml")
	testenv.Must(t, os.WriteFile(file, fmt.Appendf(nil, `name: recovery
version: 1
summary: restart, replace and defragment
source: test
keys: {space: shared, count: %d}
values: {size: 10000}
answers: {figures: [restart, catch-up, stall]}
phases:
  - {name: fill, fill: true, mix: {create: 1}, warmup: true}
  - {name: restart, mix: {set: 1}, rate: 20, for: %[2]s, until-recovered: 10m, faults: [{do: kill, to: all, at: 90%%, for: 300ms}]}
  - {name: replace, mix: {set: 1}, rate: 20, for: %[2]s, until-recovered: 10m, faults: [{do: replace-member, to: follower, at: 90%%, for: 300ms}]}
  - {name: defragment, optional: true, mix: {set: 1}, rate: 20, for: 100ms, until-recovered: 10m, faults: [{do: defragment, to: follower, at: 50%%}]}
`, keys, calm), 0o600))
	return file
}

func TestRestartCatchUpAndStallOfRealStores(t *testing.T) {
	for _, c := range []struct {
		store  clitest.Subject
		faults int
	}{{clitest.EtcdSubject, 3}, {clitest.ZookeeperSubject, 2}} {
		t.Run(c.store.Name(), func(t *testing.T) {
			t.Parallel()
			testenv.Slow(t)
			drivertest.Needs(t, c.store.Driver)
			s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), "run", recoveryWorkload(t, 100, "100ms"), "--store", c.store.Name(),
				"--nodes", "3", "--threads", "3", "--repeat", "1", "--warmup", "0s")
			if code := s.Wait(); code != cmdenv.ExitDone {
				t.Fatalf("exit code %d:\n%s", code, &s.Stderr)
			}
			for _, want := range []string{
				fmt.Sprintf("count(*) = %d and count(unended) + count(unmeasured) = 0 and min(ends_phase) = 1 from faults", c.faults),
				"min((restart_ns is not null) = (action = 'kill') and (catch_up_ns is not null) = (action = 'replace-member') and (stall_ns is not null) = (action = 'defragment')) from faults",
				// The periods begin after the planned down time, and each phase outlasts its fault but not by its limit.
				"min(lifted_ns - injected_ns >= 300e6 and lifted_ns + coalesce(restart_ns, catch_up_ns) <= ended_ns) from faults join phases on name = faults.phase where lifted_ns is not null",
				"min(undone_ns <= ended_ns and ended_ns - started_ns < 600e9 and first_ack_ns is not null) from faults join phases on name = faults.phase",
			} {
				if !s.Is(want) {
					t.Errorf("want %s; got\n%s", want, s.Ask("select action, injected_ns, lifted_ns, undone_ns, restart_ns, catch_up_ns, stall_ns, unended, unmeasured from faults"))
				}
			}
			s.ExpectWarning("fault-late-recovery", false)
		})
	}
}

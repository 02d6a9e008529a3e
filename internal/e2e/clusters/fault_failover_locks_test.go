package clusters_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/consul"
)

// waitsAfterFailover returns each thread's longest time without the lock, from the store's recovery to the end of the
// phase. The first wait alone would miss a queue that stops after one round. The probe tells when the store was back.
// Its parameter is the expression that identifies a thread.
const waitsAfterFailover = `
	with back as (select cast(injected_ns + value as integer) at from faults join phase_values v on v.name = 'store-outage'),
	locks as (select %s thread, status, start_ns + latency_ns at from samples where run_id = 1 and not warmup and op = 'lock'),
	moments as (
		select thread, locks.at from locks, back where status = 'ok' and locks.at > back.at
		union select thread, back.at from locks, back
		union select thread, ended_ns from locks, phases where not phases.warmup),
	waits as (select thread, at - lag(at) over (partition by thread order by at) wait from moments)
	select thread, max(wait) from waits group by thread`

func TestLocksSurviveALeaderKill(t *testing.T) {
	t.Parallel()
	testenv.Quiet(t) // the waits are measured
	const threads, limit = 16, 5 * time.Second
	for _, c := range []struct {
		driver driver.Driver
		flags  string
	}{
		{clitest.EtcdSubject.Driver, ""},
		{clitest.ZookeeperSubject.Driver, "--option zookeeper.jvm-flags=" + clitest.QuickCompiler},
		{consul.Driver(), ""},
	} {
		store := c.driver.Info().Name
		t.Run(store, func(t *testing.T) {
			drivertest.Needs(t, c.driver)
			const command = "run lock --nodes 3 --threads 16 --repeat 1 --warmup 500ms --duration 2s --fault kill:leader@1s+failover"
			s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), strings.Fields(command+" --store "+store+" "+c.flags)...)
			s.Ends("lock", cmdenv.ExitDone)
			waiter, waiters := "thread", threads
			if _, unordered := c.driver.Info().Session.(driver.UnorderedLocker); unordered {
				waiter, waiters = "0", 1 // any thread may be overtaken, but the lock must keep changing hands
			}
			waits := s.Rows(fmt.Sprintf(waitsAfterFailover, waiter))
			if len(waits) != waiters {
				t.Fatalf("%d of %d threads have a wait:\n%s", len(waits), waiters, &s.Stderr)
			}
			for _, row := range waits {
				if wait := time.Duration(row[1]); wait > limit {
					t.Errorf("thread %d waited %v for the lock although the store was back", row[0], wait)
				}
			}
			s.Expect("select count(distinct thread) from samples, faults, phase_values v where samples.run_id = 1 and op = 'lock' "+
				"and status = 'ok' and v.name = 'store-outage' and start_ns + latency_ns > injected_ns + value", "16")
			s.Expect("select result from verdicts where property = 'mutual-exclusion'", "held")
		})
	}
}

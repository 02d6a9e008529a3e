package answers_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

func TestATargetCountsALockOnce(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	s := clitest.HistoryShell(t)
	s.Must(t, "benchctl run lock raftembed --nodes 1 --threads 2 --warmup 0s --duration 500ms")
	s.SteadyNights(t, 1) // 1,001 locks and 1,001 unlocks per second
	for target, met := range map[string]bool{
		"throughput>=1000":        true,
		"throughput>=1500":        false,
		"unlock:throughput>=1000": true,
		"unlock:throughput>=1500": false,
	} {
		stdout, stderr, code, err := s.Run("benchctl report --require '" + target + "'")
		testenv.Must(t, err)
		if want := map[bool]int{true: cmdenv.ExitDone, false: cmdenv.ExitThreshold}[met]; code != want {
			t.Errorf("%s: exit code %d, want %d\n%s%s", target, code, want, stdout, stderr)
		}
	}
}

// steadyCPU makes each lock take 1 ms of CPU time. It scales node-cpu alike, which keeps its divisor.
const steadyCPU = `
	update phase_values set value = value * 0.001
		* (select sum(ops) from thread_seconds t where t.run_id = phase_values.run_id and op = 'lock' and second between 1 and 3)
		/ (select sum(cpu_seconds) from node_seconds n where n.run_id = phase_values.run_id and node = 'node-1' and second between 1 and 3)
	where name = 'node-cpu';
	update node_seconds set cpu_seconds = 0.001
		* (select total(ops) from thread_seconds t where t.run_id = node_seconds.run_id and op = 'lock' and t.second = node_seconds.second)`

func TestAHistoryOfLocksContinuesAfterAnUpgrade(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const recorded, nights = 8, 12
	s := clitest.NightsShell(t, "0.14.0-locks")
	definition, err := os.ReadFile(testenv.Fixture("nights/locks.yaml"))
	testenv.Must(t, err)
	testenv.Must(t, os.WriteFile(filepath.Join(s.Dir, "locks.yaml"), definition, 0o600))
	for night := recorded + 1; night <= nights; night++ {
		s.Must(t, fmt.Sprintf("benchctl run locks.yaml --store etcd --nodes 1 --threads 4 --repeat 1 --server-metrics=false --label build=%d", night))
	}
	s.Must(t, "benchctl archive verify")
	s.SteadyNights(t, 1)
	// A busy machine can only lower the slowest of the seconds in which 100 locks arrive.
	s.Change(t, fmt.Sprintf("%s; update phase_values set value = max(value, iif(run_id > %d, 100, 200)) where name = 'slowest-second'", steadyCPU, recorded))
	expect := func(threshold string, want verdict.Status) {
		t.Helper()
		stdout, stderr, _, err := s.Run("benchctl history --json --fail-on '" + threshold + "'")
		testenv.Must(t, err)
		var h jsondoc.History
		if json.Unmarshal([]byte(stdout), &h) != nil || len(h.Series) != 1 {
			t.Fatalf("%s: %s%s", threshold, stdout, stderr)
		}
		if h.Verdict.Status != want || h.Series[0].Results != nights {
			t.Errorf("%s: %s with %d results, want %s: %q %q", threshold, h.Verdict.Status, h.Series[0].Results, want, h.Headline, h.Verdict.Obstacles)
		}
	}
	for _, threshold := range []string{"slowest-second<-30%", "cpu>+50%", "node-cpu>+50%"} {
		expect(threshold, verdict.Pass)
	}

	// With the mark, the old values are not converted, and the gate sees a step.
	s.Change(t, "insert or ignore into phase_values (run_id, phase, name, value) select id, 'contend', 'counted-once', 1 from runs")
	for _, threshold := range []string{"slowest-second<-30%", "node-cpu>+50%"} {
		expect(threshold, verdict.Regression)
	}
}

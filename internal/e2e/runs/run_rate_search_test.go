package runs_test

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/etcd"
)

// The ceiling meets the latency target in its try, since reads do not wait for the disk. The store then freezes
// during the measured phase.
func TestSearchStepsDownAfterAFreeze(t *testing.T) {
	testenv.Quiet(t)
	cluster := drivertest.Deploy(t, etcd.Driver(), driver.Setup{Nodes: 1})
	s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), "run", "find-max-rate", "--store", "etcd", "--endpoints", cluster.Endpoints()[0],
		"--warmup", "0s", "--duration", "3s", "--param", "keys=10", "--param", "from=50", "--param", "to=100", "--param", "tries=2",
		"--param", "reads=100", "--param", "bound=p90 < 300ms", "--require", "rate>=100")
	clitest.Eventually(t, "the tries have ended", func() bool { return s.Is("exists (select 1 from events where kind = 'search-ended')") })
	testenv.Must(t, cluster.PauseNode("node-1"))
	time.Sleep(1500 * time.Millisecond) // the length of the freeze
	testenv.Must(t, cluster.ResumeNode(t.Context(), "node-1"))
	if code := s.Wait(); code != cmdenv.ExitThreshold {
		t.Errorf("exit code %d, want that of a missed target\n%s", code, &s.Stderr)
	}
	s.Expect("select group_concat(state, ' ') from runs", "interrupted complete")
	s.Expect("select distinct format('%d %g %d', run_id, offered_rate, invalid) from results", "2 90 0")
}

package runs_test

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// This test is not in a file compat*_test.go, because only .ci/release installs kazoo.
func TestCompatCopiedAdapterIsMeasured(t *testing.T) {
	t.Parallel()
	testenv.Quiet(t) // an adapter that lacks CPU time is not measured
	drivertest.Needs(t, clitest.ZookeeperSubject.Driver)
	testenv.Need(t, testenv.Adapters, func() error {
		return exec.CommandContext(t.Context(), "/usr/bin/python3", "-c", "import kazoo").Run() // the adapter names this interpreter
	})
	script, err := filepath.Abs(filepath.Join(testenv.Path(clitest.CompatDir), "3ae56f03", "adapter.py"))
	testenv.Must(t, err)
	flags := "--store zookeeper --option zookeeper.tick-time=500ms --option zookeeper.jvm-flags=" + clitest.QuickCompiler
	flags += " --option zookeeper.libraries=" + script
	s := clitest.StartFailovers(t, flags+clitest.FewClients+" --param session-timeout=10s --require outage<1m")
	for _, o := range clitest.FailoversOf(t, s, 2).Outages {
		if o.Library == nil || len(o.Library.Adapters) != 1 {
			t.Fatalf("%s: got %+v, want one adapter", o.Failure, o.Library)
		}
		got := o.Library.Adapters[0].Library
		if got == nil || !strings.HasPrefix(got.Name, "kazoo ") || got.Members != 6 || got.MembersLost == nil {
			t.Fatalf("%s: the adapter was not fully measured: %+v: %s", o.Failure, got, o.Library.Adapters[0].Error)
		}
		if o.Failure != sizing.LeaderSilence && (got.AtLeast || *got.MembersLost > 0) {
			t.Errorf("the adapter's clients did not survive the crash: %+v", got)
		}
	}
}

package answers_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

func failingGate(t *testing.T, s clitest.Shell, command string, want int) (h jsondoc.History) {
	t.Helper()
	if err := json.Unmarshal([]byte(s.ExpectExit(t, command+" --json", want)), &h); err != nil {
		t.Fatal(err)
	}
	return h
}

func importCSVShell(t *testing.T, s clitest.Shell, text string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(s.Dir, "more.csv"), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	s.Must(t, "benchctl import more.csv")
}

func TestAcceptanceSurvivesMaintenanceUntilItIsWithdrawn(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	s := clitest.HistoryShell(t)
	importNights(t, s, "", nil, func(int) []string { return nil })
	const gate, reason = "benchctl history --fail-on 'p99>+20%'", "fsync is on"
	command := failingGate(t, s, gate, cmdenv.ExitThreshold).AcceptCommand
	s.ExpectExit(t, command, cmdenv.ExitUsage)
	id := regexp.MustCompile(`withdraw (\w+)`).FindStringSubmatch(s.Must(t, strings.Replace(command, "REASON", "'"+reason+"'", 1)))[1]
	s.ExpectExit(t, "benchctl history accept --fail-on 'p99>+20%' --reason again", cmdenv.ExitFailed)
	s.Must(t, "benchctl archive prune etcd && benchctl archive verify --repair && benchctl archive merge benchctl.db --archive copy.db")
	for _, arguments := range []string{"", " threads:10", " --archive copy.db"} {
		if out := s.Must(t, gate+arguments); !strings.Contains(out, id) {
			t.Errorf("%s lacks the acceptance:\n%s", arguments, out)
		}
	}
	if svg := s.Must(t, "benchctl plot history -o h.svg && cat h.svg"); !strings.Contains(svg, ">accepted<") {
		t.Error("the chart lacks the acceptance")
	}
	s.ExpectExit(t, "benchctl history withdraw nothing", cmdenv.ExitUsage)
	s.Must(t, "benchctl history withdraw "+id+" && benchctl archive merge copy.db && benchctl archive merge benchctl.db --archive copy.db")
	s.ExpectExit(t, gate, cmdenv.ExitThreshold)
	s.ExpectExit(t, gate+" --archive copy.db", cmdenv.ExitThreshold)
}

func TestHistoryGatesOnlyTheNightlySeries(t *testing.T) {
	t.Parallel()
	s := clitest.HistoryShell(t)
	importNights(t, s, "", nil, func(int) []string { return nil })
	const gate, header = "benchctl history --fail-on 'p99>+80%'", "store,nodes,threads,op,ops,throughput,p99_ns,started_at"
	importCSVShell(t, s, header+",label.bisection\netcd,3,10,set,10000,4000,99000000,2026-11-20T12:00:00Z,b\netcd,3,10,set,10000,4000,99000000,2026-11-20T15:00:00Z,b\n")
	s.ExpectExit(t, gate, cmdenv.ExitDone)
	s.ExpectExit(t, gate+" label.bisection:b", cmdenv.ExitFailed)
	importCSVShell(t, s, header+"\netcd,3,10,set,10000,4000,27000000,2026-11-21\n")
	command := failingGate(t, s, gate, cmdenv.ExitFailed).RetireCommand
	s.Must(t, strings.Replace(command, "REASON", "unused", 1))
	s.ExpectExit(t, gate, cmdenv.ExitDone)
}
